/** Shared parts of the charts of a capacity search, which draw a measurement against the offered load. */

import type { CurvesDrawing } from "../figures/draw/curves.ts";
import { exactly } from "../figures/saved/configuration.ts";
import { compact } from "./common/parts.ts";
import type { ChartPoint, FigureChart } from "./figure-chart.ts";

export interface Observation {
  readonly seed: number;
  readonly offered: number;
  readonly value: number;
}

/** The mean and the range of the seeds' values at one load. */
export interface BandPoint {
  readonly offered: number;
  readonly mean: number;
  readonly low: number;
  readonly high: number;
  readonly seeds: number;
}

/**
 * Combines seeds that ran at different loads, by interpolating each seed linearly between its own loads. The
 * band covers only the loads within the range of every seed, because the mean would jump where a seed ends.
 * If the ranges hardly overlap, each load uses the seeds that reach it.
 */
export function bandOverSeeds(observations: readonly Observation[]): BandPoint[] {
  const ascending = [...observations].sort((a, b) => a.offered - b.offered);
  const seeds = [...Map.groupBy(ascending, ({ seed }) => seed).values()];
  const points = [...new Set(ascending.map(({ offered }) => offered))].map((offered): BandPoint => {
    const values = seeds.flatMap((own) => valueAt(own, offered) ?? []);
    return {
      offered: compact(offered),
      mean: compact(values.reduce((sum, value) => sum + value, 0) / values.length),
      low: compact(Math.min(...values)),
      high: compact(Math.max(...values)),
      seeds: values.length,
    };
  });
  const complete = points.filter((point) => point.seeds === seeds.length);
  return complete.length >= 2 ? complete : points;
}

function valueAt(ascending: readonly Observation[], offered: number): number | undefined {
  const index = ascending.findIndex((each) => each.offered >= offered);
  const [before, after] = [ascending[index - 1], ascending[index]];
  if (after?.offered === offered) return after.value;
  if (before === undefined || after === undefined) return undefined;
  const share = (offered - before.offered) / (after.offered - before.offered);
  return before.value + share * (after.value - before.value);
}

/** Returns an axis title that explains the band, so that an image needs no caption. */
export function bandTitle(title: string, points: readonly BandPoint[]): string {
  const seeds = Math.max(0, ...points.map((point) => point.seeds));
  return seeds > 1 ? `${title}, mean and range of ${seeds} seeds` : title;
}

/** Returns the point of a band's mean. It has no interval, because the legend would call the range a 95% CI. */
export const meanPoint = (row: BandPoint & { readonly variant: string }): ChartPoint => ({
  series: row.variant,
  x: exactly(row.offered)!,
  y: exactly(row.mean)!,
  row: { ...row },
});

/** Returns the shaded range around curves of `meanPoint`s. */
export const bandLayer = ({ y: { unit }, encoding: { x, y, color } }: CurvesDrawing): object => ({
  transform: [
    { calculate: `datum.low / ${unit.size}`, as: "from" },
    { calculate: `datum.high / ${unit.size}`, as: "until" },
  ],
  mark: { type: "area", opacity: 0.18, clip: true },
  encoding: { x, y: { ...y, field: "from" }, y2: { field: "until" }, color, detail: { field: "group" } },
});

/** Returns a labelled horizontal line for a target. */
export const targetLayer = (
  { y: { unit }, encoding: { y } }: CurvesDrawing,
  value: number,
  label: string,
): object => ({
  data: { values: [{ y: value / unit.size, label }] },
  layer: [
    { mark: { type: "rule", strokeDash: [2, 2] }, encoding: { y } },
    {
      mark: { type: "text", align: "left", baseline: "bottom", dx: 4, dy: -2 },
      encoding: { y, x: { value: 0 }, text: { field: "label" } },
    },
  ],
});

/** The data table's columns for rows that are `BandPoint`s. */
export const bandColumns = (title: string): FigureChart["columns"] => ({
  offered: "offered per second",
  mean: `mean ${title}`,
  low: "lowest seed",
  high: "highest seed",
});
