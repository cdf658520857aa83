/** Charts that show why no load meets the target, drawn from the probes of the search. */

import type { CapacityProbe, CapacityResult, CapacityVariant } from "../../experiments/capacity/result.ts";
import { formatNanos, formatShare } from "../render/format.ts";
import type { Chart } from "./common/chart.ts";
import { variantsOf } from "./common/colours.ts";
import { needsLogAxis } from "./common/parts.ts";
import { type ChartAxis, curveChart, type FigureChart } from "./figure-chart.ts";
import { bandColumns, bandLayer, bandOverSeeds, bandTitle, meanPoint, targetLayer } from "./load-curves.ts";

interface Measure {
  readonly name: string;
  readonly title: string;
  readonly description: string;
  readonly column: string;
  /** Returns undefined if the probe has no such measurement. */
  readonly of: (probe: CapacityProbe) => number | undefined;
  readonly format: (value: number) => string;
  readonly target: { readonly value: number; readonly label: string };
  readonly axis: ChartAxis;
}

/**
 * Returns a chart of the failure rate if failures rule out every load, and a chart for each latency bound that
 * a variant misses at its lowest load.
 */
export function missedTargets(result: CapacityResult): Chart[] {
  const without = result.variants.filter(({ searches }) => searches.every(({ kind }) => kind === "never"));
  const failing = without.filter(({ failures }) => failures !== undefined);
  const charts = result.bounds.map((bound, i) => {
    const measure = latencyMeasure(bound, i === 0 ? "missed-latency" : `missed-latency-${i + 1}`);
    const slow = without.filter(({ searches }) =>
      searches.some(({ probes }) => {
        const [lowest] = [...probes].sort((a, b) => a.perSecond - b.perSecond);
        return lowest !== undefined && (measure.of(lowest) ?? 0) >= bound.latencyNanos;
      }),
    );
    return chartOf(result, slow, measure);
  });
  const allowedShare = failing[0]?.failures?.allowedShare;
  if (allowedShare !== undefined) charts.unshift(chartOf(result, failing, failureMeasure(allowedShare)));
  return charts.filter((chart) => chart !== undefined);
}

const failureMeasure = (allowedShare: number): Measure => ({
  name: "missed-failures",
  title: "No load meets the target: operations fail at every load",
  description: "The percentage of operations that failed, timed out or were lost, at each load tried.",
  column: "fraction failed",
  of: ({ failedShare = 0 }) => failedShare,
  format: formatShare,
  target: {
    value: allowedShare,
    label: `target: at most ${Number((100 * allowedShare).toPrecision(3))}% fail`,
  },
  axis: { title: "failed", dimension: "share" },
});

const latencyMeasure = (
  { expression, latencyNanos }: CapacityResult["bounds"][number],
  name: string,
): Measure => ({
  name,
  title: `No load meets the target ${expression}`,
  description:
    "The latency of the slowest operation at each load tried. A run that was certain to miss the target stopped early, and its value covers only the time until then.",
  column: "latency (ns)",
  of: ({ measured }) => {
    // A condition on several operations has one numbered entry for each.
    const values = measured.flatMap((each) =>
      each.expression.replace(/ #\d+$/, "") === expression ? (each.value ?? []) : [],
    );
    return values.length === 0 ? undefined : Math.max(...values);
  },
  format: formatNanos,
  target: { value: latencyNanos, label: `target: ${expression}` },
  axis: { title: "latency", dimension: "nanos", scale: "log" },
});

function chartOf(
  result: CapacityResult,
  variants: readonly CapacityVariant[],
  measure: Measure,
): Chart | undefined {
  const rows = variants.flatMap(({ variant, searches }) => {
    const observations = searches.flatMap(({ seed, probes }) =>
      probes.flatMap((probe) => {
        const value = measure.of(probe);
        return value === undefined ? [] : [{ seed, offered: probe.perSecond, value }];
      }),
    );
    return bandOverSeeds(observations).map((point) => ({
      variant,
      ...point,
      text: measure.format(point.mean),
    }));
  });
  if (rows.length === 0) return undefined;
  const { name, title, description, column, target, axis } = measure;
  const extent = [target.value, ...rows.flatMap(({ low, high }) => [low, high])];
  const scale = needsLogAxis(rows.map(({ offered }) => offered)) ? "log" : "linear";
  const chart: FigureChart = {
    name,
    title,
    description,
    points: rows.map(meanPoint),
    x: { title: "offered load", dimension: "rate", scale },
    y: { ...axis, title: bandTitle(axis.title, rows), extent },
    palette: variantsOf(result),
    columns: { variant: "variant", ...bandColumns(column) },
    tooltip: { variant: "variant", offered: "offered per second", text: axis.title },
  };
  return curveChart(chart, {
    annotations: (drawing) => [bandLayer(drawing), targetLayer(drawing, target.value, target.label)],
  });
}
