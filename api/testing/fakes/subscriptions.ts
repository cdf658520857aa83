/** Notices the events to which a function subscribes on an emitter or a signal of the test, because the body may emit them later. */

import { EventEmitter } from "node:events";
import { runningActivation } from "../../../models/async/activation.ts";
import { isObject, type Method } from "./shapes.ts";
import type { StrayCalls } from "./stray-calls.ts";
import type { Watcher } from "./watcher.ts";

type Place = readonly [holder: object, key: PropertyKey];

/** `once` and the methods of streams call these. */
const SUBSCRIBING: readonly Place[] = [
  [EventEmitter.prototype, "on"],
  [EventEmitter.prototype, "addListener"],
  [EventEmitter.prototype, "prependListener"],
  [EventTarget.prototype, "addEventListener"],
];

/** An `AbortController` calls `dispatchEvent` too. */
const EMITTING: readonly Place[] = [
  [EventEmitter.prototype, "emit"],
  [EventTarget.prototype, "dispatchEvent"],
];

/** Lasts until the watcher restores its methods. */
export function watchSubscriptions(watcher: Watcher, strays: StrayCalls): void {
  const events = new WeakMap<object, Set<unknown>>();
  let hasSubscription = false;
  function intercept(
    places: readonly Place[],
    apply: (method: Method, self: object, given: unknown[]) => unknown,
  ): void {
    for (const [holder, key] of places)
      watcher.replace(holder, key, "value", new Proxy(Reflect.get(holder, key) as Method, { apply }));
  }
  function emit(method: Method, self: object, given: unknown[]): unknown {
    const call = (): unknown => Reflect.apply(method, self, given);
    const event = given[0] instanceof Event ? given[0].type : given[0];
    return events.get(self)?.has(event) ? strays.inListeners(call) : call();
  }
  intercept(SUBSCRIBING, (method, self, given) => {
    if (runningActivation() !== undefined && isObject(self)) {
      if (!hasSubscription) intercept(EMITTING, emit);
      hasSubscription = true;
      events.set(self, (events.get(self) ?? new Set()).add(given[0]));
    }
    return Reflect.apply(method, self, given);
  });
}
