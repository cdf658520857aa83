/**
 * Detects a growing backlog of background work. No client waits for such work, so latencies can look good
 * although the system does not sustain the load.
 */

import { type Nanos, SECOND } from "../../sim/units.ts";
import type { OccupancySeries } from "../run/replication.ts";

/** The measured time is split into this many parts. Their means smooth out the noise of single samples. */
const PARTS = 4;
/** Smaller growth between the first and the last part is only a burst. */
const GROWTH_MIN = 10;

export interface Backlog {
  /** The pool that the work waits for, such as `threads of consumer Mail`. */
  readonly place: string;
  readonly growthPerSecond: number;
}

/**
 * Returns the fastest-growing backlog among those that were still growing at the end of the measured time.
 */
export function growingBacklog(
  { intervalNanos, pools }: OccupancySeries,
  warmupNanos: Nanos,
): Backlog | undefined {
  let worst: Backlog | undefined;
  for (const { name, background, waiting } of pools) {
    if (background !== true) continue;
    const growthPerSample = growthOf(waiting.slice(Math.ceil(warmupNanos / intervalNanos)));
    const growthPerSecond = (growthPerSample * SECOND) / intervalNanos;
    if (growthPerSecond > (worst?.growthPerSecond ?? 0)) worst = { place: name, growthPerSecond };
  }
  return worst;
}

/**
 * Returns the queue's growth per sample, or 0 if it ran empty in the second half or peaked before the last
 * part.
 */
function growthOf(waiting: readonly number[]): number {
  const samples = Math.floor(waiting.length / PARTS);
  if (samples === 0 || waiting.includes(0, (PARTS / 2) * samples)) return 0;
  const means = Array.from(
    { length: PARTS },
    (_, part) =>
      waiting.slice(part * samples, (part + 1) * samples).reduce((sum, each) => sum + each, 0) / samples,
  );
  const growth = means.at(-1)! - means[0]!;
  const isLongest = means.at(-1)! > Math.max(...means.slice(0, -1));
  return isLongest && growth >= GROWTH_MIN ? growth / ((PARTS - 1) * samples) : 0;
}
