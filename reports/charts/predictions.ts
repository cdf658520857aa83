/**
 * How far simulated latencies are from published ones, whatever scenarios they come from: how far a reader can trust a prediction. Drawn is the
 * difference, because among latencies of all sizes one that is half as long again looks right.
 */

import { formatDifference, formatNanos } from "../render/format.ts";
import type { Chart } from "./common/chart.ts";
import { compact, latencyEncoding } from "./common/parts.ts";
import { PERIOD_COLOUR, PERIOD_OPACITY } from "./common/theme.ts";

/** One latency that somebody has measured on a real system. */
export interface Prediction {
  /** Whose latencies it belongs to, as the legend names them: `BokiFlow, Beldi`. */
  readonly group: string;
  /** `published-retwis, MongoDB: request list`. */
  readonly what: string;
  readonly isTail: boolean;
  readonly measuredNanos: number;
  readonly simulatedNanos: number;
}

/** Within these shares medians and tails count as right. */
const CLOSE = [0.1, 0.25] as const;
const KINDS = ["median", "99th percentile"] as const;

export function predictionsChart(predictions: readonly Prediction[]): Chart {
  const rows = predictions.map(({ group, what, isTail, measuredNanos, simulatedNanos }) => {
    const difference = simulatedNanos / measuredNanos - 1;
    return {
      group,
      what,
      kind: KINDS[isTail ? 1 : 0],
      measured: compact(measuredNanos),
      difference: compact(difference),
      measuredText: formatNanos(measuredNanos),
      simulatedText: formatNanos(simulatedNanos),
      differenceText: formatDifference(difference),
    };
  });
  const groups = [...new Set(rows.map(({ group }) => group))];
  const y = { type: "quantitative", axis: { title: "simulated against published", format: "+.0%" } };
  return {
    name: "predictions",
    title: "Simulated against published latencies",
    description: `Each point is a latency that was measured on the real system, and how much longer or shorter the simulated one is. The dark band is ${100 * CLOSE[0]} %, the light one ${100 * CLOSE[1]} %.`,
    columns: [
      { field: "what", title: "latency" },
      { field: "kind", title: "metric" },
      { field: "measuredText", title: "published" },
      { field: "simulatedText", title: "simulated" },
      { field: "differenceText", title: "difference" },
    ],
    rows,
    spec: {
      height: 340,
      layer: [
        ...CLOSE.map((share) => ({
          data: { values: [{ low: -share, high: share }] },
          mark: { type: "rect", color: PERIOD_COLOUR, opacity: 1.5 * PERIOD_OPACITY },
          encoding: { y: { field: "low", ...y }, y2: { field: "high" } },
        })),
        {
          mark: { type: "point", filled: true, size: 55, opacity: 0.85 },
          encoding: {
            x: {
              field: "measured",
              ...latencyEncoding(
                rows.map(({ measured }) => measured),
                "published latency",
              ),
            },
            y: { field: "difference", ...y },
            color: {
              field: "group",
              type: "nominal",
              scale: { domain: groups },
              legend: { title: null },
            },
            shape: {
              field: "kind",
              type: "nominal",
              scale: { domain: KINDS, range: ["circle", "triangle-up"] },
              legend: { title: null },
            },
            tooltip: [
              { field: "what", type: "nominal", title: "latency" },
              { field: "kind", type: "nominal", title: "metric" },
              { field: "measuredText", type: "nominal", title: "published" },
              { field: "simulatedText", type: "nominal", title: "simulated" },
              { field: "differenceText", type: "nominal", title: "difference" },
            ],
          },
        },
      ],
    },
  };
}
