/**
 * The set of configurations that a search has visited: an open-addressing hash set of fixed-width rows of
 * 32-bit integers. Whole rows are compared, so a hash collision costs time but cannot change the verdict.
 *
 * Hot code, guarded by bench/linearizability.ts.
 */

import { int32Array } from "./arrays.ts";

export class Configurations {
  size = 0;
  private readonly width: number;
  private capacity: number;
  /** All rows, stored contiguously. An empty slot starts with -1. */
  private rows: Int32Array;

  /** Each row has `width` integers, and its first integer must not be negative. */
  constructor(width: number) {
    this.width = width;
    this.capacity = FIRST_CAPACITY;
    this.rows = int32Array(this.capacity * width).fill(EMPTY);
  }

  /** Adds a copy of the row. Returns false if the set already contains it. */
  add(row: Int32Array): boolean {
    const { width } = this;
    if (this.size * 2 >= this.capacity) this.grow();
    const { rows } = this;
    const mask = this.capacity - 1;
    for (let at = hashOf(row, 0, width) & mask; ; at = (at + 1) & mask) {
      const start = at * width;
      if (rows[start] === EMPTY) {
        for (let i = 0; i < width; i++) rows[start + i] = row[i]!;
        this.size++;
        return true;
      }
      let i = 0;
      while (i < width && rows[start + i] === row[i]) i++;
      if (i === width) return false;
    }
  }

  private grow(): void {
    const { width, rows: old, capacity: before } = this;
    this.capacity = before * 2;
    const rows = int32Array(this.capacity * width).fill(EMPTY);
    const mask = this.capacity - 1;
    for (let from = 0; from < before * width; from += width) {
      if (old[from] === EMPTY) continue;
      let at = hashOf(old, from, width) & mask;
      while (rows[at * width] !== EMPTY) at = (at + 1) & mask;
      rows.set(old.subarray(from, from + width), at * width);
    }
    this.rows = rows;
  }
}
const EMPTY = -1;
const FIRST_CAPACITY = 64;

function hashOf(numbers: Int32Array, start: number, width: number): number {
  let hash = 0;
  for (let i = 0; i < width; i++) {
    hash = Math.imul(hash ^ numbers[start + i]!, 0x9e3779b1);
    hash ^= hash >>> 15;
  }
  hash = Math.imul(hash, 0x85ebca6b);
  return hash ^ (hash >>> 13);
}
