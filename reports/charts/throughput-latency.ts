/** Latency-throughput curves of the variants of a capacity search. */

import type { CapacityResult } from "../../experiments/capacity/capacity.ts";
import { formatNanos } from "../render/format.ts";
import type { Chart, Row } from "./common/chart.ts";
import { colourOf } from "./common/colours.ts";
import { compact, hoverLayer, latencyEncoding, perSecondEncoding } from "./common/parts.ts";

const HEIGHT = 300;

/** The operation that aggregates all request types. */
const ALL_REQUESTS = "request";

/** Returns one chart for all requests together or, if there are no requests, one per operation. */
export function throughputLatency(result: CapacityResult): Chart[] {
  const operations = new Set(
    result.variants.flatMap(({ curve }) =>
      curve.flatMap((point) => point.operations.map(({ operation }) => operation)),
    ),
  );
  if (operations.has(ALL_REQUESTS)) return [chartOf(result, ALL_REQUESTS, "throughput-latency")];
  return [...operations].map((operation) =>
    chartOf(result, operation, `throughput-latency-${operation.replaceAll(/\W+/g, "-")}`),
  );
}

function chartOf({ variants, bounds }: CapacityResult, operation: string, name: string): Chart {
  const rows = variants.flatMap(({ variant, curve }): Row[] =>
    curve.flatMap(({ seed, offeredPerSecond, operations }) =>
      operations
        .filter((each) => each.operation === operation)
        .flatMap(({ completedPerSecond, p50Nanos, p99Nanos }) =>
          (
            [
              ["p50", p50Nanos],
              ["p99", p99Nanos],
            ] as const
          ).map(([percentile, latency]) => ({
            variant,
            percentile,
            seed,
            offered: compact(offeredPerSecond),
            completed: compact(completedPerSecond),
            latency: compact(latency),
            text: formatNanos(latency),
          })),
        ),
    ),
  );
  const names = variants.map(({ variant }) => variant);
  const x = { field: "completed", ...perSecondEncoding("completed per second") };
  const latencies = [
    ...rows.map(({ latency }) => latency as number),
    ...bounds.map(({ latencyNanos }) => latencyNanos),
  ];
  const y = { field: "latency", ...latencyEncoding(latencies, "latency") };
  const color = colourOf("variant", names, { names, symbol: "stroke" });
  const strokeDash = {
    field: "percentile",
    type: "nominal",
    sort: ["p99", "p50"],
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
    { field: "completed", type: "quantitative", title: "completed per second" },
    { field: "text", type: "nominal", title: "latency" },
    { field: "seed", type: "quantitative" },
  ];
  const view = {
    height: HEIGHT,
    layer: [
      {
        mark: "line",
        // Connect points in order of offered load, because throughput can fall beyond saturation.
        encoding: {
          x,
          y,
          color,
          strokeDash,
          detail: { field: "seed" },
          order: { field: "offered", type: "quantitative" },
        },
      },
      ...bounds.map(({ expression, latencyNanos }) => ({
        data: { values: [{ latency: latencyNanos, expression }] },
        layer: [
          { mark: { type: "rule", strokeDash: [2, 2] }, encoding: { y } },
          {
            mark: { type: "text", align: "left", baseline: "bottom", dx: 4, dy: -2 },
            encoding: { y, x: { value: 0 }, text: { field: "expression" } },
          },
        ],
      })),
      hoverLayer({ x, y, color, tooltip }),
    ],
  };
  return {
    name,
    title: operation === ALL_REQUESTS ? "Latency vs. throughput" : `Latency vs. throughput of ${operation}`,
    description: `p99 (solid) and p50 (dashed) as the load grows, with one line per seed. ${bounds.length === 0 ? "" : "The dotted line is the target. "}The system saturates where a line turns upwards.`,
    columns: [
      { field: "variant", title: "variant" },
      { field: "percentile", title: "percentile" },
      { field: "seed", title: "seed" },
      { field: "offered", title: "offered per second" },
      { field: "completed", title: "completed per second" },
      { field: "latency", title: "latency (ns)" },
    ],
    rows,
    spec: view,
  };
}
