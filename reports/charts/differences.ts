/** Charts of a comparison's differences, with confidence intervals, and of the value in each replication. */

import type { ComparisonResult } from "../../experiments/compare/comparison.ts";
import { jointName } from "../../experiments/run/operation-order.ts";
import { definitionOf } from "../../scenarios/format/metrics.ts";
import { formatOf, metricName } from "../documents/metrics.ts";
import { changeOf } from "../documents/studies/changes.ts";
import { primaryMetric } from "../documents/studies/comparison.ts";
import type { Chart, Row } from "./common/chart.ts";
import { variantsOf } from "./common/colours.ts";
import { markedSeries } from "./common/marked-series.ts";
import { compact, intervalLayers, nanosExpression, rowEncoding, tooltipFor } from "./common/parts.ts";

const ROW_HEIGHT = 22;
/** An interval without an end is drawn this many times beyond all other factors. */
const FACTOR_MARGIN = 10;
const FACTOR_LABEL =
  "datum.value < 1 ? '1/' + format(1 / datum.value, ',.3~r') : format(datum.value, ',.3~r') + '×'";

/** Draws the relative difference from the first variant for every variant and metric that has one. */
export function differences({ variants }: ComparisonResult): Chart | undefined {
  const changes = variants.slice(1).flatMap(({ variant, compared }) =>
    compared.flatMap((each, i) => {
      const change = changeOf(each, variants[0]!.compared[i]!);
      const operation = jointName(variants.map((other) => other.compared[i]!.operation));
      if (change === undefined || change.kind === "absolute") return [];
      return [{ what: metricName({ ...each, operation }), variant, kind: change.kind, ...change.estimate }];
    }),
  );
  if (changes.length === 0) return undefined;
  // On an axis of percentages, all large reductions would meet at −100%. A logarithmic axis has no place for 0.
  const hasFactors = changes.some(({ kind }) => kind === "factor") && changes.every(({ mean }) => mean > -1);
  const factors = changes.flatMap(({ mean, low, high }) => [mean, low, high].map((each) => 1 + (each ?? 0)));
  const finite = factors.filter((each) => each > 0 && each < Infinity);
  const [least, most] = [Math.min(1, ...finite) / FACTOR_MARGIN, Math.max(1, ...finite) * FACTOR_MARGIN];
  const drawn = (share: number): number =>
    compact(hasFactors ? Math.min(most, Math.max(least, 1 + share)) : share);
  const rows = changes.map(
    ({ what, variant, mean, low, high }): Row => ({
      what,
      variant,
      difference: drawn(mean),
      low: low === null ? null : drawn(low),
      high: high === null ? null : drawn(high),
    }),
  );
  const names = variants.slice(1).map(({ variant }) => variant);
  const y = rowEncoding(rows, "what", 340, { grid: true });
  const yOffset = { field: "variant", type: "nominal", sort: names };
  const { color, shape } = markedSeries("variant", variantsOf({ variants }), names);
  const x = {
    field: "difference",
    type: "quantitative",
    scale: hasFactors ? { type: "log", nice: false, padding: 12 } : { zero: true, nice: true },
    axis: hasFactors
      ? { title: "factor", labelExpr: FACTOR_LABEL, values: factorTicks(rows), labelOverlap: "greedy" }
      : { title: "difference", format: "+.2~%", tickCount: 6 },
  };
  const format = hasFactors ? ".3~r" : "+.2%";
  const tooltip = [
    { field: "variant", type: "nominal" },
    { field: "what", type: "nominal", title: "metric" },
    { field: "difference", type: "quantitative", format, title: x.axis.title },
    { field: "low", type: "quantitative", format, title: "95% CI from" },
    { field: "high", type: "quantitative", format, title: "to" },
  ];
  return {
    name: "differences",
    title: `Differences from ${variants[0]!.variant}`,
    description: `Pairwise differences with 95% confidence intervals. A difference whose interval includes ${hasFactors ? "1×" : "zero"} is not statistically significant.${finite.length < factors.length ? " An interval that reaches the edge has no end." : ""}`,
    columns: { variant: "variant", what: "metric", difference: x.axis.title, low: "low", high: "high" },
    rows,
    spec: {
      height: y.sort.length * (ROW_HEIGHT + 8 * (names.length - 1)),
      layer: [
        {
          data: { values: [{ zero: drawn(0) }] },
          mark: { type: "rule" },
          encoding: { x: { field: "zero", type: "quantitative" } },
        },
        ...intervalLayers(rows, { strokeWidth: 2.5, opacity: 0.6 }, { y, yOffset, color }),
        { mark: { type: "point", size: 55, opacity: 1 }, encoding: { x, y, yOffset, color, shape, tooltip } },
      ],
    },
  };
}

/** Returns round factors and their inverses, within the range of the rows. */
function factorTicks(rows: readonly Row[]): number[] {
  const ends = rows.flatMap(({ difference, low, high }) =>
    [low ?? difference, high ?? difference].map(Number),
  );
  const [least, most] = [Math.min(1, ...ends), Math.max(1, ...ends)];
  const steps = most / least > 1_000 ? [1] : [1, 2, 5];
  const factors = [0, 1, 2, 3, 4, 5].flatMap((power) => steps.map((step) => step * 10 ** power));
  return [...new Set([...factors.map((factor) => 1 / factor).reverse(), ...factors])].filter(
    (each) => each >= least && each <= most,
  );
}

/** Draws the primary metric in each replication. The lines are correlated, which is why runs are paired. */
export function byReplication(result: ComparisonResult): Chart {
  const { variants, seeds } = result;
  const metric = primaryMetric(result);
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
  const { color, shape } = markedSeries("variant", names);
  const tooltip = tooltipFor({ variant: "variant", seed: "seed", text: title });
  return {
    name: "by-replication",
    title: `${title} in each replication`,
    description: "All variants run with the same seeds, so their lines tend to rise and fall together.",
    columns: { variant: "variant", seed: "seed", value: format.name },
    rows,
    spec: {
      height: 220,
      layer: [
        { mark: { type: "line" }, encoding: { x, y, color } },
        { mark: { type: "point", size: 55, opacity: 1 }, encoding: { x, y, color, shape, tooltip } },
      ],
    },
  };
}
