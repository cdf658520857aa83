/** Finds the periods in which more operations failed or got no response than in the baseline. */

import { sum } from "../../sim/metrics/sum.ts";
import { log } from "../../sim/random/deterministic-math.ts";
import type { Nanos } from "../../sim/units.ts";
import { UNSERVED_MIN } from "../result/impact.ts";
import type { Baseline } from "./baseline.ts";
import type { Observation, Symptom } from "./observation.ts";
import { differs, EVIDENCE_BITS, evidenceBeyond, type Rise, risesOf } from "./scan.ts";
import { type Attempt, firstBegun, type Interval, isMiss } from "./timeline.ts";

export interface Misses extends Symptom {
  readonly misses: readonly Attempt[];
  readonly periods: readonly Interval[];
}

/** Returns a function that finds the misses in any period of the run. */
export function missFinder(baseline: Baseline): (seen: Observation) => Misses | undefined {
  const usualOutcomes = new Set(baseline.attempts.map(({ outcome }) => outcome));
  const evidenceMin = evidenceBeyond(
    baseline.attempts.some(isMiss) ? missScores(baseline.attempts, baseline) : [],
  );
  return (seen) => {
    const { attempts, split } = seen;
    if (!attempts.some(isMiss)) return undefined;
    // An outcome that the baseline never has needs no further evidence.
    const scores = missScores(attempts, baseline).map((score, i) =>
      isMiss(attempts[i]!) && !usualOutcomes.has(attempts[i]!.outcome) ? evidenceMin : score,
    );
    const rises = risesOf(scores, evidenceMin, { split });
    return rises.length === 0 ? undefined : missesOf(rises, seen);
  };
}

function missesOf(rises: readonly Rise[], seen: Observation): Misses {
  const { attempts, baseline, split, censoredFrom, fromNanos, untilNanos, faultUntilNanos } = seen;
  const flags = attempts.map((each) => Number(isMiss(each)));
  const end = rises.at(-1)!.last + 1;
  const misses = attempts.slice(0, end).filter(isMiss);
  const mayLast = misses.length > 1 && end > (faultUntilNanos === undefined ? 0 : split);
  const goesOn =
    mayLast &&
    baseline.loadEndNanos >= untilNanos &&
    !differs(flags.slice(rises[0]!.first, end), flags.slice(end, censoredFrom));
  const startOf = (i: number): Nanos => attempts[i]?.startNanos ?? untilNanos;
  const periods = rises.flatMap((rise) => {
    // A second scan, at half the rise's own density, separates a stray miss from the others.
    const own = flags.slice(rise.first, rise.last + 1);
    const drift = (sum(own) / own.length + baseline.normalAt(startOf(rise.first)).missed) / 2;
    const parts = risesOf(
      own.map((flag) => flag - drift),
      0,
      { fallMax: EVIDENCE_BITS / 3 },
    );
    return parts.map((part): Interval => {
      const [first, after] = [rise.first + part.first, rise.first + part.last + 1];
      const inside = flags.slice(first, after);
      // Misses only sample the period. It extends to the fault's start and end, unless successes show otherwise.
      const reaches = (others: readonly number[]): boolean =>
        sum(inside) >= UNSERVED_MIN && !differs(inside, others);
      const toStart = first < split && reaches(flags.slice(0, first));
      const isLast = goesOn && rise === rises.at(-1) && part === parts.at(-1);
      const toEnd = after <= split && reaches(flags.slice(after, Math.min(split, censoredFrom)));
      const reachedNanos = isLast ? untilNanos : toEnd ? (faultUntilNanos ?? untilNanos) : startOf(after);
      return {
        fromNanos: toStart ? Math.min(fromNanos, startOf(first)) : startOf(first),
        untilNanos: Math.min(reachedNanos, wantedUntil(attempts[after - 1]!, seen)),
      };
    });
  });
  return { untilNanos: Math.max(fromNanos, startOf(end - 1)), goesOn, misses, periods };
}

/** Returns the latest end of the loss period of an unsuccessful operation. The period excludes later time without known demand. */
function wantedUntil({ startNanos, endNanos }: Attempt, { baseline, unknownDemand }: Observation): Nanos {
  const nextNanos = baseline.attempts[firstBegun(baseline.attempts, startNanos + 1)]?.startNanos ?? endNanos;
  const unknown = unknownDemand.find(({ untilNanos }) => untilNanos > nextNanos);
  return Math.max(endNanos, nextNanos, Math.min(baseline.loadEndNanos, unknown?.fromNanos ?? Infinity));
}

/** Scores each outcome by the likelihood that misses have twice the odds that they have in the baseline. */
function missScores(attempts: readonly Attempt[], { normalAt }: Baseline): number[] {
  return attempts.map((attempt) => {
    const usual = Math.min(0.99, Math.max(0.001, normalAt(attempt.startNanos).missed));
    const raised = (2 * usual) / (1 + usual) + 0.01 * (1 - usual);
    return log(isMiss(attempt) ? raised / usual : (1 - raised) / (1 - usual)) / Math.LN2;
  });
}
