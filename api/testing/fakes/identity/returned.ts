/**
 * Decides what a function gets when a fake hands one of the test's own callbacks back. Only the original can be compared, and
 * only a call of a stand-in can get a fault.
 */

import { isFunction, type Method } from "../shapes.ts";
import { type Callbacks, newUse, type WrapperUse } from "./callbacks.ts";
import type { Locator } from "./locator.ts";

/** The place in which a function finds a callback. */
interface Position {
  readonly service: string;
  readonly name: string;
  /** Whether the callback is inside a collection or an argument. Otherwise it looks like a method of the fake. */
  readonly isIndirect?: boolean | undefined;
}

export class ReturnedCallbacks {
  /** Whether the calls of a service can fail in this run. */
  mayFail: (service: string) => boolean = () => true;
  private readonly ofBody = new WeakSet<Method>();
  /** The callbacks for which a function has got a stand-in. The verdict on the run is checked with their originals. */
  private readonly hidden = new Map<unknown, WrapperUse>();
  private readonly callbacks: Callbacks;
  private readonly locator: Locator;

  constructor(callbacks: Callbacks, locator: Locator) {
    this.callbacks = callbacks;
    this.locator = locator;
  }

  get uses(): WrapperUse[] {
    return [...this.hidden.values()];
  }

  /** Whether a function or the body has given this callback to a fake. */
  isGiven(code: Method): boolean {
    return this.callbacks.has(code) || this.ofBody.has(code);
  }

  /** Notes that the body has called a fake's method with these arguments. */
  noteArguments(given: readonly unknown[]): void {
    for (const each of given.filter(isFunction)) this.ofBody.add(each);
  }

  /** Notes that a function has called a stand-in for `method`. */
  noteCalled(method: Method): void {
    const use = this.hidden.get(this.callbacks.originalOf(method));
    if (use !== undefined) use.isNeeded = true;
  }

  /** Returns the function to show in place of a value, or undefined if the value needs no special treatment. */
  shown(value: unknown, { service, name, isIndirect }: Position, isElement = false): Method | undefined {
    if (!isFunction(value)) return undefined;
    const { callbacks } = this;
    const callback = callbacks.originalOf(value);
    // The body or `create` may have stored either a callback or a part of the fake. The scan that tells them apart can mistake
    // a local variable for an outer one, so its answer must not cost a search any faults.
    const mayBeCompared =
      callbacks.has(value) ||
      ((isElement || this.ofBody.has(value)) && this.locator.isKnownToFunctions(value));
    if (!mayBeCompared) return undefined;
    // A call that can fail must stay an operation, because replay strings count operations.
    if ((isElement || isIndirect) && !this.mayFail(service)) return callback;
    if (callbacks.isBypassed(callback))
      return callbacks.bypass.passes === "originals" ? callback : new Proxy(callback, {});
    if (!this.hidden.has(callback))
      this.hidden.set(callback, { ...newUse(callback, name), isReturned: true });
    return undefined;
  }
}
