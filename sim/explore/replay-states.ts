/** Copies of states that a replay can compare and hash. */

import { stateDigest } from "../structures/clone.ts";
import { find, type InFlight, numbersOf } from "../structures/in-flight.ts";
import { IntStore } from "../structures/int-list.ts";
import { type List, ListStore } from "../structures/list.ts";

/**
 * Returns a deep copy without what exploration ignores: the layout of `InFlight` tables and, if `isUnordered`,
 * the order of Maps and Sets. Functions and class instances are constants, so only their kind is kept.
 */
export function comparable(value: unknown, isUnordered = false): unknown {
  if (typeof value === "function" || typeof value === "symbol") return `(${typeof value})`;
  if (typeof value !== "object" || value === null) return value;
  const copy = (each: unknown): unknown => comparable(each, isUnordered);
  if (Array.isArray(value) || ArrayBuffer.isView(value)) return Array.from(value as unknown[], copy);
  if (value instanceof Map || value instanceof Set) {
    const entries = [...value].map(copy);
    return isUnordered ? entries.sort((a, b) => stateDigest(a) - stateDigest(b)) : entries;
  }
  if ((Object.getPrototypeOf(value) ?? Object.prototype) !== Object.prototype) return "(instance)";
  const fields = value as Readonly<Record<string, unknown>>;
  if (fields.store instanceof ListStore || fields.store instanceof IntStore) {
    const { length, store } = value as List<unknown>;
    return Array.from({ length }, (_, index) => copy(store.at(index)));
  }
  if (isInFlight(fields)) {
    const table = value as InFlight<unknown>;
    return Object.fromEntries(numbersOf(table).map((number) => [number, copy(find(table, number))]));
  }
  return Object.fromEntries(Object.entries(fields).map(([name, each]) => [name, copy(each)]));
}

const isInFlight = ({ numbers, items, count, ...others }: Readonly<Record<string, unknown>>): boolean =>
  Array.isArray(numbers) &&
  Array.isArray(items) &&
  numbers.length === items.length &&
  numbers.includes(-1) &&
  numbers.filter((number) => number !== -1).length === count &&
  Object.keys(others).length === 0;
