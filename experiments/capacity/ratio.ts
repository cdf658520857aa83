/** The ratio between the capacities of two variants, with its confidence interval. */

import { type Estimate, estimate } from "../../sim/metrics/statistics.ts";
import { mean } from "../../sim/metrics/sum.ts";
import { exp, log } from "../../sim/random/deterministic-math.ts";
import type { CapacityVariant } from "./result.ts";

type Searched = Pick<CapacityVariant, "perSecond" | "searches" | "unsettled">;

/**
 * Returns a variant's capacity divided by the reference's, or undefined unless both have a steady-state capacity.
 *
 * Searches with the same seed share their random numbers, so the noise is estimated from the pairs' ratios, on a
 * logarithmic scale. The searches' resolution is added in full: it need not average out over seeds, because
 * searches without noise can all end on the same side of the true capacity.
 */
export function capacityRatio(
  variant: Searched,
  reference: Searched,
  precision: number,
): Estimate | undefined {
  const [own, base] = [variant, reference].map(({ perSecond, unsettled }) =>
    unsettled === undefined ? perSecond?.mean : undefined,
  );
  if (own === undefined || base === undefined) return undefined;
  const pairs = pairedCapacities(variant, reference);
  if (pairs.length < 2) return { mean: own / base, low: null, high: null };
  const noise = estimate(pairs.map((pair) => log(pair.own / pair.base)));
  // Each search is within half a step of its seed's capacity, so a ratio is within one step.
  const margin = exp(noise.high! - noise.mean) * (1 + precision);
  // `withoutOverload` lowers a capacity in coarse steps. The true value may be as high as the searches' own mean.
  const ownMax = Math.max(own, mean(pairs.map((pair) => pair.own)));
  const baseMax = Math.max(base, mean(pairs.map((pair) => pair.base)));
  return { mean: own / base, low: own / baseMax / margin, high: (ownMax / base) * margin };
}

/** Returns no pairs if a seed lacks either capacity, because the other seeds would understate the spread. */
function pairedCapacities(
  { searches }: Searched,
  { searches: others }: Searched,
): { readonly own: number; readonly base: number }[] {
  const isPaired =
    searches.length === others.length &&
    searches.every(
      ({ seed, kind }, i) => seed === others[i]!.seed && kind === "found" && others[i]!.kind === "found",
    );
  return isPaired
    ? searches.map(({ perSecond }, i) => ({ own: perSecond!, base: others[i]!.perSecond! }))
    : [];
}
