/** The proxy for a fake and for each of its parts. It decides which calls are operations. */

import { inspect, promisify } from "node:util";
import { runningActivation } from "../../../models/async/activation.ts";
import { runningScope } from "../../../models/async/scope.ts";
import { handles } from "../../../models/system/operations/show-value.ts";
import { isMock } from "../../../models/system/user-code/members.ts";
import { captureSite } from "../../../models/system/user-code/source-line.ts";
import { userCodeError } from "../../../models/system/user-code/user-code-error.ts";
import { isProxy } from "../../../sim/structures/plain-data.ts";
import { CLASS_KEYS, exposeBetweenRuns, mayBorrow } from "./borrowed-methods.ts";
import { labelOf } from "./chain-labels.ts";
import { asConnection, beginsTransaction } from "./connections.ts";
import { clientCopy } from "./copies/client-copy.ts";
import { isAllPrivate } from "./copies/private-state.ts";
import { type Snapshot, snapshotOf } from "./copies/snapshot.ts";
import { unwrapped } from "./escapes/escaped-objects.ts";
import { type Giver, withObjectRelays, withRelays, withRemedy } from "./events/listeners.ts";
import type { ObjectRemedy } from "./events/object-remedies.ts";
import { CONSTRUCTORS } from "./events/remedies.ts";
import { mayWait, sourceOf } from "./identity/method-source.ts";
import { noticeMisreads } from "./misreads.ts";
import { watchingGlobalFetch } from "./mocks/installed-mocks.ts";
import { forgetEarlyCall, noteEarlyCall, noteEarlyRead } from "./mocks/lost-data.ts";
import { forgetEarlySetup, isConfiguring, noteEarlySetup } from "./mocks/lost-setups.ts";
import { CallbackStyle, callsBackEntry, noteCall, noticingHandler } from "./node-callbacks.ts";
import { FRAMES, Operation } from "./operation.ts";
import { entryOfCall } from "./overloads.ts";
import {
  handedBack,
  handleFrom,
  hasPendingPromise,
  isAwaitedStream,
  isHandle,
  lazyCalls,
  needsRelays,
  noteClients,
  originalOf,
  type Part,
  parts,
  resultOf,
  shownToTest,
  watched,
  watchedForBody,
} from "./parts.ts";
import type { AnyFunction } from "./running-code.ts";
import {
  currentServices,
  latestCallbacks,
  noteObtainedEarly,
  oncePerRun,
  type Services,
} from "./services.ts";
import {
  type Collection,
  chainMethodsOf,
  dataOf,
  hasGetter,
  holdsListeners,
  isAsync,
  isBuiltIn,
  isClass,
  isCollection,
  isConnection,
  isDisposer,
  isEmitter,
  isFunction,
  isObject,
  isStream,
  isStreamReader,
  isThenable,
  type Method,
  offers,
  PROMISE_METHODS,
  partsIn,
  plainly,
  recordedBy,
  tagOf,
  templateOf,
} from "./shapes.ts";
import { signalsAmong } from "./signals.ts";
import { asStored, storeMember } from "./stored-values.ts";
import { hasAddedMethods, READ, unreadBodyOf, withRemoteBody } from "./streams/remote-bodies.ts";
import { beforeListing, beforeReading, beforeWriting, callingSynchronously } from "./synchronous-uses.ts";
import { clientKindOf } from "./timeouts/client-kinds.ts";
import { viewOf } from "./views.ts";

/** `console.log` bypasses a proxy's traps, and would show its empty target. */
const INSPECTABLE = {
  [inspect.custom](this: object): unknown {
    return parts.get(this)?.current() ?? {};
  },
};

export function standIn(
  part: Part,
  isCallable: boolean = isFunction(part.current()),
  fields?: Snapshot["fields"],
): object {
  const current = part.current as () => object;
  // Sinon reads a stub back after defining it, and deletes the method if it finds another function.
  const uncheckedStubs = new Set<PropertyKey>();
  // A bound function works with `new`, and has no fixed `prototype` that the proxy would have to show.
  const proxy: object = new Proxy(
    Object.setPrototypeOf(isCallable ? Object.bind(undefined) : {}, INSPECTABLE),
    {
      apply: (_, __, given) => callStandIn(part, given),
      construct(_, given, subclass) {
        const inputs = forConstructor(part, given).map((each) => handedBack(each, part));
        const create = (): unknown =>
          Reflect.construct(
            current() as Method,
            inputs.map((each) => asStored(each, `new ${part.name}(...)`, current())),
            subclass === proxy ? (current() as Method) : subclass,
          );
        return callMethod({ ...part, current: () => create }, []) as object;
      },
      get: function trap(_, key) {
        part.noteUse?.();
        if (isCallable && isConfiguring(key)) noteSetup(part, current());
        if (uncheckedStubs.delete(key)) return Reflect.get(current(), key);
        if (!fields?.has(key)) beforeReading(part, key);
        const member = fields?.has(key) ? fields.get(key) : memberOf(part, key);
        if (CLASS_KEYS.includes(key) || (!isFunction(member) && runningActivation() !== undefined))
          noteBorrowing(part, trap, key);
        if (typeof member === "object" && member !== null && !parts.has(member))
          noteDataRead({ ...part, name: `${part.name}.${String(key)}` }, member);
        return member;
      },
      set(_, key, value) {
        part.noteUse?.();
        if (fields?.has(key)) return Boolean(fields.set(key, value));
        if (currentServices() !== undefined) {
          beforeWriting(part, key, value);
          return storeMember(part, key, newValueOf(part, key, value), (stored) =>
            Reflect.set(current(), key, stored),
          );
        }
        throw new TypeError(
          `each run gets a new fake, so set ${part.name}.${String(key)} in the test's body`,
        );
      },
      has(_, key) {
        beforeReading(part, key);
        return key in current();
      },
      deleteProperty(_, key) {
        beforeWriting(part, key, undefined);
        return Reflect.deleteProperty(current(), key);
      },
      defineProperty(_, key, member) {
        if (isFunction(member.value) && Object.hasOwn(member.value, "isSinonProxy")) uncheckedStubs.add(key);
        if (!("value" in member)) return Reflect.defineProperty(current(), key, member);
        noteSetup({ ...part, name: `${part.name}.${String(key)}` }, member.value);
        return storeMember(part, key, member.value, (value) =>
          Reflect.defineProperty(current(), key, { ...member, value }),
        );
      },
      // A proxy must report `prototype` as configurable, and `promisify` fails when it copies such a property.
      ownKeys() {
        beforeListing(part);
        return Reflect.ownKeys(current()).filter((key) => !isCallable || key !== "prototype");
      },
      getPrototypeOf: function trap() {
        noteBorrowing(part, trap);
        return Reflect.getPrototypeOf(current());
      },
      // Mock libraries restore a method from its descriptor, which must therefore hold the method itself.
      getOwnPropertyDescriptor: function trap(_, key) {
        const member = Reflect.getOwnPropertyDescriptor(current(), key);
        if (isFunction(member?.value)) noteBorrowing(part, trap);
        return member && { ...member, configurable: true };
      },
    },
  );
  parts.set(proxy, part);
  handles.set(proxy, () =>
    Object.fromEntries(
      dataOf(current()).flatMap(({ key, enumerable, value }) =>
        enumerable ? [[key, fields?.get(key) ?? value]] : [],
      ),
    ),
  );
  return proxy;
}

function noteSetup(part: Part, member: unknown): void {
  if (!isMock(member)) return;
  const services = currentServices();
  if (services === undefined) noteEarlySetup(part, member as Method);
  else services.lostSetups.noteSetup(part);
}

function noteDataRead(part: Part, data: object): void {
  const services = currentServices();
  if (services === undefined) noteEarlyRead(part, data);
  else if (runningActivation() === undefined) services.lostData.noteUseByBody(part);
}

function noteBorrowing({ name, current }: Part, trap: AnyFunction, key?: PropertyKey): void {
  if (!mayBorrow(trap, key)) return;
  const services = currentServices();
  if (services === undefined) exposeBetweenRuns(name, current());
  else services.borrowed.expose(name, current());
}

/** `bind` and `call` must act on the stand-in, and the members of a mock belong to its library. */
function isForeign(owner: unknown, key: string | symbol): boolean {
  if (typeof key === "symbol")
    return key !== Symbol.asyncIterator && key !== promisify.custom && !isDisposer(key);
  if (key in Object.prototype || !isFunction(owner)) return key in Object.prototype;
  if ("isSinonProxy" in owner) return true;
  if (/mock/i.test(key) && key in owner) return true;
  // A callable client may have a method or a route with a name such as `call` or `name`.
  const member: unknown = key in Function ? Reflect.get(owner, key) : undefined;
  return key in Function && !(isFunction(member) && (isProxy(member) || isAsync(member)));
}

function readMember({ name, current }: Part, key: string | symbol): unknown {
  const [owner, services] = [current() as object, currentServices()];
  const read = (): unknown => Reflect.get(owner, key);
  if (!services?.escapes || !runningActivation() || services.watcher.isInFake || !hasGetter(owner, key))
    return read();
  return services.escapes.readGetter(
    `${name}.${String(key)}`,
    read,
    (each) => isStreamReader(owner) || hasPendingPromise(each, services),
  );
}

const SINON_RESETS: readonly PropertyKey[] = ["reset", "resetHistory", "resetBehavior"];

function memberOf(part: Part, key: string | symbol): unknown {
  const owner = part.current();
  function current(): unknown {
    const services = currentServices();
    const member = services?.members.pinned(current) ?? unwrapped(readMember(part, key));
    return services?.escapes ? services.callbacks.unwatched(member) : member;
  }
  if (isForeign(owner, key)) {
    // These methods of Sinon set fields of their stub, which a stand-in refuses outside a run.
    if (currentServices() === undefined && isMock(owner) && SINON_RESETS.includes(key))
      return (current() as Method | undefined)?.bind(owner);
    const escapes = runningActivation() && currentServices()?.escapes;
    return escapes && typeof key === "symbol" ? escapes.memberOf(part.name, key, current()) : current();
  }
  if (PROMISE_METHODS.includes(key) && isThenable(owner) && runningActivation() !== undefined) {
    const query = { ...part, name: part.name.replace(/\(\)$/, ""), current: () => async () => await owner };
    return (...next: []) => (callMethod(query, []) as Promise<unknown>)[key as "then"](...next);
  }
  const member = exposed({
    ...part,
    name:
      key === Symbol.asyncIterator
        ? `${part.name.replace(/\(\)$/, "")}.iterator`
        : `${part.name}.${String(key)}`,
    current,
    owner: part.current,
    holders: [...part.holders, part.current],
    origin: undefined,
    isIndirect: part.isIndirect || isFunction(owner) || typeof key === "symbol",
  });
  if (isDisposer(key) && isFunction(member)) return plainly(member);
  if (parts.get(member as object)?.current !== current) return member;
  return currentServices()?.members.stable(part.current, key, current, member as object) ?? member;
}

/** Returns the value that code gets for a property, an element or the result of a synchronous call. Data is not copied. */
function exposed(part: Part, isElement = false): unknown {
  const value = part.current();
  if (!isObject(value) || (isElement && parts.has(value))) return value;
  if (runningActivation() === undefined && latestCallbacks()?.has(value)) return watchedForBody(part, value);
  const services = runningActivation() && currentServices();
  const own = services ? services.returned.shown(value, part, isElement) : shownToTest(part, value);
  if (own !== undefined) return own;
  if (services && hasPendingPromise(value, services, 3)) return standIn({ ...part, current: () => value });
  if (services && (isAwaitedStream(value, services) || needsRelays(part, value, services)))
    return standIn(part);
  currentServices()?.members.noteSeen(part.current, value);
  if (!isElement && offers(value, isFunction)) {
    // A group of the fake's own methods serves all its callers, so only a part of a result can be a connection.
    const connection = part.connection ?? (part.name.includes("()") ? asConnection(value) : undefined);
    return standIn(connection === part.connection ? part : { ...part, connection });
  }
  if (services === undefined && part.hasRun()) return watchedForBody(part, value);
  const remote = services && remoteBodyOf(part, value, services);
  if (remote !== undefined) return remote;
  services?.streams.note(part, value);
  const handles = partsIn(value).filter(
    (each) => services === undefined || isFunction(each) || isHandle(part, each, services),
  );
  if (handles.length > 0 && !isCollection(value)) return standIn({ ...part, isIndirect: true });
  if (services === undefined) return handles.length === 0 ? value : viewFor(part, value as Collection);
  noteShown(part, value, services);
  services.escapes?.noteShared(value, part.name, part.owner(), part.create);
  const shown =
    handles.length === 0
      ? services.callbacks.withOriginals(watched(part, value, services))
      : viewFor(part, value as Collection, services);
  return services.lists.shown(part.name, value, shown, (given, remedy) => withListeners(part, given, remedy));
}

/** Returns a view of a collection whose elements may be parts of the fake. */
function viewFor(part: Part, value: Collection, services?: Services): object {
  const elementOf = (each: unknown, key: unknown): unknown => {
    const current = oncePerRun(() => {
      const now = part.current() as Map<unknown, unknown>;
      return tagOf(now) === "Map" ? now.get(key) : (Reflect.get(now, String(key)) ?? each);
    }, each);
    return exposed({ ...part, name: `${part.name}[]`, current }, true);
  };
  return services?.callbacks.viewOf(value, elementOf) ?? viewOf(value, elementOf);
}

/** Calls a function that is no member of a stand-in, as if it were a method of the fake. */
const callAsMethod = (
  part: Part,
  member: Pick<Part, "name" | "current" | "owner">,
  given: unknown[],
): unknown =>
  callMethod(
    { ...part, ...member, isIndirect: true, holders: [], flush: undefined, origin: undefined },
    given,
  );

/** With `streamsBodies`, returns the function's own version of a stream or a response. It is undefined for any other value. */
function remoteBodyOf(part: Part, value: object, { remoteBodies }: Services): object | undefined {
  if (!part.streamsBodies) return undefined;
  if (remoteBodies.has(value)) return remoteBodies.get(value);
  const body = unreadBodyOf(value);
  if (body === undefined || hasAddedMethods(value)) return undefined;
  const { opener = { site: {}, signals: [] } } = part;
  const member = { name: `${part.name.replace(/\.body$/, "")}${READ}`, owner: () => body };
  const request = (read: Method): unknown =>
    callAsMethod({ ...part, opener, signals: opener.signals }, { ...member, current: () => read }, []);
  return remoteBodies.getOrInsert(value, withRemoteBody(value, body, { request, signals: opener.signals }));
}

/** Copies what an operation gives to its caller, except for the handles in it. */
function received(part: Part, value: unknown, services: Services): unknown {
  const partFor = (each: unknown, isIndirect: boolean): Part => ({
    ...part,
    current: () => services.stored.current(each),
    holders: [],
    noteUse: undefined,
    isIndirect,
    isOrdered: part.isOrdered || isConnection(each),
    connection: part.connection ?? asConnection(each),
  });
  if (offers(value, isAsync))
    return services.returned.shown(value, part) ?? standIn(partFor(value, part.isIndirect));
  // A function in a field is a method, and is watched with its object.
  const standalone = new Set([value]);
  const emitters: object[] = [];
  function replace(each: object): unknown {
    const remote = remoteBodyOf(part, each, services);
    if (remote !== undefined) return remote;
    if (!parts.has(each) && isAwaitedStream(each, services)) return standIn(partFor(each, true));
    services.streams.note(part, each);
    if (isStream(each) || parts.has(each)) return each;
    if (hasPendingPromise(each, services) || needsRelays(part, each, services))
      return standIn(partFor(each, true));
    const own = services.returned.shown(
      each,
      { ...part, isIndirect: true },
      each !== value && standalone.has(each),
    );
    if (own !== undefined) return own;
    if (isCollection(each)) for (const element of each.values()) standalone.add(element);
    const stays = isFunction(each)
      ? standalone.has(each) && !isClass(each)
      : !isBuiltIn(each) && isHandle(part, each, services);
    if (!stays && isEmitter(each)) emitters.push(each);
    if (!stays || !services.usesV3()) return isAllPrivate(each) ? each : undefined;
    const handle = partFor(each, true);
    if (handle.isOrdered || isFunction(each)) return standIn(handle);
    const { fields, flush } = snapshotOf(each);
    noteShown(part, [...fields.values()], services);
    const noteUse = services.clients.has(each) ? () => services.watcher.noteClient() : undefined;
    return standIn({ ...handle, flush, noteUse }, false, fields);
  }
  const { copy: copied, copies } = clientCopy(value, replace);
  const result = watched(part, copied, services);
  for (const emitter of emitters) {
    const copy = copies.get(emitter);
    if (!isObject(copy) || copy === emitter) continue;
    if (holdsListeners(emitter)) services.emitters.link(copy, emitter, standIn(partFor(emitter, true)));
    else services.emitters.watch(copy, part.name);
    services.emitters.linkSlots(copy, emitter, part.name);
  }
  noteShown(part, result, services);
  return result;
}

/** The wrappers of `AddedMethods` come last, so that `Escapes` sees only the calls that have not become operations. */
function noteShown(part: Part, value: unknown, { escapes, addedMethods }: Services): void {
  escapes?.noteShown(value, part);
  if (!part.addsRemoteMethods) return;
  addedMethods.noteShown(value, {
    name: part.name,
    call: (name, method, self, given) =>
      callAsMethod(part, { name, current: () => method, owner: () => self }, given),
  });
}

const argumentOf = (part: Part): Part => ({ ...resultOf(part), isIndirect: true, isOrdered: true });

/** Returns undefined unless a function is running. */
function giverTo(part: Part): Giver | undefined {
  const [activation, services] = [runningActivation(), currentServices()];
  if (activation === undefined || services === undefined) return undefined;
  const giver: Giver = {
    service: part.service,
    activation,
    services,
    receive: (value) => received(argumentOf(part), value, services),
    give: (value) => withRelays(value, giver),
  };
  return giver;
}

/** Returns an argument or a property's new value, in the form in which the fake can call it back. */
function withListeners(part: Part, given: unknown, remedy?: ObjectRemedy): unknown {
  const giver = giverTo(part);
  if (giver === undefined) return given;
  if (part.addsRemoteMethods) giver.services.addedMethods.noteGiven(given);
  return remedy === undefined ? withRelays(given, giver) : withRemedy(given, giver, remedy);
}

/** Assigning a member's own stand-in undoes a spy, so `storeMember` must get that stand-in unchanged. */
const newValueOf = (part: Part, key: string | symbol, value: unknown): unknown =>
  parts.get(value as object)?.name === `${part.name}.${String(key)}`
    ? value
    : handedBack(withListeners(part, value), part);

function forConstructor(part: Part, given: unknown[]): unknown[] {
  const giver = giverTo(part);
  if (giver === undefined || !given.some(isObject)) return given;
  const relayed = giver.services.remedies.uses(CONSTRUCTORS) ? withRelays : withObjectRelays;
  return given.map((each) => relayed(each, giver));
}

/** Suspends its caller forever: each member and each call returns this object again, so `await` never continues. */
const NEVER: object = new Proxy(() => {}, { get: () => NEVER, apply: () => NEVER });

function callStandIn(part: Part, given: unknown[]): unknown {
  const members = currentServices()?.members;
  if (!members?.isInWrapper(part.current)) return callMethod(part, given);
  const saved = members.savedBy(part.current) as Method;
  // The wrapper's own call is the operation, unless the wrapper runs in a function.
  return runningActivation() === undefined
    ? members.call(saved, part.owner(), given)
    : callMethod({ ...part, current: () => saved }, given);
}

function callMethod(part: Part, passed: unknown[]): unknown {
  const { name, service, current, owner } = part;
  const [activation, services] = [runningActivation(), currentServices()];
  if (activation?.scope.afterEnd === "crashed") return NEVER;
  if (activation?.scope.isFinalizing && !isAsync(current())) return NEVER;
  noteCall(passed);
  const given = passed.map((each) => withListeners(part, each));
  function call(inputs: unknown[]): unknown {
    part.flush?.();
    const method = current() as Method;
    const apply = (): unknown =>
      services ? services.members.call(method, owner(), inputs) : Reflect.apply(method, owner(), inputs);
    const objects = services?.escapes?.objects;
    const result = objects ? objects.on("fake", () => objects.shared.comparing(inputs, apply)) : apply();
    // A mock's matchers must see the function's own callbacks, and not their wrappers.
    const recorded = recordedBy(method) ?? [];
    for (const [i, each] of passed.entries())
      if (isFunction(each) && recorded[i] === inputs[i]) recorded[i] = each;
    return result;
  }
  // The fake may compare a callback with the wrapper that it has stored.
  const known = (each: unknown): unknown =>
    isFunction(each)
      ? latestCallbacks()?.known(each, service, activation, !mayWait(current() as Method))
      : undefined;
  function direct(wrapped: unknown[] = given): unknown {
    const inputs = given.map((each) => originalOf(each, part) ?? known(each) ?? each);
    return call(inputs.map((each, i) => (each === given[i] ? handedBack(wrapped[i], part) : each)));
  }
  if (activation === undefined) {
    const operation = services?.runningCall.getStore() as Operation | undefined;
    const relayed = operation && isAsync(current()) && operation.relayed(() => callMethod(part, given));
    if (relayed) return relayed;
    services?.callbacks.noteArguments(given);
    if (runningScope() !== services?.scope) services?.returned.noteArguments(given);
    const wrapped = given.find((each) => isFunction(each) && services?.callbacks.isWrapped(each));
    const captured = services?.stored.locator.hasCaptured(current()) ? "wrapper" : undefined;
    const passes = wrapped === undefined ? captured : known(wrapped) === wrapped ? "original" : "wrapper";
    services?.lostData.noteUseByBody(part);
    if (services === undefined) {
      forgetEarlySetup(part);
      noteEarlyCall(part, given);
      const result = callOutsideFunctions(part, given, direct);
      const handle = parts.get(result as object);
      if (handle !== undefined && handle.current() !== owner()) forgetEarlyCall(part);
      return result;
    }
    return callOutsideFunctions(part, given, () =>
      services.strays.inFake(service, given.some(isFunction), () =>
        services.stored.inFake(direct, passes, known(wrapped) as Method | undefined),
      ),
    );
  }
  // A call that `releaseAbandoned` unwinds may retry after each error, so it must stop at some point.
  if (services === undefined && !activation.scope.admits(name)) return NEVER;
  if (services === undefined)
    throw userCodeError(
      `${name}(...) belongs to external(...), which works only in runOnce and checkEveryFault`,
    );
  services.stored.isOutdated = true;
  services.lostSetups.noteCall(part, current);
  services.lostData.noteCall(part);
  services.returned.noteCalled(current() as Method);
  if (part.isIndirect && !services.usesV3()) return direct();
  const { learnt, hasOperations } = services;
  const ofMethod = part.sharesName ? `${name} ${sourceOf(current() as Method)}` : name;
  const entry = entryOfCall({ entry: ofMethod, given: passed }, learnt, () => captureSite(FRAMES));
  const [chained, lazy] = [`${entry}() is chained`, `${entry}() is lazy`];
  const lazyPromise = `${entry}() is a lazy promise`;
  const callsBack = callsBackEntry(entry, given);
  const isNodeStyle = callsBack !== undefined && learnt.has(callsBack);
  // A fragment must reach the fake as its own query object. Other templates stay operations, so that a missing `await` is still reported.
  const fragment = learnt.has(lazyPromise) ? `${entry}(${templateOf(given)}) is a fragment` : chained;
  const staysDirect = isNodeStyle || learnt.has(chained) || learnt.has(fragment);
  if (isAsync(current()) ? !isNodeStyle : learnt.has(entry) && !staysDirect) {
    hasOperations.set(service, true);
    for (const each of [part, ...given.flatMap((each) => parts.get(each as object) ?? [])]) noteClients(each);
    const style =
      callsBack === undefined
        ? undefined
        : new CallbackStyle(current() as Method, passed, services.remedies.deliveries);
    const transaction = part.connection ?? (beginsTransaction(name.slice(service.length)) ? {} : undefined);
    // A getter of the fake may throw once the method has ended, so the client is read now.
    const client = [owner(), current()];
    const operation: Operation = new Operation(services, activation, {
      ...part,
      transaction,
      style,
      call,
      received(value, isArgument) {
        if (isArgument) return received({ ...argumentOf(part), connection: transaction }, value, services);
        if (part.onTimeout === undefined)
          services.expectedErrors.noteKind(name, clientKindOf(name, client, value));
        if (!part.streamsBodies) return received(resultOf(part), value, services);
        const signals = part.obeysSignals ? signalsAmong(passed, true) : [];
        return received({ ...resultOf(part), opener: { site: operation.callers, signals } }, value, services);
      },
      originalOf: (value) => originalOf(value, part),
    });
    const promise = operation.start(given);
    if (entry === ofMethod && !isAsync(current())) {
      const [method, { scope }] = [current() as Method, activation];
      const predicted = { entry, method, given: passed, scope, promise, operation, isMisread: false };
      services.predictedCalls.push(predicted);
      noticeMisreads(promise, () => void (predicted.isMisread = true));
    }
    if (callsBack !== undefined && style !== undefined)
      services.callsWithCallbacks.push({
        entry: callsBack,
        scope: activation.scope,
        promise,
        style,
        operation,
      });
    // The fake's promise has further methods, which this one lacks. Using one repeats the run with the fake's promise.
    for (const key of learnt.get(entry) ?? [])
      Object.defineProperty(promise, key, { get: () => void learnt.set(chained, []) });
    if (learnt.has(lazy) || learnt.has(lazyPromise)) lazyCalls.set(promise, { service, chained: fragment });
    return promise;
  }
  if (!part.isIndirect && !hasOperations.has(service)) hasOperations.set(service, false);
  const { escapes } = services;
  const method = current() as Method;
  const { result, startsWork, startsOwnWork, isLazyPromise, timers } = callingSynchronously(
    part,
    passed,
    () =>
      services.watcher.call(
        escapes ? () => escapes.call(name, current() as Method, owner(), given, direct) : direct,
      ),
  );
  if (isThenable(result) && !staysDirect && (startsWork || chainMethodsOf(result).length === 0)) {
    learnt.set(entry, chainMethodsOf(result));
    if (!startsWork && !(result instanceof Promise)) learnt.set(lazy, []);
    if (isLazyPromise) learnt.set(lazyPromise, []);
    return result;
  }
  const isFragment = isLazyPromise && fragment !== chained && learnt.has(fragment);
  if (startsWork && !isFragment && !(name.endsWith(".releaseLock") && isStreamReader(owner()))) {
    const warning = services.warn(
      `The work that ${name}(...) starts`,
      isNodeStyle
        ? "the function uses a callback instead of a promise"
        : "that method does not return a plain promise; make the call in an async method of the fake, or wrap only the client's transport, such as fetch",
    );
    escapes?.noteWork(warning, startsOwnWork);
    services.startersOfWork.set(name, service);
    services.timerHints.noteSet(name, timers);
  }
  if (!startsWork && !isNodeStyle) services.synchronousCalls.note(part, { method, given, result });
  const signals = [...(part.signals ?? []), ...signalsAmong(passed, part.obeysSignals)];
  const called = labelOf(part);
  const handle = { ...handleFrom(part, passed, result), signals, current: oncePerRun(direct, result) };
  if (!isThenable(result)) return exposed(handle);
  const label = { method: called, text: handle.label?.chain.text };
  return standIn({ ...handle, origin: { label, given, site: captureSite(FRAMES) } });
}

/** Whether a fake's own operation is using a handle that a function has given to it, or that it may have found in an async context. */
function continuesOperation(
  { name, service, sharesAsyncContext, holders, current }: Part,
  services: Services,
): boolean {
  const operation = services.runningCall.getStore() as Operation | undefined;
  if (operation?.isOpen !== true || operation.callee.service !== service) return false;
  if (sharesAsyncContext === true && name.includes("()")) return true;
  if (![current, ...holders].some((each) => services.handedBack.has(each))) return false;
  // A function's own code could also make this call, if the fake has got a listener or an object of that function.
  return !services.strays.mayHaveListeners(service) && !services.remedies.objects.mayBeInFakes;
}

function callOutsideFunctions(part: Part, given: readonly unknown[], call: () => unknown): unknown {
  const { result, isHandled } = watchingGlobalFetch(part.create, () => noticingHandler(call, given));
  const services = currentServices();
  // A module may keep a handle such as `db.collection("users")`, so each run repeats the call.
  const handle = { ...handleFrom(part, given, result), current: oncePerRun(call, result) };
  if (!isThenable(result)) return exposed(handle);
  const isInFake = services !== undefined && runningScope() === services.scope;
  if (isInFake) {
    if (!continuesOperation(part, services))
      services.warn(`${part.name}(...)`, "a fake or a callback that a fake had stored made the call");
  } else if (services?.strays.isStray && runningScope() !== undefined)
    services.caution(`${part.name}(...)`, "the body triggered the listener or other code that made the call");
  const isChainable = chainMethodsOf(result).length > 0;
  // A stand-in would read `then` later than `await` does, and Dexie's getter would lose the current transaction.
  if (tagOf(result) !== "Promise") return isChainable && !isInFake ? standIn(handle) : result;
  if (isChainable) return result;
  // The fake's event loop may settle the promise, but the body must continue on its own loop.
  const scope = runningScope();
  const resume = (code: () => void): void =>
    scope === undefined || scope === runningScope() || scope === services?.scope ? code() : scope.post(code);
  const resumed = new Promise((resolve, reject) =>
    result.then(
      (value) => {
        if (services === undefined) noteObtainedEarly(handle.name, value);
        resume(() => resolve(watchedForBody(handle, value)));
      },
      (error: unknown) => resume(() => reject(error)),
    ),
  );
  if (isHandled) resumed.catch(() => {});
  return resumed;
}
