/** Adds the offered load to a throughput chart. The line shows when a burst began and ended. */

import type { VariantResult } from "../../../experiments/result/result.ts";
import type { Unit } from "../../render/format.ts";
import type { FittedAxis } from "./bursts.ts";
import { scaleWithHeadroom } from "./parts.ts";
import { VIEW_COLOUR } from "./theme.ts";

/** Returns undefined unless all variants have the same changing load. `greatest` is the highest throughput. */
export function axisWithOfferedLoad(
  variants: readonly VariantResult[],
  greatest: number,
  endNanos: number,
  unit: Unit,
): FittedAxis | undefined {
  const { offered } = variants[0]!.series;
  const isShared = variants.every(({ series }) => JSON.stringify(series.offered) === JSON.stringify(offered));
  if (offered === undefined || !isShared) return undefined;
  const values = [...offered, { ...offered.at(-1)!, fromNanos: endNanos }].map(
    ({ fromNanos, perSecond }) => ({
      time: fromNanos / unit.size,
      perSecond,
    }),
  );
  const peak = values.reduce((most, each) => (each.perSecond > most.perSecond ? each : most));
  const encoding = {
    x: { field: "time", type: "quantitative" },
    y: { field: "perSecond", type: "quantitative" },
  };
  const label = {
    type: "text",
    text: "offered load",
    align: "left",
    baseline: "bottom",
    dy: -3,
    color: VIEW_COLOUR,
  };
  return {
    scale: scaleWithHeadroom(Math.max(greatest, peak.perSecond)),
    note: " The thin grey line is the offered load.",
    layers: [
      {
        data: { values },
        mark: { type: "line", interpolate: "step-after", color: VIEW_COLOUR, strokeWidth: 1 },
        encoding,
      },
      { data: { values: [peak] }, mark: label, encoding },
    ],
  };
}
