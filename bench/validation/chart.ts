/** Draws the error of every simulated latency, with separate rows for validation and calibration points. */

import { formatError } from "../../build/published/agreement.ts";
import type { Chart } from "../../reports/charts/common/chart.ts";
import { PERIOD_COLOUR, PERIOD_OPACITY } from "../../reports/charts/common/theme.ts";
import { GROUPS, METRICS, type Point, SETS } from "./points.ts";

const TOLERANCES = [0.1, 0.25];
const SET_LABELS = { validation: "validation (withheld)", calibration: "calibration (used for tuning)" };

export function errorChart(points: readonly Point[]): Chart {
  const rows = points.flatMap(({ set, group, scenario, variant, latencies }) =>
    latencies.map(({ operation, metric, difference }) => ({
      set: SET_LABELS[set],
      row: `${set}: ${group}`,
      latency: `${scenario}, ${variant}: ${operation}`,
      metric,
      ratio: Number((1 + difference).toPrecision(3)),
      error: formatError(difference),
    })),
  );
  // A logarithmic axis shows a factor of two the same in both directions, and has room for the outliers.
  const x = {
    type: "quantitative",
    scale: { type: "log", nice: false, padding: 16 },
    axis: {
      title: "simulated latency / measured latency",
      values: [0.05, 0.1, 0.25, 0.5, 0.75, 1, 1.5, 2, 4, 8],
      format: "~g",
    },
  };
  return {
    name: "validation",
    title: "Error of simulated latencies (bands: within 10% and 25%)",
    description: "Each mark compares one simulated latency with the authors' measurement of it.",
    columns: { latency: "latency", metric: "percentile", error: "error" },
    rows,
    spec: {
      height: 300,
      layer: [
        ...TOLERANCES.map((tolerance) => ({
          data: { values: [{ low: 1 - tolerance, high: 1 + tolerance }] },
          mark: { type: "rect", color: PERIOD_COLOUR, opacity: 1.5 * PERIOD_OPACITY },
          encoding: { x: { field: "low", ...x }, x2: { field: "high" } },
        })),
        {
          mark: { type: "point", filled: true, size: 50, opacity: 0.7 },
          encoding: {
            x: { field: "ratio", ...x },
            y: {
              field: "row",
              type: "nominal",
              sort: SETS.flatMap((set) => GROUPS.map((group) => `${set}: ${group}`)),
              axis: { title: null, ticks: false, domain: false, grid: true, tickBand: "extent" },
            },
            yOffset: { field: "metric", type: "nominal", sort: METRICS },
            color: {
              field: "set",
              type: "nominal",
              scale: { domain: SETS.map((set) => SET_LABELS[set]) },
              legend: { title: null },
            },
            shape: {
              field: "metric",
              type: "nominal",
              scale: { domain: METRICS, range: ["circle", "triangle-up"] },
              legend: { title: null },
            },
          },
        },
      ],
    },
  };
}
