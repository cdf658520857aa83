/**
 * The promises that the fakes of one run have settled. Nothing can change the result of a promise, so one that contains a wrapper
 * gets its own `then`, which reads the result from an object that can change.
 */

import { internalsOf } from "./internals.ts";

interface Holder {
  readonly result: object;
}

const holders = new WeakMap<object, Holder>();

/** Makes `await` and `then` use the holder's result. `await` skips `then` only if the constructor is `Promise`. */
export function redirect(promise: object, holder: Holder): Holder | undefined {
  const then: Promise<unknown>["then"] = (...next) => Promise.resolve(holder.result).then(...next);
  const define = (key: string, value: unknown): boolean =>
    Reflect.defineProperty(promise, key, { value, configurable: true, writable: true });
  holders.set(promise, holder);
  return define("then", then) && define("constructor", Object) ? holder : undefined;
}

export class PromiseResults {
  /** The promises that no fake has created in its own turn. The test can hold one in a local variable, which no scan finds. */
  readonly foreign: Set<object> = new Set();
  private readonly unread = new WeakSet<object>();

  add(promise: object, isForeign: boolean): void {
    this.unread.add(promise);
    if (isForeign) this.foreign.add(promise);
  }

  /** Whether `holderOf` needs the inspector for a promise, which it does at most once. */
  isUnread(promise: object): boolean {
    return this.unread.has(promise) && !holders.has(promise);
  }

  /** Returns undefined if a promise cannot contain a wrapper. */
  holderOf(promise: object): Holder | undefined {
    if (this.isUnread(promise)) {
      const { result } = internalsOf(promise);
      if (result === undefined) this.foreign.delete(promise);
      else holders.set(promise, { result });
      this.unread.delete(promise);
    }
    return holders.get(promise);
  }
}
