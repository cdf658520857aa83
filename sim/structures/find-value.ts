/** Finds the field of a state that holds a forbidden value, for error messages. */

import { IntStore, SharedLists } from "./int-list.ts";
import { ListStore } from "./list.ts";

/** Whether the value itself is plain data (clone.ts), whatever it contains. */
export function isPlain(value: unknown): boolean {
  if (typeof value !== "object" || value === null)
    return typeof value !== "function" && typeof value !== "symbol";
  return (
    (Object.getPrototypeOf(value) ?? Object.prototype) === Object.prototype ||
    ArrayBuffer.isView(value) ||
    CONTAINERS.some((type) => value instanceof type)
  );
}
const CONTAINERS = [Array, Map, Set, IntStore, ListStore, SharedLists];

interface Visit {
  readonly value: unknown;
  readonly parent: Visit | undefined;
  readonly key: unknown;
}

/**
 * Searches breadth-first through at most `valuesMax` values, and describes the first that matches, as in
 * `state.flights[3].opened is a Date`.
 */
export function findValue(
  state: unknown,
  matches: (value: unknown) => boolean,
  valuesMax: number = Number.POSITIVE_INFINITY,
): string | undefined {
  const visits: Visit[] = [{ value: state, parent: undefined, key: undefined }];
  const seen = new Set<unknown>();
  for (const visit of visits) {
    const { value } = visit;
    if (matches(value)) return `${pathOf(visit)} is ${typeOf(value)}`;
    if (typeof value !== "object" || visits.length >= valuesMax || seen.has(value)) continue;
    seen.add(value);
    for (const [key, each] of childrenOf(value)) {
      if (visits.push({ value: each, parent: visit, key }) >= valuesMax) break;
    }
  }
  return undefined;
}

function* childrenOf(value: object | null): Generator<readonly [key: unknown, value: unknown]> {
  if (value instanceof Map) {
    for (const [key, each] of value) yield* [[KEY, key] as const, [key, each] as const];
  } else if (value instanceof Set) {
    for (const each of value) yield [KEY, each];
  } else if (Array.isArray(value)) {
    yield* value.entries();
  } else if (value !== null && (Object.getPrototypeOf(value) ?? Object.prototype) === Object.prototype) {
    const { store, length } = value as { readonly store?: unknown; readonly length?: number };
    if (store instanceof ListStore) for (let i = 0; i < length!; i++) yield [i, store.at(i)];
    else yield* Object.entries(value);
  }
}
/** Stands for a key of a Map or a member of a Set. */
const KEY = Symbol("key");

function pathOf({ parent, key }: Visit): string {
  if (parent === undefined) return "state";
  const path = pathOf(parent);
  if (key === KEY) return `(a ${parent.value instanceof Map ? "key" : "member"} of ${path})`;
  if (parent.value instanceof Map)
    return `${path}.get(${typeof key === "string" ? JSON.stringify(key) : String(key)})`;
  return typeof key === "number" ? `${path}[${key}]` : `${path}.${key}`;
}

function typeOf(value: unknown): string {
  if (value instanceof Date) return "a Date";
  return typeof value === "object" ? `an instance of ${value?.constructor?.name}` : `a ${typeof value}`;
}
