/**
 * The main chart of a comparison: each variant's value as a bar, labelled with its difference from the first.
 */

import type { ComparisonResult } from "../../experiments/compare/comparison.ts";
import { counted } from "../../sim/counts.ts";
import { failuresLabel, isMisleading } from "../documents/failure-rates.ts";
import { formatOf, isFaultCost } from "../documents/metrics.ts";
import { differenceText } from "../documents/studies/changes.ts";
import { chartTitle, failuresIn, primaryMetric, shownValue } from "../documents/studies/comparison.ts";
import type { Chart } from "./common/chart.ts";
import {
  barChart,
  type ChartPoint,
  meanAxis,
  rounded,
  wholeIntervals,
  withIntervals,
} from "./figure-chart.ts";

export function comparedValues(result: ComparisonResult): Chart {
  const { variants, seeds } = result;
  const metric = primaryMetric(result);
  const points = variants.map((each): ChartPoint => {
    const { variant } = each;
    const [compared] = each.compared;
    const failures = failuresIn(each);
    const { value, isLowerBound } = compared!;
    const y = rounded(isLowerBound ? { ...value, low: null, high: null } : value);
    return {
      variant,
      series: variant,
      group: variant,
      y,
      label: `${shownValue(compared!).mean}${failures === undefined ? "" : ` (${failuresLabel(failures)})`}${differenceText(compared!, variants[0]!.compared[0]!)}`,
      isPale:
        isLowerBound || compared!.ofSurvivors || (isMisleading(failures) && !isFaultCost(metric.metric)),
      row: { value: y.mean },
    };
  });
  return barChart({
    name: "compared",
    title: chartTitle(result),
    description: `Means over ${counted(seeds.length, "replication")}${withIntervals(points)}. Labels give the difference from ${variants[0]!.variant} and its 95% confidence interval.${points.some(({ isPale }) => isPale) ? " A pale bar omits operations that did not succeed." : ""}`,
    isWide: true,
    points,
    y: { ...meanAxis(metric, seeds.length), scale: "linear", extent: wholeIntervals(points) },
    columns: { variant: "variant", value: formatOf(metric.metric).name, label: "label" },
    tooltip: { variant: "variant", label: "mean" },
  });
}
