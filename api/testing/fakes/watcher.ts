/**
 * Finds the asynchronous methods that are not declared `async`. A connection with such methods looks like a value such
 * as a decimal number until a function calls one. A proxy would prevent storing and comparing the value, so the methods
 * themselves are wrapped until the run ends.
 */

import { createHook } from "node:async_hooks";
import { runningActivation } from "../../../models/async/activation.ts";
import { WatchedPromise } from "../../../models/async/scope.ts";
import { handles } from "../../../models/system/operations/show-value.ts";
import { readableValuesOf } from "../../../models/system/user-code/readable-fields.ts";
import { TimerCallback } from "../../../scenarios/sandbox/timer-callback.ts";
import { isProxy } from "../../../sim/structures/plain-data.ts";
import { Replacements } from "./replacements.ts";
import {
  isClass,
  isDisposer,
  isFunction,
  isObject,
  isRemote,
  isStream,
  isThenable,
  type Method,
  membersOf,
  methodsOf,
  partsIn,
  plainly,
} from "./shapes.ts";

/** A call that is not asynchronous itself has used a client, or has returned a part through which another may be. */
type Listener = (method: string, isAsynchronous: boolean) => void;

/** Whether a function must keep its identity. */
type Keeps = (method: Method, key: PropertyKey) => boolean;

/** See `Escapes`. */
interface Routes {
  call(
    name: string,
    method: Method,
    owner: unknown,
    given: unknown[],
    call: (inputs: unknown[]) => unknown,
  ): unknown;
  noteShown(value: unknown, origin: { readonly name: string }): void;
}

export interface WatchedCall {
  readonly result: unknown;
  /** Whether the call has created a promise, a timer or a microtask. */
  readonly startsWork: boolean;
  /** Whether the method itself has started such work. A callback that `inCallback` has run does not count. */
  readonly startsOwnWork: boolean;
  /** Whether the only work is a result that extends `Promise` with its own `then`. It may start only in that method, as a query of postgres.js does. */
  readonly isLazyPromise: boolean;
  /** The timers that the method itself has set. */
  readonly timers: readonly TimerCallback[];
}

/** Every error has these, and none of them is asynchronous. */
const UNWATCHED: readonly PropertyKey[] = ["toString", "stack"];

/** Code may compare a function that was declared elsewhere, and whose name therefore differs from its field's. */
export const isDeclaredElsewhere = (method: Method, key: PropertyKey): boolean =>
  !["", "bound", "get", key].includes(String(method.name).split(" ")[0]!);

const overridesThen = (promise: object): boolean =>
  !(promise instanceof WatchedPromise) && methodsOf(promise).filter(({ key }) => key === "then").length > 1;

export class Watcher {
  private readonly listeners = new WeakMap<object, Listener>();
  private readonly wrappers = new Set<Method>();
  readonly replacements: Replacements = new Replacements();
  /** Whether a synchronous method of a fake is running, whose calls are not those of a function. */
  isInFake = false;
  /** Whether a fake's synchronous method is running, and has not passed control to a callback through `inCallback`. */
  isInMethod = false;
  private isWorkOfCallback = false;
  private isIgnoring = false;
  private clientUses = 0;
  private readonly isCallback: (method: Method) => boolean;
  private readonly beforeCall: () => void;
  private readonly routes: () => Routes | undefined;

  /** A callback that a fake has stored is not watched, because it must keep its identity. */
  constructor(isCallback: (method: Method) => boolean, beforeCall: () => void, routes: Watcher["routes"]) {
    this.routes = routes;
    this.isCallback = isCallback;
    this.beforeCall = beforeCall;
  }

  /** Calls `listener` when a function makes an asynchronous call through a part of `value`, except for a callback. */
  watch(
    value: unknown,
    listener: Listener,
    isKept: Keeps = this.isCallback,
    seen: Set<unknown> = new Set(),
  ): void {
    for (const part of partsIn(value, seen)) {
      if (isFunction(part) || isProxy(part) || isStream(part)) continue;
      this.watchMethods(part, listener, isKept);
      this.watch(
        membersOf(part).map((each) => each.value),
        listener,
        isKept,
        seen,
      );
    }
  }

  /** An error is not copied, so its methods and fields are the fake's own. */
  watchError(error: object, listener: Listener): void {
    const isKept: Keeps = (method, key) => this.isCallback(method) || isDeclaredElsewhere(method, key);
    this.watchMethods(error, listener, isKept);
    this.watch(readableValuesOf(error), listener, isKept);
  }

  private watchMethods(part: object, listener: Listener, isKept: Keeps): void {
    this.listeners.set(part, listener);
    for (const { holder, key, ...member } of methodsOf(part)) {
      const method: Method = member.value ?? member.get;
      if (UNWATCHED.includes(key) || this.wrappers.has(method) || isClass(method) || isKept(method, key))
        continue;
      const proxy = this.wrapped(method, String(key), holder);
      this.replace(
        holder,
        key,
        member.get === undefined ? "value" : "get",
        isDisposer(key) ? plainly(proxy) : proxy,
      );
    }
  }

  hasReplaced(method: Method): boolean {
    return this.wrappers.has(method);
  }

  /** Replaces a method or a getter until the run ends. */
  replace(holder: object, key: PropertyKey, field: "value" | "get", wrapped: Method): void {
    this.wrappers.add(wrapped);
    this.replacements.replace(holder, key, field, wrapped);
  }

  private wrapped(method: Method, name: string, holder: object): Method {
    const listenerOf = (self: object): Listener | undefined =>
      this.isInFake || runningActivation() === undefined
        ? undefined
        : (this.listeners.get(self) ?? this.listeners.get(holder));
    // The routes of an RPC client exist only when code reads them.
    const mayHaveRoutes = isProxy(method) && !handles.has(method);
    return new Proxy(method, {
      get(target, key) {
        const member: unknown = Reflect.get(target, key);
        if (mayHaveRoutes && isObject(member) && isProxy(member)) listenerOf(holder)?.(name, false);
        return member;
      },
      apply: (target, self, given) => {
        const call = (inputs: unknown[]): unknown => Reflect.apply(target, self, inputs);
        const listener = listenerOf(self);
        if (listener === undefined) return call(given);
        const [{ clientUses }, routes] = [this, this.routes()];
        const { result, startsWork } = this.call(() =>
          routes ? routes.call(name, target, self, given, call) : call(given),
        );
        routes?.noteShown(result, { name: `${name}()` });
        if (startsWork || isThenable(result)) listener(name, true);
        else if (
          this.clientUses > clientUses ||
          partsIn(result).some((each) => isFunction(each) || isRemote(each))
        )
          listener(name, false);
        else this.watch(result, listener);
        return result;
      },
    });
  }

  /** A method that uses a client, as `ack` does, must run on the fake's object and not on a copy. */
  noteClient(): void {
    this.clientUses++;
  }

  /** Makes a synchronous call of a fake's method. */
  call(code: () => unknown): WatchedCall {
    this.beforeCall();
    const { isInFake, isInMethod, isWorkOfCallback } = this;
    const started: { readonly resource: object; readonly isOwn: boolean }[] = [];
    const ignored = new Set<number>();
    const init = (id: number, _: string, cause: number, resource: object): void => {
      if (this.isIgnoring || ignored.has(cause)) ignored.add(id);
      else started.push({ resource, isOwn: !this.isWorkOfCallback });
    };
    const hook = createHook({ init }).enable();
    Object.assign(this, { isInFake: true, isInMethod: true, isWorkOfCallback: false });
    try {
      const result = code();
      // A library's timer that only resets a variable sends no request, so it is not asynchronous work.
      const work = started.filter(({ resource }) => !(resource instanceof TimerCallback && resource.lingers));
      const own = work.flatMap(({ resource, isOwn }) => (isOwn ? [resource] : []));
      const timers = own.filter((each) => each instanceof TimerCallback);
      const isLazyPromise =
        work.length === 1 && work[0]!.resource === result && overridesThen(result as object);
      return { result, startsWork: work.length > 0, startsOwnWork: own.length > 0, isLazyPromise, timers };
    } finally {
      Object.assign(this, { isInFake, isInMethod, isWorkOfCallback });
      hook.disable();
    }
  }

  /** Runs a function's callback. Its work is not the fake's if every object that it gets from the fake is watched. */
  inCallback(isWatched: boolean, code: () => unknown): unknown {
    const { isInMethod, isWorkOfCallback } = this;
    Object.assign(this, { isInMethod: false, isWorkOfCallback: isWatched });
    try {
      return code();
    } finally {
      Object.assign(this, { isInMethod, isWorkOfCallback });
    }
  }

  /** Runs code whose promises, and the handlers that a fake adds to them, are not that fake's work. */
  ignoring<Value>(code: () => Value): Value {
    this.isIgnoring = true;
    try {
      return code();
    } finally {
      this.isIgnoring = false;
    }
  }
}
