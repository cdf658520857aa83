/** Latency against the offered load for each variant of a capacity search, with its capacity and the target. */

import type { CapacityResult, CapacityVariant } from "../../experiments/capacity/result.ts";
import { mainOperations } from "../../experiments/run/operation-order.ts";
import { ALL_REQUESTS } from "../../models/system/run/operation-names.ts";
import { textWidthPixels } from "../render/font.ts";
import { estimatePerSecond, formatNanos } from "../render/format.ts";
import type { Chart } from "./common/chart.ts";
import { variantsOf } from "./common/colours.ts";
import {
  bandColumns,
  bandLayer,
  bandOverSeeds,
  bandTitle,
  loadEncoding,
  targetLayer,
} from "./common/load-curves.ts";
import { markedSeries, markerRows } from "./common/marked-series.ts";
import { compact, hoverLayer, latencyEncoding } from "./common/parts.ts";

const PERCENTILES = ["p50", "p99"] as const;
const LABEL_PIXELS = 11;
const LABEL_ROW_PIXELS = 15;
/** Far above the target, latency only depends on the length of the run, and would flatten the rest. */
const ABOVE_TARGET_MAX = 4;
const HEIGHT = 300;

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
  return [...new Set(all.includes(ALL_REQUESTS) ? [main, ALL_REQUESTS] : all)].map((operation) => {
    const suffix = operation === ALL_REQUESTS ? "" : `-${operation.replaceAll(/\W+/g, "-")}`;
    return chartOf(result, operation, `throughput-latency${suffix}`);
  });
}

function chartOf(result: CapacityResult, operation: string, name: string): Chart {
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
  const capacities = capacityLabels(variants);
  const x = loadEncoding([...rows, ...capacities].map(({ offered }) => offered));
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
  const axis = latencyEncoding(latencies, bandTitle("latency", rows), 1.3);
  const y = { field: "mean", ...axis, scale: { ...axis.scale, clamp: false } };
  const names = variants.map(({ variant }) => variant);
  const { color, shape } = markedSeries("variant", variantsOf(result), names);
  const strokeDash = {
    field: "percentile",
    type: "nominal",
    sort: ["p99", "p50"],
    legend: { symbolType: "stroke" },
    scale: {
      domain: ["p99", "p50"],
      range: [
        [1, 0],
        [4, 3],
      ],
    },
  };
  const tooltip = [
    { field: "variant", type: "nominal" },
    { field: "percentile", type: "nominal" },
    { field: "offered", type: "quantitative", title: "offered per second" },
    { field: "text", type: "nominal", title: "mean latency" },
  ];
  const band = bandLayer(x, y, color, { detail: { field: "percentile" } });
  const hover = hoverLayer({ x, y, color, tooltip });
  return {
    name,
    title: operation === ALL_REQUESTS ? "Latency by load" : `Latency of ${operation} by load`,
    description: `p99 (solid) and p50 (dashed) as the load grows. Lines are means over the seeds, and bands span the lowest to the highest seed. Vertical lines mark the capacities.${bounds.length === 0 ? "" : " The dotted line is the target."}`,
    columns: [
      { field: "variant", title: "variant" },
      { field: "percentile", title: "percentile" },
      ...bandColumns("latency (ns)"),
    ],
    rows,
    spec: {
      height: HEIGHT,
      config: { legend: { symbolOpacity: 1, offset: 10 + LABEL_ROW_PIXELS * capacities.length } },
      layer: [
        { ...band, mark: { ...band.mark, clip: true } },
        { mark: { type: "line", clip: true }, encoding: { x, y, color, strokeDash } },
        {
          data: { values: markerRows(rows, (row) => `${row.percentile} ${row.variant}`) },
          mark: { type: "point", size: 55, opacity: 1, clip: true },
          encoding: { x, y, color, shape },
        },
        ...bounds.map(({ expression, latencyNanos }) =>
          targetLayer(y, latencyNanos, `target: ${expression}`),
        ),
        ...capacities.map((each, row) => capacityLayer(each, row, x, color)),
        { ...hover, mark: { ...hover.mark, clip: true } },
      ],
    },
  };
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
function capacityLayer(capacity: CapacityLabel, row: number, x: object, color: object): object {
  const top = -LABEL_ROW_PIXELS * (row + 1);
  const labelWidth = Math.ceil(textWidthPixels(capacity.label, LABEL_PIXELS));
  return {
    data: { values: [capacity] },
    layer: [
      { mark: { type: "rule", strokeWidth: 1.2, y: top, y2: HEIGHT }, encoding: { x, color } },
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
