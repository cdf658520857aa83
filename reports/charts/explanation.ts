/**
 * The charts of `bokisim explain`: a waterfall from typical to slow latency by phase, and the time by
 * resource.
 */

import type { Explanation } from "../../scenarios/tracing/explanation.ts";
import { explainedRows, percentileName, signed } from "../documents/inspection/explain.ts";
import { exactly } from "../figures/saved/configuration.ts";
import { formatNanos } from "../render/format.ts";
import type { Chart, Row } from "./common/chart.ts";
import { barLabels, compact, nanosExpression, rowEncoding, tooltipFor } from "./common/parts.ts";
import { barChart, type ChartPoint } from "./figure-chart.ts";

const BAR_HEIGHT = 24;
/** Phases whose difference is below this fraction of the larger latency are combined into one bar. */
const SHARE_MIN = 0.005;

export function explanationWaterfall(explanation: Explanation): Chart {
  const { operation, slow, usual } = explanation;
  const [from, to] = [percentileName(usual), percentileName(slow)];
  const rows = explainedRows(explanation, "phase");
  const isLarge = (nanos: number): boolean =>
    Math.abs(nanos) >= SHARE_MIN * Math.max(slow.meanNanos, usual.meanNanos);
  const steps = rows
    .filter(({ differenceNanos }) => isLarge(differenceNanos))
    .map(({ name, differenceNanos }) => ({ name, nanos: differenceNanos }));
  const rest = rows
    .filter(({ differenceNanos }) => !isLarge(differenceNanos))
    .reduce((sum, { differenceNanos }) => sum + differenceNanos, 0);
  if (Math.round(rest) !== 0) steps.push({ name: "other phases", nanos: rest });
  let at = usual.meanNanos;
  const bars: Row[] = [
    bar(`${from} ${operation}`, 0, at, "whole", formatNanos(at)),
    ...steps.map(({ name, nanos }) => {
      const before = at;
      at += nanos;
      return bar(name, before, at, nanos < 0 ? "faster" : "slower", signed(nanos));
    }),
    bar(`${to} ${operation}`, 0, slow.meanNanos, "whole", formatNanos(slow.meanNanos)),
  ];
  const whole = Math.max(
    ...bars.map(({ startNanos, endNanos }) => Math.max(Number(startNanos), Number(endNanos))),
  );
  const y = rowEncoding(bars, "phase", 280);
  const labels = barLabels(
    compact(whole),
    bars.map(({ label }) => String(label)),
  );
  const end = "max(datum.startNanos, datum.endNanos)";
  return {
    name: `explain-${operation}`,
    title: `From the ${from} to the ${to} ${operation}: ${signed(slow.meanNanos - usual.meanNanos)}`,
    description: `How much longer each phase takes in operations near ${to} than in those near ${from === "median" ? "the median" : from}. The bars add up to the total difference.`,
    columns: { phase: "phase", label: "time", startNanos: "from (ns)", endNanos: "to (ns)" },
    rows: bars,
    spec: {
      height: bars.length * BAR_HEIGHT,
      layer: [
        {
          mark: { type: "bar", cornerRadius: 2, height: BAR_HEIGHT - 9 },
          encoding: {
            x: {
              field: "startNanos",
              type: "quantitative",
              scale: labels.scale,
              axis: { title: "latency", labelExpr: nanosExpression("datum.value", 3), tickCount: 6 },
            },
            x2: { field: "endNanos" },
            y,
            color: {
              field: "kind",
              type: "nominal",
              scale: { domain: ["whole", "slower", "faster"], range: ["#6b7280", "#d55e00", "#009e73"] },
              legend: null,
            },
            tooltip: tooltipFor({ phase: "phase", label: "time" }),
          },
        },
        {
          transform: [{ calculate: end, as: "labelNanos" }],
          mark: { type: "text", align: "left", dx: 5, baseline: "middle", text: labels.text },
          encoding: { x: { field: "labelNanos", type: "quantitative" }, y },
        },
      ],
    },
  };
}

/** Draws the time by resource of the slow and the typical operations side by side, unless they take no time. */
export function explanationResources(explanation: Explanation): Chart | undefined {
  const { operation, slow, usual } = explanation;
  const [from, to] = [percentileName(usual), percentileName(slow)];
  const whole = Math.max(slow.meanNanos, usual.meanNanos);
  const shown = explainedRows(explanation, "resource").filter(
    ({ slowNanos, usualNanos }) => Math.max(slowNanos, usualNanos) >= SHARE_MIN * whole,
  );
  if (shown.length === 0) return undefined;
  const point = (resource: string, series: string, nanos: number): ChartPoint => ({
    series,
    metric: series,
    group: resource,
    y: exactly(compact(nanos))!,
    label: formatNanos(nanos),
    row: { resource, nanos: compact(nanos) },
  });
  return barChart({
    name: `explain-${operation}-resources`,
    title: `Time by resource: ${from} vs. ${to} ${operation}`,
    description: `Mean time spent on each resource, such as the network, a CPU or a timer, in operations near ${from === "median" ? "the median" : from} and near ${to}. Resources are sorted by their contribution to the difference.`,
    columns: { resource: "resource", series: "operations", nanos: "mean (ns)" },
    tooltip: { resource: "resource", series: "operations", label: "mean" },
    points: shown.flatMap(({ name, slowNanos, usualNanos }) => [
      point(name, from, usualNanos),
      point(name, to, slowNanos),
    ]),
    y: { title: "mean time per operation", dimension: "nanos", scale: "linear" },
  });
}

function bar(phase: string, startNanos: number, endNanos: number, kind: string, label: string): Row {
  return { phase, startNanos: compact(startNanos), endNanos: compact(endNanos), kind, label };
}
