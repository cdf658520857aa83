/** The fine-grained time series around one fault. */

import { type Nanos, SECOND } from "../../sim/units.ts";
import type { CloseUpResult, FaultPeriodResult } from "../result/result.ts";
import {
  faultBoundaries,
  type IntervalSeries,
  timeBins,
  type UnsuccessfulStarts,
} from "../result/time-bins.ts";
import { firstAtOrAfter, percentile, type Timeline } from "./timeline.ts";

const INTERVALS = 120;

export function closeUpOf(
  period: FaultPeriodResult,
  timelines: readonly Timeline[],
  unsuccessfulStarts: UnsuccessfulStarts,
  earliestNanos: Nanos,
  untilNanos: Nanos,
): CloseUpResult {
  const intervalNanos = Math.ceil((untilNanos - earliestNanos) / INTERVALS);
  // The fault begins at the edge of an interval, so that its effect does not seem to precede it.
  const fromNanos = earliestNanos + ((period.fromNanos - earliestNanos) % intervalNanos);
  const starts = Array.from(
    { length: Math.floor((untilNanos - fromNanos) / intervalNanos) },
    (_, i) => fromNanos + i * intervalNanos,
  );
  const series = timelines.map(({ operation, atNanos, latenciesNanos }): IntervalSeries => {
    const latencies = starts.map((start) =>
      Float64Array.from(
        latenciesNanos.slice(firstAtOrAfter(atNanos, start), firstAtOrAfter(atNanos, start + intervalNanos)),
      ).sort(),
    );
    return {
      operation,
      completed: latencies.map(({ length }) => length),
      quantilesNanos: latencies,
      unsuccessfulStartsNanos: unsuccessfulStarts.get(operation) ?? [],
    };
  });
  return {
    fault: period.fault,
    atNanos: period.fromNanos,
    fromNanos,
    intervalNanos,
    operations: series.map(({ operation, completed, quantilesNanos }) => ({
      operation,
      completedPerSecond: completed.map((count) => (count * SECOND) / intervalNanos),
      p50Nanos: quantilesNanos.map((latencies) => percentile(latencies, 0.5)),
      maxNanos: quantilesNanos.map((latencies) => latencies.at(-1) ?? null),
    })),
    bins: timeBins(series, { fromNanos, intervalNanos, boundariesNanos: faultBoundaries([period]) }),
  };
}
