/** Estimates the rate at which a recording's traces arrived. */

import { mean, sum } from "../../sim/metrics/sum.ts";
import { ascending, quantile } from "./numbers.ts";

export interface Arrivals {
  readonly perSecond: number;
  /** The number of long gaps that were left out, such as those before a straggler or between two exports. */
  readonly pauses: number;
  /** Whether the traces are evenly spaced, as some load generators send them. */
  readonly isEven: boolean;
  /** Whether the gaps vary much more than those of Poisson arrivals. */
  readonly isBursty: boolean;
  /** Whether every part of the recording has about the same rate. */
  readonly isSteady: boolean;
  /** Whether most traces share their start with another, so that their order and overlap are unknown. */
  readonly isCoarse: boolean;
}

/** Fewer arrivals give a rate with a standard error of over 20%. */
export const RATE_TRACES_MIN = 20;
/** A pause is this many times as long as the 90th percentile of the gaps. Poisson arrivals never have one. */
const PAUSE_FACTOR = 10;
/** Traces that start within this many latencies of each other are a burst, which has no rate. */
const LATENCIES_MIN = 3;
/** The coefficient of variation of the gaps is 1 for Poisson arrivals. */
const EVEN_VARIATION_MAX = 0.3;
const BURSTY_VARIATION_MIN = 1.5;
const PARTS = 4;
const PART_GAPS_MIN = 50;
const STEADY_RATIO_MAX = 2;

/** `starts` are ascending, and `latencyNanos` is that of a fast request. Returns undefined if they show no rate. */
export function estimateArrivals(starts: readonly number[], latencyNanos: number): Arrivals | undefined {
  const all = starts.slice(1).map((start, i) => start - starts[i]!);
  const positive = ascending(all.filter((gap) => gap > 0));
  if (starts.length < RATE_TRACES_MIN || positive.length < 2) return undefined;
  const pauseNanos = PAUSE_FACTOR * quantile(positive, 0.9);
  // The pauses between bursts are part of the load.
  const gaps = [all.filter((gap) => gap <= pauseNanos), all].find(
    (kept) => sum(kept) / (1 + all.length - kept.length) > LATENCIES_MIN * latencyNanos,
  );
  if (gaps === undefined) return undefined;
  const meanGap = mean(gaps);
  const variation = Math.sqrt(mean(gaps.map((gap) => (gap / meanGap - 1) ** 2)));
  const size = Math.floor(gaps.length / PARTS);
  const parts = Array.from({ length: PARTS }, (_, i) => sum(gaps.slice(i * size, (i + 1) * size)));
  return {
    perSecond: 1e9 / meanGap,
    pauses: all.length - gaps.length,
    isEven: variation < EVEN_VARIATION_MAX,
    isBursty: size >= PART_GAPS_MIN && variation > BURSTY_VARIATION_MIN,
    isSteady: size < PART_GAPS_MIN || Math.max(...parts) <= STEADY_RATIO_MAX * Math.min(...parts),
    isCoarse: positive.length < all.length / 2,
  };
}
