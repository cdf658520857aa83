/** The parts of a fake that have stand-ins, and the rules that tell such a part from data. */

import { runningActivation } from "../../../models/async/activation.ts";
import { runningScope } from "../../../models/async/scope.ts";
import { labelAfter } from "./chain-labels.ts";
import type { Snapshot } from "./copies/snapshot.ts";
import { usesRelays } from "./events/listeners.ts";
import { PROMISES, STREAMS } from "./events/remedies.ts";
import type { Callee } from "./operation.ts";
import { currentServices, latestCallbacks, type Services, wasGiven } from "./services.ts";
import {
  isEmitter,
  isObject,
  isPending,
  isRemote,
  isStream,
  isStreamReader,
  isThenable,
  type Method,
  methodsOf,
  offers,
  partsIn,
  tagOf,
} from "./shapes.ts";

/** A fake, or one of its methods or groups of methods. Code may keep its stand-in from one run to the next. */
export interface Part
  extends Pick<
    Callee,
    | "service"
    | "name"
    | "create"
    | "changesArguments"
    | "sharesAsyncContext"
    | "obeysSignals"
    | "signals"
    | "onTimeout"
    | "owner"
    | "isIndirect"
    | "isOrdered"
    | "connection"
    | "origin"
    | "label"
    | "opener"
  > {
  /** See `ExternalOptions`. */
  readonly addsRemoteMethods: boolean | undefined;
  readonly streamsBodies: boolean | undefined;
  current(): unknown;
  /** Returns the whole fake. */
  readonly fake: () => unknown;
  /** Each returns one of the objects through which code has reached this part. */
  readonly holders: readonly (() => unknown)[];
  /** Whether the name is shortened, so that it may also be that of a part with other methods. */
  readonly sharesName?: boolean;
  /** Called before the fake uses this part. */
  readonly flush?: Snapshot["flush"] | undefined;
  /** Called when code reads or sets a member of this part. */
  readonly noteUse?: (() => void) | undefined;
  /** Whether a run has used the fake. Until then, a module can only be setting up its clients. */
  hasRun(): boolean;
}

export const parts: WeakMap<object, Part> = new WeakMap();

/** For the promise of a call whose result is a lazy thenable, the service and the entry of `learnt` that makes it a query builder. */
export const lazyCalls: WeakMap<object, { readonly service: string; readonly chained: string }> =
  new WeakMap();

export function noteClients({ holders }: Part): void {
  for (const holder of holders.map((each) => each()).filter(isObject)) currentServices()?.clients.add(holder);
}

export function originalOf(value: unknown, { service }: Part): object | undefined {
  const [part, lazy, services] = [
    parts.get(value as object),
    lazyCalls.get(value as object),
    currentServices(),
  ];
  // The fake runs such a query itself, as in a batch.
  if (lazy?.service === service && services?.usesV3()) services.learnt.set(lazy.chained, []);
  if (part?.service !== service) return undefined;
  part.flush?.();
  return part.current() as object;
}

/** Returns the form in which a fake gets a function's value that may hold stand-ins. See `HandedBack`. */
export function handedBack(value: unknown, { service }: Part): unknown {
  const services = runningActivation() && currentServices();
  const handleOf = (each: object): Part | undefined =>
    parts.get(each)?.service === service ? parts.get(each) : undefined;
  return services ? services.handedBack.passed(value, handleOf) : value;
}

/** Each page of `list().next().next()` has the same name, so that the search learns its methods only once. */
export function resultOf(part: Part): Part {
  const name = `${part.name}()`.replace(/(\..+\(\))\1$/, "$1");
  return { ...part, name, sharesName: part.sharesName || name !== `${part.name}()`, origin: undefined };
}

/** Like `resultOf`, for a synchronous call, whose arguments a trace shows only as a part of a later operation. */
export function handleFrom(part: Part, given: readonly unknown[], result: unknown): Part {
  const handle = resultOf(part);
  if (!isObject(result)) return handle;
  const extendsQuery = part.name.includes("()") && isThenable(result) && result === part.owner();
  return { ...handle, label: labelAfter(part, given, handle.name, extendsQuery) };
}

/** Returns the function to show in place of a value in the body or after a run, if the test may compare it. */
export function shownToTest({ name }: Part, value: object): object | undefined {
  const services = currentServices();
  if (services === undefined) return wasGiven(value) ? value : undefined;
  return runningScope() === services.scope ? undefined : services.returned.shownToBody(value, name);
}

const shapeOf = ({ name }: Part, value: object): string =>
  `${name.replaceAll("[]", "")} {${methodsOf(value).map(({ key }) => String(key))}}`;

/** A stored promise that has settled is data. Only an operation can wait for a pending one, which another loop will settle. */
export const hasPendingPromise = (value: unknown, { remedies }: Services, depth = 0): boolean =>
  offers(value, isPending, depth) && remedies.uses(PROMISES);

/** A function reads a stream directly, unless it has to wait for data that another loop will write. */
export const isAwaitedStream = (value: unknown, { remedies }: Services): boolean =>
  (isStream(value) || isStreamReader(value) || tagOf(value) === "Response") && remedies.uses(STREAMS);

/** Only a stand-in can give an emitter the relays of its listeners. */
export const needsRelays = ({ service }: Part, value: unknown, services: Services): boolean =>
  isEmitter(value) && usesRelays(service, services);

/** Whether an object must stay in the fake, unlike data. */
export const isHandle = (part: Part, value: object, { learnt, clients }: Services): boolean =>
  isRemote(value) || clients.has(value) || learnt.has(shapeOf(part, value));

/** Repeats the run with a handle in place of each object that turns out to have an asynchronous method. */
export function watched(
  part: Part,
  value: unknown,
  { watcher, learnt, callbacks, returned }: Services,
): unknown {
  const isCallback = (method: Method): boolean =>
    callbacks.has(method) || returned.shown(method, { ...part, isIndirect: true }) === method;
  for (const each of partsIn(value)) {
    const shape = shapeOf(part, each);
    watcher.watch(each, () => learnt.set(shape, []), isCallback);
  }
  return value;
}

/** The body gets the fake's own objects, and may pass them to a function. */
export function watchedForBody({ name, addsRemoteMethods }: Part, value: unknown): unknown {
  const services = currentServices();
  const reason = "the body obtained that object; obtain it in the function";
  if (addsRemoteMethods !== false) services?.escapes?.noteShownToBody(value, reason);
  services?.watcher.watch(
    value,
    (method) => services.warn(`${name}.${method}(...)`, reason),
    (method) => wasGiven(method) || services.returned.shownToBody(method, name) === method,
  );
  return latestCallbacks()?.forBody(value) ?? value;
}
