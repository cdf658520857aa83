/**
 * Finds the periods in which operations were worse than the baseline. Each operation has a score, which is
 * negative on average if nothing is wrong, so a period is a stretch in which the sum of the scores rises (CUSUM).
 */

import { mean } from "../../sim/metrics/sum.ts";

/** Scores are in bits of surprise. Chance gives a rise of this size less than once in a million operations. */
export const EVIDENCE_BITS = 30;
/** The squared number of standard errors by which later operations must differ to show that an effect ceased. */
const CEASED_SQUARED_ERRORS = 10;

/** The indices of the first and last score of a stretch, and the sum of its scores. */
export interface Rise {
  readonly first: number;
  readonly last: number;
  readonly evidence: number;
}

/**
 * Returns the rises of at least `evidenceMin`. A rise ends at its peak once the sum has fallen by `fallMax`. None
 * spans the index `split`, which keeps noise from prolonging an effect beyond the end of its fault.
 */
export function risesOf(
  scores: readonly number[],
  evidenceMin: number,
  { split = 0, fallMax = evidenceMin }: { readonly split?: number; readonly fallMax?: number } = {},
): Rise[] {
  const rises: Rise[] = [];
  let [level, evidence, first, last] = [0, 0, 0, 0];
  for (let i = 0; i < scores.length; i++) {
    level += scores[i]!;
    if (level > evidence) [evidence, last] = [level, i];
    if (level > 0 && evidence - level <= fallMax && i + 1 !== split && i + 1 < scores.length) continue;
    if (evidence > 0 && evidence >= evidenceMin) rises.push({ first, last, evidence });
    [level, evidence, first] = [0, 0, i + 1];
  }
  return rises;
}

/** Returns the evidence that an effect needs. Bursts and stalls fake some, and the baseline's scores show how much. */
export const evidenceBeyond = (baselineScores: readonly number[]): number =>
  risesOf(baselineScores, EVIDENCE_BITS / 2).reduce(
    (most, { evidence }) => Math.max(most, 2 * evidence),
    EVIDENCE_BITS,
  );

/**
 * Whether the scores in `rest` are clearly lower than those of an effect. An effect that hits few operations needs
 * a long rest. `dispersion` scales the variance, for events that are more regular than random ones.
 */
export function differs(effect: readonly number[], rest: readonly number[], dispersion = 1): boolean {
  if (rest.length === 0 || effect.length === 0) return false;
  const average = mean(effect);
  const difference = average - mean(rest);
  const variance = dispersion * mean(effect.map((each) => (each - average) ** 2));
  const needed = CEASED_SQUARED_ERRORS * (variance / difference ** 2 + 1 / effect.length);
  return difference > 0 && rest.length >= needed;
}
