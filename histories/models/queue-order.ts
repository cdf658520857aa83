/**
 * Decides linearizability of a FIFO queue in O(n log n) time, provided that each dequeued value is enqueued
 * once and dequeued once. The algorithm is greedy and needs no search:
 *
 * - A dequeue of the oldest value is linearized as early as possible. Until then no other value can be
 *   dequeued and the queue is not empty, so it can be moved to the front of any linearization. The same holds
 *   for a dequeue that found the queue empty, because it changes nothing.
 * - Values are dequeued in enqueue order. If the dequeue of z returned before the dequeue of y was invoked, z
 *   is enqueued before y. Likewise, a value that is dequeued is enqueued before one that never is.
 * - An enqueue is linearized as late as possible: when the frontier (progress.ts) reaches its return or the
 *   return of its value's dequeue. Delaying it only keeps the queue empty for longer. The choice among
 *   eligible enqueues does not matter, because any order of values that respects the real-time order of
 *   enqueues and of dequeues can be completed.
 *
 * A dequeue with an unknown outcome may have removed any value that no other dequeue returned, at any time
 * after its invocation. It is assumed to have removed nothing until a value blocks progress, by being ahead
 * of a value that is dequeued or by being present when the queue was found empty. That value is then marked
 * as missing and the algorithm restarts. Missing values are assigned to such dequeues in invocation order.
 * There is at most one restart per such dequeue.
 *
 * The property tests in test/histories compare this algorithm with the search and with brute-force
 * enumeration.
 */

import { canonical } from "../canonical.ts";
import { hasReturned } from "../history.ts";
import { Progress } from "../progress.ts";
import type { SearchResult } from "../search.ts";
import type { Timeline } from "../timeline.ts";

interface Values {
  /** The enqueue and the dequeue of each value, or `NO_OPERATION`. */
  readonly enqueues: Int32Array;
  readonly dequeues: Int32Array;
  /**
   * The value of each operation. `NO_VALUE` for a dequeue that found the queue empty or has an unknown
   * outcome.
   */
  readonly valueBy: Int32Array;
  /** The dequeues with an unknown outcome, in invocation order. */
  readonly open: readonly number[];
}
const NO_OPERATION = -1;
const NO_VALUE = -1;
/** Means that no value blocks progress. */
const NOTHING = -2;

/**
 * Returns undefined if the values are not unique, unless a value is dequeued more often than it is enqueued,
 * which is always a violation.
 */
export function decideQueue(timeline: Timeline): SearchResult | undefined {
  if (isOverdrawn(timeline)) return VIOLATED;
  const values = uniqueValues(timeline);
  if (values === undefined) return undefined;
  /** Values that a dequeue of unknown outcome must have taken. */
  const missing = new Set<number>();
  for (;;) {
    const result = new QueueOrder(timeline, values, missing).run();
    if (typeof result !== "number") return result;
    missing.add(result);
    if (missing.size > values.open.length) return VIOLATED;
  }
}
const VIOLATED: SearchResult = { verdict: "violated", visited: 0, order: new Int32Array(0) };

/** Whether some value is dequeued more often than it is enqueued. */
function isOverdrawn({ operations }: Timeline): boolean {
  const there = new Map<string, number>();
  const change = (value: unknown, by: number): void => {
    const text = canonical(value);
    there.set(text, (there.get(text) ?? 0) + by);
  };
  for (const operation of operations) {
    const { name, input, output } = operation;
    if (name === "enqueue") change(input, 1);
    else if (hasReturned(operation) && output !== null) change(output, -1);
  }
  for (const count of there.values()) if (count < 0) return true;
  return false;
}

function uniqueValues({ count, operations, neverReturned }: Timeline): Values | undefined {
  const numbers = new Map<string, number>();
  const taken = new Set(
    operations.flatMap(({ name, output }) => (name === "enqueue" ? [] : [canonical(output)])),
  );
  const enqueues = new Int32Array(count).fill(NO_OPERATION);
  const dequeues = new Int32Array(count).fill(NO_OPERATION);
  const valueBy = new Int32Array(count).fill(NO_VALUE);
  for (let number = 0; number < count; number++) {
    const { name, input, output, outcome } = operations[number]!;
    const isEnqueue = name === "enqueue";
    if (!isEnqueue && (outcome === "unknown" || output === null)) continue;
    const whole = canonical(isEnqueue ? input : output);
    // Duplicates that are never dequeued can be treated as distinct values.
    const text = taken.has(whole) ? whole : `${whole} ${number}`;
    let value = numbers.get(text);
    if (value === undefined) numbers.set(text, (value = numbers.size));
    const by = isEnqueue ? enqueues : dequeues;
    const other = by[value]!;
    if (other !== NO_OPERATION) {
      // If two dequeues claim a value that was enqueued once, the pending one did not take effect.
      const twice = isEnqueue || (hasReturned(operations[other]!) && hasReturned(operations[number]!));
      if (twice) return undefined;
      if (!hasReturned(operations[number]!)) continue;
      valueBy[other] = NO_VALUE;
    }
    by[value] = number;
    valueBy[number] = value;
  }
  const open = [...neverReturned].filter(
    (number) => operations[number]!.outcome === "unknown" && valueBy[number] === NO_VALUE,
  );
  return {
    enqueues: enqueues.slice(0, numbers.size),
    dequeues: dequeues.slice(0, numbers.size),
    valueBy,
    open,
  };
}

class QueueOrder {
  private readonly timeline: Timeline;
  private readonly values: Values;
  private readonly progress: Progress;
  /** The values in enqueue order. `left` counts those that have been dequeued. */
  private readonly entered: Int32Array;
  private enteredCount = 0;
  private left = 0;
  /**
   * The dequeued values, ordered by the return of their dequeue. All before index `soonest` have been
   * enqueued.
   */
  private readonly byDequeue: Int32Array;
  private soonest = 0;
  /**
   * The values removed by dequeues with an unknown outcome. The counters track how many have been enqueued
   * and dequeued.
   */
  private readonly missing: ReadonlySet<number>;
  private missingEntered = 0;
  private openTaken = 0;

  constructor(timeline: Timeline, values: Values, missing: ReadonlySet<number>) {
    const { enqueues, dequeues, valueBy, open } = values;
    this.timeline = timeline;
    this.values = values;
    this.missing = missing;
    const skipped = new Uint8Array(timeline.count);
    for (const number of timeline.neverReturned) {
      const value = valueBy[number]!;
      // Skip pending operations that need not take effect: dequeues without a value and enqueues of values
      // that are never dequeued.
      if (value === NO_VALUE || (dequeues[value] === NO_OPERATION && !missing.has(value)))
        skipped[number] = 1;
    }
    for (const number of open) skipped[number] = 0;
    this.progress = new Progress(timeline, skipped);
    this.entered = new Int32Array(enqueues.length);
    this.byDequeue = timeline.byReturn
      .filter((number) => valueBy[number] !== NO_VALUE && dequeues[valueBy[number]!] === number)
      .map((number) => valueBy[number]!);
  }

  /** Returns the verdict, or another value to mark as missing. */
  run(): SearchResult | number {
    const { progress } = this;
    for (;;) {
      this.settle();
      if (progress.complete) {
        return {
          verdict: "linearizable",
          visited: progress.trailLength,
          order: progress.trail.slice(0, progress.trailLength),
        };
      }
      const blocking = this.enqueueForFrontier();
      if (blocking === NOTHING) continue;
      return blocking === NO_VALUE ? { ...VIOLATED, visited: progress.trailLength } : blocking;
    }
  }

  /** Linearizes every dequeue that is possible now, including those that found the queue empty. */
  private settle(): void {
    const { progress, timeline, values } = this;
    for (;;) {
      if (this.left < this.enteredCount) {
        const dequeue = this.dequeueOf(this.entered[this.left]!, this.openTaken);
        if (dequeue === NO_OPERATION || timeline.invokedAt[dequeue]! > progress.limit) return;
        progress.linearize(dequeue);
        if (this.missing.has(this.entered[this.left]!)) this.openTaken++;
        this.left++;
        continue;
      }
      const head = progress.headOfReturned;
      let took = false;
      for (let number = progress.next[head]!; number !== head; number = progress.next[number]!) {
        if (timeline.invokedAt[number]! > progress.limit) break;
        if (values.valueBy[number] !== NO_VALUE) continue;
        progress.linearize(number);
        took = true;
      }
      if (!took) return;
    }
  }

  /**
   * Linearizes an enqueue that must precede the frontier, and returns `NOTHING`. If none is possible, returns
   * the blocking value, or `NO_VALUE` for a violation.
   */
  private enqueueForFrontier(): number {
    const { progress, timeline, values, byDequeue } = this;
    const { enqueues, dequeues, valueBy } = values;
    const frontier = timeline.byReturn[progress.rank]!;
    const value = valueBy[frontier]!;
    if (value === NO_VALUE || this.hasEntered(value)) return this.staying();
    while (this.soonest < byDequeue.length && this.hasEntered(byDequeue[this.soonest]!)) this.soonest++;
    const first = byDequeue[this.soonest];
    const dequeue = this.dequeueOf(value, this.missingEntered);
    const isBehind =
      first !== undefined &&
      (dequeue === NO_OPERATION || timeline.returnedAt[dequeues[first]!]! < timeline.invokedAt[dequeue]!);
    const next = isBehind ? first : value;
    const enqueue = enqueues[next]!;
    if (enqueue === NO_OPERATION || timeline.invokedAt[enqueue]! > progress.limit) {
      return dequeue === NO_OPERATION ? value : NO_VALUE;
    }
    progress.linearize(enqueue);
    if (this.missing.has(next)) this.missingEntered++;
    this.entered[this.enteredCount++] = next;
    return NOTHING;
  }

  /** Returns the dequeue of a value. For a missing value, `place` is its index among the missing values. */
  private dequeueOf(value: number, place: number): number {
    const { dequeues, open } = this.values;
    return this.missing.has(value) ? open[place]! : dequeues[value]!;
  }

  /** Returns the first value in the queue that is never dequeued. */
  private staying(): number {
    for (let place = this.left; place < this.enteredCount; place++) {
      const value = this.entered[place]!;
      if (this.dequeueOf(value, 0) === NO_OPERATION) return value;
    }
    return NO_VALUE;
  }

  private hasEntered(value: number): boolean {
    const enqueue = this.values.enqueues[value]!;
    return enqueue !== NO_OPERATION && this.progress.done[enqueue] === 1;
  }
}
