/**
 * How fast the clock of a node runs, by which its periodic timers tick.
 *
 * The clocks of two machines differ by parts per million, so the phases of their cut timers shift against each other: by 10 ppm that is
 * 1.8 ms in the three minutes of a published run, six intervals, and every phase of one meets every phase of the other. A run here
 * stands for such a run and takes seconds, a hundredth of that time. So its clocks differ by a hundred times as much; of an
 * interval that is a thousandth at most.
 */

import { streamFor } from "../../../sim/random/streams.ts";
import type { Nanos } from "../../../sim/units.ts";

/** A clock is too slow or too fast by at most this, in millionths. */
const DRIFT_PPM_MAX = 1_000;

/** How much too slow the clock of a node is in a run, in millionths. */
export function driftOf(seed: number | string, node: string): number {
  return streamFor(seed, `clock ${node}`).below(2 * DRIFT_PPM_MAX + 1) - DRIFT_PPM_MAX;
}

/** How long it takes until such a clock has measured an interval. */
export function byClock(driftPpm: number, intervalNanos: Nanos): Nanos {
  return intervalNanos + Math.round((intervalNanos * driftPpm) / 1e6);
}
