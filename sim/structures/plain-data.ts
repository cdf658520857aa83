/**
 * The definition of plain data, which checked mode, the fuzzer, the model checker and the debugger share
 * (docs/reference/kernel.md, "Plain data").
 *
 * Plain data consists of primitives, objects with `Object.prototype` or no prototype, arrays, Maps, Sets, typed
 * arrays and the lists of this folder. Its fields are ordinary: enumerable, named by strings, and without
 * getters. Whatever JavaScript can observe about such a value survives a copy: the order of keys, the holes of
 * arrays, -0, and which references are shared.
 */

import type { InFlight } from "./in-flight.ts";
import { IntStore, SharedLists } from "./int-list.ts";
import { type List, ListStore } from "./list.ts";

/** `storage` is the kernel's own, append-only memory behind lists. `opaque` is not plain data. */
export type DataKind =
  "primitive" | "record" | "array" | "map" | "set" | "typedArray" | "list" | "storage" | "opaque";

/** Classifies a value without looking at its contents. */
export function dataKindOf(value: unknown): DataKind {
  if (typeof value !== "object" || value === null)
    return typeof value === "function" || typeof value === "symbol" ? "opaque" : "primitive";
  const prototype: unknown = Object.getPrototypeOf(value);
  if (prototype === Object.prototype || prototype === null) {
    const { store } = value as { readonly store?: unknown };
    return store instanceof ListStore || store instanceof IntStore ? "list" : "record";
  }
  return KINDS.get(prototype) ?? (isTypedArray(value) ? "typedArray" : "opaque");
}

const KINDS = new Map<unknown, DataKind>([
  [Array.prototype, "array"],
  [Map.prototype, "map"],
  [Set.prototype, "set"],
  [ListStore.prototype, "storage"],
  [IntStore.prototype, "storage"],
  [SharedLists.prototype, "storage"],
]);

const isTypedArray = (value: object): boolean => ArrayBuffer.isView(value) && !(value instanceof DataView);

/** Whether the value's class is that of plain data, whatever it contains. */
export const isPlain = (value: unknown): boolean => dataKindOf(value) !== "opaque";

/** Tells an `InFlight` table from a user's object that has the same field names. */
export function isInFlight(record: object): record is InFlight<unknown> {
  const { numbers, items, count } = record as Partial<InFlight<unknown>>;
  return (
    Array.isArray(numbers) &&
    Array.isArray(items) &&
    numbers.length === items.length &&
    // A table has at least 8 slots and is at most half full.
    Math.max(8, 2 * count!) <= numbers.length &&
    numbers.reduce((free, number) => (number === -1 ? free + 1 : free), 0) === numbers.length - count! &&
    Object.keys(record).length === 3
  );
}

/** Returns what a value refers to directly. A Map gives its keys and then its values. */
export function childrenOf(value: unknown, kind: DataKind = dataKindOf(value)): readonly unknown[] {
  switch (kind) {
    case "array":
      return value as unknown[];
    case "record":
      return Object.values(value as object);
    case "map":
      return [...(value as Map<unknown, unknown>).keys(), ...(value as Map<unknown, unknown>).values()];
    case "set":
      return [...(value as Set<unknown>)];
    case "list": {
      const { length, store } = value as List<unknown>;
      return Array.from({ length }, (_, index) => store.at(index));
    }
    default:
      return [];
  }
}

/**
 * Says why the value itself is not plain data, as the rest of a sentence that begins with its path:
 * ` is an instance of Tally`, `.sold is a getter`. Returns undefined if it is plain.
 */
export function flawOf(value: unknown, kind: DataKind = dataKindOf(value)): string | undefined {
  if (kind === "opaque") return ` is ${typeOf(value)}`;
  if (kind === "primitive" || kind === "storage" || kind === "typedArray") return undefined;
  const object = value as object;
  if (isProxy(object)) return " is a Proxy";
  const isFrozen = Object.isFrozen(object);
  if (!isFrozen && !Object.isExtensible(object)) return " is sealed or not extensible";
  for (const key of Reflect.ownKeys(object)) {
    if (typeof key === "symbol") return ` has the symbol key ${String(key)}`;
    if (kind === "array" && key === "length") continue;
    const field = Object.getOwnPropertyDescriptor(object, key)!;
    if (!("value" in field)) return `.${key} is a getter or setter`;
    if (!field.enumerable) return `.${key} is not enumerable`;
    if (!isFrozen && !(field.writable && field.configurable)) return `.${key} is read-only`;
    if (kind === "map" || kind === "set" || (kind === "array" && !INDEX.test(key)))
      return ` is ${kind === "array" ? "an array" : typeOf(value)} with the extra field ${JSON.stringify(key)}`;
  }
  return undefined;
}

/** Only Node can tell. The module is not imported, so that the kernel also loads in a browser. */
export const isProxy: (value: object) => boolean =
  globalThis.process?.getBuiltinModule?.("node:util").types.isProxy ?? (() => false);

const INDEX = /^(0|[1-9]\d*)$/;

/** Names the type of a value that is not a primitive, with its article. */
export function typeOf(value: unknown): string {
  if (typeof value !== "object" || value === null) return `a ${typeof value}`;
  return value instanceof Date ? "a Date" : `an instance of ${classNameOf(value)}`;
}

/** Generators and iterators have a tag, but no named constructor. */
export const classNameOf = (value: { readonly [Symbol.toStringTag]?: string }): string =>
  value.constructor?.name || value[Symbol.toStringTag] || "an anonymous class";
