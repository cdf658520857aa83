/** Bar chart of each variant's capacity, labelled with its bottleneck. */

import type { CapacityResult } from "../../experiments/capacity/capacity.ts";
import { capacityTitle } from "../documents/studies/capacity.ts";
import { limitName } from "../documents/studies/capacity-limit.ts";
import { estimatePerSecond, onOneLine } from "../render/format.ts";
import type { Chart, Row } from "./common/chart.ts";
import { colourOf } from "./common/colours.ts";
import { barLabels, compact, LABEL_DETAIL, perSecondEncoding } from "./common/parts.ts";

const ROW_HEIGHT = 30;

/** Returns undefined if no capacity was found for any variant. */
export function capacityBars({ variants, slo }: CapacityResult): Chart | undefined {
  if (variants.every(({ perSecond }) => perSecond === null)) return undefined;
  const rows = variants.map(({ variant, perSecond, limit, unsettled, searches }): Row => {
    if (perSecond === null) {
      const label = searches.every(({ kind }) => kind === "never")
        ? "no load meets the target"
        : "above all loads tried";
      return { variant, capacity: null, low: null, high: null, text: label, end: 0, label };
    }
    const caveat = unsettled === undefined ? "" : " (not steady state)";
    const bottleneck = limit?.full == null ? "" : `${LABEL_DETAIL}limited by ${limitName(limit)}`;
    return {
      variant,
      capacity: compact(perSecond.mean),
      low: perSecond.low === null ? null : compact(Math.max(0, perSecond.low)),
      high: perSecond.high === null ? null : compact(perSecond.high),
      text: onOneLine(estimatePerSecond(perSecond)),
      end: compact(Math.max(perSecond.mean, perSecond.high ?? 0)),
      label: `${estimatePerSecond(perSecond).mean}${caveat}${bottleneck}`,
    };
  });
  const y = {
    field: "variant",
    type: "nominal",
    sort: variants.map(({ variant }) => variant),
    axis: { title: null, grid: false, ticks: false, domain: false, labelLimit: 180 },
  };
  const greatest = Math.max(...rows.map(({ capacity, high }) => Math.max(Number(capacity), Number(high))));
  const labels = barLabels(
    greatest,
    rows.map(({ label }) => String(label)),
  );
  const x = {
    field: "capacity",
    ...perSecondEncoding(
      rows.some(({ low }) => low !== null) ? "calls per second (95% CI)" : "calls per second",
      labels.scale,
    ),
  };
  // Uses the same colours as the latency curves. The axis already names the variants, so there is no legend.
  const color = { ...colourOf("variant", y.sort, { names: y.sort }), legend: null };
  const tooltip = [
    { field: "variant", type: "nominal" },
    { field: "text", type: "nominal", title: "capacity" },
  ];
  const hasIntervals = rows.some(({ low }) => low !== null);
  return {
    name: "capacity",
    title: capacityTitle({ slo }),
    description: hasIntervals
      ? "Each bar is labelled with the saturated station, if there is one. Thin lines are 95% confidence intervals over seeds."
      : "Each bar is labelled with the saturated station, if there is one.",
    columns: [
      { field: "variant", title: "variant" },
      { field: "capacity", title: "calls per second" },
      { field: "low", title: "low" },
      { field: "high", title: "high" },
    ],
    rows,
    spec: {
      height: rows.length * ROW_HEIGHT,
      layer: [
        { mark: { type: "bar", cornerRadiusEnd: 2 }, encoding: { x, y, color, tooltip } },
        ...(hasIntervals
          ? [
              {
                transform: [{ filter: "datum.low !== null" }],
                mark: { type: "rule", strokeWidth: 1.2 },
                encoding: { x: { field: "low", type: "quantitative" }, x2: { field: "high" }, y },
              },
            ]
          : []),
        {
          mark: { type: "text", align: "left", baseline: "middle", dx: 6, text: labels.text },
          encoding: { x: { field: "end", type: "quantitative" }, y },
        },
      ],
    },
  };
}
