/**
 * The main chart of a comparison: each variant's value as a bar, labelled with its difference from the first.
 */

import type { ComparisonResult } from "../../experiments/compare/comparison.ts";
import { definitionOf } from "../../scenarios/format/metrics.ts";
import { failuresLabel, isMisleading } from "../documents/failure-rates.ts";
import { formatOf, meanLabel } from "../documents/metrics.ts";
import { differenceText } from "../documents/studies/changes.ts";
import { chartTitle, failuresIn, primaryMetric, shownValue } from "../documents/studies/comparison.ts";
import type { Chart, Row } from "./common/chart.ts";
import { colourOf, variantsOf } from "./common/colours.ts";
import { barLabels, compact } from "./common/parts.ts";

const ROW_HEIGHT = 34;
const LABEL_PIXELS = 12;

export function comparedValues(result: ComparisonResult): Chart {
  const { variants, seeds } = result;
  const metric = primaryMetric(result);
  const rows = variants.map((each): Row => {
    const { variant } = each;
    const [compared] = each.compared;
    const failures = failuresIn(each);
    const { value, isLowerBound } = compared!;
    const { low, high } = isLowerBound ? { low: null, high: null } : value;
    return {
      variant,
      value: compact(value.mean),
      low: low === null ? null : compact(Math.max(0, low)),
      high: high === null ? null : compact(high),
      end: compact(Math.max(value.mean, high ?? 0)),
      label: `${shownValue(compared!).mean}${failures === undefined ? "" : ` (${failuresLabel(failures)})`}${differenceText(compared!, variants[0]!.compared[0]!)}`,
      opacity: isLowerBound || compared!.ofSurvivors || isMisleading(failures) ? 0.4 : 1,
    };
  });
  const domain = variantsOf(result);
  const color = { ...colourOf("variant", domain, { names: domain }), legend: null };
  const y = {
    field: "variant",
    type: "nominal",
    sort: domain,
    scale: { paddingInner: 0.3, paddingOuter: 0.2 },
    axis: { title: null, grid: false, ticks: false, domain: false, labelLimit: 180, labelFontSize: 12 },
  };
  const greatest = Math.max(...rows.map(({ end }) => Number(end)));
  const labels = barLabels(
    greatest,
    rows.map(({ label }) => String(label)),
    LABEL_PIXELS,
  );
  const { expression, name } = formatOf(metric.metric);
  // The axis extends beyond the bars to make room for their labels, which must not suggest more than 100%.
  const labelExpr =
    definitionOf(metric.metric).unit === "fraction" ? `datum.value > 1 ? '' : ${expression}` : expression;
  const axis = { title: meanLabel(metric, seeds.length), labelExpr, tickCount: 6, grid: false };
  const x = { field: "value", type: "quantitative", axis, scale: labels.scale };
  const hasIntervals = rows.some(({ low }) => low !== null);
  const tooltip = [
    { field: "variant", type: "nominal" },
    { field: "label", type: "nominal", title: "mean" },
  ];
  return {
    name: "compared",
    title: chartTitle(result),
    description: `Means over ${seeds.length} replication${seeds.length === 1 ? "" : "s"}${hasIntervals ? ", with 95% confidence intervals as thin lines" : ""}. Labels give the difference from ${variants[0]!.variant} and its 95% confidence interval.${rows.some(({ opacity }) => opacity !== 1) ? " A pale bar omits operations that did not succeed." : ""}`,
    columns: [
      { field: "variant", title: "variant" },
      { field: "value", title: name },
      { field: "label", title: "label" },
    ],
    rows,
    isWide: true,
    spec: {
      height: variants.length * ROW_HEIGHT,
      layer: [
        {
          mark: { type: "bar", cornerRadiusEnd: 2, opacity: { expr: "datum.opacity" } },
          encoding: { x, y, color, tooltip },
        },
        ...(hasIntervals
          ? [
              {
                transform: [{ filter: "datum.low !== null" }],
                mark: { type: "rule", strokeWidth: 1.5 },
                encoding: { x: { field: "low", type: "quantitative" }, x2: { field: "high" }, y },
              },
            ]
          : []),
        {
          mark: {
            type: "text",
            align: "left",
            baseline: "middle",
            dx: 6,
            fontSize: LABEL_PIXELS,
            text: labels.text,
          },
          encoding: { x: { field: "end", type: "quantitative" }, y },
        },
      ],
    },
  };
}
