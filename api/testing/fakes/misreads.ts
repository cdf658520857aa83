/** Notices code that expects a plain result but has got a promise: it reads a member that no promise has, as in `db.batch().put`. */

import { WatchedPromise } from "../../../models/async/scope.ts";

const listeners = new WeakMap<object, () => void>();

const NOTICES_MISREADS: object = new Proxy(Object.create(WatchedPromise.prototype), {
  get(target, key, promise) {
    // Node.js and loggers look for symbols of their own in every promise.
    const isMember = typeof key === "string" || key === Symbol.iterator || key === Symbol.asyncIterator;
    if (isMember && !(key in target)) listeners.get(promise)?.();
    return Reflect.get(target, key, promise);
  },
});

export function noticeMisreads(promise: Promise<unknown>, notice: () => void): void {
  if (!(promise instanceof WatchedPromise)) return;
  listeners.set(promise, notice);
  Object.setPrototypeOf(promise, NOTICES_MISREADS);
}
