/** Finds the unusually long gaps between an operation's successes, and what the baseline did in them. silences.ts judges them. */

import { LOG_OPERATIONS } from "../../models/system/run/operation-names.ts";
import { sum } from "../../sim/metrics/sum.ts";
import { sortedNanos } from "../../sim/structures/radix-sort.ts";
import type { Nanos } from "../../sim/units.ts";
import { UNSERVED_MIN } from "../result/impact.ts";
import { type Baseline, BEFORE_NANOS, SAMPLE_MIN } from "./baseline.ts";
import type { DownTimes } from "./callers.ts";
import type { RunEvents } from "./observation.ts";
import { EVIDENCE_BITS } from "./scan.ts";
import {
  completedIn,
  firstAtOrAfter,
  type Interval,
  lastWithin,
  lengthOf,
  longestGap,
  type Timeline,
  without,
} from "./timeline.ts";

export interface GapSubject extends DownTimes {
  readonly own: Timeline;
  readonly baseline: Baseline;
}

interface Standard {
  /** The baseline's longest wait without a success, apart from the rare ones that take 1% of all waiting. */
  readonly usualNanos: Nanos;
  /** The baseline's longest latency. */
  readonly slowestNanos: Nanos;
}

interface LongGap extends Interval, Standard {
  /**
   * Only the operations that began from this time on count as waiting, because a later one has overtaken the others.
   * Otherwise one lost request would turn every later gap into an outage.
   */
  readonly servedFromNanos: Nanos;
}

export interface Gap extends LongGap {
  /** The earliest time of a cause. Responses that were already on their way still arrive just after a fault has begun. */
  readonly earliestNanos: Nanos;
  /** The baseline's completions in the gap. */
  readonly expected: number;
  /** The time by which the baseline had completed `UNSERVED_MIN` operations in the gap. Infinite unless the gap is busy. */
  readonly missedNanos: Nanos;
  readonly loadEndNanos: Nanos;
  /** Whether it lasts to the end of the run. */
  readonly isLast: boolean;
  /** Whether it cannot be idle time, even if no operation waited in it. */
  readonly isBusy: boolean;
  /** Whether the callers may have been down for most of it. */
  readonly isUnwanted: boolean;
}

/** Returns the gaps that a fault may have caused, in time order. */
export const gapsOf = (subject: GapSubject, events: RunEvents): Gap[] =>
  longGapsOf(subject, events).flatMap((gap) => described(gap, subject, events) ?? []);

function longGapsOf(
  { own: { atNanos, latenciesNanos }, baseline, unknownDemand }: GapSubject,
  { measured, faultStartsNanos, faultEndsNanos, stallNanos }: RunEvents,
): LongGap[] {
  const { timeline } = baseline;
  // The standard for the gaps around the faults must not depend on how long the run continues after them.
  const nearUntilNanos = Math.max(
    Math.max(faultStartsNanos.at(-1) ?? 0, faultEndsNanos.at(-1) ?? 0) + BEFORE_NANOS,
    timeline.atNanos[firstAtOrAfter(timeline.atNanos, measured.fromNanos) + SAMPLE_MIN] ?? Infinity,
  );
  const [near, later] = [standardOf(baseline, nearUntilNanos), standardOf(baseline, Infinity)];
  const gaps: LongGap[] = [];
  let servedFromNanos = Number.NEGATIVE_INFINITY;
  for (let i = 0; i <= atNanos.length; i++) {
    if (i > 0) servedFromNanos = Math.max(servedFromNanos, atNanos[i - 1]! - latenciesNanos[i - 1]! + 1);
    const fromNanos = Math.max(measured.fromNanos, atNanos[i - 1] ?? 0);
    const untilNanos = Math.min(measured.untilNanos, atNanos[i] ?? measured.untilNanos);
    if (untilNanos <= (faultStartsNanos[0] ?? Infinity)) continue;
    const standard = fromNanos < nearUntilNanos ? near : later;
    // Long requests inflate the usual wait. If the baseline completes many in this period, its longest gap here is the limit.
    const isDense =
      untilNanos - fromNanos > stallNanos &&
      2 * completedIn(timeline, without({ fromNanos: fromNanos + 1, untilNanos }, unknownDemand)) >=
        SAMPLE_MIN;
    const usualNanos = Math.min(
      standard.usualNanos,
      isDense ? longestGap(timeline, fromNanos, untilNanos) : Infinity,
    );
    if (untilNanos - fromNanos > 2 * usualNanos)
      gaps.push({ ...standard, fromNanos, untilNanos, usualNanos, servedFromNanos });
  }
  return gaps;
}

function standardOf(
  { timeline: { atNanos, latenciesNanos }, attempts }: Baseline,
  untilNanos: Nanos,
): Standard {
  const begin = firstAtOrAfter(atNanos, attempts[0]?.startNanos ?? 0);
  const latencies = latenciesNanos.slice(begin, firstAtOrAfter(atNanos, untilNanos));
  const waits = latencies.map((nanos, i) =>
    Math.min(nanos, atNanos[begin + i]! - (atNanos[begin + i - 1] ?? -Infinity)),
  );
  let ignoredNanos = 0.01 * sum(waits);
  return {
    usualNanos: sortedNanos(waits).findLast((nanos) => (ignoredNanos -= nanos) < 0) ?? 0,
    slowestNanos: latencies.reduce((longest, each) => Math.max(longest, each), 0),
  };
}

/** Returns undefined for a background stall, and for idle time far from any fault. */
function described(
  gap: LongGap,
  { baseline, unknownDemand, enginesDown }: GapSubject,
  { measured, faultStartsNanos, faultEndsNanos, viewChangesNanos, stallNanos }: RunEvents,
): Gap | undefined {
  const [{ fromNanos, untilNanos }, { timeline }] = [gap, baseline];
  const has = (times: readonly Nanos[], sinceNanos: Nanos): boolean =>
    lastWithin(times, sinceNanos, untilNanos) !== undefined;
  const earliestNanos = fromNanos - gap.slowestNanos;
  const hasEvent = has(faultStartsNanos, earliestNanos) || has(viewChangesNanos, earliestNanos);
  const inside = { fromNanos: fromNanos + 1, untilNanos };
  const expected = completedIn(timeline, [inside]);
  const isOwnStall = (hasEvent || has(faultEndsNanos, fromNanos - stallNanos)) && expected > 0;
  if (lengthOf(gap) <= stallNanos && !isOwnStall) return undefined;

  const wanted = without(inside, unknownDemand);
  const isMostlyUnwanted = 2 * sum(wanted.map(lengthOf)) < lengthOf(gap);
  // The silence of callers that are gone does not show that the service is still down, once it has had a chance to recover.
  const mayBeBack = isMostlyUnwanted || has(faultEndsNanos, fromNanos);
  const wantedUntilNanos = Math.min(
    baseline.loadEndNanos,
    mayBeBack ? (wanted.at(-1)?.untilNanos ?? Infinity) : Infinity,
  );
  const busyUntilNanos = Math.min(untilNanos, wantedUntilNanos);
  const isFull =
    completedIn(timeline, wanted) >= EVIDENCE_BITS &&
    2 * longestGap(timeline, fromNanos, busyUntilNanos) < busyUntilNanos - fromNanos;
  const withoutEngines = without(inside, without(inside, enginesDown));
  const isBusy = isFull || completedIn(timeline, withoutEngines) >= UNSERVED_MIN;
  // Clients survive the engines, so the rest of a sparse gap may be idle time.
  const mayEndIdle = isBusy && !isFull && !LOG_OPERATIONS.includes(timeline.operation);
  const loadEndNanos = Math.min(wantedUntilNanos, mayEndIdle ? withoutEngines.at(-1)!.untilNanos : Infinity);
  const isLast = untilNanos === measured.untilNanos;
  if (!isBusy && !hasEvent && !isLast) return undefined;
  const missedNanos = isBusy
    ? timeline.atNanos[firstAtOrAfter(timeline.atNanos, wanted[0]!.fromNanos) + UNSERVED_MIN - 1]!
    : Infinity;
  const isUnwanted = !isBusy && isMostlyUnwanted;
  return { ...gap, earliestNanos, expected, missedNanos, loadEndNanos, isLast, isBusy, isUnwanted };
}
