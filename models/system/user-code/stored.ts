/**
 * Validates the keys and values that user code passes to a store. A simulated store would otherwise accept a
 * key such as "undefined", from a misspelt field, or a value that no real store can hold, and the bug would
 * go unnoticed.
 */

import { oneLine, userCodeError } from "./user-code-error.ts";

/** Catches cyclic data. The limit is low enough for the stack trace to still reach the user's code. */
const DEPTH_MAX = 50;

/** Throws unless `key` is a finite number or a plausible string. `who` names the API call in the message. */
export function expectKey(key: unknown, who: string): void {
  if (typeof key === "string" ? !MISSING.test(key) : Number.isFinite(key)) return;
  const found = typeof key === "string" ? `"${oneLine(key)}"` : describeValue(key);
  throw userCodeError(`${who} needs a number or a string as its key, but got ${found}`);
}

/**
 * Matches a key whose first or last part was interpolated from a missing value. Other text may contain
 * "undefined".
 */
const MISSING = /^(undefined|NaN)([:/|#]|$)|[:/|#._-](undefined|NaN)$|\[object Object\]/;

/**
 * Throws unless `value` is plain data. Undefined fields are ignored. With `isAny`, dates and class instances
 * are accepted too, and stored by their fields.
 */
export function expectStored(value: unknown, who: string, isAny = false, path = "", depth = 0): void {
  if (value === undefined || value === null || typeof value === "string" || typeof value === "boolean")
    return;
  if (typeof value === "number" && (isAny || Number.isFinite(value))) return;
  if (typeof value === "bigint" && isAny) return;
  const where = path === "" ? "" : ` in "${path.slice(1)}"`;
  if (depth > DEPTH_MAX) throw userCodeError(`${who} got data that is cyclic or nested too deeply`);
  if (typeof (value as Partial<Generator>).next === "function")
    throw userCodeError(`${who} got a generator${where}; add the missing "yield*"`);
  if (typeof value !== "object" || !(isAny || isPlain(value)))
    throw userCodeError(
      `${who} got ${describeValue(value)}${where}, which a store cannot hold; use plain data`,
    );
  for (const name in value)
    expectStored((value as Record<string, unknown>)[name], who, isAny, `${path}.${name}`, depth + 1);
}

export function isStorable(value: unknown): boolean {
  try {
    expectStored(value, "");
    return true;
  } catch {
    return false;
  }
}

const isPlain = (value: object): boolean =>
  Array.isArray(value) || [Object.prototype, null].includes(Object.getPrototypeOf(value) as null);

export function describeValue(value: unknown): string {
  if (typeof value === "function") return "a function";
  if (typeof value === "bigint") return "a BigInt";
  if (typeof value !== "object" || value === null) return oneLine(value);
  return isPlain(value) ? "an object" : `an instance of ${value.constructor?.name}`;
}
