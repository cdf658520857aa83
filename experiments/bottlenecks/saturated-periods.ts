/** Stretches of a run in which a station or a place was full all the time. */

import { MILLISECOND, type Nanos } from "../../sim/units.ts";

/** At this utilisation something is full, and limits the system. */
export const LIMITING_SHARE = 0.9;
/** A queue that is full for less is a burst. */
const FULL_NANOS_MIN: Nanos = 20 * MILLISECOND;
const FULL_INTERVALS_MIN = 2;

/** A stretch in which something was full all the time. */
export interface Full {
  readonly fromNanos: Nanos;
  readonly untilNanos: Nanos;
  /** How many waited, added up over the intervals. */
  readonly waiting: number;
  readonly waitingMax: number;
}

/** The stretch of the measured time, full in every interval, in which most waited; undefined where there is none that counts. */
export function worstStretch(
  intervalNanos: Nanos,
  warmupNanos: Nanos,
  waiting: readonly number[],
  isFull: (interval: number) => boolean,
): Full | undefined {
  let worst: Full | undefined;
  let from = Math.ceil(warmupNanos / intervalNanos);
  for (let i = from; i <= waiting.length; i++) {
    if (i < waiting.length && isFull(i)) continue;
    const begin = from;
    from = i + 1;
    if (i - begin < FULL_INTERVALS_MIN) continue;
    const part = waiting.slice(begin, i);
    const full = {
      fromNanos: begin * intervalNanos,
      untilNanos: i * intervalNanos,
      waiting: part.reduce((sum, each) => sum + each, 0),
      waitingMax: Math.ceil(Math.max(0, ...part)),
    };
    if (lengthOf(full) < FULL_NANOS_MIN) continue;
    if (worst === undefined || isWorse(full, worst)) worst = full;
  }
  return worst;
}

const isWorse = (a: Full, b: Full): boolean =>
  a.waiting > b.waiting || (a.waiting === b.waiting && lengthOf(a) > lengthOf(b));

export const lengthOf = ({ fromNanos, untilNanos }: Pick<Full, "fromNanos" | "untilNanos">): Nanos =>
  untilNanos - fromNanos;

/** The values of the intervals that lie mostly in a stretch. */
export const within = (
  values: readonly number[],
  intervalNanos: Nanos,
  { fromNanos, untilNanos }: Full,
): number[] => values.slice(Math.round(fromNanos / intervalNanos), Math.round(untilNanos / intervalNanos));

export const meanOf = (values: readonly number[]): number =>
  values.reduce((sum, each) => sum + each, 0) / Math.max(1, values.length);
