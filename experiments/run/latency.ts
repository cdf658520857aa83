/** Reads the latency estimates of a result. Tables, charts and expectations all use these accessors. */

import { type LatencyMetric, PER_MILLE, type Percentile } from "../../scenarios/format/metrics.ts";
import type { Estimate, MeasurementResult, OperationResult, PooledPercentile } from "../result/result.ts";

/**
 * A percentile needs this many slower samples. With five, the true percentile of independent samples exceeds
 * the largest sample with a probability below 1%.
 */
export const SLOWER_SAMPLES_MIN = 5;

/** Returns the number of samples that a percentile needs, such as 500 for p99. */
export const samplesNeeded = (percentile: Percentile): number =>
  (SLOWER_SAMPLES_MIN * 1000) / (1000 - PER_MILLE[percentile]);

/**
 * Returns a latency of an operation, with the point estimate in `mean`: a percentile or the maximum of the
 * pooled samples, or the mean latency. Returns undefined if there are too few samples. A stored result without
 * pooled samples yields its means over replications.
 */
export function latencyOf(
  operation: Omit<OperationResult, "cdf">,
  metric: LatencyMetric,
): Estimate | undefined {
  const { count, pooled } = operation;
  if (count === 0) return undefined;
  if (pooled === undefined || metric === "mean") return operation[`${metric}Nanos`];
  if (metric === "max") return { mean: pooled.maxNanos, low: null, high: null };
  return estimateOf(pooled[`${metric}Nanos`] ?? null);
}

/**
 * Returns the measurement with the pooled estimate in `simulatedNanos` and `difference`, if it has one. Returns
 * undefined if the simulation has too few samples.
 */
export function pooledMeasurement(measurement: MeasurementResult): MeasurementResult | undefined {
  if (measurement.pooledNanos === undefined) return measurement;
  const simulatedNanos = estimateOf(measurement.pooledNanos);
  if (simulatedNanos === undefined) return undefined;
  return { ...measurement, simulatedNanos, difference: simulatedNanos.mean / measurement.measuredNanos - 1 };
}

const estimateOf = (pooled: PooledPercentile | null): Estimate | undefined =>
  pooled === null ? undefined : { mean: pooled.value, low: pooled.low, high: pooled.high };
