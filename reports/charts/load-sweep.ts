/** Chart of simulated latency against load, together with any measurements of the real system. */

import type { SweepResult } from "../../experiments/sweep/sweep.ts";
import { shownMetric } from "../../scenarios/format/metric-names.ts";
import { loadLatencies, type ShownOperation } from "../documents/load-sweep.ts";
import { estimateNanos, formatNanos, onOneLine } from "../render/format.ts";
import type { Chart, Row } from "./common/chart.ts";
import { compact, nanosExpression, perSecondEncoding } from "./common/parts.ts";

const HEIGHT = 320;
const SIMULATED = "simulated";
const MEASURED = "measured";

/** Returns undefined if there are no simulated results for the operation yet. */
export function loadLatency(result: SweepResult, shown: ShownOperation): Chart | undefined {
  const { operation, metrics } = shown;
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
                text: onOneLine(estimateNanos(simulated)),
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
  const scale = { domain: [0, topOf(rows)], clamp: true, nice: false };
  const y = {
    field: "latency",
    type: "quantitative",
    scale,
    axis: { title: "latency", labelExpr: nanosExpression("datum.value", 3), tickCount: 7 },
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
    { field: "text", type: "nominal", title: "latency" },
  ];
  const only = (what: string) => [{ filter: `datum.what === '${what}'` }];
  return {
    name: `load-${operation.replaceAll(/\W+/g, "-")}`,
    title: `Latency of ${operation} vs. load${hasMeasured ? ", simulated and measured" : ""}`,
    description: `Lines are simulated${rows.some(({ low }) => low !== null) ? ", with 95% confidence intervals over seeds" : ""}.${hasMeasured ? " Diamonds are measurements of the real system." : ""}`,
    columns: [
      { field: "what", title: "source" },
      { field: "percentile", title: "percentile" },
      { field: "load", title: "offered per second" },
      { field: "latency", title: "latency (ns)" },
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
  1.15 * Math.max(...rows.map(({ latency }) => Number(latency)));
