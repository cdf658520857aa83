/** Lines of each operation's throughput and latency, for a whole run and for the close-up of a fault. */

import type { FaultPeriodResult, TimeBins } from "../../../experiments/result/result.ts";
import { binPosition, FAILED, hasFailures, latencyTitle } from "./bins.ts";
import { fittedAxis } from "./bursts.ts";
import type { ChartContent, Row } from "./chart.ts";
import { markedSeries, markerRows } from "./marked-series.ts";
import {
  compact,
  latencyEncoding,
  nanosExpression,
  perSecondEncoding,
  perSecondExpression,
} from "./parts.ts";
import { FAILURE_COLOUR } from "./theme.ts";
import { type TimeFrame, timeChart } from "./time-chart.ts";

/** Turns each row into two points, at the edges of its bin. */
const AT_EDGES = { fold: ["from", "until"], as: ["edge", "time"] };

/** Returns a line that is level within each bin. */
export const stepLayer = (encoding: object) => ({ transform: [AT_EDGES], mark: "line", encoding });

export const greatestRate = (rows: readonly Row[]): number =>
  rows.reduce((most, row) => Math.max(most, Number(row.perSecond)), 0);

const RED_AREA =
  " The red area shows the operations that failed or were never answered, at the time when they started.";

/**
 * Draws a line for each operation and, if any operation failed, an area for the failures. The axis clips the bursts
 * that follow `periods`. The `note` continues the caption.
 */
export function throughputLines(
  frame: TimeFrame,
  bins: TimeBins,
  palette: readonly string[],
  periods?: readonly FaultPeriodResult[],
): ChartContent & { readonly note: string } {
  const { unit, originNanos } = frame;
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
  const anyFailed = failing.length > 0;
  const axis = fittedAxis(
    periods ? [{ bins, periods }] : [],
    greatestRate([...rows, ...failures]),
    unit,
    originNanos,
  );
  const content = timeChart(frame, {
    rows,
    keys: ["operation"],
    palette,
    y: {
      field: "perSecond",
      ...perSecondEncoding(`${anyFailed ? "operations" : "completed"} per second`, axis.scale),
    },
    values: { perSecond: "completed per second", ...(anyFailed && { failed: `${FAILED} per second` }) },
    text: { title: "throughput", expression: perSecondExpression("datum.perSecond") },
    layers: ({ x, y, color, strokeDash }) => [
      ...(anyFailed ? [failureLayer(x, y)] : []),
      stepLayer({ x, y, color, ...(bins.operations.length > 1 && { strokeDash }) }),
      ...axis.layers,
    ],
  });
  return { ...content, note: `${anyFailed ? RED_AREA : ""}${axis.note}` };
}

const SOLID = [1, 0];
const DASHED = [4, 3];

/** Draws each operation's median as a solid line, and its `tail` as a dashed one. Returns undefined if none completed. */
export function latencyLines(
  frame: TimeFrame,
  bins: TimeBins,
  palette: readonly string[],
  { tail, headroom }: { readonly tail: "p99" | "max"; readonly headroom?: number },
): ChartContent | undefined {
  const measures = ["p50", tail] as const;
  const field = tail === "max" ? "measure" : "percentile";
  const rows = bins.operations.flatMap((each) =>
    measures.flatMap((measure) =>
      each[`${measure}Nanos`].map(
        (latencyNanos, bin): Row => ({
          operation: each.operation,
          [field]: measure,
          ...binPosition(bins, bin, frame.unit, frame.originNanos),
          latencyNanos: latencyNanos === null ? null : compact(latencyNanos),
        }),
      ),
    ),
  );
  const completed = rows.filter(({ latencyNanos }) => latencyNanos !== null);
  if (completed.length === 0) return undefined;
  const latencies = completed.map(({ latencyNanos }) => Number(latencyNanos));
  const names = bins.operations.map(({ operation }) => operation);
  const { color, shape } = markedSeries("operation", palette, names);
  const strokeDash = {
    field,
    type: "nominal",
    legend: { symbolType: "stroke" },
    scale: { domain: measures, range: [SOLID, DASHED] },
  };
  // Lines have points too, because an isolated value between two empty bins has no line.
  const line = { type: "line", point: { size: 9, filled: true, aria: false } };
  // Dashes already distinguish the measures, so markers distinguish the operations.
  const markers = {
    data: { values: markerRows(completed, (row) => `${row.operation} ${row[field]}`) },
    mark: { type: "point", size: 60, opacity: 1 },
  };
  return timeChart(frame, {
    rows,
    keys: ["operation", field],
    encoding: { color },
    y: { field: "latencyNanos", ...latencyEncoding(latencies, latencyTitle(bins), headroom) },
    values: { latencyNanos: "latency (ns)" },
    text: { title: "latency", expression: nanosExpression("datum.latencyNanos", 4) },
    layers: ({ x, y }) => [
      { mark: line, encoding: { x, y, color, strokeDash } },
      ...(names.length > 1 ? [{ ...markers, encoding: { x, y, color, shape } }] : []),
    ],
  });
}
