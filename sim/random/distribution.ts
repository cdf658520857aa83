/** Distributions of delays, sizes and choices, as data. Sampling is in sim/random/sampling.ts. */

import type { Nanos } from "../units.ts";

/**
 * A probability distribution, as plain data. Parameters have the unit of the samples: nanoseconds for delays,
 * bytes for sizes.
 */
export type Distribution =
  | { readonly kind: "constant"; readonly value: number }
  | { readonly kind: "uniform"; readonly low: number; readonly high: number }
  /** `floor` is added to the exponential part; `mean` is the mean of that part. */
  | { readonly kind: "exponential"; readonly mean: number; readonly floor?: number }
  /** `sigma` is the standard deviation of the logarithm. `floor` is added to each sample. */
  | { readonly kind: "lognormal"; readonly median: number; readonly sigma: number; readonly floor?: number }
  /** Empirical quantiles: probabilities ascending from 0 to 1, values ascending; linear in between. */
  | {
      readonly kind: "quantiles";
      readonly probabilities: readonly number[];
      readonly values: readonly number[];
    }
  /** A weighted mixture, such as a common fast case and a rare slow one. */
  | {
      readonly kind: "mixture";
      readonly weights: readonly number[];
      readonly parts: readonly Distribution[];
    }
  /** Ranks from 0 to count - 1; rank r with a weight of (r + 1)^-exponent. */
  | { readonly kind: "zipf"; readonly count: number; readonly exponent: number };

/** Returns the distribution shifted by a constant. @internal */
export function shifted(delay: Distribution, nanos: Nanos): Distribution {
  switch (delay.kind) {
    case "constant":
      return { ...delay, value: delay.value + nanos };
    case "uniform":
      return { ...delay, low: delay.low + nanos, high: delay.high + nanos };
    case "exponential":
    case "lognormal":
      return { ...delay, floor: (delay.floor ?? 0) + nanos };
    case "quantiles":
      return { ...delay, values: delay.values.map((value) => value + nanos) };
    case "mixture":
      return { ...delay, parts: delay.parts.map((part) => shifted(part, nanos)) };
    case "zipf":
      throw new Error("a Zipf distribution cannot be used as a delay");
  }
}

/** Returns the upper bound of a distribution, or Infinity if it is unbounded. */
export function largest(distribution: Distribution): number {
  switch (distribution.kind) {
    case "constant":
      return distribution.value;
    case "uniform":
      return distribution.high;
    case "quantiles":
      return distribution.values.at(-1)!;
    case "mixture":
      return Math.max(...distribution.parts.map(largest));
    default:
      return Number.POSITIVE_INFINITY;
  }
}
