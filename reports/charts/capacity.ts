/** Bar chart of each variant's capacity, labelled with its bottleneck. */

import type { CapacityResult } from "../../experiments/capacity/capacity.ts";
import { capacityTitle } from "../documents/studies/capacity.ts";
import { limitName } from "../documents/studies/capacity-limit.ts";
import { estimatePerSecond, onOneLine } from "../render/format.ts";
import type { Chart } from "./common/chart.ts";
import { LABEL_DETAIL } from "./common/parts.ts";
import { barChart, type ChartPoint, rounded, wholeIntervals, withIntervals } from "./figure-chart.ts";

/** Returns undefined if no capacity was found for any variant. */
export function capacityBars({ variants, slo }: CapacityResult): Chart | undefined {
  if (variants.every(({ perSecond }) => perSecond === null)) return undefined;
  const points = variants.map(({ variant, perSecond, limit, unsettled, searches }): ChartPoint => {
    const place = { variant, series: variant, group: variant };
    if (perSecond === null) {
      const label = searches.every(({ kind }) => kind === "never")
        ? "no load meets the target"
        : "above all loads tried";
      return { ...place, label, row: { capacity: null, low: null, high: null, text: label } };
    }
    const caveat = unsettled === undefined ? "" : " (not steady state)";
    const bottleneck = limit?.full == null ? "" : `${LABEL_DETAIL}limited by ${limitName(limit)}`;
    const [y, shown] = [rounded(perSecond), estimatePerSecond(perSecond)];
    const row = { capacity: y.mean, low: y.low, high: y.high, text: onOneLine(shown) };
    return { ...place, y, label: `${shown.mean}${caveat}${bottleneck}`, row };
  });
  return barChart({
    name: "capacity",
    title: capacityTitle({ slo }),
    description: `Means over seeds${withIntervals(points)}. Each bar is labelled with the saturated station, if there is one.`,
    points,
    y: { title: "calls", dimension: "rate", scale: "linear", extent: wholeIntervals(points) },
    columns: { variant: "variant", capacity: "calls per second", low: "low", high: "high" },
    tooltip: { variant: "variant", text: "capacity" },
  });
}
