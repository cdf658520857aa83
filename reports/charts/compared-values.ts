/**
 * The main chart of a comparison: each variant's values as bars, labelled with their difference from the
 * first.
 */

import type { ComparedValue, ComparisonResult } from "../../experiments/compare/comparison.ts";
import { shownMetric } from "../../scenarios/format/metric-names.ts";
import { differenceText, metricName, shownValue, verdicts } from "../documents/comparison.ts";
import type { Chart, Row } from "./common/chart.ts";
import { colourOf, variantsOf } from "./common/colours.ts";
import { barLabels, compact } from "./common/parts.ts";

const BAR_HEIGHT = 20;
const GROUP_GAP = 14;
const LABEL_PIXELS = 12;
/** The chart shows at most this many metrics, all of the primary metric's operation. */
const GROUPS_MAX = 3;

export function comparedValues(result: ComparisonResult): Chart {
  const { variants, metric, seeds } = result;
  const places = variants[0]!.compared
    .map((each, place) => ({ each, place }))
    .filter(({ each }) => each.operation === metric.operation)
    .slice(0, GROUPS_MAX);
  const rows = places.flatMap(({ place }): Row[] => {
    const greatest = Math.max(...variants.map(({ compared }) => compared[place]!.value.mean));
    return variants.map(({ variant, compared }) => barOf(variant, compared[place]!, greatest));
  });
  const what = [...new Set(rows.map((row) => String(row.what)))];
  const domain = variantsOf(result);
  const color = colourOf("variant", domain, { names: domain });
  const y = {
    field: "what",
    type: "nominal",
    sort: what,
    scale: { paddingInner: 0, paddingOuter: 0 },
    axis: { title: null, grid: false, ticks: false, domain: false, labelLimit: 160, labelFontSize: 12 },
  };
  const yOffset = {
    field: "variant",
    type: "nominal",
    scale: { domain, paddingOuter: 0.3, paddingInner: 0.12 },
  };
  const labels = barLabels(
    1,
    rows.map(({ label }) => String(label)),
    LABEL_PIXELS,
  );
  const x = { field: "length", type: "quantitative", axis: null, scale: labels.scale };
  const hasIntervals = rows.some(({ low }) => low !== null);
  const [verdict] = verdicts(result);
  return {
    name: "compared",
    title: variants.length === 2 ? withoutInterval(verdict!) : `${metricName(metric)} by variant`,
    description: `Means over ${seeds.length} replication${seeds.length === 1 ? "" : "s"}${hasIntervals ? ", with 95% confidence intervals as thin lines" : ""}. Labels give the difference from ${variants[0]!.variant} and its 95% confidence interval.`,
    columns: [
      { field: "what", title: "metric" },
      { field: "variant", title: "variant" },
      { field: "value", title: "mean (ns, or per second)" },
      { field: "label", title: "label" },
    ],
    rows,
    isWide: true,
    spec: {
      height: what.length * (variants.length * BAR_HEIGHT + GROUP_GAP),
      layer: [
        {
          mark: { type: "bar", cornerRadiusEnd: 2 },
          encoding: {
            x,
            y,
            yOffset,
            color,
            tooltip: [
              { field: "variant", type: "nominal" },
              { field: "what", type: "nominal", title: "metric" },
              { field: "label", type: "nominal", title: "mean" },
            ],
          },
        },
        ...(hasIntervals
          ? [
              {
                transform: [{ filter: "datum.low !== null" }],
                mark: { type: "rule", strokeWidth: 1.5 },
                encoding: { x: { field: "low", type: "quantitative" }, x2: { field: "high" }, y, yOffset },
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
          encoding: { x: { field: "end", type: "quantitative" }, y, yOffset },
        },
      ],
    },
  };
}

/** Metrics have different units, so each bar is scaled relative to the largest value of its metric. */
function barOf(variant: string, compared: ComparedValue, greatest: number): Row {
  const { value, difference } = compared;
  const share = (part: number): number => (greatest === 0 ? 0 : compact(Math.max(0, part) / greatest));
  const change = difference === null ? "" : differenceText(difference);
  return {
    what: shownMetric(compared.metric),
    variant,
    value: compact(value.mean),
    length: share(value.mean),
    low: value.low === null ? null : share(value.low),
    high: value.high === null ? null : share(value.high),
    end: Math.max(share(value.mean), value.high === null ? 0 : share(value.high)),
    label: `${shownValue(compared, value).mean}${change}`,
  };
}

const withoutInterval = (sentence: string): string =>
  sentence
    .replace(/; 95% CI [^)]*\)/, ")")
    .replace(/ \(95% CI[^)]*\)/, "")
    .replace(/\.$/, "");
