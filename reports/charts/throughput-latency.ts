/** Latency against the offered load for each variant of a capacity search, with its capacity and the target. */

import type { CapacityResult, CapacityVariant } from "../../experiments/capacity/result.ts";
import { mainOperations } from "../../experiments/run/operation-order.ts";
import { ALL_REQUESTS } from "../../models/system/run/operation-names.ts";
import type { CurvesDrawing } from "../figures/draw/curves.ts";
import { textWidthPixels } from "../render/font.ts";
import { estimatePerSecond, formatNanos } from "../render/format.ts";
import type { Chart } from "./common/chart.ts";
import { variantsOf } from "./common/colours.ts";
import { markerRows } from "./common/marked-series.ts";
import { compact } from "./common/parts.ts";
import { curveChart, type FigureChart } from "./figure-chart.ts";
import { bandColumns, bandLayer, bandOverSeeds, bandTitle, meanPoint, targetLayer } from "./load-curves.ts";

/** The first percentile gets the solid line. */
const PERCENTILES = ["p99", "p50"] as const;
const LABEL_PIXELS = 11;
const LABEL_ROW_PIXELS = 15;
/** Far above the target, latency only depends on the length of the run, and would flatten the rest. */
const ABOVE_TARGET_MAX = 4;

/** Returns one chart for each operation that a condition without an operation applies to. */
export function throughputLatency(result: CapacityResult): Chart[] {
  const runs = result.variants.flatMap(({ curve }) =>
    curve.map(({ operations }) => ({
      operations: operations.map(({ operation, completedPerSecond }) => ({
        operation,
        count: completedPerSecond,
      })),
    })),
  );
  const all = runs.flatMap(({ operations }) => operations.map(({ operation }) => operation));
  const [main = ALL_REQUESTS] = mainOperations([runs]);
  return [...new Set(all.includes(ALL_REQUESTS) ? [main, ALL_REQUESTS] : all)].flatMap((operation) => {
    const suffix = operation === ALL_REQUESTS ? "" : `-${operation.replaceAll(/\W+/g, "-")}`;
    return chartOf(result, operation, `throughput-latency${suffix}`) ?? [];
  });
}

/** Returns undefined if the operation never completed. */
function chartOf(result: CapacityResult, operation: string, name: string): Chart | undefined {
  const variants = result.variants.filter(({ curve }) => curve.length > 0);
  const bounds = result.bounds.filter(({ expression }) => appliesTo(expression, operation));
  const rows = variants.flatMap(({ variant, curve }) =>
    PERCENTILES.flatMap((percentile) => {
      const observations = curve.flatMap(({ seed, offeredPerSecond, operations }) =>
        operations
          .filter((each) => each.operation === operation && each.completedPerSecond > 0)
          .map((each) => ({ seed, offered: offeredPerSecond, value: each[`${percentile}Nanos`] })),
      );
      return bandOverSeeds(observations).map((point) => ({
        variant,
        percentile,
        ...point,
        text: formatNanos(point.mean),
      }));
    }),
  );
  if (rows.length === 0) return undefined;
  const capacities = capacityLabels(variants);
  const loads = [...rows, ...capacities].map(({ offered }) => offered);
  const targets = bounds.map(({ latencyNanos }) => latencyNanos);
  const sustained = rows.filter((row) =>
    capacities.some((each) => each.variant === row.variant && row.offered <= each.offered),
  );
  const ceiling =
    targets.length === 0
      ? Number.POSITIVE_INFINITY
      : Math.max(ABOVE_TARGET_MAX * Math.max(...targets), ...sustained.map(({ mean }) => mean));
  const latencies = [
    ...targets,
    ...rows.flatMap(({ low, high }) => [low, Math.min(high, ceiling)].filter((each) => each <= ceiling)),
  ];
  const marked = new Set(markerRows(rows, (row) => `${row.percentile} ${row.variant}`));
  const names = { variant: "variant", percentile: "percentile" };
  const chart: FigureChart = {
    name,
    title: operation === ALL_REQUESTS ? "Latency by load" : `Latency of ${operation} by load`,
    description: `p99 (solid) and p50 (dashed) as the load grows. Lines are means over the seeds, and bands span the lowest to the highest seed. Vertical lines mark the capacities.${bounds.length === 0 ? "" : " The dotted line is the target."}`,
    points: rows.map((row) => ({
      ...meanPoint(row),
      group: row.percentile,
      ...(!marked.has(row) && { only: "line" }),
    })),
    x: { title: "offered load", dimension: "rate", extent: loads },
    y: { title: bandTitle("latency", rows), dimension: "nanos", scale: "log", extent: latencies },
    palette: variantsOf(result),
    columns: { ...names, ...bandColumns("latency (ns)") },
    tooltip: { ...names, offered: "offered per second", text: "mean latency" },
  };
  return curveChart(chart, {
    legendOffsetPixels: 10 + LABEL_ROW_PIXELS * capacities.length,
    annotations: (drawing) => [
      bandLayer(drawing),
      ...bounds.map(({ expression, latencyNanos }) =>
        targetLayer(drawing, latencyNanos, `target: ${expression}`),
      ),
      ...capacities.map((each, row) => capacityLayer(each, row, drawing)),
    ],
  });
}

/** Whether a condition such as `append.p99 < 2ms` or `p99<2ms` covers the operation. */
function appliesTo(expression: string, operation: string): boolean {
  const [, named] = /^(.+?)\.(?:p[\d.]+|mean|max)\s*</.exec(expression) ?? [];
  return named === undefined || named === operation;
}

interface CapacityLabel {
  readonly variant: string;
  readonly offered: number;
  readonly label: string;
}

/** Returns the labels by ascending capacity. Stacked in that order, no label crosses another variant's line. */
function capacityLabels(variants: readonly CapacityVariant[]): CapacityLabel[] {
  return variants
    .flatMap(({ variant, perSecond, unsettled }) => {
      if (perSecond === null) return [];
      // The name comes last, because a narrow chart truncates the label.
      const owner = variants.length === 1 ? "" : ` for ${variant}`;
      const caveat = unsettled === undefined ? "" : " (not steady state)";
      const label = `capacity ${estimatePerSecond(perSecond).mean}${caveat}${owner}`;
      return [{ variant, offered: compact(perSecond.mean), label }];
    })
    .sort((a, b) => a.offered - b.offered);
}

/** Returns a vertical line that ends at its label, in the given row above the plot. */
function capacityLayer(capacity: CapacityLabel, row: number, drawing: CurvesDrawing): object {
  const { x, color } = drawing.encoding;
  const top = -LABEL_ROW_PIXELS * (row + 1);
  const labelWidth = Math.ceil(textWidthPixels(capacity.label, LABEL_PIXELS));
  return {
    data: { values: [{ series: capacity.variant, x: capacity.offered, label: capacity.label }] },
    layer: [
      { mark: { type: "rule", strokeWidth: 1.2, y: top, y2: "height" }, encoding: { x, color } },
      {
        mark: {
          type: "text",
          align: "right",
          baseline: "top",
          fontSize: LABEL_PIXELS,
          limit: { expr: "width" },
          x: { expr: `min(width, max(scale('x', ${capacity.offered}) - 5, ${labelWidth}))` },
          y: top,
        },
        encoding: { text: { field: "label" } },
      },
    ],
  };
}
