/**
 * Fits the axis of a throughput chart to the offered load. The backlog of an outage completes in a burst that
 * can be a hundred times as high, and would flatten everything else.
 */

import { affectedNanos, baselineOf, isAffected } from "../../../experiments/result/impact.ts";
import type { FaultPeriodResult, TimeBins } from "../../../experiments/result/result.ts";
import { formatPerSecond, type Unit } from "../../render/format.ts";
import { scaleWithHeadroom } from "./parts.ts";

/** A burst is clipped if it exceeds the highest normal rate by this factor. */
const BURST_RATIO = 1.6;
/** A clipped axis ends at this multiple of the highest normal rate, plus the usual headroom. */
const AXIS_RATIO = 1.25;
const LABELS_MAX = 4;
/** Labels need this fraction of the time axis between them. */
const LABEL_SPACING = 0.16;

/** The series of one replication, and its faults. */
export interface Plotted {
  readonly bins: TimeBins;
  readonly periods: readonly FaultPeriodResult[];
}

export interface FittedAxis {
  readonly scale: object;
  /** The labels of clipped bursts. */
  readonly layers: readonly object[];
  /** A sentence for the chart's description, with a leading space. Empty if nothing is clipped. */
  readonly note: string;
}

/** `greatest` is the highest rate in the chart. Axis values are relative to `originNanos`. */
export function fittedAxis(
  all: readonly Plotted[],
  greatest: number,
  unit: Unit,
  originNanos = 0,
): FittedAxis {
  const normal = Math.max(0, ...all.map(normalRateOf));
  if (normal === 0 || greatest <= BURST_RATIO * normal)
    return { scale: scaleWithHeadroom(greatest), layers: [], note: "" };
  const scale = { ...scaleWithHeadroom(AXIS_RATIO * normal), clamp: true };
  const { edgesNanos } = all[0]!.bins;
  const [startNanos, lengthNanos] = [edgesNanos[0]!, edgesNanos.at(-1)! - edgesNanos[0]!];
  const peaks = all
    .flatMap(({ bins }) =>
      bins.operations.flatMap(({ completedPerSecond }) =>
        completedPerSecond.map((perSecond, bin) => ({ perSecond, nanos: bins.edgesNanos[bin + 1]! })),
      ),
    )
    .filter(({ perSecond }) => perSecond > scale.domain[1]!)
    .sort((a, b) => b.perSecond - a.perSecond);
  const labelled: typeof peaks = [];
  for (const peak of peaks) {
    const isClear = labelled.every(({ nanos }) => Math.abs(nanos - peak.nanos) > LABEL_SPACING * lengthNanos);
    if (isClear && labelled.length < LABELS_MAX) labelled.push(peak);
  }
  const layers = labelled.map(({ perSecond, nanos }) => {
    const isLate = nanos > startNanos + (1 - LABEL_SPACING) * lengthNanos;
    return {
      data: { values: [{ at: (nanos - originNanos) / unit.size }] },
      mark: {
        type: "text",
        text: `peak ${formatPerSecond(perSecond)}`,
        fontSize: 10,
        baseline: "top",
        align: isLate ? "right" : "left",
        dx: isLate ? -8 : 5,
        y: 3,
      },
      encoding: { x: { field: "at", type: "quantitative" } },
    };
  });
  return { scale, layers, note: " Catch-up bursts are clipped, and labelled with their peak." };
}

/** Returns the highest rate outside the periods that faults affected, or the baseline's rate within them. */
function normalRateOf({ bins: { edgesNanos, operations }, periods }: Plotted): number {
  const impacts = periods
    .flatMap(({ operations: own, together = [] }) => [...own, ...together])
    .filter(
      (impact) => isAffected(impact) && operations.some(({ operation }) => operation === impact.operation),
    );
  const isDisturbed = (bin: number): boolean =>
    impacts.some((impact) => {
      const { fromNanos } = impact.during;
      // The last delayed operations may complete in the bin after the recovery.
      return (
        edgesNanos[bin + 1]! > fromNanos &&
        edgesNanos[Math.max(0, bin - 1)]! <= fromNanos + affectedNanos(impact)
      );
    });
  const normalBins = edgesNanos.slice(1).flatMap((_, bin) => (isDisturbed(bin) ? [] : [bin]));
  return Math.max(
    0,
    ...operations.map(({ completedPerSecond }) =>
      Math.max(0, ...normalBins.map((bin) => completedPerSecond[bin]!)),
    ),
    ...impacts.map((impact) => baselineOf(impact)?.throughputPerSecond ?? 0),
  );
}
