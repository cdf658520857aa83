/**
 * The callbacks that functions give to fakes in one run. A fake needs a wrapper, so that the callback can run as its caller.
 * But a fake or a test may also compare a stored callback, so the wrappers must be as few and as invisible as possible.
 */

import type { Activation } from "../../../../models/async/activation.ts";
import { hasHiddenState } from "../../../../models/system/isolation/detached-copy.ts";
import { type Collection, isCollection, isFunction, isObject, type Method } from "../shapes.ts";
import { objectView, viewOf } from "../views.ts";
import { adoptingTrap, type Trap } from "./adoption.ts";
import { callsParameter, type Handling, sourceOf } from "./method-source.ts";

/** The operation that passes a callback. */
export interface Passer {
  readonly activation: Activation;
  readonly callee: {
    readonly service: string;
    readonly name: string;
    /** The function that creates the fake. */
    readonly create: () => unknown;
    owner(): unknown;
  };
  readonly isOpen: boolean;
  invoke(callback: Method, self: unknown, given: unknown[]): unknown;
  /** Runs a callback as the original would run, except that it fails when the run ends. */
  invokeInFake(callback: Method, self: unknown, given: unknown[]): unknown;
}

/** The synchronous method or the property that gets a callback. */
export interface Destination {
  /** Whether a scan has shown that only stand-ins lead to the fake, so that no code can find a wrapper there. */
  readonly isUnshared?: boolean;
  readonly name: string;
  /** The method and its object, from which a scan can find the stored callback. */
  readonly roots: readonly unknown[];
  /** Set if a function has added the callback directly to a list among the roots. `create` is set if that list belongs to a fake. */
  readonly added?: { readonly create?: () => unknown };
}

/** A wrapper, as the verdict on a run sees it. */
export interface WrapperUse {
  /** The callback's source text, which identifies it from one run to the next. */
  readonly source: string;
  readonly name: string;
  /** The method that first got the wrapper. */
  readonly method: string;
  /** Whether the fake has called the wrapper during an operation. Otherwise it has probably stored it. */
  wasCalled: boolean;
  /** Whether the callback has run as its caller. */
  isNeeded: boolean;
  /** Whether a method has visibly both called and stored it, or it was found where it cannot be replaced. */
  isKept: boolean;
  /** Whether a method may have stored it out of sight. */
  mayBeKept: boolean;
  /** Whether `Locator` has found the wrapper in a fake's data. */
  isLocated: boolean;
  /** Whether `runOnce` has replaced the wrapper wherever the body could see it, and the callback has no other wrapper. */
  isReplaced: boolean;
  /** Whether the body can reach both the callback and a place in which the wrapper has not been replaced. */
  isComparable: boolean;
  /** Whether the body may refer to the callback, and no scan could tell where the wrapper is. */
  isLost: boolean;
  /** Whether a variable outside the fake still leads to the wrapper after the run. */
  outlivesRun: boolean;
  /** Whether code that was already waiting for a promise may have got the wrapper from it. */
  wasAwaited: boolean;
  /** Whether this is a stand-in that a function or the body has got for the callback. `method` is then the name of that stand-in. */
  readonly isReturned: boolean;
  /** Whether the code that has got such a stand-in visibly compares the callback. */
  isCompared: boolean;
  /** Whether such a stand-in may be for an ordinary method of the fake, which must not make `runOnce` repeat a pass. */
  readonly mayBeMethod: boolean;
}

export const newUse = (callback: Method, method: string): WrapperUse => ({
  source: sourceOf(callback),
  name: callback.name,
  method,
  wasCalled: false,
  isNeeded: false,
  isKept: false,
  mayBeKept: false,
  isLocated: false,
  isReplaced: false,
  isComparable: false,
  isLost: false,
  outlivesRun: false,
  wasAwaited: false,
  isReturned: false,
  isCompared: false,
  mayBeMethod: false,
});

export const mayBeStored = (use: WrapperUse): boolean => !use.wasCalled || use.isKept || use.mayBeKept;

/** The callbacks that run in the fake, instead of as their caller. */
export interface Bypass {
  /** The source texts of those callbacks, which identify them from one run to the next. */
  readonly sources: readonly string[];
  /** A fake gets either the callback itself, or a wrapper that differs from it only in its identity. */
  readonly passes: "originals" | "wrappers";
}

export const NO_BYPASS: Bypass = { sources: [], passes: "originals" };

/** A wrapper that a fake may have stored. */
export interface Storage {
  readonly callback: Method;
  readonly wrapper: Method;
  readonly use: WrapperUse;
  /** The methods that have got the wrapper, and their objects. */
  readonly roots: Set<unknown>;
  readonly create?: () => unknown;
}

interface Entry extends Storage {
  /** It is undefined for a wrapper that only watches the callback's arguments, which all services share. */
  readonly service: string | undefined;
  /** Whether every method that has got the wrapper visibly does nothing but call it. */
  isOnlyCalled: boolean;
  /** The latest operation that has passed the callback, and the earlier ones that were open then. */
  calls: Passer[];
}

type Invoke = (self: unknown, given: unknown[]) => unknown;

export class Callbacks {
  bypass: Bypass = NO_BYPASS;
  /** Whether a method that does not wait gets the originals. A search needs wrappers, to warn about their later calls. */
  prefersOriginals = false;
  /** Whether the body has read a wrapper, or has given a fake a function to compare with one. */
  sawWrapper = false;
  /** After the run, the wrappers whose callbacks have taken their places. */
  retired: ReadonlySet<object> = new Set();
  /** For each callback of the test, the run that has first wrapped it. */
  firstRuns: WeakMap<Method, Callbacks> = new WeakMap();
  /** Returns the value of a promise that has been resolved with a wrapper. `StoredWrappers` sets this function. */
  adopted: (storage: Storage) => Method = ({ wrapper }) => wrapper;
  private readonly given = new WeakSet<Method>();
  private readonly byCallback = new Map<unknown, Entry[]>();
  private readonly byWrapper = new Map<unknown, Entry>();
  /** For each callback, the services that have got it as it is. */
  private readonly originals = new Map<Method, Set<string>>();
  /** The callbacks that one fake has got as they are, and another in a wrapper that only watches. */
  private readonly inBothForms = new Set<Method>();
  private readonly runningCall: () => unknown;

  constructor(runningCall: () => unknown) {
    this.runningCall = runningCall;
  }

  /** A wrapper that only watches is left out, because `watchedRun` checks whether it has changed the run. */
  get uses(): WrapperUse[] {
    return [...this.byWrapper.values()].flatMap(({ use, service }) => (service === undefined ? [] : use));
  }

  get hasWrappers(): boolean {
    return this.byWrapper.size > 0;
  }

  get storages(): Storage[] {
    return [...this.byWrapper.values()].filter(isStorage);
  }

  storageOf(wrapper: Method): Storage | undefined {
    const entry = this.byWrapper.get(wrapper);
    return entry && isStorage(entry) ? entry : undefined;
  }

  /** Whether a method that has got the wrapper is still running. */
  isInUse({ wrapper }: Storage): boolean {
    return this.byWrapper.get(wrapper)!.calls.some(({ isOpen }) => isOpen);
  }

  /** Whether a value is a callback or a wrapper. In a fake's data, such a function is not a method of the fake. */
  has(value: unknown): boolean {
    return this.given.has(value as Method) || this.byWrapper.has(value);
  }

  /** Returns the callback of a wrapper, and any other function as it is. */
  originalOf(code: Method): Method {
    return this.byWrapper.get(code)?.callback ?? code;
  }

  /**
   * Returns the callback itself, unless the service already knows it by a wrapper. A wrapper of another execution would run as
   * that execution, so only a method that just stores or compares the callback gets one.
   */
  known(callback: Method, service: string, activation: Activation | undefined, onlyStores: boolean): Method {
    if (activation !== undefined) this.given.add(callback);
    const entries = this.entriesOf(callback, service);
    const own = entries.find((each) => ownerOf(each) === activation);
    const watching =
      activation === undefined && !this.inBothForms.has(callback) ? this.watching(callback) : undefined;
    return (own ?? (onlyStores ? entries[0] : undefined) ?? watching)?.wrapper ?? callback;
  }

  /** Returns what a method gets if it will not wait for the callback. */
  forStoring(callback: Method, { callee: { service }, activation }: Passer): Method {
    const known = this.known(callback, service, activation, true);
    if (known === callback) this.originals.set(callback, new Set(this.originals.get(callback)).add(service));
    return known;
  }

  /** Returns what a method gets if it may wait for the callback. */
  forCalling(callback: Method, call: Passer, method: Method, { calls, keeps }: Handling): Method {
    const { service } = call.callee;
    this.given.add(callback);
    if (this.bypass.passes === "originals" && this.isBypassed(callback)) return callback;
    // A method that unsubscribes must get what the fake has stored.
    if (this.originals.get(callback)?.has(service) && !callsParameter(method)) return callback;
    // Executions cannot share a wrapper while it may be called, because it would not know its caller.
    const entries = this.entriesOf(callback, service);
    const entry =
      entries.find((each) => ownerOf(each) === call.activation) ??
      entries.find((each) => !each.calls.some(({ isOpen }) => isOpen)) ??
      this.add(callback, call);
    entry.roots.add(method).add(call.callee.owner());
    entry.isOnlyCalled &&= calls && !keeps;
    entry.use.isKept ||= calls && keeps;
    // A helper may store the callback. But an anonymous one that is new in each run is nearly always the body of a
    // transaction, to which the test has no reference.
    entry.use.mayBeKept ||=
      !calls && (callback.name !== "" || (this.firstRuns.get(callback) ?? this) !== this);
    if (!this.firstRuns.has(callback)) this.firstRuns.set(callback, this);
    entry.calls = [...entry.calls.filter(({ isOpen }) => isOpen), call];
    return entry.wrapper;
  }

  /** Returns a wrapper that lets `invoke` see the arguments of a callback. The callback does not run as its caller. */
  forWatching(callback: Method, to: Destination, invoke: Invoke): Method {
    const entry =
      this.watching(callback) ??
      this.register(callback, invoke, { service: undefined, use: newUse(callback, to.name) });
    for (const root of to.roots) entry.roots.add(root);
    return entry.wrapper;
  }

  /** Notes that a fake has got the original of a callback for which `forWatching` has made a wrapper. */
  noteOriginal(callback: Method): void {
    this.inBothForms.add(callback);
  }

  /** Returns the wrapper that `forWatching` has made for a callback, and any other value as it is. */
  watched<Value>(code: Value): Value | Method {
    return this.watching(code as Method)?.wrapper ?? code;
  }

  /** Returns the callback of a wrapper that `forWatching` has made, and any other value as it is. */
  unwatched<Value>(code: Value): Value | Method {
    const entry = this.byWrapper.get(code);
    return entry !== undefined && entry.service === undefined ? entry.callback : code;
  }

  private watching(callback: Method): Entry | undefined {
    return this.entriesOf(callback, undefined)[0];
  }

  noteNeeded(callback: Method): void {
    for (const { use } of this.byCallback.get(callback) ?? []) use.isNeeded = true;
  }

  /** Notes that the body has called a fake's method with these arguments. */
  noteArguments(given: unknown[]): void {
    this.sawWrapper ||= given.some(isFunction) && this.uses.some(mayBeStored);
  }

  forBody(value: unknown): unknown {
    if (!this.containsWrapper(value)) return value;
    this.sawWrapper = true;
    return this.withOriginals(value);
  }

  /** Returns a fake's data with the originals in place of its wrappers. A change of the result acts on the data. */
  withOriginals(value: unknown): unknown {
    if (!isObject(value) || !this.containsWrapper(value)) return value;
    if (isFunction(value)) return this.originalOf(value);
    if (isCollection(value)) return this.viewOf(value, (each) => this.withOriginals(each));
    // A method cannot reach private fields through a proxy.
    if (hasHiddenState(value)) return value;
    return objectView(value, {
      get: (_, key) => this.withOriginals(Reflect.get(value, key)),
    });
  }

  /** Returns a view of a collection with other elements. A set's elements and a map's keys can be looked up by their originals. */
  viewOf(collection: Collection, map: (each: unknown, key: unknown) => unknown): object {
    const stored = (key: unknown): unknown =>
      this.byCallback.get(key)?.find(({ wrapper }) => (collection as Set<unknown>).has(wrapper))?.wrapper ??
      key;
    return viewOf(collection, map, { stored, shown: (key) => this.byWrapper.get(key)?.callback ?? key });
  }

  private containsWrapper(value: unknown, seen = new Set<unknown>()): boolean {
    if (isFunction(value)) return this.byWrapper.has(value);
    if (this.byWrapper.size === 0 || !isObject(value) || seen.has(value) || ArrayBuffer.isView(value))
      return false;
    seen.add(value);
    const children = isCollection(value)
      ? [...value.entries()].flat()
      : Object.values(Object.getOwnPropertyDescriptors(value)).map((each) => each.value);
    return children.some((each) => this.containsWrapper(each, seen));
  }

  isWrapped(callback: Method): boolean {
    return this.byCallback.has(callback);
  }

  /** Whether the methods that have got a callback have called it and not stored it, as a transaction does. */
  wasOnlyCalled(callback: Method): boolean {
    return this.byCallback.get(callback)?.every(({ use }) => !mayBeStored(use)) ?? false;
  }

  isBypassed(callback: Method): boolean {
    return this.bypass.sources.includes(sourceOf(callback));
  }

  private entriesOf(callback: Method, service: Entry["service"]): Entry[] {
    return (this.byCallback.get(callback) ?? []).filter(
      (each) => each.service === service && !this.retired.has(each.wrapper),
    );
  }

  private add(callback: Method, first: Passer): Entry {
    const invoke: Invoke = (self, given) => {
      const { calls } = entry;
      const call =
        calls.find((each) => each === this.runningCall()) ?? calls.find(({ isOpen }) => isOpen) ?? first;
      entry.use.wasCalled ||= call.isOpen;
      return this.isBypassed(callback)
        ? call.invokeInFake(callback, self, given)
        : call.invoke(callback, self, given);
    };
    const { service, name, create } = first.callee;
    const entry = this.register(callback, invoke, { service, use: newUse(callback, name), create });
    return entry;
  }

  private register(
    callback: Method,
    invoke: Invoke,
    facts: Pick<Entry, "service" | "use" | "create">,
  ): Entry {
    const get = adoptingTrap(() => this.adopted(entry), facts.service === undefined ? withSource : undefined);
    const entry: Entry = {
      ...facts,
      callback,
      wrapper: new Proxy(callback, { apply: (_, self, given) => invoke(self, given), get }),
      roots: new Set(),
      isOnlyCalled: true,
      calls: [],
    };
    this.byCallback.set(callback, [...(this.byCallback.get(callback) ?? []), entry]);
    this.byWrapper.set(entry.wrapper, entry);
    return entry;
  }
}

/** A fake may store the source text of a callback, which a proxy does not have. */
const withSource: Trap = (callback, key, self) =>
  key === "toString" ? () => callback.toString() : Reflect.get(callback, key, self);

const isStorage = ({ use, isOnlyCalled }: Entry): boolean => mayBeStored(use) || !isOnlyCalled;
const ownerOf = ({ calls }: Entry): Activation | undefined => calls.at(-1)?.activation;
