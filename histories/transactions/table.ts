/**
 * Stores all transactions of a history in columnar typed arrays, with keys as integers. A million
 * transactions take a few hundred megabytes and add little garbage collection. Hot code, guarded by
 * bench/transactions.ts.
 *
 * Reads of a list that are prefixes of one another share one stored list, so memory grows with the number of
 * appends and not with the size of the reads.
 */

import { canonical } from "../canonical.ts";
import { HistoryError } from "../problems.ts";
import type { MicroOperation, Transaction } from "./transaction.ts";

export const OK = 0;
export const UNKNOWN = 1;
export const FAILED = 2;
export const OUTCOMES = { ok: OK, unknown: UNKNOWN, failed: FAILED } as const;

/**
 * The maximum number of a key's stored lists that a new read is compared with before it is stored separately.
 */
const LISTS_COMPARED_MAX = 8;

/** The initial capacity, in transactions and in steps. */
const INITIAL_CAPACITY = 1024;

/** Values of `lists` for a step that is not a list read, and for a read of an empty list. */
const NO_LIST = -1;
const EMPTY_LIST = -2;

/** A stored list, shared by all reads that returned a prefix of it. */
interface StoredList {
  elements: readonly unknown[];
}

/** The invocation times, return times and outcomes of operations. */
export interface Spans {
  readonly count: number;
  readonly outcomes: Uint8Array;
  readonly invoked: Float64Array;
  readonly returned: Float64Array;
}

export class TransactionTable implements Spans {
  /** The kind of write in this history: "w" for registers or "append" for lists. */
  readonly write: "w" | "append";
  count = 0;
  indices = new Int32Array(INITIAL_CAPACITY);
  readonly processes: (string | number)[] = [];
  outcomes = new Uint8Array(INITIAL_CAPACITY);
  invoked = new Float64Array(INITIAL_CAPACITY);
  returned = new Float64Array(INITIAL_CAPACITY);
  /** The index of each transaction's first step, followed by the total number of steps. */
  starts = new Int32Array(INITIAL_CAPACITY + 1);

  stepCount = 0;
  /** 1 for each step that writes. `keys` and `values` are also indexed by step. */
  writes = new Uint8Array(INITIAL_CAPACITY);
  keys = new Int32Array(INITIAL_CAPACITY);
  /**
   * The value written, or read from a register. For a list read it is the length, and `lists` identifies a
   * stored list with that prefix.
   */
  readonly values: unknown[] = [];
  lists = new Int32Array(INITIAL_CAPACITY);

  readonly keyNames: unknown[] = [];
  private readonly keyNumbers = new Map<unknown, number>();
  readonly readLists: StoredList[] = [];
  /** For each key, the indices of its lists in `readLists`. */
  readonly listsOfKeys: number[][] = [];

  constructor(write: "w" | "append") {
    this.write = write;
  }

  add({ index, process, outcome, invoked, returned, operations }: Transaction): void {
    const { count } = this;
    if (count === this.indices.length) this.resize(2 * count);
    this.indices[count] = index ?? count;
    this.processes.push(process);
    this.outcomes[count] = OUTCOMES[outcome];
    this.invoked[count] = invoked;
    this.returned[count] = outcome === "ok" ? returned : Number.POSITIVE_INFINITY;
    for (const operation of operations) this.addStep(operation, outcome === "ok");
    this.starts[++this.count] = this.stepCount;
  }

  /** Trims the arrays to their used length. Call it after the last `add`. */
  finish(): void {
    this.resize(this.count);
    this.resizeSteps(this.stepCount);
  }

  private resize(length: number): void {
    this.indices = resized(this.indices, new Int32Array(length));
    this.outcomes = resized(this.outcomes, new Uint8Array(length));
    this.invoked = resized(this.invoked, new Float64Array(length));
    this.returned = resized(this.returned, new Float64Array(length));
    this.starts = resized(this.starts, new Int32Array(length + 1));
  }

  private resizeSteps(length: number): void {
    this.writes = resized(this.writes, new Uint8Array(length));
    this.keys = resized(this.keys, new Int32Array(length));
    this.lists = resized(this.lists, new Int32Array(length));
  }

  /** Reconstructs a transaction's micro-operations. Reads are omitted unless its outcome is `ok`. */
  operationsOf(transaction: number): readonly MicroOperation[] {
    const operations: MicroOperation[] = [];
    for (let step = this.starts[transaction]!; step < this.starts[transaction + 1]!; step++) {
      const isRead = this.writes[step] === 0;
      const value = isRead && this.write === "append" ? this.listRead(step) : this.values[step];
      operations.push([isRead ? "r" : this.write, this.keyNames[this.keys[step]!], value]);
    }
    return operations;
  }

  /** Returns the list that a step read. */
  listRead(step: number): readonly unknown[] {
    return this.lists[step]! < 0
      ? []
      : this.readLists[this.lists[step]!]!.elements.slice(0, this.values[step] as number);
  }

  private addStep([given, name, value]: MicroOperation, isOk: boolean): void {
    const kind = kindOf(given);
    if (kind !== "r" && kind !== this.write)
      this.reject(`is ${canonical(kind)}; expected "r" or "${this.write}"`);
    if (kind === "r" && !isOk) return; // The result of the read is unknown.
    if (this.stepCount === this.writes.length) this.resizeSteps(2 * this.stepCount);
    const step = this.stepCount++;
    const key = this.keyNumber(name);
    this.writes[step] = kind === "r" ? 0 : 1;
    this.keys[step] = key;
    if (kind === this.write || this.write === "w") {
      this.values.push(identity(value));
      this.lists[step] = NO_LIST;
      return;
    }
    const elements = value ?? [];
    if (!Array.isArray(elements)) {
      this.reject(`read ${canonical(value)}; expected a list`);
    }
    this.values.push(elements.length);
    this.lists[step] = elements.length === 0 ? EMPTY_LIST : this.listNumber(key, elements);
  }

  private reject(message: string): never {
    throw new HistoryError([{ operation: this.indices[this.count]!, field: "value", message }]);
  }

  private keyNumber(name: unknown): number {
    const known = identity(name);
    let number = this.keyNumbers.get(known);
    if (number === undefined) {
      number = this.keyNames.push(name) - 1;
      this.keyNumbers.set(known, number);
      this.listsOfKeys.push([]);
    }
    return number;
  }

  private listNumber(key: number, read: readonly unknown[]): number {
    const elements = read.some(isCompound) ? read.map(identity) : read;
    const lists = this.listsOfKeys[key]!;
    for (let i = 0; i < lists.length && i < LISTS_COMPARED_MAX; i++) {
      const list = this.readLists[lists[i]!]!;
      if (commonLength(list.elements, elements) < Math.min(list.elements.length, elements.length)) continue;
      if (elements.length > list.elements.length) list.elements = elements;
      return lists[i]!;
    }
    const number = this.readLists.push({ elements }) - 1;
    lists.push(number);
    return number;
  }
}

/** Returns the length of the common prefix of two lists. */
export function commonLength(a: readonly unknown[], b: readonly unknown[]): number {
  const length = Math.min(a.length, b.length);
  let at = 0;
  while (at < length && a[at] === b[at]) at++;
  return at;
}

/** Strips the colon that a keyword may have kept when it was converted to a string. */
export const kindOf = (kind: unknown): unknown =>
  typeof kind === "string" && kind.startsWith(":") ? kind.slice(1) : kind;

/** Copies as many elements as fit into `to`, and returns `to`. */
export function resized<Numbers extends Int32Array | Uint8Array | Float64Array>(
  from: Numbers,
  to: Numbers,
): Numbers {
  to.set(from.length > to.length ? from.subarray(0, to.length) : from);
  return to;
}

const isCompound = (value: unknown): boolean => typeof value === "object" && value !== null;

/** Returns a primitive that is equal exactly for equal values. */
function identity(value: unknown): unknown {
  if (value === undefined) return null;
  return isCompound(value) ? canonical(value) : value;
}
