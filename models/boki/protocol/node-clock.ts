/**
 * Clock drift, which sets the rate of each node's periodic timers.
 *
 * Real clocks differ by a few parts per million, so the phases of the nodes' cut timers drift against each
 * other. At 10 ppm, the drift over a three-minute experiment is 1.8 ms, or six cut intervals, so the
 * experiment averages over all relative phases. A simulated run is about 100 times shorter, so the model uses
 * 100 times the drift to get the same effect. This changes an interval by at most 0.1%.
 */

import { streamFor } from "../../../sim/random/streams.ts";
import type { Nanos } from "../../../sim/units.ts";

/** The maximum drift in either direction, in parts per million. */
const DRIFT_PPM_MAX = 1_000;

/** Returns how slow a node's clock runs, in parts per million. A negative value means that it runs fast. */
export function driftOf(seed: number | string, node: string): number {
  return streamFor(seed, `clock ${node}`).below(2 * DRIFT_PPM_MAX + 1) - DRIFT_PPM_MAX;
}

/** Returns the simulated time that a clock with this drift takes to measure an interval. */
export function byClock(driftPpm: number, intervalNanos: Nanos): Nanos {
  return intervalNanos + Math.round((intervalNanos * driftPpm) / 1e6);
}
