/** Charts of a comparison's differences, with confidence intervals, and of the value in each replication. */

import type { ComparisonResult } from "../../experiments/compare/comparison.ts";
import { definitionOf } from "../../scenarios/format/metrics.ts";
import { formatOf, metricName } from "../documents/metrics.ts";
import { changeOf } from "../documents/studies/comparison.ts";
import type { Chart, Row } from "./common/chart.ts";
import { colourOf, variantsOf } from "./common/colours.ts";
import { compact, nanosExpression } from "./common/parts.ts";

const ROW_HEIGHT = 22;

/** Draws the relative difference from the first variant for every variant and metric that has one. */
export function differences({ variants }: ComparisonResult): Chart | undefined {
  const rows = variants.slice(1).flatMap(({ variant, compared }): Row[] =>
    compared
      .filter((each, i) => each.difference && changeOf(each, variants[0]!.compared[i]!))
      .map(({ operation, metric, difference }) => ({
        what: metricName({ operation, metric }),
        variant,
        difference: compact(difference!.mean),
        low: difference!.low === null ? null : compact(difference!.low),
        high: difference!.high === null ? null : compact(difference!.high),
      })),
  );
  if (rows.length === 0) return undefined;
  const names = variants.slice(1).map(({ variant }) => variant);
  const what = [...new Set(rows.map((row) => row.what as string))];
  const y = {
    field: "what",
    type: "nominal",
    sort: what,
    axis: { title: null, grid: true, ticks: false, domain: false, labelLimit: 340 },
  };
  const yOffset = { field: "variant", type: "nominal", sort: names };
  const color = colourOf("variant", variantsOf({ variants }), { names });
  const x = {
    field: "difference",
    type: "quantitative",
    scale: { zero: true, nice: true },
    axis: { title: "difference", format: "+.2~%", tickCount: 6 },
  };
  const tooltip = [
    { field: "variant", type: "nominal" },
    { field: "what", type: "nominal", title: "metric" },
    { field: "difference", type: "quantitative", format: "+.2%" },
    { field: "low", type: "quantitative", format: "+.2%", title: "95% CI from" },
    { field: "high", type: "quantitative", format: "+.2%", title: "to" },
  ];
  const hasIntervals = rows.some(({ low }) => low !== null);
  return {
    name: "differences",
    title: `Differences from ${variants[0]!.variant}`,
    description:
      "Pairwise differences with 95% confidence intervals. A difference whose interval includes zero is not statistically significant.",
    columns: [
      { field: "variant", title: "variant" },
      { field: "what", title: "metric" },
      { field: "difference", title: "difference" },
      { field: "low", title: "low" },
      { field: "high", title: "high" },
    ],
    rows,
    spec: {
      height: what.length * (ROW_HEIGHT + 8 * (names.length - 1)),
      layer: [
        {
          data: { values: [{ zero: 0 }] },
          mark: { type: "rule" },
          encoding: { x: { field: "zero", type: "quantitative" } },
        },
        ...(hasIntervals
          ? [
              {
                transform: [{ filter: "datum.low !== null" }],
                mark: { type: "rule", strokeWidth: 2.5, opacity: 0.6 },
                encoding: {
                  x: { field: "low", type: "quantitative" },
                  x2: { field: "high" },
                  y,
                  yOffset,
                  color,
                },
              },
            ]
          : []),
        { mark: { type: "point" }, encoding: { x, y, yOffset, color, tooltip } },
      ],
    },
  };
}

/** Draws the primary metric in each replication. The lines are correlated, which is why runs are paired. */
export function byReplication({ variants, seeds, metric }: ComparisonResult): Chart {
  const format = formatOf(metric.metric);
  const rows = variants.flatMap(({ variant, compared }): Row[] =>
    compared[0]!.values.map((value, i) => ({
      variant,
      seed: seeds[i]!,
      value: compact(value),
      text: format.value(value),
    })),
  );
  const names = variants.map(({ variant }) => variant);
  const title = metricName(metric);
  // Replications are close together, so their lines would merge on a zero-based or logarithmic axis.
  const y = {
    field: "value",
    type: "quantitative",
    scale: { zero: false, nice: true },
    axis: {
      title,
      // Replications are close together, so their ticks need a fourth digit.
      labelExpr:
        definitionOf(metric.metric).unit === "nanos" ? nanosExpression("datum.value", 4) : format.expression,
      tickCount: 5,
    },
  };
  const x = {
    field: "seed",
    type: "ordinal",
    axis: { title: "seed", labelAngle: 0, labelOverlap: "greedy", grid: false },
  };
  const color = colourOf("variant", names, { names, symbol: "stroke" });
  const tooltip = [
    { field: "variant", type: "nominal" },
    { field: "seed", type: "ordinal" },
    { field: "text", type: "nominal", title },
  ];
  return {
    name: "by-replication",
    title: `${title} in each replication`,
    description: "All variants run with the same seeds, so their lines tend to rise and fall together.",
    columns: [
      { field: "variant", title: "variant" },
      { field: "seed", title: "seed" },
      { field: "value", title: format.name },
    ],
    rows,
    spec: {
      height: 220,
      layer: [
        { mark: { type: "line" }, encoding: { x, y, color } },
        { mark: { type: "point" }, encoding: { x, y, color, tooltip } },
      ],
    },
  };
}
