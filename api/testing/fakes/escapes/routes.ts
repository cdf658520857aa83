/**
 * The routes on which a fake's own objects reach a function: synchronous and stored callbacks, stored promises, synchronous
 * iterators, symbols and errors. Stand-ins on these routes would change the operations of released tests, and therefore their replays.
 */

import { isProxy } from "../../../../sim/structures/plain-data.ts";
import type { Sent } from "../copies/filled-arguments.ts";
import { delegateOf } from "../copies/private-state.ts";
import type { Destination } from "../identity/callbacks.ts";
import { callsParameter, handlingOf } from "../identity/method-source.ts";
import { hasErrorParameter } from "../node-callbacks.ts";
import {
  childrenOf,
  fieldsOf,
  isAsync,
  isClass,
  isCollection,
  isFunction,
  isHolder,
  isObject,
  isSymbolOfUser,
  type Method,
  mayHideListeners,
  recordedBy,
  tagOf,
} from "../shapes.ts";
import {
  fieldsUsedBy,
  isContinuation,
  isVisitor,
  mayReturnListener,
  type Position,
  usesOf,
} from "./callback-source.ts";
import { objectsIn, shownContentsOf } from "./contents.ts";
import { type Host as MembersHost, type Origin, watchDataMembers } from "./data-members.ts";
import { EscapedObjects, isContainer, type Host as ObjectsHost, unwrapped } from "./escaped-objects.ts";
import { GivenObjects, type Invocation } from "./given-objects.ts";
import { HOLDERS_MAX } from "./shared-holders.ts";
import { type Host as CallbacksHost, StoredCallbacks } from "./stored-callbacks.ts";

type Host = ObjectsHost & CallbacksHost & MembersHost;

type Call = (inputs: unknown[]) => unknown;

/** Lists the classes, the instances and the objects with getters in a value, but not the objects in the fields of an instance. */
function codeIn(value: unknown): object[] {
  const objects = [...objectsIn(value, isHolder)];
  const members = [value, ...objects.filter(isHolder).flatMap(childrenOf)];
  return [...objects, ...members.filter(isFunction)].filter(
    (each) => !isProxy(each) && mayHideListeners(each),
  );
}

/** Whether a synchronous method can get a wrapper for a callback, because no code will compare the two. */
function mayWrap(name: string, method: Method, given: readonly unknown[], callback: Method): boolean {
  if (isClass(callback) || isProxy(callback) || Object.hasOwn(method, "isSinonProxy")) return false;
  const { calls, keeps } = handlingOf(method, given, callback);
  if ((calls && !keeps) || /\bforEach$/.test(name)) return true;
  // These may also register or look up a handler, but such a handler has a name.
  const isCommon = /\b(each|map|flatMap|filter|find|some|every|reduce)$/.test(name);
  return callback.name === "" && (isCommon || (callback.length > 1 && hasErrorParameter(callback)));
}

/** Whether an argument of a callback may be a client that only a proxy can watch. */
const needsProxy = (value: unknown, callback: Method): value is object =>
  isObject(value) &&
  (isProxy(value) ||
    (isFunction(value) && (isAsync(value) || Object.keys(value).length > 0 || callsParameter(callback))));

/** A frozen object gets a warning for each async method, so only its data is watched if the callback reads nothing else. */
function usedPartsOf(argument: object, callback: Method, index: number): unknown[] {
  const fields = isProxy(argument) || !Object.isFrozen(argument) ? undefined : fieldsUsedBy(callback, index);
  const members = fields?.map((key) => Reflect.getOwnPropertyDescriptor(argument, key));
  const isData = members?.every((each) => each !== undefined && "value" in each && !isFunction(each.value));
  return isData ? members!.map((each) => each!.value) : [argument];
}

const listenerReason = (name: string): string =>
  `its object went to a listener that was given to ${name}; ${name.startsWith("new ") ? "return that object from an async method" : "let the function await that object, and then make the call"}`;

export class Escapes {
  readonly objects: EscapedObjects;
  /** For each warning about a synchronous method's work, whether that method has ever started work outside its callbacks. */
  private readonly hasOwnWork = new Map<string, boolean>();
  private readonly uses = new WeakMap<Method, (position: Position) => boolean>();
  private readonly storedCallbacks: StoredCallbacks;
  private readonly givenObjects: GivenObjects;
  private readonly host: Host;

  constructor(host: Host) {
    this.host = host;
    this.objects = new EscapedObjects(host, (name, method, self, given, reason) =>
      this.storedCallbacks.shown(
        this.call(name, method, self, given, (inputs) => Reflect.apply(method, self, inputs), reason),
      ),
    );
    this.storedCallbacks = new StoredCallbacks(host, this);
    this.givenObjects = new GivenObjects(host, this, this.storedCallbacks);
  }

  /** Whether watching may have changed the run. */
  get hasWatched(): boolean {
    return this.objects.steps > 0 || this.storedCallbacks.hasWrapped;
  }

  /** Returns the warnings that are false, because a callback's work has consisted only of operations and of its function's own code. */
  get unfoundedWarnings(): string[] {
    return this.objects.hasWarned
      ? []
      : [...this.hasOwnWork].flatMap(([warning, isOwn]) => (isOwn ? [] : warning));
  }

  noteWork(warning: string, isOwn: boolean): void {
    this.hasOwnWork.set(warning, isOwn || this.hasOwnWork.get(warning) === true);
  }

  /** Watches the contents of the promises, iterators and events, and the listeners of the emitters, in a value that a function gets. */
  noteShown(value: unknown, origin: Origin): void {
    const { name } = origin;
    const contents = shownContentsOf(value);
    watchDataMembers(contents, origin, this.objects, this.host);
    for (const each of contents.objects) {
      this.objects.watchListeners(each, name, listenerReason(name));
      if (each instanceof Event)
        this.objects.watch(
          each,
          `its object comes from an Event of ${name}; return that object from an async method`,
        );
      const isPromise = tagOf(each) === "Promise";
      if (!isPromise && !isContainer(each)) continue;
      const reason = isPromise
        ? `its object comes from a stored promise (${name}); return that object from an async method`
        : `its object comes from the ${tagOf(each)} of ${name}; return that object in an array`;
      this.objects.watch(each, reason);
    }
  }

  /** Watches a value that the test's body gets from a fake, because the body may pass it to a function. */
  noteShownToBody(value: unknown, reason: string): void {
    for (const each of shownContentsOf(value).objects) this.objects.watchAddedMembers(each, reason);
  }

  /** Calls a fake's getter for a function. Warns if the getter starts work and returns a promise, unless awaiting that is an operation. */
  readGetter(name: string, read: () => unknown, needsNoWarning: (promise: unknown) => boolean): unknown {
    this.objects.steps++;
    const { result, startsWork } = this.host.watcher.call(read);
    if (startsWork && tagOf(result) === "Promise" && !needsNoWarning(result))
      this.host.caution(
        `Reading ${name}`,
        "it is a getter that starts asynchronous work; make it an async method",
      );
    return result;
  }

  /** Notes a fake's data that a function gets as it is, and to which it may therefore add listeners. */
  noteShared(value: unknown, name: string, owner: unknown, create: () => unknown): void {
    const holders = [...objectsIn(value, isHolder)].filter(isHolder).slice(0, HOLDERS_MAX / 2);
    for (const holder of holders.reverse())
      this.track(holder, { name, roots: [holder, owner], added: { create } });
  }

  track(holder: object, to: Destination, forms?: ReadonlyMap<unknown, object>): void {
    this.objects.shared.track(holder, (member) => this.stored(member, to), forms);
  }

  /** Returns the value that a function gets for a member whose key is a symbol. */
  memberOf(name: string, key: symbol, member: unknown): unknown {
    if (!isFunction(member))
      this.objects.watch(member, `its object is stored in ${name} under a symbol; use a string as the key`);
    else if (isSymbolOfUser(key))
      return this.objects.observed(
        member,
        `${name}[${String(key)}]`,
        "its key is a symbol; use a string as the key",
      );
    if (key !== Symbol.iterator || !isFunction(member)) return member;
    this.objects.steps++;
    return new Proxy(member, {
      apply: (_, self, given) => {
        const iterator = this.objects.on("fake", () => Reflect.apply(member, self, given));
        this.objects.watch(
          iterator,
          `its object comes from iterating over ${name}; return that object in an array`,
        );
        return iterator;
      },
    });
  }

  /** Makes a function's synchronous call. `escapedBy` is the reason of the method's object, if that has itself escaped. */
  call(
    name: string,
    method: Method,
    owner: unknown,
    given: unknown[],
    call: Call,
    escapedBy?: string,
  ): unknown {
    const { objects } = this;
    const reason =
      escapedBy ??
      `the synchronous method ${name}(...) gave its object to a callback; take that object from an array or a result`;
    objects.noteOwn(given);
    const to = { name: `${name}(...)`, roots: [method, owner] };
    const inputs = given.map((callback) => {
      if (!isFunction(callback) || !mayWrap(name, method, given, callback)) return this.stored(callback, to);
      objects.steps++;
      return new Proxy(callback, {
        apply: (_, self, given) => this.invoke({ callback, self, given, reason }),
      });
    });
    try {
      return objects.on("fake", () => call(inputs));
    } catch (error) {
      for (const each of isObject(error) ? childrenOf(error) : [])
        objects.watch(each, escapedBy ?? `it goes through an error of ${name}(...)`);
      throw error;
    } finally {
      for (const each of objectsIn(given))
        objects.watch(
          each,
          escapedBy ?? `${name}(...) stored its object in an argument; return that object instead`,
        );
      // A mock's matchers must see the function's own callbacks.
      const recorded = recordedBy(method) ?? [];
      for (const [i, each] of inputs.entries())
        if (each !== given[i] && recorded[i] === each) recorded[i] = given[i];
    }
  }

  /** Returns the form in which a fake gets a function's value that it may store and call back later. */
  stored(value: unknown, to: Destination): unknown {
    const objects = objectsIn(value);
    for (const each of objects) this.objects.noteOwn(each);
    for (const each of codeIn(value)) this.givenObjects.watch(each, to, listenerReason(to.name));
    this.watchDelegates(objects, to);
    return this.storedCallbacks.passed(value, to);
  }

  /** Some methods of a copy run on its original, where they find the original listeners. */
  private watchDelegates(copies: Iterable<unknown>, to: Destination): void {
    for (const original of [...copies].map(delegateOf)) if (original !== undefined) this.stored(original, to);
  }

  /** Invokes a listener inside the fake. A middleware from a library is a part of the client, so only the user's own calls count. */
  invokeStored(to: Destination, callback: Method, self: unknown, given: unknown[]): unknown {
    if (this.objects.isInFunction) return Reflect.apply(callback, self, given);
    return this.invoke({ callback, self, given, reason: listenerReason(to.name), side: "argument", to });
  }

  /** Invokes an operation's callback inside the fake, with the fake's own objects as its arguments. */
  invokeInFake(to: Destination, invocation: Omit<Invocation, "reason">): unknown {
    const reason = `${to.name} gave its object to a callback that returns no promise; make that callback async, and await the call in it`;
    return this.invoke({ ...invocation, reason, to });
  }

  /** An async callback gets stand-ins as its arguments, but not as `this`. */
  noteReceiver(name: string, self: unknown): void {
    this.objects.watch(
      self,
      `${name}(...) gave its object to a callback as this; pass that object as an argument`,
    );
  }

  /** Notes the arguments of an operation. Unlike a callback, an async method of an argument's class runs inside the fake. */
  noteSent({ name, roots }: Destination, inputs: unknown[], { copies, others }: Sent): void {
    const { objects } = this;
    const shared = [...others].flatMap(([own, sent]) => (own === sent ? [own] : []));
    for (const each of [...copies.values(), ...shared]) if (isObject(each)) objects.noteOwn(each);
    const reason = `${name}(...) gave its object to a method of an argument; pass an async function instead`;
    const [to, given] = [{ name: `${name}(...)`, roots }, codeIn(inputs)];
    this.watchDelegates([...copies.keys(), ...copies.values(), ...shared], to);
    // An operation does not copy a frozen object, so `copies` lacks it.
    for (const each of given) if (Object.isFrozen(each) && !others.has(each)) objects.noteOwn(each);
    for (const input of new Set([...inputs, ...given])) this.givenObjects.watch(input, to, reason);
    // The listeners in a copied collection are the operation's callbacks. Those in a shared collection need wrappers here.
    const instances = given.filter((each) => isFunction(each) || (objects.isOwn(each) && !isHolder(each)));
    for (const each of [...instances, ...shared.filter(isCollection)]) {
      const form = this.storedCallbacks.passed(each, to);
      if (inputs.includes(each)) inputs[inputs.indexOf(each)] = form;
    }
  }

  invoke({ callback, self, given, reason, side = "function", mayStore, to, call }: Invocation): unknown {
    const { objects, host } = this;
    const run: Call = call ?? ((inputs) => Reflect.apply(callback, self, inputs));
    if (host.isOver) return run(given);
    if (!this.uses.has(callback)) this.uses.set(callback, usesOf(callback));
    const uses = this.uses.get(callback)!;
    if (uses("this")) objects.watch(self, reason);
    const isFactory = to !== undefined && mayReturnListener(callback);
    const inputs = given.map((each, index) => {
      // A draft must be equal to the same draft from another callback.
      if (!isObject(each) || (!isProxy(each) && !uses(index))) return each;
      if (isFunction(each) && (side === "argument" || isFactory) && isContinuation(callback, index))
        return this.asFake(each);
      if (isFunction(each) && side === "argument" && isVisitor(callback, index)) return this.asFake(each, to);
      if (mayStore && (isFunction(each) || isProxy(each)) && !callsParameter(callback)) return each;
      if (needsProxy(each, callback))
        return objects.observed(each, (!isProxy(each) && (each as Method).name) || "an argument", reason);
      for (const part of usedPartsOf(each, callback, index)) objects.watch(part, reason);
      return each;
    });
    // A library's calls for a listener get no warning of their own, so the fake's method must keep its warning about their work.
    const asCallback = (code: () => unknown): unknown =>
      host.watcher.inCallback(objects.isComplete && side === "function", () => objects.on(side, code));
    const result = this.returned(() => unwrapped(asCallback(() => run(inputs))), { self, given, to });
    // The code of a generator runs only when the fake advances it.
    if (isObject(result) && !isProxy(result) && /^(Async)?Generator$/.test(tagOf(result)))
      for (const key of ["next", "throw", "return"])
        host.watcher.replacements.override(result, key, asCallback);
    return result;
  }

  /** Wraps a fake's `next` or visitor, so that its calls count as the fake's although a listener runs it. A visitor needs `to`. */
  private asFake(code: Method, to?: Destination): Method {
    return new Proxy(code, {
      apply: (_, self, given) => {
        const inputs = given.map((each, i) =>
          i === 0 ? this.returned(() => each, { self, given: [], to }) : each,
        );
        return this.objects.on("fake", () => Reflect.apply(code, self, inputs));
      },
    });
  }

  /** Makes a fake's call of a function's code, and watches the listeners in the result, as in that of a factory. */
  returned(call: () => unknown, { self, given, to }: Pick<Invocation, "self" | "given" | "to">): unknown {
    if (to === undefined) return call();
    const { objects } = this;
    // The fake may have stored these in the function's object.
    const foreign = objects.isOwn(self)
      ? fieldsOf(self as object).filter((each) => !objects.isOwn(each))
      : [];
    const result = call();
    if (!isObject(result) || isProxy(result) || given.includes(result)) return result;
    if (isFunction(result)) return this.stored(result, to);
    if (objects.hasEscaped(result) || foreign.includes(result)) return result;
    const hasCode = mayHideListeners(result) || (isHolder(result) && childrenOf(result).some(isFunction));
    return hasCode ? this.stored(result, to) : result;
  }
}
