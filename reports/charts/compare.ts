/** Charts that compare the throughput and latency of variants, as lines over a setting or as bars. */

import type { Estimate, OperationResult, ScenarioResult } from "../../experiments/result/result.ts";
import { combinedFailures } from "../../experiments/run/failures.ts";
import { latencyOf } from "../../experiments/run/latency.ts";
import { failuresOf, failuresSuffix } from "../documents/failure-rates.ts";
import { distinctOperations } from "../documents/run/variant.ts";
import { exactly } from "../figures/saved/configuration.ts";
import {
  estimateNanos,
  estimatePerSecond,
  formatNanos,
  formatPerSecond,
  onOneLine,
} from "../render/format.ts";
import type { Chart } from "./common/chart.ts";
import { operationsOf } from "./common/colours.ts";
import { extentWithIntervals } from "./common/parts.ts";
import { variedQuantity } from "./common/setting.ts";
import { distinctSettingWords } from "./common/setting-words.ts";
import {
  barChart,
  type ChartPoint,
  curveChart,
  type FigureChart,
  rounded,
  wholeIntervals,
  withIntervals,
} from "./figure-chart.ts";

export function compareThroughput(result: ScenarioResult): Chart | undefined {
  const points = pointsOf(result, (operation, failed) => [
    {
      measure: "throughput",
      estimate: operation.throughputPerSecond,
      text: onOneLine(estimatePerSecond(operation.throughputPerSecond)),
      label: `${formatPerSecond(operation.throughputPerSecond.mean)}${failed}`,
    },
  ]);
  return chartOf(result, "completed per second", {
    name: "compare-throughput",
    title: `Throughput by ${subject(result)}`,
    description: `Completed operations per second${withIntervals(points)}.`,
    points,
    y: { title: "completed", dimension: "rate", scale: "linear", extent: wholeIntervals(points) },
  });
}

export function compareLatency(result: ScenarioResult): Chart | undefined {
  const points = pointsOf(result, (operation, failed) =>
    (["p50", "p99"] as const).flatMap((measure) => {
      const estimate = latencyOf(operation, measure);
      if (estimate === undefined) return [];
      return {
        measure,
        estimate,
        text: onOneLine(estimateNanos(estimate)),
        label: `${measure}: ${formatNanos(estimate.mean)}${failed}`,
      };
    }),
  );
  const extent = extentWithIntervals(
    points.map(({ y }) => y!.mean),
    points.flatMap(({ y }) => [y!.low, y!.high]),
  );
  const hasFailures = result.variants.some((variant) => failuresOf(variant).length > 0);
  const measures = ["p50", "p99"].filter((measure) => points.some(({ row }) => row?.measure === measure));
  return chartOf(result, "latency (ns)", {
    name: "compare-latency",
    title: `Latency by ${subject(result)}: ${measures.join(" and ")}`,
    description: `Latency percentiles${withIntervals(points)}.`,
    points,
    y: { title: `latency${hasFailures ? " of successful operations" : ""}`, dimension: "nanos", extent },
  });
}

interface Measured {
  readonly measure: string;
  readonly estimate: Estimate;
  readonly text: string;
  /** The short form of `text`, which is written in the chart. */
  readonly label: string;
}

function pointsOf(
  result: ScenarioResult,
  /** `failed` is the suffix for a label, which is empty if all operations succeeded. */
  measuresOf: (operation: OperationResult, failed: string) => readonly Measured[],
): ChartPoint[] {
  const varied = variedQuantity(result);
  // Labels name the operation, so that the bars do not depend on colour.
  const names = new Set(result.variants.flatMap(distinctOperations).map(({ operation }) => operation));
  return result.variants.flatMap((variant, index) =>
    distinctOperations(variant).flatMap((operation) =>
      measuresOf(operation, failuresSuffix(combinedFailures([variant], operation.operation))).map(
        ({ measure, estimate, text, label }): ChartPoint => {
          const y = rounded(estimate);
          const series = operation.operation;
          const row = { operation: series, measure, value: y.mean, low: y.low, high: y.high, text };
          const point = { variant: variant.variant, series, metric: `${series} ${measure}`, y, row };
          return varied === undefined
            ? { ...point, group: variant.variant, label: names.size > 1 ? `${series} ${label}` : label }
            : { ...point, group: measure, x: exactly(varied.values[index])! };
        },
      ),
    ),
  );
}

function subject(result: ScenarioResult): string {
  const paths = variedQuantity(result)?.paths;
  return paths === undefined ? "variant" : distinctSettingWords(paths).join(" and ");
}

function chartOf(
  result: ScenarioResult,
  valueTitle: string,
  own: Omit<FigureChart, "columns">,
): Chart | undefined {
  if (own.points.length === 0) return undefined;
  const varied = variedQuantity(result);
  const title = subject(result);
  const names = { operation: "operation", measure: "measure" };
  const chart: FigureChart = {
    ...own,
    palette: operationsOf(result),
    columns: {
      variant: "variant",
      ...(varied && { x: title }),
      ...names,
      value: valueTitle,
      low: "low",
      high: "high",
    },
    tooltip: { variant: "variant", ...names, text: "value" },
  };
  return varied === undefined
    ? barChart(chart)
    : curveChart({ ...chart, x: { title, dimension: varied.dimension, isSetting: true } });
}
