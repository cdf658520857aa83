/** The rows and layers of charts that draw a time series in bins. */

import type { CloseUpResult, SeriesResult, TimeBins } from "../../../experiments/result/result.ts";
import { formatNanos, type Unit } from "../../render/format.ts";
import type { Row } from "./chart.ts";
import { type colourOf, dashesOf } from "./colours.ts";
import { compact } from "./parts.ts";
import { FAILURE_COLOUR } from "./theme.ts";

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

/** Turns each row into two points, at the edges of its bin. */
const AT_EDGES = { fold: ["from", "until"], as: ["edge", "time"] };

/** Returns a line that is level within each bin. */
export const stepLayer = (encoding: object) => ({ transform: [AT_EDGES], mark: "line", encoding });

/**
 * Returns the rows and layers of a throughput chart: a line for each operation and, if any operation failed,
 * an area for the failures.
 */
export function throughputParts(bins: TimeBins, unit: Unit, originNanos = 0) {
  const rows = bins.operations.flatMap(({ operation, completedPerSecond, unsuccessfulPerSecond }) =>
    completedPerSecond.map(
      (perSecond, bin): Row => ({
        operation,
        ...binPosition(bins, bin, unit, originNanos),
        perSecond: compact(perSecond),
        failed: unsuccessfulPerSecond[bin] === undefined ? null : compact(unsuccessfulPerSecond[bin]),
      }),
    ),
  );
  // `request` is the total of an application's requests, which the other operations would count again.
  const failing = bins.operations.filter(hasFailures);
  const total = failing.filter(({ operation }) => operation === "request");
  const counted = total.length > 0 ? total : failing;
  const failures = (counted[0]?.unsuccessfulPerSecond ?? []).map((_, bin) => ({
    ...binPosition(bins, bin, unit, originNanos),
    perSecond: compact(counted.reduce((sum, each) => sum + each.unsuccessfulPerSecond[bin]!, 0)),
  }));
  const failureLayer = (x: object, y: object) => ({
    data: { values: failures },
    transform: [AT_EDGES],
    mark: { type: "area", fillOpacity: 0.35 },
    encoding: {
      x,
      y: { ...y, stack: null },
      y2: { datum: 0 },
      fill: {
        datum: FAILED,
        scale: { range: [FAILURE_COLOUR] },
        legend: { symbolType: "square", symbolOpacity: 0.5 },
      },
    },
  });
  return {
    rows,
    greatest: [...rows, ...failures].reduce((most, row) => Math.max(most, Number(row.perSecond)), 0),
    axisTitle: failing.length === 0 ? "completed per second" : "operations per second",
    note:
      failing.length === 0
        ? ""
        : " The red area shows the operations that failed or were never answered, at the time when they started.",
    columns: [
      { field: "perSecond", title: "completed per second" },
      ...(failing.length === 0 ? [] : [{ field: "failed", title: `${FAILED} per second` }]),
    ],
    layers: (x: object, y: object, color: ReturnType<typeof colourOf>): object[] => [
      ...(failing.length === 0 ? [] : [failureLayer(x, y)]),
      stepLayer({
        x,
        y,
        color,
        ...(bins.operations.length > 1 && {
          strokeDash: dashesOf(color.field, color.scale.domain, {
            names: color.legend.values,
            symbol: "stroke",
          }),
        }),
      }),
    ],
  };
}
