/** The content of a figure: its points and axes, before any choice of size, unit or colour. */

import type { Estimate } from "../../experiments/result/result.ts";
import type { FaultsShown } from "../charts/common/fault-lanes.ts";
import type { Dimension } from "../charts/common/setting.ts";
import type { Caveat } from "./saved/configuration.ts";

export const FIGURE_TYPES = ["curves", "bars", "cdf", "timeline", "matrix"] as const;
export type FigureType = (typeof FIGURE_TYPES)[number];

export interface FigurePoint {
  /** The name in the legend. It is empty if the figure has only one series. */
  readonly series: string;
  /** The label of a bar's group, or of the dash of a curve. It is empty if there is only one. */
  readonly group: string;
  readonly variant: string;
  /** The name of the plotted value, such as `append.p99`. */
  readonly metric: string;
  /** Bars have none. In a time line, the bounds are those of the bin. */
  readonly x?: Estimate;
  /** Absent if the run has no value. */
  readonly y?: Estimate;
  /** The estimates as the result saved them. `x` and `y` have the intervals that tables show instead. */
  readonly saved?: { readonly x?: Estimate | undefined; readonly y?: Estimate | undefined };
  /** Set if the value was measured on the real system. */
  readonly isMeasured?: true;
  readonly caveat?: Caveat;
  /** A text next to the point. Bars with labels lie flat, and each metric has its own place in a group. */
  readonly label?: string;
  /** Whether a bar is pale, because its label qualifies its value. */
  readonly isPale?: boolean;
  /** Set if a curve's point has only a marker, or only a place on the line. */
  readonly only?: "marker" | "line";
  /** Only in a matrix. `place` orders the columns, and `harm` sets the colour, from 0 to 1. */
  readonly cell?: {
    readonly column: string;
    readonly place: number;
    readonly lines: readonly [value: string, remark: string];
    readonly harm: number;
    readonly cost: string;
    readonly link: string;
  };
}

export interface FigureAxis {
  /** The title without a unit. */
  readonly title: string;
  readonly dimension: Dimension;
  /** The unit of plain numbers that have one, such as `GiB·s`. The title or the legend includes it. */
  readonly symbol?: string | undefined;
  /** Set if the axis shows a setting, whose few values make the best ticks. */
  readonly isSetting?: true;
  /** The values that the axis covers. By default, it covers the points. */
  readonly extent?: readonly number[] | undefined;
}

export interface Figure {
  readonly type: FigureType;
  /** In the order of the legend, and along each line. */
  readonly points: readonly FigurePoint[];
  readonly x: FigureAxis;
  readonly y: FigureAxis;
  /** Sentences about what the picture omits or could be misread as. */
  readonly notes: readonly string[];
  /** Only in a time line. The warm-up is 0 if the runs differ in it. */
  readonly events?: { readonly warmupNanos: number; readonly faults: FaultsShown };
}

/** Returns the distinct series or groups, in order. */
export const namesIn = ({ points }: Pick<Figure, "points">, field: "series" | "group"): string[] => [
  ...new Set(points.map((point) => point[field])),
];

/** The numbers of markers and of dashes that are distinguishable without colour. */
export const SERIES_MAX = { curves: 12, bars: 12, cdf: 8, timeline: 8, matrix: Infinity } as const;
