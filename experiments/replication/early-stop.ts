/** Ends a replication as soon as it can no longer meet a latency bound. The decision uses only simulated data. */

import type { OperationStats } from "../../sim/metrics/recorder.ts";
import type { Nanos } from "../../sim/units.ts";

/** An upper bound on a percentile or the mean of one operation's latency. @internal */
export interface LatencyBound {
  readonly operation: string;
  /** A percentile from 0 to 100, or the mean. */
  readonly of: number | "mean";
  readonly latencyNanos: Nanos;
  /** The most operations that can arrive in the whole run, including the warm-up. */
  readonly arrivalsMax: number;
}

/**
 * Whether a bound would be missed even if all operations that are still to come were instantaneous.
 * @internal
 */
export function hasMissedBound(bounds: readonly LatencyBound[], results: readonly OperationStats[]): boolean {
  return bounds.some(({ operation, of, latencyNanos, arrivalsMax }) => {
    const stats = results.find(({ name }) => name === operation);
    if (stats === undefined || stats.maxNanos <= latencyNanos) return false;
    const { count, sumNanos, latency } = stats;
    const countMax = Math.max(count, arrivalsMax - completedInWarmup(stats));
    if (of === "mean") return sumNanos > latencyNanos * countMax;
    const slowAllowed = (1 - of / 100) * countMax;
    return (
      count > slowAllowed && latency.getValueAtPercentile(100 * (1 - slowAllowed / count)) > latencyNanos
    );
  });
}

/** @internal */
export const completedInWarmup = ({ completed, windowNanos, count }: OperationStats): number =>
  completed.reduce((sum, each) => sum + each, windowNanos.length) - count;

/** The part of a replication's result that bounds apply to. */
interface FinishedRun {
  readonly operations: readonly {
    readonly operation: string;
    readonly count: number;
    readonly meanNanos: Nanos;
    readonly maxNanos: Nanos;
    readonly latencies: readonly Nanos[];
    readonly counts: readonly number[];
  }[];
  readonly completedInWarmup: Readonly<Record<string, number>>;
}

/** Covers the rounding of a mean, and of the rank at which a histogram reads a percentile. */
const ROUNDING = 1e-9;

/**
 * Whether `hasMissedBound` was false throughout a finished run, which the bounds would then not have changed.
 * Slow operations only accumulate, so it is enough to compare their final number with the lowest allowance.
 * @internal
 */
export function isNeverMissed(bounds: readonly LatencyBound[], run: FinishedRun): boolean {
  return bounds.every(({ operation, of, latencyNanos, arrivalsMax }) => {
    const stats = run.operations.find((each) => each.operation === operation);
    if (stats === undefined || stats.maxNanos <= latencyNanos) return true;
    const countMax = (1 - ROUNDING) * (arrivalsMax - run.completedInWarmup[operation]!);
    if (of === "mean") return stats.meanNanos * stats.count <= latencyNanos * countMax;
    const slow = stats.counts.reduce((sum, n, i) => (stats.latencies[i]! > latencyNanos ? sum + n : sum), 0);
    return slow + 1 <= (1 - of / 100) * countMax;
  });
}
