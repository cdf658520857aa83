/** The measurements of a fault-free twin run. Replications with the same twin reuse them through the cache. */

import { sum } from "../../sim/metrics/sum.ts";
import type { Nanos } from "../../sim/units.ts";
import type { RunRecord } from "../windows/measure-windows.ts";

/** The result of a twin run. @internal */
export interface TwinRun extends RunRecord {
  /** The simulation time at which the run ended. */
  readonly untilNanos: Nanos;
}

/** A twin with more completions is not shared, because it would fill the cache. Each takes about 12 bytes. */
const SHARED_COMPLETIONS_MAX = 2e6;

/** @internal */
export const isWorthSharing = ({ timelines }: TwinRun, completionsMax = SHARED_COMPLETIONS_MAX): boolean =>
  sum(timelines.map(({ atNanos }) => atNanos.length)) <= completionsMax;
