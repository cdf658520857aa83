/** Charts of simulated latency against load, together with any measurements of the real system. */

import type { SweepResult } from "../../experiments/sweep/result.ts";
import { hasVariantFactor } from "../../experiments/sweep/variant-factor.ts";
import {
  definitionOf,
  isLatencyMetric,
  shownMetric,
  shownWithDeadline,
} from "../../scenarios/format/metrics.ts";
import { formatOf } from "../documents/metrics.ts";
import { findingsAt, loadLatencies, type ShownOperation } from "../documents/studies/load-sweep.ts";
import { onOneLine } from "../render/format.ts";
import type { Chart, Row } from "./common/chart.ts";
import { intervalMark, legibleNotes, markedSeries } from "./common/marked-series.ts";
import { compact, latencyEncoding, needsLogAxis, perSecondEncoding } from "./common/parts.ts";

const HEIGHT = 320;
const SIMULATED = "simulated";
const MEASURED = "measured";

/** Returns the operation's charts: one with all metrics, or one for each metric if the lines are variants. */
export const loadCharts = (result: SweepResult, shown: ShownOperation): Chart[] =>
  (hasVariantFactor(result) ? shown.metrics.map((metric) => [metric]) : [shown.metrics]).flatMap(
    (metrics) => loadLatency(result, { ...shown, metrics }) ?? [],
  );

/** Returns undefined if there are no simulated results for the operation yet. */
export function loadLatency(result: SweepResult, shown: ShownOperation): Chart | undefined {
  const { operation, metrics } = shown;
  const metric = metrics[0]!;
  const format = formatOf(metric);
  const byVariant = hasVariantFactor(result);
  const what = isLatencyMetric(metric)
    ? `${byVariant ? `${shownMetric(metric)} ` : ""}latency`
    : shownWithDeadline({ ...shown, metric });
  const rows = rowsOf(result, shown);
  if (!rows.some(({ what }) => what === SIMULATED)) return undefined;
  const hasMeasured = rows.some(({ what }) => what === MEASURED);
  const field = byVariant ? "variant" : "percentile";
  // Reversed, so that the legend has the same order as the lines: the tail above the median.
  const domain = byVariant ? result.over[0]!.values : metrics.map(shownMetric).reverse();
  const names = domain.filter((name) => rows.some((row) => row[field] === name));
  const series = markedSeries(field, domain, names);
  const hidden = domain.length === 1 && { legend: null };
  const [color, shape] = [series.color, series.shape].map((each) => ({ ...each, ...hidden }));
  const x = { field: "load", ...perSecondEncoding("offered load") };
  const values = rows.map(({ latency }) => Number(latency));
  // One overloaded variant would flatten the lines of all others.
  const isLog = byVariant && isLatencyMetric(metric) && needsLogAxis(values);
  const notes = legibleNotes(rows, "load", ({ latency }) =>
    isLog ? Math.log(Number(latency)) : Number(latency),
  );
  const y = isLog
    ? { field: "latency", ...latencyEncoding(values, what, 1.5) }
    : {
        field: "latency",
        type: "quantitative",
        scale: {
          domain: [0, definitionOf(metric).unit === "fraction" ? 1 : topOf(values)],
          clamp: true,
          nice: false,
        },
        axis: { title: what, labelExpr: format.expression, tickCount: 7 },
      };
  const tooltip = [
    ...(byVariant ? [{ field, type: "nominal" }] : []),
    { field: "what", type: "nominal", title: "source" },
    { field: "percentile", type: "nominal" },
    { field: "load", type: "quantitative", title: "offered per second" },
    { field: "text", type: "nominal", title: what },
  ];
  const only = (what: string) => [{ filter: `datum.what === '${what}'` }];
  const subject = shown.isExtra
    ? `${operation} ${what}`
    : byVariant
      ? `${operation} ${shownMetric(metric)}`
      : operation;
  return {
    name: `load-${subject.replaceAll(/\W+/g, "-")}`,
    title: `${byVariant ? what : what[0]!.toUpperCase() + what.slice(1)} of ${operation} vs. load${hasMeasured ? ", simulated (lines) and measured (hollow markers)" : ""}`,
    description: `Lines are simulated${rows.some(({ low }) => low !== null) ? ", with 95% confidence intervals over seeds" : ""}.${hasMeasured ? " Hollow markers are measurements of the real system." : ""}`,
    columns: [
      ...(byVariant ? [{ field, title: field }] : []),
      { field: "what", title: "source" },
      { field: "percentile", title: "percentile" },
      { field: "load", title: "offered per second" },
      { field: "latency", title: format.name },
      { field: "low", title: "low" },
      { field: "high", title: "high" },
    ],
    rows,
    spec: {
      height: HEIGHT,
      layer: [
        {
          transform: [{ filter: "datum.low !== null" }],
          mark: intervalMark(names.length),
          encoding: { x, y: { ...y, field: "low" }, y2: { field: "high" }, color },
        },
        { transform: only(SIMULATED), mark: "line", encoding: { x, y, color } },
        {
          transform: only(SIMULATED),
          mark: { type: "point", size: 55, opacity: 1 },
          encoding: { x, y, color, shape, tooltip },
        },
        {
          transform: only(MEASURED),
          mark: { type: "point", size: 170, filled: false, strokeWidth: 1.6, opacity: 1 },
          encoding: { x, y, color, shape, tooltip },
        },
        ...(notes.length > 0
          ? [
              {
                data: { values: notes },
                mark: { type: "text", align: "right", dx: -8, dy: -6, fontSize: 10 },
                encoding: { x, y, text: { field: "note" } },
              },
            ]
          : []),
      ],
    },
  };
}

function rowsOf(result: SweepResult, shown: ShownOperation): Row[] {
  const format = formatOf(shown.metrics[0]!);
  const byVariant = hasVariantFactor(result);
  return loadLatencies(result, shown).flatMap(
    ({ point, metric, offeredPerSecond, simulated, measured }): Row[] => {
      const at = {
        ...(byVariant && { variant: point.values[0]! }),
        percentile: shownMetric(metric),
        load: compact(offeredPerSecond),
      };
      const rows: Row[] = [];
      if (simulated !== undefined) {
        const { mean, low, high } = simulated;
        rows.push({
          ...at,
          what: SIMULATED,
          latency: compact(mean),
          low: low === null ? null : compact(Math.max(0, low)),
          high: high === null ? null : compact(high),
          text: onOneLine(format.estimate(simulated)),
          // All variants run at the same loads, which can be far more than the slowest one sustains.
          ...(byVariant &&
            findingsAt(point).some(({ kind }) => kind === "overload") && { note: "overloaded" }),
        });
      }
      if (measured !== undefined) {
        const text = format.value(measured);
        rows.push({ ...at, what: MEASURED, latency: measured, low: null, high: null, text });
      }
      return rows;
    },
  );
}

/**
 * The axis ignores confidence intervals, which can be very wide with few seeds. They are clipped at the edge.
 */
const topOf = (values: readonly number[]): number => 1.15 * Math.max(...values) || 1;
