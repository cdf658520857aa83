/** Work that piles up where no client waits for it: every answer comes at once, and still the load is not carried. */

import { type Nanos, SECOND } from "../../sim/units.ts";
import type { PlacesSeries } from "../run/replication.ts";

/** The measured time is looked at in so many parts, whose means even out what chance does to single looks. */
const PARTS = 4;
/** Fewer more in the last part than in the first are a burst. */
const GROWTH_MIN = 10;

export interface Backlog {
  /** `threads of consumer Mail` */
  readonly place: string;
  readonly growthPerSecond: number;
}

/** Of the backlogs that were still growing at the end of the measured time, the one that grew fastest. */
export function growingBacklog(
  { intervalNanos, places }: PlacesSeries,
  warmupNanos: Nanos,
): Backlog | undefined {
  let worst: Backlog | undefined;
  for (const { name, background, waiting } of places) {
    if (background !== true) continue;
    const growthPerLook = growthOf(waiting.slice(Math.ceil(warmupNanos / intervalNanos)));
    const growthPerSecond = (growthPerLook * SECOND) / intervalNanos;
    if (growthPerSecond > (worst?.growthPerSecond ?? 0)) worst = { place: name, growthPerSecond };
  }
  return worst;
}

/** How many more wait from one look to the next; 0 where the queue ran empty in the second half, or has been longer than in the last part. */
function growthOf(waiting: readonly number[]): number {
  const looks = Math.floor(waiting.length / PARTS);
  if (looks === 0 || waiting.includes(0, (PARTS / 2) * looks)) return 0;
  const means = Array.from(
    { length: PARTS },
    (_, part) => waiting.slice(part * looks, (part + 1) * looks).reduce((sum, each) => sum + each, 0) / looks,
  );
  const growth = means.at(-1)! - means[0]!;
  const isLongest = means.at(-1)! > Math.max(...means.slice(0, -1));
  return isLongest && growth >= GROWTH_MIN ? growth / ((PARTS - 1) * looks) : 0;
}
