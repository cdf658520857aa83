/**
 * An append-only list of log entries, records or results. It works like sim/structures/int-list.ts, for any
 * element type.
 *
 * Elements must not change after they are appended. Checked mode freezes them, so a later change throws
 * there. Use a GrowMap for mutable elements.
 *
 * Hot code: `append` takes 10 ns in fast mode and 1.5 µs on a draft (1 µs of that in Immer), and `at` 3 ns.
 */

import { isDraft } from "immer";
import { frozenValue } from "./settled.ts";

/**
 * An append-only list of immutable elements for states. Use it through its functions; `length` may be read
 * directly.
 */
export interface List<T> {
  length: number;
  store: ListStore<T>;
}

const CHUNK_BITS = 10;
const CHUNK_LENGTH = 1 << CHUNK_BITS;
const CHUNK_MASK = CHUNK_LENGTH - 1;

/** The append-only elements that the versions of a list share. It is a class so that Immer ignores it. */
export class ListStore<T> {
  length = 0;
  /** Every chunk but the last has `CHUNK_LENGTH` elements. */
  chunks: T[][] = [[]];

  push(value: T): void {
    const at = this.length++ >>> CHUNK_BITS;
    if (at === this.chunks.length) this.chunks.push([]);
    this.chunks[at]!.push(value);
  }

  at(index: number): T {
    return this.chunks[index >>> CHUNK_BITS]![index & CHUNK_MASK]!;
  }

  /** Returns a store with the first `length` elements. Full chunks are immutable, so they are shared. */
  prefix(length: number): ListStore<T> {
    const copy = new ListStore<T>();
    if (length === 0) return copy;
    copy.length = length;
    copy.chunks = this.chunks.slice(0, ((length - 1) >>> CHUNK_BITS) + 1);
    if ((length & CHUNK_MASK) !== 0) copy.chunks.push(copy.chunks.pop()!.slice(0, length & CHUNK_MASK));
    return copy;
  }
}

/** Creates a list, optionally with elements. */
export function list<T>(values: Iterable<T> = []): List<T> {
  const result: List<T> = { length: 0, store: new ListStore<T>() };
  for (const value of values) append(result, value);
  return result;
}

/**
 * Returns an independent copy in O(1), for example for a message. Appends to one list do not affect the
 * other.
 */
export function copy<T>(original: List<T>): List<T> {
  return { length: original.length, store: original.store };
}

/** Appends an element. Checked mode freezes it. */
export function append<T>(target: List<T>, value: T): void {
  const { length, store } = target;
  // Update the handle first, so that a frozen one throws before the store changes.
  target.length = length + 1;
  const element =
    typeof value === "object" && value !== null && (isDraft(target) || isDraft(value))
      ? frozenValue(value)
      : value;
  if (store.length === length) {
    store.push(element);
  } else if (store.at(length) !== element) {
    // Another version has appended a different value here, so fork. With the identical value, both keep
    // sharing the store.
    const fork = store.prefix(length);
    fork.push(element);
    target.store = fork;
  }
}

/** Truncates the list to `length` elements. Copies of the list are not affected. */
export function shorten<T>(target: List<T>, length: number): void {
  if (!(length >= 0 && length <= target.length))
    throw new RangeError(`${length} of ${target.length} elements`);
  target.length = length;
}

/** Returns the element at an index. Throws `RangeError` if the index is out of bounds. */
export function at<T>({ length, store }: List<T>, index: number): T {
  if (!(index >= 0 && index < length)) throw new RangeError(`index ${index} of a list of ${length}`);
  return store.at(index);
}

/** Returns the last element, or undefined if the list is empty. */
export function last<T>({ length, store }: List<T>): T | undefined {
  return length === 0 ? undefined : store.at(length - 1);
}

/** Returns the elements from index `from` up to, but excluding, `to`. */
export function slice<T>({ length, store }: List<T>, from = 0, to: number = length): T[] {
  const result: T[] = [];
  for (let i = Math.max(0, from); i < Math.min(to, length); i++) result.push(store.at(i));
  return result;
}

/** Iterates over the elements that exist when the iteration begins. */
export function* values<T>({ length, store }: List<T>): Generator<T> {
  for (let i = 0; i < length; i++) yield store.at(i);
}
