/** Shared parts of the charts of a capacity search, which draw a measurement against the offered load. */

import { groupBy } from "../../../sim/structures/group-by.ts";
import { compact, logTicks, perSecondEncoding, perSecondExpression, positiveExtent } from "./parts.ts";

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
  const seeds = [...groupBy(ascending, ({ seed }) => seed).values()];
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
  return seeds > 1 ? `${title} (mean and range of ${seeds} seeds)` : title;
}

/** The load axis is logarithmic if the highest load is at least this many times the lowest. */
const LOG_AXIS_RATIO = 20;

export function loadEncoding(loads: readonly number[], { canBeLogarithmic = false } = {}) {
  const [least, greatest] = positiveExtent(loads);
  const title = "offered load";
  if (!canBeLogarithmic || greatest / least < LOG_AXIS_RATIO)
    return { field: "offered", ...perSecondEncoding(title, { domain: [0, greatest * 1.03], nice: false }) };
  return {
    field: "offered",
    type: "quantitative",
    scale: { type: "log", domain: [least / 1.1, greatest * 1.1], nice: false },
    axis: { title, values: logTicks(least, greatest), labelExpr: perSecondExpression("datum.value") },
  };
}

/** Returns the shaded range of rows that are `BandPoint`s. `y` is the encoding of their mean. */
export const bandLayer = (x: object, y: object, color: object, more: object = {}) => ({
  mark: { type: "area", opacity: 0.18 },
  encoding: { x, y: { ...y, field: "low" }, y2: { field: "high" }, color, ...more },
});

/** Returns a labelled horizontal line for a target. `y` is the encoding of the field `mean`. */
export const targetLayer = (y: object, value: number, label: string) => ({
  data: { values: [{ mean: value, label }] },
  layer: [
    { mark: { type: "rule", strokeDash: [2, 2] }, encoding: { y } },
    {
      mark: { type: "text", align: "left", baseline: "bottom", dx: 4, dy: -2 },
      encoding: { y, x: { value: 0 }, text: { field: "label" } },
    },
  ],
});

/** The data table's columns for rows that are `BandPoint`s. */
export const bandColumns = (title: string) => [
  { field: "offered", title: "offered per second" },
  { field: "mean", title: `mean ${title}` },
  { field: "low", title: "lowest seed" },
  { field: "high", title: "highest seed" },
];
