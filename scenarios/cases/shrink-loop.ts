/**
 * The generic shrinking loop: it tries simpler candidates and keeps each one that still fails in the same way
 * (delta debugging, Zeller and Hildebrandt, TSE 2002). The caller's passes generate the candidates.
 *
 * A failure that needs a rare message order disappears if a change shifts the random delays. Each candidate
 * is therefore also tried with other seeds: a few at first, and more once shrinking stalls.
 */

import type { Pass } from "./pass.ts";

export interface SmallerCase<Subject, Judged> {
  readonly case: Subject;
  readonly verdict: Judged;
  /** The number of runs used. */
  readonly attempts: number;
}

/** The additional seeds for a candidate that passes with its own seed. */
const SEEDS = [1, 2];
const MANY_SEEDS = Array.from({ length: 30 }, (_, i) => i + 1);
const HUNDREDS = Array.from({ length: 300 }, (_, i) => i + 1);

interface ShrinkLoopOptions<Subject, Judged> {
  readonly subject: Subject;
  readonly run: (subject: Subject) => Judged;
  readonly hasFailed: (verdict: Judged) => boolean;
  /** Ordered from coarsest to finest. */
  readonly passes: readonly Pass<Subject>[];
  /** The maximum number of runs. */
  readonly attempts: number;
  /** The additional seeds for each successive stage. By default the stages have 2, 30 and 300 seeds. */
  readonly seeds?: readonly (readonly number[])[];
  /** Rejects candidates whose failure would prove nothing. By default, all are accepted. */
  readonly isMeaningful?: (subject: Subject) => boolean;
  /** Limits the additional seeds of one candidate, given the best case so far. By default there is no limit. */
  readonly seedsMax?: (candidate: Subject, best: Subject, verdict: Judged) => number;
}

export function shrinkLoop<Subject extends { readonly seed: number }, Judged>({
  subject,
  run,
  hasFailed,
  passes,
  attempts,
  seeds: stages = [SEEDS, MANY_SEEDS, HUNDREDS],
  isMeaningful = () => true,
  seedsMax = () => Number.POSITIVE_INFINITY,
}: ShrinkLoopOptions<Subject, Judged>): SmallerCase<Subject, Judged> {
  let best = subject;
  let verdict = run(subject);
  let spent = 1;
  /** The seeds already tried with each candidate. Passes repeat, and runs are deterministic. */
  const tried = new Map([[keyOf(subject), new Set([subject.seed])]]);
  let seeds: readonly number[] = [];
  /** Makes the candidate the new best case if it still fails. */
  const accept = (candidate: Subject): boolean => {
    const key = keyOf(candidate);
    // Changing only the seed does not shrink a case.
    if (key === keyOf(best) || !isMeaningful(candidate)) return false;
    const triedSeeds = tried.get(key) ?? new Set();
    tried.set(key, triedSeeds);
    for (const seed of [candidate.seed, ...seeds.slice(0, seedsMax(candidate, best, verdict))]) {
      if (spent >= attempts) return false;
      if (triedSeeds.has(seed)) continue;
      triedSeeds.add(seed);
      const seeded = { ...candidate, seed };
      spent++;
      const found = run(seeded);
      if (!hasFailed(found)) continue;
      best = seeded;
      verdict = found;
      return true;
    }
    return false;
  };
  /** Runs every pass once, and returns whether the case shrank and attempts remain. */
  const go = (others: readonly number[]): boolean => {
    const before = best;
    seeds = others;
    for (const pass of passes) {
      const candidates = pass(best);
      let next = candidates.next(false);
      while (next.done !== true && spent < attempts) next = candidates.next(accept(next.value));
    }
    return best !== before && spent < attempts;
  };
  while (stages.some(go)) {}
  return { case: best, verdict, attempts: spent };
}

/**
 * Identifies a candidate, whatever its seed and the order of its fields. The order changes when a pass removes
 * a setting and the system's `repair` puts it back.
 */
const keyOf = (subject: object): string =>
  JSON.stringify({ ...subject, seed: undefined }, (_, value: unknown) =>
    typeof value === "object" && value !== null && !Array.isArray(value)
      ? Object.fromEntries(Object.entries(value).sort(([a], [b]) => (a < b ? -1 : 1)))
      : value,
  );
