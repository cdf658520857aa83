/** The bins of a time series: their positions, and their labels in charts. */

import type { CloseUpResult, SeriesResult, TimeBins } from "../../../experiments/result/result.ts";
import { mean } from "../../../sim/metrics/sum.ts";
import { formatNanos, type Unit } from "../../render/format.ts";
import type { Row } from "./chart.ts";
import { compact } from "./parts.ts";

export type BinnedOperation = TimeBins["operations"][number];

/** The label for operations that never succeeded. */
export const FAILED = "failed or unanswered";

/** Returns the bins of a series. Results of earlier versions have none, so each interval becomes a bin. */
export function binsOf(series: SeriesResult | CloseUpResult): TimeBins {
  if (series.bins !== undefined) return series.bins;
  const fromNanos = "fromNanos" in series ? series.fromNanos : 0;
  const length = Math.max(0, ...series.operations.map((each) => each.completedPerSecond.length));
  return {
    edgesNanos: Array.from({ length: length + 1 }, (_, i) => fromNanos + i * series.intervalNanos),
    operations: series.operations.map((each) => ({
      unsuccessfulPerSecond: [],
      p99Nanos: [],
      maxNanos: [],
      ...each,
    })),
  };
}

/** Returns the start, middle (`time`) and end of a bin, in the axis' unit and relative to `originNanos`. */
export function binPosition({ edgesNanos }: TimeBins, bin: number, unit: Unit, originNanos = 0): Row {
  const from = (edgesNanos[bin]! - originNanos) / unit.size;
  const until = (edgesNanos[bin + 1]! - originNanos) / unit.size;
  return { from: compact(from), time: compact((from + until) / 2), until: compact(until) };
}

/** Returns a phrase such as `bins of 20 ms to 400 ms`. */
export function binWidthText(...all: readonly TimeBins[]): string {
  const widths = all.flatMap(({ edgesNanos }) => edgesNanos.slice(1).map((end, i) => end - edgesNanos[i]!));
  const [least, greatest] = [formatNanos(Math.min(...widths)), formatNanos(Math.max(...widths))];
  return `bins of ${least === greatest ? least : `${least} to ${greatest}`}`;
}

export const hasFailures = ({ unsuccessfulPerSecond }: BinnedOperation): boolean =>
  unsuccessfulPerSecond.some((rate) => rate > 0);

/** Returns the title of a latency axis, which points out that failed operations are not included. */
export const latencyTitle = ({ operations }: TimeBins): string =>
  operations.some(hasFailures) ? "latency of successful operations" : "latency";

/** Averages each group of `size` consecutive values. */
export const groupMeans = (values: readonly number[], size: number): number[] =>
  Array.from({ length: Math.ceil(values.length / size) }, (_, i) =>
    mean(values.slice(i * size, (i + 1) * size)),
  );
