/** Chart of simulated latency against load, together with any measurements of the real system. */

import type { SweepResult } from "../../experiments/sweep/result.ts";
import {
  definitionOf,
  isLatencyMetric,
  shownMetric,
  shownWithDeadline,
} from "../../scenarios/format/metrics.ts";
import { formatOf } from "../documents/metrics.ts";
import { loadLatencies, type ShownOperation } from "../documents/studies/load-sweep.ts";
import { formatNanos, onOneLine } from "../render/format.ts";
import type { Chart, Row } from "./common/chart.ts";
import { compact, perSecondEncoding } from "./common/parts.ts";

const HEIGHT = 320;
const SIMULATED = "simulated";
const MEASURED = "measured";

/** Returns undefined if there are no simulated results for the operation yet. */
export function loadLatency(result: SweepResult, shown: ShownOperation): Chart | undefined {
  const { operation, metrics } = shown;
  const format = formatOf(metrics[0]!);
  const what = isLatencyMetric(metrics[0]!)
    ? "latency"
    : shownWithDeadline({ ...shown, metric: metrics[0]! });
  const rows = loadLatencies(result, shown).flatMap(
    ({ metric, offeredPerSecond, simulated, measuredNanos }): Row[] => {
      const at = { percentile: shownMetric(metric), load: compact(offeredPerSecond) };
      const isKnown = simulated !== undefined && simulated.low !== null;
      return [
        ...(simulated === undefined
          ? []
          : [
              {
                ...at,
                what: SIMULATED,
                latency: compact(simulated.mean),
                low: isKnown ? compact(Math.max(0, simulated.low!)) : null,
                high: isKnown ? compact(simulated.high!) : null,
                text: onOneLine(format.estimate(simulated)),
              },
            ]),
        ...(measuredNanos === undefined
          ? []
          : [
              {
                ...at,
                what: MEASURED,
                latency: measuredNanos,
                low: null,
                high: null,
                text: formatNanos(measuredNanos),
              },
            ]),
      ];
    },
  );
  if (!rows.some(({ what }) => what === SIMULATED)) return undefined;
  const hasMeasured = rows.some(({ what }) => what === MEASURED);
  // Reversed, so that the legend has the same order as the lines: the tail above the median.
  const percentiles = metrics.map(shownMetric).reverse();
  const x = { field: "load", ...perSecondEncoding("offered per second") };
  const top = definitionOf(metrics[0]!).unit === "fraction" ? 1 : topOf(rows);
  const scale = { domain: [0, top], clamp: true, nice: false };
  const y = {
    field: "latency",
    type: "quantitative",
    scale,
    axis: { title: what, labelExpr: format.expression, tickCount: 7 },
  };
  const color = {
    field: "percentile",
    type: "nominal",
    sort: percentiles,
    scale: { domain: percentiles },
    legend: percentiles.length > 1 ? { title: null, symbolType: "stroke" } : null,
  };
  const shape = {
    field: "what",
    type: "nominal",
    scale: { domain: [SIMULATED, MEASURED], range: ["circle", "diamond"] },
    legend: hasMeasured ? { title: null, symbolFillColor: "#8b949e" } : null,
  };
  const tooltip = [
    { field: "what", type: "nominal", title: "source" },
    { field: "percentile", type: "nominal" },
    { field: "load", type: "quantitative", title: "offered per second" },
    { field: "text", type: "nominal", title: what },
  ];
  const only = (what: string) => [{ filter: `datum.what === '${what}'` }];
  return {
    name: `load-${operation.replaceAll(/\W+/g, "-")}`,
    title: `${what[0]!.toUpperCase()}${what.slice(1)} of ${operation} vs. load${hasMeasured ? ", simulated and measured" : ""}`,
    description: `Lines are simulated${rows.some(({ low }) => low !== null) ? ", with 95% confidence intervals over seeds" : ""}.${hasMeasured ? " Diamonds are measurements of the real system." : ""}`,
    columns: [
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
        // The first layer determines the legend's symbols.
        { transform: only(SIMULATED), mark: "line", encoding: { x, y, color } },
        {
          transform: [{ filter: "datum.low !== null" }],
          mark: { type: "area", opacity: 0.18 },
          encoding: { x, y: { ...y, field: "low" }, y2: { field: "high" }, color },
        },
        {
          transform: only(SIMULATED),
          mark: { type: "point", size: 35 },
          encoding: { x, y, color, shape, tooltip },
        },
        {
          transform: only(MEASURED),
          mark: { type: "point", size: 130, stroke: "#ffffff", strokeWidth: 1, opacity: 1 },
          encoding: { x, y, color, shape, tooltip },
        },
      ],
    },
  };
}

/**
 * The axis ignores confidence intervals, which can be very wide with few seeds. They are clipped at the edge.
 */
const topOf = (rows: readonly Row[]): number =>
  1.15 * Math.max(...rows.map(({ latency }) => Number(latency))) || 1;
