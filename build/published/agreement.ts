/** Summarises how well simulated values agree with measured ones. */

import { median } from "../../sim/metrics/sum.ts";

export interface Judged {
  /** The relative error. */
  readonly difference: number;
  readonly isClose: boolean;
}

export const percent = (fraction: number): string => `${Math.round(100 * fraction).toLocaleString("en-US")}%`;

/** Formats a relative error: 0.031 is `+3%`. */
export const formatError = (error: number): string =>
  Math.round(100 * error) === 0 ? "0%" : `${error > 0 ? "+" : ""}${percent(error)}`;

/** Returns the median of the errors without their signs. */
export const medianError = (all: readonly Judged[]): number =>
  median(all.map(({ difference }) => Math.abs(difference)));

const closeCount = (all: readonly Judged[]): number => all.filter(({ isClose }) => isClose).length;

export const closeOf = (all: readonly Judged[]): string => `${closeCount(all)} of ${all.length}`;

export const closeShare = (all: readonly Judged[]): string =>
  `${closeOf(all)} (${percent(closeCount(all) / all.length)})`;
