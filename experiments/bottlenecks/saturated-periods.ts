/** Finds the periods of a run in which a station or a pool was continuously saturated. */

import { MILLISECOND, type Nanos } from "../../sim/units.ts";

/** The utilisation at which a station or pool counts as saturated. */
export const SATURATION = 0.9;
/** The utilisation from which a station or pool is reported as close to saturation. */
export const NEAR_SATURATION = 0.7;
/** A shorter period of saturation is only a burst. */
const SATURATED_NANOS_MIN: Nanos = 20 * MILLISECOND;
const SATURATED_INTERVALS_MIN = 2;

/** A period of continuous saturation. */
export interface SaturatedPeriod {
  readonly fromNanos: Nanos;
  readonly untilNanos: Nanos;
  /** The queue length, summed over the sampling intervals. */
  readonly waiting: number;
  readonly waitingMax: number;
}

/**
 * Returns the index of the first sample after the warm-up. The sampling interval grows with the warm-up, so a short measurement
 * after a long warm-up can have too few samples to show any saturation. The last samples of the warm-up then count too.
 */
export const firstMeasured = (intervalNanos: Nanos, warmupNanos: Nanos, samples: number): number =>
  Math.max(0, Math.min(Math.ceil(warmupNanos / intervalNanos), samples - SATURATED_INTERVALS_MIN));

/**
 * Returns the saturated period with the most queueing after the warm-up, or undefined if none is long enough.
 */
export function worstPeriod(
  intervalNanos: Nanos,
  warmupNanos: Nanos,
  waiting: readonly number[],
  isFull: (interval: number) => boolean,
): SaturatedPeriod | undefined {
  let worst: SaturatedPeriod | undefined;
  let from = firstMeasured(intervalNanos, warmupNanos, waiting.length);
  for (let i = from; i <= waiting.length; i++) {
    if (i < waiting.length && isFull(i)) continue;
    const begin = from;
    from = i + 1;
    if (i - begin < SATURATED_INTERVALS_MIN) continue;
    const part = waiting.slice(begin, i);
    const full = {
      fromNanos: begin * intervalNanos,
      untilNanos: i * intervalNanos,
      waiting: part.reduce((sum, each) => sum + each, 0),
      waitingMax: Math.ceil(Math.max(0, ...part)),
    };
    if (lengthOf(full) < SATURATED_NANOS_MIN) continue;
    if (worst === undefined || isWorse(full, worst)) worst = full;
  }
  return worst;
}

const isWorse = (a: SaturatedPeriod, b: SaturatedPeriod): boolean =>
  a.waiting > b.waiting || (a.waiting === b.waiting && lengthOf(a) > lengthOf(b));

export const lengthOf = ({
  fromNanos,
  untilNanos,
}: Pick<SaturatedPeriod, "fromNanos" | "untilNanos">): Nanos => untilNanos - fromNanos;

/** Returns the samples whose intervals lie mostly within the period. */
export const samplesWithin = (
  values: readonly number[],
  intervalNanos: Nanos,
  { fromNanos, untilNanos }: SaturatedPeriod,
): number[] => values.slice(Math.round(fromNanos / intervalNanos), Math.round(untilNanos / intervalNanos));
