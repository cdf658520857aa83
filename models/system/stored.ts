/**
 * What a user's program gives a store to keep, and under which name, is looked at when it asks. A store takes any name, also the "undefined" of a misspelt field, and a
 * simulated one keeps also what no real one would: the program would go on with something else than its author means.
 */

import { oneLine, userCodeError } from "./user-code-error.ts";

/** Deeper than anybody's data; what contains itself has no end. Error traces reach that far, so they tell the place. */
const DEPTH_MAX = 50;

/** `who`: what is asked for, as its author has written it. */
export function expectKey(key: unknown, who: string): void {
  if (typeof key === "string" ? !MISSING.test(key) : Number.isFinite(key)) return;
  const found = typeof key === "string" ? `"${oneLine(key)}"` : wordOf(key);
  throw userCodeError(`${who} needs a number or a text, and has ${found}`);
}

/** What a template makes of a value that is not there, as the first or the last part of a key. People write of what is undefined, too. */
const MISSING = /^(undefined|NaN)([:/|#]|$)|[:/|#._-](undefined|NaN)$|\[object Object\]/;

/** Data as stores keep it. A field that is undefined is none. `isAny`: dates and instances of classes are kept as well, by their fields. */
export function expectStored(value: unknown, who: string, isAny = false, path = "", depth = 0): void {
  if (value === undefined || value === null || typeof value === "string" || typeof value === "boolean")
    return;
  if (typeof value === "number" && (isAny || Number.isFinite(value))) return;
  if (typeof value === "bigint" && isAny) return;
  const where = path === "" ? "" : ` as "${path.slice(1)}"`;
  if (depth > DEPTH_MAX)
    throw userCodeError(`${who} is given data that contains itself, or is nested too deeply`);
  if (typeof (value as Partial<Generator>).next === "function")
    throw userCodeError(`${who} is given something that was asked for without "yield*"${where}`);
  if (typeof value !== "object" || !(isAny || isPlain(value)))
    throw userCodeError(
      `${who} is given ${wordOf(value)}${where}, which no store keeps; plain data is wanted`,
    );
  for (const name in value)
    expectStored((value as Record<string, unknown>)[name], who, isAny, `${path}.${name}`, depth + 1);
}

const isPlain = (value: object): boolean =>
  Array.isArray(value) || [Object.prototype, null].includes(Object.getPrototypeOf(value) as null);

export function wordOf(value: unknown): string {
  if (typeof value === "function") return "a function";
  if (typeof value === "bigint") return "a BigInt";
  if (typeof value !== "object" || value === null) return oneLine(value);
  return isPlain(value) ? "an object" : `an instance of ${value.constructor?.name}`;
}
