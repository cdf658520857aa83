/** A module often saves `promisify(scrypt)` when it loads, which is before a run can replace `scrypt`. */

import { promisify } from "node:util";
import type { AnyFunction } from "../patches.ts";

/**
 * Makes each later `promisify` of a module's function use that function's replacement whenever there is one. A spy that copies the
 * hook gets none, so that `promisify` still calls the spy.
 */
export function hookPromisify(owner: object, name: string): void {
  const original: AnyFunction = Reflect.get(owner, name);
  if (promisify.custom in original || !Object.isExtensible(original)) return;
  function current(...given: unknown[]): unknown {
    const member: AnyFunction = Reflect.get(owner, name);
    return (Object.getPrototypeOf(member) === original ? member : original)(...given);
  }
  Object.defineProperties(current, { name: { value: original.name }, length: { value: original.length } });
  // `generateKeyPair` has a hidden member that tells `promisify` the names of its two results.
  Object.setPrototypeOf(current, original);
  Object.defineProperty(original, promisify.custom, {
    configurable: true,
    get() {
      return this === original ? promisify(current) : undefined;
    },
    set(value) {
      Object.defineProperty(this, promisify.custom, { value, writable: true, configurable: true });
    },
  });
}
