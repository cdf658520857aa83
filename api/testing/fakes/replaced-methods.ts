/**
 * A test may save a method of a stand-in, and replace it with a wrapper that calls the saved one. A stand-in looks its method up at
 * each call, so that a module can keep it for all runs. Inside the wrapper, that lookup would find the wrapper again.
 */

import { AsyncLocalStorage } from "node:async_hooks";
import { isFunction, type Method, membersOf } from "./shapes.ts";

/** The function with which a stand-in looks its method up. */
type Lookup = () => unknown;

/** For each replacement, the method that the fake had at first. A fake that all runs share keeps its replacements. */
const originals = new WeakMap<Method, Method>();

export class ReplacedMethods {
  /** For the stand-ins that this run has created, the method that each stood for then. */
  private readonly seen = new WeakMap<Lookup, Method>();
  private readonly running = new AsyncLocalStorage<readonly Method[]>();

  noteSeen(lookup: Lookup, method: Method): void {
    this.seen.set(lookup, method);
  }

  /** Notes that code is about to set a member of a fake. */
  noteReplacement(owner: object, key: PropertyKey, replacement: unknown): void {
    if (!isFunction(replacement)) return;
    const before: unknown = membersOf(owner).find((each) => each.key === key)?.value;
    const original = isFunction(before) && (originals.get(before) ?? before);
    if (original && original !== replacement) originals.set(replacement, original);
  }

  /** Returns the method that a saved stand-in stands for. */
  savedBy(lookup: Lookup): Method {
    const method = lookup() as Method;
    return this.seen.get(lookup) ?? originals.get(method) ?? method;
  }

  /** Whether a call of a stand-in comes from the wrapper that has replaced its method. */
  isInWrapper(lookup: Lookup): boolean {
    const wrappers = this.running.getStore();
    if (wrappers === undefined) return false;
    const method = lookup() as Method;
    return wrappers.includes(method) && this.seen.get(lookup) !== method;
  }

  call(method: Method, self: unknown, given: unknown[]): unknown {
    const call = (): unknown => Reflect.apply(method, self, given);
    return originals.has(method)
      ? this.running.run([...(this.running.getStore() ?? []), method], call)
      : call();
  }

  end(): void {
    this.running.disable();
  }
}
