/**
 * Measures the fraction of the demand that was served over time (docs/reference/results.md, "Two curves").
 *
 * Demand goes unserved when operations do not succeed, when they are blocked, or when clients send fewer than in
 * the baseline. The periods in which that happens are merged, and one formula gives the fraction in each.
 */

import { sum } from "../../sim/metrics/sum.ts";
import { log } from "../../sim/random/deterministic-math.ts";
import type { Nanos } from "../../sim/units.ts";
import { CHANGE_MIN, type Loss, UNSERVED_MIN } from "../result/impact.ts";
import { isClearlyFewer, SAMPLE_MIN } from "./baseline.ts";
import { deficitIn } from "./deficits.ts";
import type { Misses } from "./misses.ts";
import type { Observation, Symptom } from "./observation.ts";
import { EVIDENCE_BITS } from "./scan.ts";
import type { Silence } from "./silences.ts";
import {
  begunWithin,
  type Interval,
  isMiss,
  latencyOf,
  lengthOf,
  merged,
  overlaps,
  type Timeline,
  without,
} from "./timeline.ts";
import { blockedPeriods, isSlowdown } from "./waits.ts";

export interface ServedCurve {
  /** The periods in which the fraction was below the baseline's, in time order. */
  readonly losses: readonly Loss[];
  /** Whether an outage lasted to the end of the run. */
  readonly isStopped: boolean;
  /** Less throughput for another reason than blocked or unsuccessful operations. */
  readonly deficit: Symptom | undefined;
}

interface Judged {
  readonly own: Timeline;
  readonly silences: readonly Silence[];
  readonly stuckFromNanos: Nanos;
}

/** `isSlow` says whether the latency curve found an effect, without which no operation was blocked. */
export function servedCurve(
  { own, silences: all, stuckFromNanos }: Judged,
  seen: Observation,
  failing: Misses["periods"],
  isSlow: boolean,
): ServedCurve {
  const silences = all.filter((each) => overlaps(each, seen) && !isSlowdown(each, seen));
  // An operation that never succeeds in the baseline has no demand to lose.
  if (seen.baseline.maxNanos === 0) return { losses: [], isStopped: false, deficit: undefined };
  const blocked = (isSlow ? blockedPeriods(seen) : []).filter(
    (each) => measure(each, seen).count >= UNSERVED_MIN,
  );
  const { deficit, reduced } = deficitIn(
    own,
    seen,
    merged([...silences, ...failing, ...blocked]),
    stuckFromNanos,
  );

  const periods = merged([...failing, ...blocked, ...reduced]);
  // The estimate of the arrivals' regularity depends on the run's length, so it must not decide whether a gap is an outage.
  const [asRandom, asRegular] = [withDispersion(seen, 1), withDispersion(seen, 0)];
  // While most operations are blocked or fail, the few others leave long gaps by chance.
  const chanceGaps = new Set(
    periods.flatMap((period) => {
      const isAnyServed = begunWithin(seen.all, period).some(
        ({ outcome, endNanos }) =>
          outcome === "ok" && seen.fromNanos <= endNanos && endNanos < period.untilNanos,
      );
      if (!isAnyServed) return [];
      const rest = without(period, silences).map((each) => measure(each, asRandom));
      const demand = sum(rest.map((each) => each.demand));
      const bitsEach = -log(Math.max(1e-9, sum(rest.map(({ count }) => count)) / (demand || 1))) / Math.LN2;
      return silences.filter((each) => {
        // A period that ends earlier cannot explain a gap that lasts to the end of the run.
        if (each.isOpen && period.untilNanos < Math.min(each.untilNanos, seen.untilNanos)) return false;
        // A gap that fills most of the period, or a busy one that fills 10%, is an outage to its clients, even if chance explains it.
        if (lengthOf(each) >= (each.isBusy ? CHANGE_MIN : 0.5) * lengthOf(period)) return false;
        const count = overlaps(each, period) ? Math.max(1, measure(each, asRandom).demand) : Infinity;
        // A gap with most of the period's losses is an outage too.
        if (2 * count >= SAMPLE_MIN && 2 * count > measure(period, asRandom).count) return false;
        return 2 * demand >= count && count * bitsEach < EVIDENCE_BITS;
      });
    }),
  );
  const outages = silences.filter((each) => !chanceGaps.has(each));
  const earlierEnds = seen.faults
    .flatMap(({ untilNanos }) =>
      untilNanos === null || untilNanos === seen.faultUntilNanos ? [] : { fromNanos: untilNanos, untilNanos },
    )
    .sort((a, b) => a.fromNanos - b.fromNanos);
  const partial = periods
    .flatMap((period) => without(period, outages))
    // The fraction changes when one of several faults ends.
    .flatMap((period) => without(period, earlierEnds))
    // The operations that were in flight when an outage began belong to that outage.
    .filter(
      ({ untilNanos }) =>
        !outages.some(
          ({ fromNanos }) => fromNanos === untilNanos && fromNanos <= seen.fromNanos + seen.baseline.maxNanos,
        ),
    )
    .flatMap((period): Loss[] => {
      const { count, demand, missed } = measure(period, seen);
      const isBlocked =
        2 * sum(without(period, merged(blocked)).map(lengthOf)) < lengthOf(period) &&
        seen.attempts.some(
          (each) => each.startNanos < period.untilNanos && each.endNanos >= period.untilNanos,
        );
      const kind = 2 * missed >= count ? "failed" : isBlocked ? "blocked" : "reduced";
      return count > 0 ? [{ ...period, kind, share: count / demand, count: Math.round(count) }] : [];
    });
  const total = outages.map(({ fromNanos, untilNanos }): Loss => {
    // It is no chance that a closed loop sends less during an outage.
    const count = Math.round(
      measure({ fromNanos, untilNanos }, seen.events.hasLoops ? asRegular : seen).demand,
    );
    return { fromNanos, untilNanos, kind: "outage", share: 1, count };
  });
  return {
    losses: [...total, ...partial].sort((a, b) => a.fromNanos - b.fromNanos),
    isStopped: outages.some(({ isOpen }) => isOpen),
    deficit,
  };
}

const withDispersion = (seen: Observation, dispersion: number): Observation => ({
  ...seen,
  baseline: { ...seen.baseline, dispersion },
});

/** Returns the demand in a period, how many of those operations were not served in it, and how many never were. */
function measure(
  period: Interval,
  { all, baseline, unknownDemand }: Observation,
): { readonly demand: number; readonly count: number; readonly missed: number } {
  const { fromNanos, untilNanos } = period;
  const own = begunWithin(all, period);
  const usual = sum(
    without(period, unknownDemand).map((each) => begunWithin(baseline.attempts, each).length),
  );
  const { p99Nanos, missed: normallyMissed } = baseline.normalAt(fromNanos);
  // An overloaded baseline fails more and more, so its fraction in this very period is the fairer one.
  const same = normallyMissed === 0 ? [] : begunWithin(baseline.attempts, period);
  const missed = same.length === 0 ? normallyMissed : same.filter(isMiss).length / same.length;
  const served = own.filter(
    (each) => !isMiss(each) && (each.endNanos < untilNanos || latencyOf(each) <= 2 * p99Nanos),
  ).length;
  // Blocked clients stop sending, so the baseline shows the demand if they sent clearly less.
  const sent = isClearlyFewer(own.length, usual, baseline) ? usual : own.length;
  const demand = sent * (1 - missed);
  return { demand, count: Math.max(0, demand - served), missed: own.filter(isMiss).length };
}
