/**
 * Finds missing throughput. It is the only sign of a fault that removes closed-loop clients, or that leaves too
 * little capacity for an open loop.
 */

import { sum } from "../../sim/metrics/sum.ts";
import { type Nanos, SECOND } from "../../sim/units.ts";
import { CHANGE_MIN } from "../result/impact.ts";
import { STALL_LENGTHS } from "./latency-curve.ts";
import type { Observation, Symptom } from "./observation.ts";
import { differs, risesOf } from "./scan.ts";
import {
  begunWithin,
  firstAtOrAfter,
  type Interval,
  latencyOf,
  lengthOf,
  periodStats,
  type Timeline,
  without,
} from "./timeline.ts";

/** Random completions fall this far behind 90% of their rate less than once in 10^7 operations. */
const RANDOM_DEFICIT = 150;
const REGULAR_DEFICIT = 10;

/** Looks outside the `known` losses. `reduced` has the parts of the deficit that a slowdown does not explain. */
export function deficitIn(
  own: Timeline,
  seen: Observation,
  known: readonly Interval[],
): { readonly deficit: Symptom | undefined; readonly reduced: Interval[] } {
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
    // The last few completions may come in a bunch, which is no recovery.
    (scores.length - last <= REGULAR_DEFICIT ||
      !differs(scores.slice(first, last + 1), scores.slice(last + 1), Math.max(CHANGE_MIN, dispersion)));
  const activeNanos = (faultUntilNanos ?? untilNanos) - fromNanos;
  const reduced = rises
    .map((rise) => ({
      fromNanos: times[rise.first]!,
      untilNanos: goesOn && rise.last === last ? untilNanos : times[rise.last]!,
    }))
    .flatMap((period) => without(period, known))
    .filter((period) => {
      const [sent, usual] = [begunWithin(seen.attempts, period), begunWithin(baseline.attempts, period)];
      // The onset of a delay also postpones completions, but its backlog soon stops growing.
      if (sent.length >= normal * usual.length) return lengthOf(period) > 0.75 * activeNanos;
      // A slowdown removes no looping client, although each sends fewer of all its operations.
      if (events.hasLoops && seen.faults.every(({ onlySlows }) => onlySlows)) return false;
      // Clients that spend as much time in operations as in the baseline are slower, not gone.
      return sent.length > 0 && sum(sent.map(latencyOf)) < normal * sum(usual.map(latencyOf));
    });
  // Slower clients complete less. If the baseline drifts too, only the latency curve can tell whether the fault is the cause.
  if (reduced.length === 0 && baseline.driftsToNanos !== undefined) return { deficit: undefined, reduced };
  return { deficit: { untilNanos: times[last]!, goesOn }, reduced };
}
