/** Draws the real and the simulated append latency for each pair of cut intervals. */

import type { Chart } from "../../reports/charts/common/chart.ts";
import type { CutPoint } from "./scenarios.ts";

const SOURCES = { real: "real Boki", simulated: "bokisim" } as const;
const LOADS: Readonly<Record<string, string>> = { think: "with think time", closed: "no think time" };

const rounded = (value: number | null): number | null => value && Number(value.toFixed(2));
const labelOf = ({ localMs, globalMs, load }: CutPoint): string => `${localMs} / ${globalMs}|${LOADS[load]}`;

export function cutsChart(points: readonly CutPoint[]): Chart {
  const rows = points.flatMap((point) =>
    (["real", "simulated"] as const).map((source) => {
      const { mean, low, high } = point.meanMs[source];
      return {
        cuts: labelOf(point),
        source: SOURCES[source],
        mean: rounded(mean),
        low: rounded(low),
        high: rounded(high),
      };
    }),
  );
  const starts = points.flatMap((point) =>
    point.startsMs.map((mean) => ({ cuts: labelOf(point), source: SOURCES.real, mean })),
  );
  const y = { type: "quantitative", title: "mean append latency (ms)" };
  const source = { field: "source", type: "nominal", scale: { domain: Object.values(SOURCES) } };
  return {
    name: "real-cuts",
    title: "Append latency against the cut intervals",
    description: "Dots are means, bars are 95% intervals, and rings are single starts of the real cluster.",
    columns: { cuts: "cut intervals", source: "system", mean: "mean latency (ms)" },
    rows,
    spec: {
      height: 300,
      encoding: {
        x: {
          field: "cuts",
          type: "nominal",
          scale: { domain: points.map(labelOf), paddingInner: 0.5, paddingOuter: 0.25 },
          axis: {
            title: "local / global cut interval (ms)",
            labelAngle: 0,
            labelExpr: "split(datum.value, '|')",
          },
        },
        xOffset: source,
        color: { ...source, legend: { title: null } },
      },
      layer: [
        {
          data: { values: starts },
          mark: { type: "point", filled: false, size: 30, strokeWidth: 1, opacity: 0.5 },
          encoding: { y: { field: "mean", ...y } },
        },
        {
          mark: { type: "rule", strokeWidth: 2 },
          encoding: { y: { field: "low", ...y }, y2: { field: "high" } },
        },
        {
          mark: { type: "point", filled: true, size: 70, opacity: 1 },
          encoding: { y: { field: "mean", ...y } },
        },
      ],
    },
  };
}
