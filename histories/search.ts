/**
 * Searches for a linearization: an order of the operations that respects real time and that the model allows.
 *
 * The algorithm is that of Wing and Gong (1993) with the memoisation of Lowe (2017), known as WGL in Knossos.
 * It is a depth-first search, with an explicit stack, over which operation to linearize next. It never
 * expands a configuration (a state and a set of linearized operations) twice. `Progress` encodes a
 * configuration in a few words, so memory is linear, not quadratic, in the length of the history.
 *
 * Shortcuts. None of them changes the verdict. The tests compare the search with a search without shortcuts
 * and with brute-force enumeration.
 *
 * - 1: A read-only operation is linearized as soon as it is legal, because it can be moved to the front of
 *   any linearization. The same applies to operations that the specification marks as eager.
 * - 2: An operation that never returned is not tried while it would leave the state unchanged.
 * - 3: Identical operations that never returned are tried in invocation order.
 *
 * The other shortcuts apply if the state is a single value (`Values`). A value is *dead* if no remaining
 * operation reads it. Shortcuts 5 to 7 also require that the history has no mismatched compare-and-set.
 *
 * - 4: A value that must still be read is not overwritten unless a remaining operation can write it again.
 * - 5: A write of a dead value is linearized immediately if the current value is dead too, because it can be
 *   moved to the front of any linearization. If the write never returned, it is dropped.
 * - 6: All dead values count as the same state.
 * - 7: A block of operations that leads from one dead state to another, and writes only values that are dead
 *   afterwards, can be moved to the front of any linearization. The search does not backtrack into it.
 *
 * If each value is written only once, shortcuts 4 to 7 leave one alternative per cluster of a write and its
 * reads, and none once a cluster is complete. The search is then polynomial, although the general problem is
 * NP-complete (Gibbons and Korach 1997).
 *
 * Hot code, guarded by bench/linearizability.ts.
 */

import { int32Array, uint8Array } from "./arrays.ts";
import { Configurations } from "./configurations.ts";
import { Progress, ROW_STATE } from "./progress.ts";
import { ANY, IMPOSSIBLE, NONE, type Specification } from "./specification.ts";
import { NO_TWIN, type Timeline } from "./timeline.ts";

/** The result of a search for a linearization of one object. */
export interface SearchResult {
  /** `unknown`: the limit was reached. */
  readonly verdict: "linearizable" | "violated" | "unknown";
  /** Configurations visited. */
  readonly visited: number;
  /**
   * The linearization, if one was found, as operation numbers of the timeline. Operations not listed never
   * took effect.
   */
  readonly order: Int32Array;
}

/** Searches for a linearization, visiting at most `limit` configurations. */
export function search(timeline: Timeline, specification: Specification, limit: number): SearchResult {
  return new Search(timeline, specification).run(limit);
}
const NOTHING = int32Array(0);
const DEAD_STATE = -2;
const USELESS_PASSES_MAX = 8;

/** The stack of choice points for backtracking. */
class Choices {
  private capacity = 16;
  private numbers = int32Array(this.capacity * CHOICE_WIDTH);
  length = 0;

  push(operation: number, stateBefore: number, trailLength: number, wasDead: boolean): void {
    if (this.length === this.capacity) {
      this.capacity *= 2;
      const old = this.numbers;
      this.numbers = int32Array(this.capacity * CHOICE_WIDTH);
      this.numbers.set(old);
    }
    const at = this.length++ * CHOICE_WIDTH;
    this.numbers[at] = operation;
    this.numbers[at + 1] = stateBefore;
    this.numbers[at + 2] = trailLength;
    this.numbers[at + 3] = wasDead ? 1 : 0;
  }

  operation(choice: number): number {
    return this.numbers[choice * CHOICE_WIDTH]!;
  }
  stateBefore(choice: number): number {
    return this.numbers[choice * CHOICE_WIDTH + 1]!;
  }
  trailLength(choice: number): number {
    return this.numbers[choice * CHOICE_WIDTH + 2]!;
  }
  /** Whether the state before the choice was dead. */
  wasDead(choice: number): boolean {
    return this.numbers[choice * CHOICE_WIDTH + 3] === 1;
  }
}
const CHOICE_WIDTH = 4;

/** A resumable search. After it reaches its limit, `run` can continue it with a higher limit. */
export class Search {
  private readonly progress: Progress;
  private readonly visited: Configurations;
  private readonly choices = new Choices();
  private state: number;
  private isBegun = false;
  private readonly timeline: Timeline;
  private readonly specification: Specification;
  /** Marks the operations that are linearized as soon as they are legal (shortcut 1). */
  private readonly eager: Uint8Array;
  private readonly needs: Int32Array | undefined;
  private readonly makes: Int32Array | undefined;
  /**
   * Counts of the remaining operations per value. `needing` counts its readers, `waiting` those readers that
   * returned, and `making` its writers.
   */
  private readonly needing: Int32Array;
  private readonly waiting: Int32Array;
  private readonly making: Int32Array;
  /** Shortcuts 5 to 7 apply. */
  private readonly prunesDeadValues: boolean;

  constructor(timeline: Timeline, specification: Specification) {
    this.timeline = timeline;
    this.specification = specification;
    this.state = specification.initial;
    const { values, eager, readOnly } = specification;
    this.eager = eager === undefined ? readOnly : readOnly.map((is, number) => is | eager[number]!);
    this.needs = values?.needs;
    this.makes = values?.makes;
    this.needing = int32Array(values?.count ?? 0);
    this.waiting = int32Array(values?.count ?? 0);
    this.making = int32Array(values?.count ?? 0);
    this.prunesDeadValues = values !== undefined && !values.excluding;
    const skipped = this.uselessOperations();
    this.progress = new Progress(timeline, skipped);
    this.visited = new Configurations(this.progress.row.length);
    for (let operation = 0; operation < timeline.count; operation++) {
      if (skipped[operation] === 0) this.count(operation, 1);
    }
  }

  /** Continues until the total number of visited configurations, including earlier calls, reaches `limit`. */
  run(limit: number): SearchResult {
    const verdict = this.decide(limit);
    const { progress, visited } = this;
    const isFound = verdict === "linearizable";
    return {
      verdict,
      visited: visited.size,
      order: isFound ? progress.trail.slice(0, progress.trailLength) : NOTHING,
    };
  }

  private decide(limit: number): SearchResult["verdict"] {
    const { progress, choices, timeline, visited, eager } = this;
    const { next, headOfNever } = progress;
    const { invokedAt } = timeline;
    if (this.isBegun) this.commit();
    else {
      this.isBegun = true;
      if (this.hasImpossibleRead()) return "violated";
      this.settle();
      if (progress.complete) return "linearizable";
      this.markVisited();
    }
    let cursor = next[progress.headOfReturned]!;
    for (;;) {
      // The next operation to try: first those that returned, then those that never did.
      if (cursor < timeline.count && invokedAt[cursor]! <= progress.limit) {
        if (eager[cursor] === 0 && this.choose(cursor)) {
          if (progress.complete) return "linearizable";
          if (this.markVisited()) {
            if (visited.size >= limit) return "unknown";
            this.commit();
            cursor = next[progress.headOfReturned]!;
            continue;
          }
          cursor = this.backtrack();
        }
        cursor = next[cursor]!;
      } else if (cursor !== headOfNever && this.isInReturnedList(cursor)) {
        cursor = next[headOfNever]!;
      } else {
        if (choices.length === 0) return "violated";
        cursor = next[this.backtrack()]!;
      }
    }
  }

  private isInReturnedList(cursor: number): boolean {
    return cursor === this.progress.headOfReturned || this.returned(cursor);
  }

  /**
   * Linearizes the operation and then all operations that need no choice. Returns false if it is illegal or
   * pruned.
   */
  private choose(operation: number): boolean {
    const { progress, state, waiting, making } = this;
    const after = this.specification.step(state, operation);
    if (after === IMPOSSIBLE) return false;
    if (!this.returned(operation)) {
      if (after === state || this.hasEarlierTwin(operation)) return false;
      if (this.prunesDeadValues && this.needing[this.makes![operation]!] === 0) return false;
    }
    if (this.needs !== undefined && after !== state && making[state] === 0) {
      const itself = this.needs[operation] === state && this.returned(operation) ? 1 : 0;
      if (waiting[state]! > itself) return false;
    }
    this.choices.push(operation, state, progress.trailLength, this.isDead(state));
    this.linearize(operation, after);
    this.settle();
    return true;
  }

  private returned(operation: number): boolean {
    return this.timeline.returnedAt[operation]! < 2 * this.timeline.count;
  }

  private hasEarlierTwin(operation: number): boolean {
    const twin = this.timeline.earlierTwin[operation]!;
    return twin !== NO_TWIN && this.progress.done[twin] === 0;
  }

  private linearize(operation: number, after: number): void {
    this.state = after;
    this.progress.linearize(operation);
    this.count(operation, -1);
  }

  /** Backtracks to before the last choice, and returns the operation that was chosen. */
  private backtrack(): number {
    const { progress, choices } = this;
    const choice = --choices.length;
    const trailLength = choices.trailLength(choice);
    while (progress.trailLength > trailLength) this.count(progress.undo(), 1);
    this.state = choices.stateBefore(choice);
    return choices.operation(choice);
  }

  /** Linearizes all operations that need no choice (shortcuts 1 and 5). */
  private settle(): void {
    const {
      progress,
      timeline,
      specification,
      eager,
      prunesDeadValues: forgets,
      needs,
      makes,
      needing,
    } = this;
    const { invokedAt } = timeline;
    const { next } = progress;
    let passedUnreadWrite = false;
    let changed = false;
    let cursor = next[progress.headOfReturned]!;
    for (;;) {
      if (cursor === progress.headOfReturned || invokedAt[cursor]! > progress.limit) {
        // Scan again if the state changed, or if it became dead after the scan had passed a write of a dead
        // value.
        if (!changed && !(passedUnreadWrite && this.isDead(this.state))) return;
        passedUnreadWrite = changed = false;
        cursor = next[progress.headOfReturned]!;
        continue;
      }
      const operation = cursor;
      cursor = next[cursor]!;
      if (eager[operation] === 1) {
        const after = specification.step(this.state, operation);
        if (after === IMPOSSIBLE) continue;
        if (after !== this.state) changed = true;
        this.linearize(operation, after);
      } else if (forgets && needs![operation] === ANY && needing[makes![operation]!] === 0) {
        if (needing[this.state] === 0) this.linearize(operation, makes![operation]!);
        else passedUnreadWrite = true;
      }
    }
  }

  /** Marks the current configuration as visited (shortcut 6). Returns false if it had been visited before. */
  private markVisited(): boolean {
    const { row } = this.progress;
    row[ROW_STATE] = this.isDead(this.state) ? DEAD_STATE : this.state;
    return this.visited.add(row);
  }

  /** Shortcut 7: discards the choice points since the last dead state. */
  private commit(): void {
    if (!this.isDead(this.state)) return;
    const { choices, makes, needing } = this;
    for (let choice = choices.length - 1; choice >= 0; choice--) {
      if (needing[makes![choices.operation(choice)]!] !== 0) return;
      if (choices.wasDead(choice)) {
        choices.length = choice;
        return;
      }
    }
  }

  private isDead(state: number): boolean {
    return this.prunesDeadValues && this.needing[state] === 0;
  }

  /** Marks the operations that never returned and whose effect no other operation could observe. */
  private uselessOperations(): Uint8Array {
    const { timeline, specification, needs, makes, needing } = this;
    const useless = uint8Array(timeline.count);
    for (const operation of timeline.neverReturned) useless[operation] = specification.readOnly[operation]!;
    if (!this.prunesDeadValues || timeline.neverReturned.length === 0) return useless;
    for (let operation = 0; operation < timeline.count; operation++) {
      if (useless[operation] === 0 && needs![operation] !== ANY) needing[needs![operation]!]!++;
    }
    // Each pass removes one link of a chain of compare-and-sets. Any links left over only slow the search
    // down.
    for (let pass = 0; pass < USELESS_PASSES_MAX; pass++) {
      let found = false;
      for (const operation of timeline.neverReturned) {
        if (useless[operation] === 1 || needing[makes![operation]!] !== 0) continue;
        useless[operation] = 1;
        found = true;
        if (needs![operation] !== ANY) needing[needs![operation]!]!--;
      }
      if (!found) break;
    }
    needing.fill(0);
    return useless;
  }

  /**
   * Whether a completed operation read a value that is neither the initial value nor written by any
   * operation.
   */
  private hasImpossibleRead(): boolean {
    const { waiting, making } = this;
    for (let value = 0; value < waiting.length; value++) {
      if (waiting[value]! > 0 && making[value] === 0 && value !== this.state) return true;
    }
    return false;
  }

  private count(operation: number, change: 1 | -1): void {
    if (this.needs === undefined) return;
    const needed = this.needs[operation]!;
    if (needed !== ANY) {
      this.needing[needed]! += change;
      if (this.returned(operation)) this.waiting[needed]! += change;
    }
    const made = this.makes![operation]!;
    if (made !== NONE) this.making[made]! += change;
  }
}
