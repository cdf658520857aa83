/**
 * The partial linearization of a search: which operations are linearized, in which order, and which may come
 * next.
 *
 * The *frontier* is the earliest return of an operation that is not linearized yet. Every operation that
 * returned before the frontier is linearized, and only an operation invoked before it may come next. The set
 * of linearized operations is therefore described by the frontier and one bit per operation pending at it.
 * `row` holds that description, whose size depends on the concurrency of the history and not on its length.
 *
 * Hot code, guarded by bench/linearizability.ts. Steps are undone in reverse order, and the lists are
 * relinked in place as in Knuth's dancing links.
 */

import { int32Array, uint8Array } from "./arrays.ts";
import type { Timeline } from "./timeline.ts";

/** The layout of `row`: the frontier's rank, the model state (set by the search), then the bit set. */
export const ROW_RANK = 0;
export const ROW_STATE = 1;
const ROW_BITS = 2;

export class Progress {
  /** The linearized operations, in order. */
  readonly trail: Int32Array;
  trailLength = 0;
  /**
   * The frontier's index in `timeline.byReturn`. The linearization is complete when it equals the number of
   * returns.
   */
  rank = 0;
  /** The frontier's event position. An operation invoked after it cannot come next. */
  limit: number;
  readonly row: Int32Array;
  readonly done: Uint8Array;
  /**
   * Two circular linked lists of the operations not yet linearized, in invocation order. The list at
   * `headOfReturned` has the completed operations, and the list at `headOfNever` has those that never
   * returned.
   */
  readonly next: Int32Array;
  readonly headOfReturned: number;
  readonly headOfNever: number;
  private readonly previous: Int32Array;
  private readonly rankBefore: Int32Array;
  private readonly timeline: Timeline;
  private readonly returns: number;

  /** `skipped` marks operations that never returned and must not be linearized. */
  constructor(timeline: Timeline, skipped: Uint8Array) {
    const { count, byReturn, returnedAt, slotCount } = timeline;
    this.timeline = timeline;
    this.returns = byReturn.length;
    this.trail = int32Array(count);
    this.rankBefore = int32Array(count);
    this.row = int32Array(ROW_BITS + Math.ceil(slotCount / 32));
    this.done = uint8Array(count);
    this.headOfReturned = count;
    this.headOfNever = count + 1;
    this.next = int32Array(count + 2);
    this.previous = int32Array(count + 2);
    for (const head of [this.headOfReturned, this.headOfNever]) this.next[head] = this.previous[head] = head;
    const never = 2 * count;
    for (let operation = 0; operation < count; operation++) {
      if (skipped[operation] === 1) continue;
      const head = returnedAt[operation] === never ? this.headOfNever : this.headOfReturned;
      const last = this.previous[head]!;
      this.next[last] = operation;
      this.previous[operation] = last;
      this.next[operation] = head;
      this.previous[head] = operation;
    }
    this.limit = this.limitAt(0);
  }

  get complete(): boolean {
    return this.rank === this.returns;
  }

  /** Appends the operation to the linearization. */
  linearize(operation: number): void {
    const { next, previous, done, row, timeline } = this;
    const before = previous[operation]!;
    const after = next[operation]!;
    next[before] = after;
    previous[after] = before;
    done[operation] = 1;
    this.trail[this.trailLength] = operation;
    this.rankBefore[this.trailLength++] = this.rank;
    const slot = timeline.slots[operation]!;
    row[ROW_BITS + (slot >>> 5)]! ^= 1 << (slot & 31);
    const { byReturn, slots } = timeline;
    if (byReturn[this.rank] !== operation) return;
    let rank = this.rank;
    while (rank < this.returns && done[byReturn[rank]!] === 1) {
      const passed = slots[byReturn[rank]!]!;
      row[ROW_BITS + (passed >>> 5)]! ^= 1 << (passed & 31);
      rank++;
    }
    this.rank = rank;
    row[ROW_RANK] = rank;
    this.limit = this.limitAt(rank);
  }

  /** Removes the last operation from the linearization and returns it. */
  undo(): number {
    const { next, previous, row, timeline } = this;
    const operation = this.trail[--this.trailLength]!;
    const rank = this.rankBefore[this.trailLength]!;
    const { byReturn, slots } = timeline;
    if (rank !== this.rank) {
      for (let passed = rank; passed < this.rank; passed++) {
        const slot = slots[byReturn[passed]!]!;
        row[ROW_BITS + (slot >>> 5)]! ^= 1 << (slot & 31);
      }
      this.rank = rank;
      row[ROW_RANK] = rank;
      this.limit = this.limitAt(rank);
    }
    const slot = slots[operation]!;
    row[ROW_BITS + (slot >>> 5)]! ^= 1 << (slot & 31);
    this.done[operation] = 0;
    next[previous[operation]!] = operation;
    previous[next[operation]!] = operation;
    return operation;
  }

  private limitAt(rank: number): number {
    const { byReturn, returnedAt, count } = this.timeline;
    return rank < this.returns ? returnedAt[byReturn[rank]!]! : 2 * count;
  }
}
