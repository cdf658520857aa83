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
    const { count, completed, windowNanos, sumNanos, latency } = stats;
    const inWarmup = completed.reduce((sum, each) => sum + each, windowNanos.length) - count;
    const countMax = Math.max(count, arrivalsMax - inWarmup);
    if (of === "mean") return sumNanos > latencyNanos * countMax;
    const slowAllowed = (1 - of / 100) * countMax;
    return (
      count > slowAllowed && latency.getValueAtPercentile(100 * (1 - slowAllowed / count)) > latencyNanos
    );
  });
}
