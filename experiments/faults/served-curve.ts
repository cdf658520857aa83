/**
 * Measures the fraction of the demand that was served over time (docs/reference/results.md, "Two curves").
 *
 * Demand goes unserved when operations do not succeed, when they are blocked, or when clients send fewer than in
 * the baseline. The periods in which that happens are merged, and one formula gives the fraction in each.
 */

import { sum } from "../../sim/metrics/sum.ts";
import { log } from "../../sim/random/deterministic-math.ts";
import { type Nanos, SECOND } from "../../sim/units.ts";
import type { Baseline } from "./baseline.ts";
import { CHANGE_MIN, type Loss, UNSERVED_MIN } from "./impact.ts";
import { STALL_LENGTHS } from "./latency-curve.ts";
import type { Observation, Symptom } from "./observation.ts";
import { differs, EVIDENCE_BITS, risesOf } from "./scan.ts";
import type { Silence } from "./silences.ts";
import {
  type Attempt,
  begunWithin,
  firstAtOrAfter,
  firstBegun,
  type Interval,
  isMiss,
  latencyOf,
  lengthOf,
  merged,
  overlaps,
  periodStats,
  type Timeline,
  without,
} from "./timeline.ts";
import { blockedPeriods, isSlowdown } from "./waits.ts";

/** Random completions fall this far behind 90% of their rate less than once in 10^7 operations. */
const RANDOM_DEFICIT = 150;
const REGULAR_DEFICIT = 10;

export interface ServedCurve {
  /** The periods in which the fraction was below the baseline's, in time order. */
  readonly losses: readonly Loss[];
  /** Whether an outage lasted to the end of the run. */
  readonly isStopped: boolean;
  readonly unserved: (Symptom & { readonly misses: readonly Attempt[] }) | undefined;
  /** Less throughput for another reason than blocked or unsuccessful operations. */
  readonly deficit: Symptom | undefined;
}

/** `isSlow` says whether the latency curve found an effect, without which no operation was blocked. */
export function servedCurve(
  own: Timeline,
  all: readonly Silence[],
  seen: Observation,
  isSlow: boolean,
): ServedCurve {
  const silences = all.filter((each) => overlaps(each, seen) && !isSlowdown(each, seen));
  const { unserved, failing } = missesIn(seen);
  // An operation that never succeeds in the baseline has no demand to lose.
  if (seen.baseline.maxNanos === 0) return { losses: [], isStopped: false, unserved, deficit: undefined };
  const blocked = (isSlow ? blockedPeriods(seen) : []).filter(
    (each) => measure(each, seen).count >= UNSERVED_MIN,
  );
  const { deficit, reduced } = deficitIn(own, seen, merged([...silences, ...failing, ...blocked]));

  const periods = merged([...failing, ...blocked, ...reduced]);
  // While most operations are blocked or fail, the few others leave long gaps by chance.
  const chanceGaps = new Set(
    periods.flatMap((period) => {
      const rest = without(period, silences).map((each) => measure(each, seen));
      const demand = sum(rest.map((each) => each.demand));
      const bitsEach = -log(Math.max(1e-9, sum(rest.map(({ count }) => count)) / (demand || 1))) / Math.LN2;
      return silences.filter((each) => {
        const count = overlaps(each, period) ? Math.max(1, measure(each, seen).demand) : Infinity;
        return 2 * demand >= count && count * bitsEach < EVIDENCE_BITS;
      });
    }),
  );
  const outages = silences.filter((each) => !chanceGaps.has(each));
  const partial = periods
    .flatMap((period) => without(period, outages))
    // The operations that were in flight when an outage began belong to that outage.
    .filter(
      ({ untilNanos }) =>
        !outages.some(
          ({ fromNanos }) => fromNanos === untilNanos && fromNanos <= seen.fromNanos + seen.baseline.maxNanos,
        ),
    )
    .flatMap((period): Loss[] => {
      const { count, demand, missed } = measure(period, seen);
      const isBlocked = blocked.some((each) => overlaps(each, period));
      const kind =
        missed > 0 && (2 * missed >= count || !isBlocked) ? "failed" : isBlocked ? "blocked" : "reduced";
      return count > 0 ? [{ ...period, kind, share: count / demand, count: Math.round(count) }] : [];
    });
  const total = outages.map(({ fromNanos, untilNanos }): Loss => {
    const count = Math.round(measure({ fromNanos, untilNanos }, seen).demand);
    return { fromNanos, untilNanos, kind: "outage", share: 1, count };
  });
  return {
    losses: [...total, ...partial].sort((a, b) => a.fromNanos - b.fromNanos),
    isStopped: outages.some(({ isOpen }) => isOpen),
    unserved,
    deficit,
  };
}

/** Returns the demand in a period, how many of those operations were not served in it, and how many never were. */
function measure(
  { fromNanos, untilNanos }: Interval,
  { attempts, baseline, censoredFrom }: Observation,
): { readonly demand: number; readonly count: number; readonly missed: number } {
  const censoredNanos = attempts[censoredFrom]?.startNanos ?? Infinity;
  const isKnown = 2 * censoredNanos < fromNanos + untilNanos || censoredNanos >= untilNanos;
  const period = { fromNanos, untilNanos: isKnown ? untilNanos : censoredNanos };
  const own = begunWithin(attempts, period);
  const usual = begunWithin(baseline.attempts, period).length;
  const { p99Nanos, missed } = baseline.normalAt(fromNanos);
  const served = own.filter(
    (each) => !isMiss(each) && (each.endNanos < untilNanos || latencyOf(each) <= 2 * p99Nanos),
  ).length;
  // Blocked clients stop sending, so the baseline shows the demand if they sent clearly less.
  const sent = usual - own.length > 2 * Math.sqrt(2 * baseline.dispersion * usual) ? usual : own.length;
  const demand = sent * (1 - missed);
  return { demand, count: Math.max(0, demand - served), missed: own.filter(isMiss).length };
}

/** Finds the periods in which more operations failed or got no response than in the baseline. */
function missesIn(seen: Observation): Pick<ServedCurve, "unserved"> & { readonly failing: Interval[] } {
  const { attempts, baseline, split, censoredFrom, fromNanos, untilNanos, faultUntilNanos } = seen;
  if (!attempts.some(isMiss)) return { unserved: undefined, failing: [] };
  const usualOutcomes = new Set(baseline.attempts.map(({ outcome }) => outcome));
  const faked = risesOf(missScores(baseline.attempts, baseline), EVIDENCE_BITS);
  const evidenceMin = faked.reduce((most, { evidence }) => Math.max(most, 2 * evidence), EVIDENCE_BITS);
  // An outcome that the baseline never has needs no further evidence.
  const scores = missScores(attempts, baseline).map((score, i) =>
    isMiss(attempts[i]!) && !usualOutcomes.has(attempts[i]!.outcome) ? evidenceMin : score,
  );
  const rises = risesOf(scores, evidenceMin, { split });
  if (rises.length === 0) return { unserved: undefined, failing: [] };

  const flags = attempts.map((each) => Number(isMiss(each)));
  const end = rises.at(-1)!.last + 1;
  const misses = attempts.slice(0, end).filter(isMiss);
  const mayLast = misses.length > 1 && end > (faultUntilNanos === undefined ? 0 : split);
  const goesOn =
    mayLast &&
    baseline.loadEndNanos >= untilNanos &&
    !differs(flags.slice(0, end), flags.slice(end, censoredFrom));
  const startOf = (i: number): Nanos => attempts[i]?.startNanos ?? untilNanos;
  const failing = rises.flatMap((rise) => {
    // A second scan, at half the rise's own density, separates a stray miss from the others.
    const own = flags.slice(rise.first, rise.last + 1);
    const drift = (sum(own) / own.length + baseline.normalAt(startOf(rise.first)).missed) / 2;
    const parts = risesOf(
      own.map((flag) => flag - drift),
      0,
      { fallMax: REGULAR_DEFICIT },
    );
    return parts.map((part): Interval => {
      const [first, after] = [rise.first + part.first, rise.first + part.last + 1];
      const inside = flags.slice(first, after);
      // The misses are a sample of the period, so it extends to the fault's start and end unless it clearly does not.
      const reaches = (others: readonly number[]): boolean =>
        sum(inside) >= UNSERVED_MIN && !differs(inside, others);
      const toStart = first < split && reaches(flags.slice(0, first));
      const toEnd =
        after <= split ? reaches(flags.slice(after, Math.min(split, censoredFrom))) : goesOn && after === end;
      return {
        fromNanos: toStart ? Math.min(fromNanos, startOf(first)) : startOf(first),
        untilNanos: !toEnd ? startOf(after) : after <= split ? (faultUntilNanos ?? untilNanos) : untilNanos,
      };
    });
  });
  return { unserved: { untilNanos: Math.max(fromNanos, startOf(end - 1)), goesOn, misses }, failing };
}

/** Scores each outcome by the likelihood that misses have twice the odds that they have in the baseline. */
function missScores(attempts: readonly Attempt[], { normalAt }: Baseline): number[] {
  return attempts.map((attempt) => {
    const usual = Math.min(0.99, Math.max(0.001, normalAt(attempt.startNanos).missed));
    const raised = (2 * usual) / (1 + usual) + 0.01 * (1 - usual);
    return log(isMiss(attempt) ? raised / usual : (1 - raised) / (1 - usual)) / Math.LN2;
  });
}

/**
 * Finds missing throughput outside the `known` periods. It is the only sign of a fault that removes closed-loop
 * clients, or that leaves too little capacity for an open loop.
 */
function deficitIn(
  own: Timeline,
  seen: Observation,
  known: readonly Interval[],
): Pick<ServedCurve, "deficit"> & { readonly reduced: Interval[] } {
  const { baseline, fromNanos, untilNanos, faultUntilNanos, events } = seen;
  const { timeline, dispersion, samples } = baseline;
  const normal = 1 - CHANGE_MIN - 3 * Math.sqrt(dispersion / samples);
  const [times, scores]: [Nanos[], number[]] = [[], []];
  for (const part of without(seen, known)) {
    let done = firstAtOrAfter(own.atNanos, part.fromNanos);
    const end = firstAtOrAfter(timeline.atNanos, part.untilNanos);
    for (let i = firstAtOrAfter(timeline.atNanos, part.fromNanos); i < end; i++) {
      const before = done;
      while (own.atNanos[done]! <= timeline.atNanos[i]!) done++;
      times.push(timeline.atNanos[i]!);
      scores.push(normal - (done - before));
    }
  }
  // The operations in flight may complete at other times than the baseline's, for example in other batches.
  const { throughputPerSecond, p99Nanos } = periodStats(timeline, fromNanos, untilNanos);
  const inFlight = (throughputPerSecond * (2 * (p99Nanos ?? 0) + STALL_LENGTHS * events.stallNanos)) / SECOND;
  const split = firstAtOrAfter(times, faultUntilNanos ?? Infinity);
  const rises = risesOf(scores, REGULAR_DEFICIT + dispersion * RANDOM_DEFICIT + inFlight, { split });
  if (rises.length === 0) return { deficit: undefined, reduced: [] };

  const { first, last } = rises.at(-1)!;
  const goesOn =
    (faultUntilNanos === undefined || last >= split) &&
    baseline.loadEndNanos >= untilNanos &&
    !differs(scores.slice(first, last + 1), scores.slice(last + 1), Math.max(CHANGE_MIN, dispersion));
  const activeNanos = (faultUntilNanos ?? untilNanos) - fromNanos;
  const reduced = rises
    .map((rise) => ({
      fromNanos: times[rise.first]!,
      untilNanos: goesOn && rise.last === last ? untilNanos : times[rise.last]!,
    }))
    .flatMap((period) => without(period, known))
    .filter((period) => {
      const sent = begunWithin(seen.attempts, period).length;
      // The onset of a delay also postpones completions, but its backlog stops growing.
      if (sent >= normal * begunWithin(baseline.attempts, period).length)
        return lengthOf(period) > 0.75 * activeNanos;
      // Clients that spend as much time in served operations as in the baseline are slower, not gone.
      const served = seen.attempts.filter(
        (each) =>
          !known.some((other) => overlaps(other, { fromNanos: each.startNanos, untilNanos: each.endNanos })),
      );
      return busyNanosOf(served, period) < normal * busyNanosOf(baseline.attempts, period);
    });
  return { deficit: { untilNanos: times[last]!, goesOn }, reduced };
}

const busyNanosOf = (attempts: readonly Attempt[], { fromNanos, untilNanos }: Interval): Nanos =>
  attempts
    .slice(0, firstBegun(attempts, untilNanos))
    .reduce(
      (total, each) =>
        total +
        (isMiss(each)
          ? 0
          : Math.max(0, Math.min(untilNanos, each.endNanos) - Math.max(fromNanos, each.startNanos))),
      0,
    );
