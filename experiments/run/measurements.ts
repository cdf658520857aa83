/** Compares simulated latencies with the scenario's measurements of the real system. */

import { PER_MILLE } from "../../scenarios/format/metrics.ts";
import type { Measurement } from "../../scenarios/format/scenario.ts";
import { exp } from "../../sim/random/deterministic-math.ts";
import { firstWhere } from "../../sim/structures/binary-search.ts";
import type { Nanos } from "../../sim/units.ts";
import type { ReplicationResult } from "../replication/replication-result.ts";
import type { MeasurementResult, OperationResult } from "../result/result.ts";
import { measuredOver } from "./aggregate.ts";
import { type Histogram, pooledPercentile, samplesOf } from "./pooled-percentiles.ts";

export function measurementResults(
  measurements: readonly Measurement[],
  operations: readonly OperationResult[],
  replications: readonly Pick<ReplicationResult, "operations">[],
): MeasurementResult[] {
  return measurements.flatMap(({ operation, metric, nanos, clockErrorNanos }) => {
    const result = operations.find((each) => each.operation === operation);
    if (result === undefined || result.count === 0) return [];
    const runs = replications.flatMap((each) =>
      each.operations.filter((run) => run.operation === operation && run.count > 0),
    );
    const { simulatedNanos, ...pooled } = simulated(result, runs, metric, clockErrorNanos);
    const difference = simulatedNanos.mean / nanos - 1;
    const how = clockErrorNanos === undefined ? {} : { clockErrorNanos };
    return [{ operation, metric, measuredNanos: nanos, simulatedNanos, difference, ...pooled, ...how }];
  });
}

function simulated(
  result: OperationResult,
  runs: readonly Histogram[],
  metric: Measurement["metric"],
  clockErrorNanos: Nanos | undefined,
): Pick<MeasurementResult, "simulatedNanos" | "pooledNanos"> {
  if (metric === "mean") return { simulatedNanos: result.meanNanos };
  if (clockErrorNanos === undefined) {
    return { simulatedNanos: result[`${metric}Nanos`]!, pooledNanos: result.pooled![`${metric}Nanos`] };
  }
  const read = (each: Histogram): Nanos =>
    percentileWithClockError(each, PER_MILLE[metric] / 1000, clockErrorNanos);
  return {
    simulatedNanos: measuredOver(runs.map(read)),
    pooledNanos: pooledPercentile(samplesOf(runs), metric, read),
  };
}

/** Bounds the search: clock error moves no percentile by more standard deviations than this. */
const REACH = 5;

/**
 * Returns a latency percentile as it would be measured between two skewed clocks. Each clock has a normally
 * distributed error with standard deviation `errorNanos`.
 */
export function percentileWithClockError(
  { latencies, counts }: Histogram,
  share: number,
  errorNanos: Nanos,
): Nanos {
  const deviation = Math.SQRT2 * errorNanos;
  const wanted = share * counts.reduce((sum, count) => sum + count, 0);
  const low = Math.floor(latencies[0]! - REACH * deviation);
  const high = Math.ceil(latencies.at(-1)! + REACH * deviation);
  const countBelow = (nanos: Nanos): number =>
    counts.reduce((sum, count, i) => sum + count * normalCdf((nanos - latencies[i]!) / deviation), 0);
  return firstWhere(low + 1, high, (nanos) => countBelow(nanos) >= wanted);
}

/**
 * The standard normal CDF, accurate to 1e-7 (Abramowitz and Stegun, 26.2.17). A library would use `Math.exp`,
 * which would make results depend on the Node version.
 */
function normalCdf(z: number): number {
  const t = 1 / (1 + 0.2316419 * Math.abs(z));
  const series =
    t * (0.31938153 + t * (-0.356563782 + t * (1.781477937 + t * (-1.821255978 + t * 1.330274429))));
  const tail = (exp((-z * z) / 2) / Math.sqrt(2 * Math.PI)) * series;
  return z < 0 ? tail : 1 - tail;
}
