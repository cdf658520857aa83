/**
 * Warns about a function's asynchronous calls on a fake's own objects. Such an object has escaped: it has reached the function
 * on a route without stand-ins. Its methods are wrapped in place until the run ends, so the object keeps its identity.
 * An async method that cannot be wrapped, as in a frozen object, gets a warning even if no function calls it.
 */

import { AsyncLocalStorage, AsyncResource } from "node:async_hooks";
import { EventEmitter } from "node:events";
import { Stream } from "node:stream";
import { runningActivation } from "../../../../models/async/activation.ts";
import { runningScope, type Scope } from "../../../../models/async/scope.ts";
import { handles } from "../../../../models/system/operations/show-value.ts";
import { isOfUser, isOutside } from "../../../../models/system/user-code/source-line.ts";
import { OwnStorage } from "../../../../scenarios/sandbox/async-context.ts";
import { isProxy } from "../../../../sim/structures/plain-data.ts";
import type { Callbacks } from "../identity/callbacks.ts";
import { isReplacedBy } from "../replacements.ts";
import { fileOf, runningFrames } from "../running-code.ts";
import {
  isAsync,
  isBuiltIn,
  isClass,
  isCollection,
  isDisposer,
  isFunction,
  isObject,
  isThenable,
  type Method,
  plainly,
  tagOf,
} from "../shapes.ts";
import type { Watcher } from "../watcher.ts";
import { AwaitedValues } from "./awaited-values.ts";
import { addedMembersOf } from "./contents.ts";
import { SharedHolders, type User } from "./shared-holders.ts";

/** The levels of fields that are watched at once. The result of a method or a getter is watched when a function obtains it. */
const DEPTH = 4;

/** The number of stack frames that are read to find the caller of a wrapped method. */
const FRAMES = 6;

/** The methods of `EventEmitter` and `EventTarget` that get or return a listener. */
const LISTENER_METHODS: readonly string[] = [
  "on",
  "once",
  "off",
  "addListener",
  "prependListener",
  "prependOnceListener",
  "removeListener",
  "listenerCount",
  "listeners",
  "addEventListener",
  "removeEventListener",
];

export interface Host {
  readonly scope: Scope;
  readonly watcher: Watcher;
  readonly callbacks: Callbacks;
  readonly isOver: boolean;
  readonly inherited: { readonly inherits: boolean };
  /** Whether a function or the body has given a fake this function. */
  isCallback(value: Method): boolean;
  caution(subject: string, reason: string): void;
}

/** Makes a synchronous call for a function. See `Escapes.call`. */
type MakeCall = (name: string, method: Method, self: unknown, given: unknown[], reason: string) => unknown;

/**
 * The side that has started the running code. A function's callback can run on the fakes' loop, and a fake's method on a function's
 * loop. A method of an operation's argument counts as the function's code only if it is not in a library, unlike a command of an SDK.
 */
export type Side = "function" | "argument" | "fake";

/** Whether a value is built into JavaScript, and gives out its contents only through a method. */
export const isContainer = (value: object): boolean =>
  /^(Generator|Iterator Helper|\w+ Iterator|WeakRef|WeakMap)$/.test(tagOf(value));

/** The simulator and the test runner also use the classes of Node.js, so those are never changed. */
export const isOfNode = (holder: object): boolean =>
  [Stream, AsyncLocalStorage, AsyncResource].some((type) => holder instanceof type) ||
  Object.hasOwn(holder, "isPrototypeOf") ||
  Object.hasOwn(holder, "setMaxListeners") ||
  Reflect.get(globalThis, String(holder.constructor?.name))?.prototype === holder;

const isClassOfNode = (holder: object): boolean =>
  isFunction(holder) && isObject(holder.prototype) && isOfNode(holder.prototype);

const originals = new WeakMap<object, object>();

/** Returns the value that a wrapper stands for, and any other value as it is. */
export const unwrapped = (value: unknown): unknown => originals.get(value as object) ?? value;

export class EscapedObjects {
  /** The number of objects and calls that the run has examined. If it is 0, watching cannot have changed the run. */
  steps = 0;
  hasWarned = false;
  /** Whether every object so far could be watched. A lone function, a proxy or a frozen object has no method to replace. */
  isComplete = true;
  readonly shared: SharedHolders = new SharedHolders(() => this.user);
  /** The objects that belong to functions, although a fake holds them or their copies. */
  private readonly ofFunctions = new WeakSet<object>();
  /** For each escaped object, the end of its warnings, which explains how it has escaped. */
  private readonly reasons = new WeakMap<object, string>();
  /** The escaped objects and their prototypes. */
  private readonly holders = new WeakSet<object>();
  private readonly proxies = new WeakMap<object, object>();
  private readonly side = new OwnStorage<Side>();
  private readonly promises = new AwaitedValues(() => this.isInFunction);
  private readonly host: Host;
  private readonly makeCall: MakeCall;

  constructor(host: Host, makeCall: MakeCall) {
    this.host = host;
    this.makeCall = makeCall;
  }

  /** The side to which the running code belongs. A library that a listener calls counts as the listener's function. */
  private get user(): User {
    const { isOver, watcher, inherited, scope } = this.host;
    if (isOver || watcher.isInMethod) return "fake";
    const side = this.side.getStore();
    if (side !== undefined) return side === "fake" ? side : "function";
    if (runningScope() === scope || inherited.inherits) return "fake";
    return runningActivation() === undefined ? "body" : "function";
  }

  get isInFake(): boolean {
    return !this.host.isOver && this.user === "fake";
  }

  get isInFunction(): boolean {
    if (this.user !== "function") return false;
    if (this.side.getStore() !== "argument") return true;
    return isOfUser(
      runningFrames(FRAMES)
        .map(fileOf)
        .find((file) => file !== "" && isOutside(file)) ?? "node:",
    );
  }

  /** Runs code, and all that continues from it, on one side. */
  on<Value>(side: Side, code: () => Value): Value {
    const isNeeded =
      side !== "fake" || runningScope() !== this.host.scope || this.side.getStore() !== undefined;
    return this.shared.as(side === "fake" ? side : "function", () =>
      isNeeded && !this.host.isOver ? this.side.run(side, code) : code(),
    );
  }

  /** A function may also pass an escaped object back to its fake. */
  noteOwn(value: object): void {
    if (!this.holders.has(value)) this.ofFunctions.add(value);
  }

  hasEscaped(value: object): boolean {
    return this.holders.has(value);
  }

  isOwn(value: unknown): boolean {
    return this.ofFunctions.has(value as object);
  }

  watch(value: unknown, reason: string, depth: number = DEPTH): void {
    if (!isObject(value) || depth === 0 || this.holders.has(value) || this.isKept(value)) return;
    this.steps++;
    if (isProxy(value) || isFunction(value) || value instanceof Stream) this.isComplete = false;
    if (isProxy(value)) return;
    // An async function deep inside an object is probably the fake's own hook, which no function of the test calls.
    if (depth >= DEPTH - 1 && isAsync(value))
      this.warn(`Any call of ${(value as Method).name || "an async function"}(...)`, reason);
    this.watchListeners(value, "emitter", reason);
    this.watchAddedMembers(value, reason, depth);
    if (isCollection(value))
      for (const each of Array.isArray(value) ? value : [...value.entries()].flat())
        this.watch(each, reason, depth - 1);
    else if (tagOf(value) === "Promise")
      this.promises.follow(value, (each) => this.watchAwaited(each, reason));
    else if (value instanceof Event)
      for (const key of ["data", "detail"]) this.watch(Reflect.get(value, key), reason, depth);
    else if (isContainer(value)) this.watchContainer(value, reason);
    else if (isFunction(value) || !isBuiltIn(value)) this.watchMembers(value, reason, depth);
  }

  /** Watches the methods and fields that a fake has added to a built-in object. */
  watchAddedMembers(value: object, reason: string, depth: number = DEPTH): void {
    for (const { holder, key, value: member, get } of this.isKept(value) ? [] : addedMembersOf(value)) {
      const method: unknown = member ?? get;
      if (!isFunction(method)) {
        if (!String(key).startsWith("_")) this.watch(member, reason, depth - 1);
      } else if (!this.isKept(method) && (holder === value || !isOfNode(holder))) {
        this.steps++;
        this.reasons.set(value, reason);
        if (isReplacedBy(method, (each) => originals.has(each))) continue;
        if (!this.wrap(holder, key, get ? "get" : "value", method) && !get)
          this.host.watcher.replacements.shadow(value, key, () => this.wrapperOf(value, key, method));
      }
    }
  }

  /** Watches the static methods of a fake's class, and the methods of all its instances. */
  watchClass(type: Method, reason: string): void {
    if (this.ofFunctions.has(type) || this.ofFunctions.has(type.prototype)) return;
    this.steps++;
    for (const holder of [type, type.prototype]) this.watchMembers(holder, reason, 1);
  }

  /** Lets the run see the listeners that functions give to an emitter of Node.js, whose class must not change. */
  watchListeners(value: object, name: string, reason: string): void {
    if (!(value instanceof EventEmitter || value instanceof EventTarget) || this.isKept(value)) return;
    // Reading a stream has its own warning.
    if (value instanceof Stream) return;
    this.steps++;
    const { watcher, callbacks } = this.host;
    for (const key of LISTENER_METHODS) {
      // Other code may remove a function's listener, as `events.once` does.
      const apply = (method: Method, self: unknown, given: unknown[]): unknown =>
        this.isInFunction
          ? this.makeCall(`${name}.${key}`, method, self, given, reason)
          : Reflect.apply(
              method,
              self,
              given.map((each) => callbacks.watched(each)),
            );
      watcher.replacements.shadow(value, key, (method) => new Proxy(method, { apply }));
    }
  }

  /** Returns a proxy for a function or a proxy that a callback gets, because neither can be watched in place. */
  observed(value: object, name: string, reason: string): unknown {
    if (this.isKept(value)) return value;
    if (this.proxies.has(value)) return this.proxies.get(value);
    const proxy = new Proxy(value, {
      set: (_, key, member) => Reflect.set(value, key, unwrapped(member)),
      apply: (_, self, given) => this.call(name, value as Method, unwrapped(self), given, reason),
      get: (_, key) => {
        const member: unknown = Reflect.get(value, key);
        const isFixed = Reflect.getOwnPropertyDescriptor(value, key)?.configurable === false;
        if (isFixed || key in Function.prototype || !isObject(member) || !this.isInFunction) return member;
        if (isFunction(member) || isProxy(member)) return this.observed(member, String(key), reason);
        this.watch(member, reason);
        return member;
      },
    });
    this.steps++;
    originals.set(proxy, value);
    this.proxies.set(value, proxy);
    return proxy;
  }

  /** Whether a value is a stand-in, belongs to the test, or is a class, which code often compares. */
  private isKept(value: object): boolean {
    return (
      handles.has(value) ||
      this.ofFunctions.has(value) ||
      (isFunction(value) && (this.host.isCallback(value) || isClass(value)))
    );
  }

  private watchAwaited(value: unknown, reason: string): void {
    if (isObject(value) && isProxy(value) && !Array.isArray(value) && !this.isKept(value))
      this.warn("Any call through a proxy", reason);
    this.watch(value, reason);
  }

  private watchContainer(container: object, reason: string): void {
    this.holders.add(container);
    for (const key of ["next", "deref", "get"])
      this.host.watcher.replacements.override(container, key, (call) => {
        if (!this.isInFunction) return call();
        const result = this.on("fake", call);
        this.watch(result, reason);
        return result;
      });
  }

  private watchMembers(object: object, reason: string, depth: number): void {
    this.reasons.set(object, reason);
    for (let holder: object | null = object; holder !== null; holder = Object.getPrototypeOf(holder)) {
      if (this.holders.has(holder) || isProxy(holder) || isOfNode(holder) || isClassOfNode(holder)) return;
      this.holders.add(holder);
      for (const key of Reflect.ownKeys(holder)) {
        // A name with an underscore is private by convention. Such fields hold listeners, which the fake compares.
        if (key === "constructor" || key === "prototype" || String(key).startsWith("_")) continue;
        const { value, get } = Reflect.getOwnPropertyDescriptor(holder, key)!;
        const method: unknown = value ?? get;
        if (!isFunction(method)) this.watch(value, reason, depth - 1);
        else if (!this.isKept(method) && !this.wrap(holder, key, get ? "get" : "value", method)) {
          this.isComplete = false;
          if (isAsync(method)) this.warn(`Any call of ${String(key)}(...)`, reason);
        }
      }
    }
  }

  private wrap(holder: object, key: string | symbol, field: "value" | "get", method: Method): boolean {
    return this.host.watcher.replacements.replace(holder, key, field, this.wrapperOf(holder, key, method));
  }

  private wrapperOf(holder: object, key: string | symbol, method: Method): Method {
    const proxy = new Proxy(method, {
      apply: (_, self, given) =>
        this.call(String(key), method, self, given, this.reasons.get(self) ?? this.reasons.get(holder)),
    });
    const wrapper = isDisposer(key) ? plainly(proxy) : proxy;
    originals.set(wrapper, method);
    return wrapper;
  }

  private call(name: string, method: Method, self: unknown, given: unknown[], reason?: string): unknown {
    if (reason === undefined || !this.isInFunction) return Reflect.apply(method, self, given);
    this.steps++;
    const { result, startsOwnWork } = this.host.watcher.call(() =>
      this.makeCall(name, method, self, given.map(unwrapped), reason),
    );
    // Creating a `Response` starts the stream of its body, which is not a request to the fake.
    const isAsynchronous = (startsOwnWork && tagOf(result) !== "Response") || isThenable(result);
    if (isAsynchronous) this.warn(`A call of ${name}(...)`, reason);
    // One warning is enough for all the methods of a query builder.
    if (isAsynchronous && tagOf(result) !== "Promise") return result;
    if (isAsync(result) || (isObject(result) && isProxy(result)))
      return this.observed(result as object, `${name}()`, reason);
    this.watch(result, reason);
    return result;
  }

  private warn(subject: string, reason: string): void {
    this.hasWarned = true;
    this.host.caution(subject, reason);
  }

  end(): void {
    this.promises.end();
    this.shared.end();
    this.side.disable();
  }
}
