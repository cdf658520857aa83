/** The facts from which a fault's impact is measured: when each operation began and ended, and how. */

import type { Running } from "../../models/system/run/running.ts";
import type { OperationId } from "../../sim/machine.ts";
import { firstWhere } from "../../sim/structures/binary-search.ts";
import { sortedNanos } from "../../sim/structures/radix-sort.ts";
import { type Nanos, SECOND } from "../../sim/units.ts";
import { activeWithin } from "../inputs/demand.ts";
import type { Latencies, Stretch } from "../result/impact.ts";
import type { Pending } from "./pending-operations.ts";

export interface Interval {
  readonly fromNanos: Nanos;
  readonly untilNanos: Nanos;
}

export const lengthOf = ({ fromNanos, untilNanos }: Interval): Nanos => untilNanos - fromNanos;
export const overlaps = (a: Interval, b: Interval): boolean =>
  a.fromNanos < b.untilNanos && b.fromNanos < a.untilNanos;

/** Returns the union of some intervals, in time order. */
export const merged = (intervals: readonly Interval[]): Interval[] =>
  activeWithin(intervals, -Infinity, Infinity);

/** Returns the parts of an interval that lie outside others, which must be in time order. */
export function without({ fromNanos, untilNanos }: Interval, others: readonly Interval[]): Interval[] {
  return [...others, { fromNanos: untilNanos }]
    .map((next, i) => ({
      fromNanos: Math.max(fromNanos, others[i - 1]?.untilNanos ?? fromNanos),
      untilNanos: Math.min(untilNanos, next.fromNanos),
    }))
    .filter((each) => lengthOf(each) > 0);
}

/** An operation that did not succeed. */
export interface Miss {
  /** A `pending` operation was still in flight at the end. A `killed` one was lost with its caller. */
  readonly outcome: "failed" | "unknown" | "pending" | "killed";
  readonly startNanos: Nanos;
  /** For a pending operation, the end of the run. For a killed one, the time its client stopped, or else its start. */
  readonly endNanos: Nanos;
  readonly diedWithClient?: true;
}

/** An operation with any outcome. A `censored` one was in flight when the run ended, and not yet overdue. */
export interface Attempt extends Omit<Miss, "outcome"> {
  readonly outcome: Miss["outcome"] | "ok" | "censored";
}

export const isMiss = ({ outcome }: Attempt): boolean => outcome !== "ok" && outcome !== "censored";
export const latencyOf = ({ startNanos, endNanos }: Attempt): Nanos => endNanos - startNanos;

/** All operations of one name in one run. Times count from the start of the warm-up. */
export interface Timeline {
  readonly operation: string;
  /** The completion times of the successful operations in ascending order, parallel to `latenciesNanos`. */
  readonly atNanos: readonly Nanos[];
  readonly latenciesNanos: readonly Nanos[];
  /** In order of their start. */
  readonly misses: readonly Miss[];
}

export const emptyTimeline = (operation: string): Timeline => ({
  operation,
  atNanos: [],
  latenciesNanos: [],
  misses: [],
});

/** Returns a timeline for each operation that has begun. Of the pending operations, it has only those in `counted`. */
export function timelinesOf(
  { simulation: { recorder, nowNanos: untilNanos }, startUpNanos: fromNanos }: Running,
  counted: Pending,
  killed: ReadonlySet<OperationId>,
  clientStopOf: (operation: Pending[number]) => Nanos | undefined = () => undefined,
): Timeline[] {
  const ended = new Map(recorder.results().map((stats) => [stats.name, stats]));
  const pending = Map.groupBy(counted, ({ name }) => name);
  return [...new Set([...ended.keys(), ...recorder.pending().map(({ name }) => name)])].map((operation) => {
    const { completedAtNanos = [], latenciesNanos = [], failures = [] } = ended.get(operation) ?? {};
    // Completions are recorded in step order, which differs slightly from time order.
    // An array's sort, unlike a typed array's, is fast on nearly sorted input.
    const order = completedAtNanos
      .map((_, i) => i)
      .sort((a, b) => completedAtNanos[a]! - completedAtNanos[b]!);
    const open = (pending.get(operation) ?? []).map((each): Miss => {
      const { startNanos } = each;
      const stopNanos = clientStopOf(each);
      if (stopNanos !== undefined)
        return {
          outcome: "killed",
          startNanos,
          endNanos: Math.max(startNanos, stopNanos),
          diedWithClient: true,
        };
      return killed.has(each.operation)
        ? { outcome: "killed", startNanos, endNanos: startNanos }
        : { outcome: "pending", startNanos, endNanos: untilNanos };
    });
    return {
      operation,
      atNanos: order.map((i) => completedAtNanos[i]! - fromNanos),
      latenciesNanos: order.map((i) => latenciesNanos[i]!),
      misses: [...failures, ...open]
        .map(({ startNanos, endNanos, ...rest }) => ({
          ...rest,
          startNanos: startNanos - fromNanos,
          endNanos: endNanos - fromNanos,
        }))
        .sort((a, b) => a.startNanos - b.startNanos),
    };
  });
}

/** The times from which a run's own latencies show how long an operation may take at its end. */
export interface RecentPast {
  /** The start of the last fault. The waits that earlier faults caused say nothing about this one. */
  readonly lastFaultNanos: Nanos;
  /** The time since which a lasting delay explains the long waits. Such waits recur, however rarely. */
  readonly delayedFromNanos: Nanos;
}

/**
 * Returns the age at which a pending operation is overdue: twice the latency of the slowest operation in the
 * baseline and the recent past. If the baseline has no successes, the operation may be an endless loop.
 */
export function overdueAge(
  { atNanos, latenciesNanos }: Timeline,
  baselineMaxNanos: Nanos,
  { lastFaultNanos, delayedFromNanos }: RecentPast = { lastFaultNanos: 0, delayedFromNanos: Infinity },
): Nanos {
  if (baselineMaxNanos === 0) return Infinity;
  const recent = Math.max(atNanos.length - 100, firstAtOrAfter(atNanos, lastFaultNanos));
  const first = Math.min(recent, firstAtOrAfter(atNanos, delayedFromNanos));
  return 2 * latenciesNanos.slice(first).reduce((longest, each) => Math.max(longest, each), baselineMaxNanos);
}

/** Returns the operations in order of their start. A pending one is a miss if it is older than `overdueNanos`. */
export function attemptsOf({ atNanos, latenciesNanos, misses }: Timeline, overdueNanos: Nanos): Attempt[] {
  return [
    ...atNanos.map(
      (endNanos, i): Attempt => ({ outcome: "ok", startNanos: endNanos - latenciesNanos[i]!, endNanos }),
    ),
    ...misses.map(
      (miss): Attempt =>
        miss.outcome === "pending" && latencyOf(miss) <= overdueNanos
          ? { ...miss, outcome: "censored" }
          : miss,
    ),
  ].sort((a, b) => a.startNanos - b.startNanos);
}

/** Binary search: returns the index of the first operation that began at or after a time. */
export function firstBegun(attempts: readonly Attempt[], nanos: Nanos): number {
  return firstWhere(0, attempts.length, (i) => attempts[i]!.startNanos >= nanos);
}

export const begunWithin = (attempts: readonly Attempt[], { fromNanos, untilNanos }: Interval): Attempt[] =>
  attempts.slice(firstBegun(attempts, fromNanos), firstBegun(attempts, untilNanos));

export function latenciesOfSuccesses(
  attempts: readonly Attempt[],
): Latencies & { readonly completed: number } {
  const latencies: Nanos[] = [];
  for (const each of attempts) if (each.outcome === "ok") latencies.push(latencyOf(each));
  return { ...latenciesOf(latencies), completed: latencies.length };
}

/** Returns the number of completions in [from, until). */
export const completedWithin = ({ atNanos }: Timeline, fromNanos: Nanos, untilNanos: Nanos): number =>
  firstAtOrAfter(atNanos, untilNanos) - firstAtOrAfter(atNanos, fromNanos);

export const completedIn = (timeline: Timeline, periods: readonly Interval[]): number =>
  periods.reduce((count, each) => count + completedWithin(timeline, each.fromNanos, each.untilNanos), 0);

/** Returns statistics of the completions in [from, until). */
export function periodStats(
  { atNanos, latenciesNanos }: Timeline,
  fromNanos: Nanos,
  untilNanos: Nanos,
): Stretch {
  const begin = firstAtOrAfter(atNanos, fromNanos);
  const latencies = latenciesNanos.slice(begin, firstAtOrAfter(atNanos, untilNanos));
  const lengthNanos = untilNanos - fromNanos;
  return {
    fromNanos,
    untilNanos,
    completed: latencies.length,
    throughputPerSecond: lengthNanos === 0 ? 0 : (latencies.length * SECOND) / lengthNanos,
    ...latenciesOf(latencies),
  };
}

export function latenciesOf(latenciesNanos: readonly Nanos[]): Latencies {
  const ascending = sortedNanos(latenciesNanos);
  return {
    p50Nanos: percentile(ascending, 0.5),
    p99Nanos: percentile(ascending, 0.99),
    maxNanos: ascending.at(-1) ?? null,
  };
}

/** Returns the longest time between completions. The ends of the period count as completions. */
export function longestGap({ atNanos }: Timeline, fromNanos: Nanos, untilNanos: Nanos): Nanos {
  let longest = 0;
  let last = fromNanos;
  const end = firstAtOrAfter(atNanos, untilNanos);
  for (let i = firstAtOrAfter(atNanos, fromNanos); i < end; i++) {
    longest = Math.max(longest, atNanos[i]! - last);
    last = atNanos[i]!;
  }
  return Math.max(longest, untilNanos - last);
}

/** Returns the nearest-rank percentile for a fraction from 0 to 1, or null if there are no values. */
export function percentile(ascending: ArrayLike<number>, fraction: number): number | null {
  if (ascending.length === 0) return null;
  return ascending[Math.max(0, Math.ceil(ascending.length * fraction) - 1)]!;
}

/** Binary search: returns the index of the first element that is at least `value`. */
export function firstAtOrAfter(ascending: ArrayLike<number>, value: number): number {
  return firstWhere(0, ascending.length, (i) => ascending[i]! >= value);
}

/** Returns the last of the ascending times that lies in [from, until]. */
export function lastWithin(
  ascending: readonly Nanos[],
  fromNanos: Nanos,
  untilNanos: Nanos,
): Nanos | undefined {
  const last = ascending[firstAtOrAfter(ascending, untilNanos + 1) - 1];
  return last !== undefined && last >= fromNanos ? last : undefined;
}
