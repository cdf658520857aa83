/** Reads the value of a promise just before a function continues with it. A handler would hide an unhandled rejection. */

import { promiseHooks } from "node:v8";
import { internalsOf } from "../identity/internals.ts";

export class AwaitedValues {
  private readonly listeners = new WeakMap<object, (value: unknown) => void>();
  /** For the promise of each `await` or `then` of a function, the promise that it waits for. */
  private readonly awaited = new WeakMap<object, object>();
  private readonly isInFunction: () => boolean;
  private stop: (() => void) | undefined;

  constructor(isInFunction: () => boolean) {
    this.isInFunction = isInFunction;
  }

  follow(promise: object, listener: (value: unknown) => void): void {
    this.listeners.set(promise, listener);
    this.stop ??= promiseHooks.createHook({
      init: (reaction, parent) => {
        if (this.listeners.has(parent) && this.isInFunction()) this.awaited.set(reaction, parent);
      },
      before: (reaction) => this.read(this.awaited.get(reaction)),
    }) as () => void;
  }

  private read(promise: object | undefined): void {
    const listener = promise && this.listeners.get(promise);
    if (listener === undefined) return;
    this.listeners.delete(promise!);
    try {
      listener(internalsOf(promise!).result);
    } catch {
      // The value may have a getter that throws, and an exception in a hook would end the process.
    }
  }

  end(): void {
    this.stop?.();
  }
}
