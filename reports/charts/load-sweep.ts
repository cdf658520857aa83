/** Charts of simulated latency against load, together with any measurements of the real system. */

import type { Estimate } from "../../experiments/result/result.ts";
import type { SweepResult } from "../../experiments/sweep/result.ts";
import { hasVariantFactor } from "../../experiments/sweep/variant-factor.ts";
import { isLatencyMetric, shownMetric, shownWithDeadline } from "../../scenarios/format/metrics.ts";
import { formatOf } from "../documents/metrics.ts";
import {
  caveatAt,
  findingsAt,
  loadLatencies,
  type ShownOperation,
  shownAt,
} from "../documents/studies/load-sweep.ts";
import { exactly } from "../figures/saved/configuration.ts";
import { dimensionOf } from "../figures/variables.ts";
import { onOneLine } from "../render/format.ts";
import type { Chart } from "./common/chart.ts";
import { compact } from "./common/parts.ts";
import { type ChartPoint, curveChart, rounded, withIntervals } from "./figure-chart.ts";

/** Returns the operation's charts: one with all metrics, or one for each metric if the lines are variants. */
export const loadCharts = (result: SweepResult, shown: ShownOperation): Chart[] =>
  (hasVariantFactor(result) ? shown.metrics.map((metric) => [metric]) : [shown.metrics]).flatMap(
    (metrics) => loadLatency(result, { ...shown, metrics }) ?? [],
  );

/** Returns undefined if there are no simulated results for the operation yet. */
export function loadLatency(result: SweepResult, shown: ShownOperation): Chart | undefined {
  const { operation, metrics } = shown;
  const metric = metrics[0]!;
  const byVariant = hasVariantFactor(result);
  const what = isLatencyMetric(metric)
    ? `${byVariant ? `${shownMetric(metric)} ` : ""}latency`
    : shownWithDeadline({ ...shown, metric });
  // Reversed, so that the legend has the same order as the lines: the tail above the median.
  const points = pointsOf(result, { ...shown, metrics: metrics.toReversed() });
  if (points.every(({ isMeasured }) => isMeasured)) return undefined;
  const hasMeasured = points.some(({ isMeasured }) => isMeasured);
  const fields = {
    ...(byVariant && { variant: "variant" }),
    what: "source",
    percentile: "percentile",
    load: "offered per second",
  };
  const subject = shown.isExtra
    ? `${operation} ${what}`
    : byVariant
      ? `${operation} ${shownMetric(metric)}`
      : operation;
  return curveChart({
    name: `load-${subject.replaceAll(/\W+/g, "-")}`,
    title: `${byVariant ? what : what[0]!.toUpperCase() + what.slice(1)} of ${operation} vs. load${hasMeasured ? ", simulated (lines) and measured (hollow markers)" : ""}`,
    description: `Lines are simulated${withIntervals(points)}.${hasMeasured ? " Hollow markers are measurements of the real system." : ""}`,
    points,
    x: { title: "offered load", dimension: "rate" },
    y: { title: what, dimension: dimensionOf(metric) },
    ...(byVariant && { palette: result.over[0]!.values }),
    columns: { ...fields, latency: formatOf(metric).name, low: "low", high: "high" },
    tooltip: { ...fields, text: what },
  });
}

function pointsOf(result: SweepResult, shown: ShownOperation): ChartPoint[] {
  const format = formatOf(shown.metrics[0]!);
  return loadLatencies(result, shown).flatMap(({ point, metric, offeredPerSecond, simulated, measured }) => {
    const [percentile, load] = [shownMetric(metric), compact(offeredPerSecond)];
    const variant = hasVariantFactor(result) ? point.values[0]! : "";
    const pointOf = (what: string, y: Estimate, text: string): ChartPoint => ({
      variant,
      series: shown.metrics.length > 1 ? percentile : variant,
      x: exactly(load)!,
      y,
      row: { what, percentile, load, latency: y.mean, low: y.low, high: y.high, text },
    });
    const points: ChartPoint[] = [];
    if (simulated !== undefined) {
      const drawn = caveatAt(point, { ...shown, metric }) ? exactly(simulated.mean)! : simulated;
      points.push({
        ...pointOf("simulated", rounded(drawn), onOneLine(shownAt(point, { ...shown, metric })!)),
        ...(findingsAt(point).some(({ kind }) => kind === "overload") && { caveat: "overloaded" }),
      });
    }
    if (measured !== undefined)
      points.push({ ...pointOf("measured", exactly(measured)!, format.value(measured)), isMeasured: true });
    return points;
  });
}
