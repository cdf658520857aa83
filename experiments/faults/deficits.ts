/**
 * Finds missing throughput. It is the only sign of a fault that removes closed-loop clients, or that leaves too
 * little capacity for an open loop.
 */

import { sum } from "../../sim/metrics/sum.ts";
import { type Nanos, SECOND } from "../../sim/units.ts";
import { CHANGE_MIN, UNSERVED_MIN } from "../result/impact.ts";
import { isClearlyFewer } from "./baseline.ts";
import { STALL_LENGTHS } from "./latency-curve.ts";
import type { Observation, Symptom } from "./observation.ts";
import { differs, type Rise, risesOf } from "./scan.ts";
import {
  begunWithin,
  completedIn,
  firstAtOrAfter,
  type Interval,
  latencyOf,
  lengthOf,
  merged,
  periodStats,
  type Timeline,
  without,
} from "./timeline.ts";

/** Random completions fall this far behind 90% of their rate less than once in 10^7 operations. */
const RANDOM_DEFICIT = 150;
const REGULAR_DEFICIT = 10;

/** Looks outside the periods that are known to be `lost`. `reduced` has the parts of the deficit that a slowdown does not explain. */
export function deficitIn(
  own: Timeline,
  seen: Observation,
  lost: readonly Interval[],
  stuckFromNanos: Nanos,
): { readonly deficit: Symptom | undefined; readonly reduced: Interval[] } {
  const { baseline, fromNanos, untilNanos, faultUntilNanos, events } = seen;
  const { timeline, dispersion, samples } = baseline;
  const known = merged([...lost, ...seen.unknownDemand]);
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
  const rises = risesOf(scores, REGULAR_DEFICIT + inFlight, {
    split,
    fallMax: REGULAR_DEFICIT + dispersion * RANDOM_DEFICIT + inFlight,
  }).filter((rise) => rise.evidence >= REGULAR_DEFICIT + chanceDeficitOf(rise, dispersion) + inFlight);
  const lasts = ({ first, last }: Rise): boolean =>
    (faultUntilNanos === undefined || last >= split) &&
    baseline.loadEndNanos >= untilNanos &&
    // The last few completions may come in a bunch, which is no recovery.
    (scores.length - last <= REGULAR_DEFICIT ||
      !differs(scores.slice(first, last + 1), scores.slice(last + 1), Math.max(CHANGE_MIN, dispersion)));
  const periods = merged([
    ...rises.map((rise) => ({
      fromNanos: times[rise.first]!,
      untilNanos: rise === rises.at(-1) && lasts(rise) ? untilNanos : times[rise.last]!,
    })),
    ...unrecoveredIn(own, seen, lost, stuckFromNanos),
  ]);
  if (periods.length === 0) return { deficit: undefined, reduced: [] };

  const goesOn = periods.at(-1)!.untilNanos === untilNanos;
  const activeNanos = (faultUntilNanos ?? untilNanos) - fromNanos;
  const reduced = periods
    .flatMap((period) => without(period, known))
    .filter((period) => {
      const [sent, usual] = [begunWithin(seen.attempts, period), begunWithin(baseline.attempts, period)];
      // The onset of a delay also postpones completions, but its backlog soon stops growing.
      if (sent.length >= normal * usual.length) return lengthOf(period) > 0.75 * activeNanos;
      // A slowdown removes no looping client, although each sends fewer of all its operations.
      if (events.hasLoops && seen.faults.every(({ onlySlows }) => onlySlows)) return false;
      // Clients that spend as much time in operations as in the baseline are slower, not gone.
      return (
        (sent.length > 0 || (goesOn && period.untilNanos === untilNanos)) &&
        sum(sent.map(latencyOf)) < normal * sum(usual.map(latencyOf))
      );
    });
  // Slower clients complete less. If the baseline drifts too, only the latency curve can tell whether the fault is the cause.
  if (reduced.length === 0 && baseline.driftsToNanos !== undefined) return { deficit: undefined, reduced };
  return { deficit: { untilNanos: periods.at(-1)!.untilNanos, goesOn }, reduced };
}

/** `RANDOM_DEFICIT` holds for a stretch of any length. Returns the deficit that is as unlikely in a short one. */
function chanceDeficitOf({ first, last }: Rise, dispersion: number): number {
  const allowed = Math.min(CHANGE_MIN * (last - first + 1), dispersion * RANDOM_DEFICIT);
  return 2 * Math.sqrt(dispersion * RANDOM_DEFICIT * allowed) - allowed;
}

/**
 * Returns the end of the run if throughput has not returned after a loss, or since clients got stuck. The harm is already
 * certain then, so it is the recovery that needs evidence.
 */
function unrecoveredIn(
  own: Timeline,
  seen: Observation,
  lost: readonly Interval[],
  stuckFromNanos: Nanos,
): Interval[] {
  const { baseline, untilNanos, unknownDemand, events } = seen;
  // A client stays stuck, so the fault that blocked it has not ended when the next one begins.
  const hasBlocked = seen.attempts.some(({ startNanos }) => startNanos === stuckFromNanos);
  if (Math.min(hasBlocked ? Infinity : untilNanos, baseline.loadEndNanos) < events.measured.untilNanos)
    return [];
  const last = lost.at(-1);
  const isStuck = stuckFromNanos < untilNanos;
  if (last === undefined && !isStuck) return [];
  const rest = { fromNanos: Math.max(seen.fromNanos, last?.untilNanos ?? stuckFromNanos), untilNanos };
  const countsFrom = (fromNanos: Nanos): [done: number, usual: number] => {
    const wanted = without({ fromNanos, untilNanos }, unknownDemand);
    return [completedIn(own, wanted), completedIn(baseline.timeline, wanted)];
  };
  const [done, usual] = countsFrom(rest.fromNanos);
  const [lateDone, lateUsual] = countsFrom(untilNanos - lengthOf(rest) / 2);
  const fractionMin = isStuck ? 1 - CHANGE_MIN : 0.5;
  if (done >= fractionMin * usual || lateDone > fractionMin * lateUsual) return [];
  // One or two isolated successes do not show a recovery.
  const isStray = done < UNSERVED_MIN && (isStuck || lengthOf(rest) < lengthOf(last!));
  return usual - done >= UNSERVED_MIN && (isStray || isClearlyFewer(done, usual, baseline)) ? [rest] : [];
}
