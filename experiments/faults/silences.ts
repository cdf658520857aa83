/**
 * Finds where the served fraction is zero: the gaps between successes that the baseline does not have. At a low
 * rate, most gaps are idle time between requests. served-curve.ts decides which of the others are outages.
 */

import { sum } from "../../sim/metrics/sum.ts";
import { sortedNanos } from "../../sim/structures/radix-sort.ts";
import type { Nanos } from "../../sim/units.ts";
import { CHANGE_MIN, UNSERVED_MIN } from "../result/impact.ts";
import { type Baseline, BEFORE_NANOS, SAMPLE_MIN } from "./baseline.ts";
import type { DownTimes } from "./callers.ts";
import type { Observation, RunEvents } from "./observation.ts";
import { EVIDENCE_BITS } from "./scan.ts";
import {
  type Attempt,
  begunWithin,
  completedWithin,
  firstAtOrAfter,
  type Interval,
  isMiss,
  lastWithin,
  latencyOf,
  lengthOf,
  longestGap,
  type Timeline,
  without,
} from "./timeline.ts";

export interface Silence extends Interval {
  /** Whether it lasted to the end of the run. */
  readonly isOpen: boolean;
  /** Whether the baseline completes too many operations in it for it to be idle time. */
  readonly isBusy: boolean;
  /** The longest time that an operation waited in it. */
  readonly waitedNanos: Nanos;
}

interface Judged extends DownTimes, Pick<Observation, "attempts" | "baseline"> {
  readonly own: Timeline;
  /** The periods in which the workloads offered the operation. */
  readonly loaded: readonly Interval[];
}

/** Returns the silences in the measured time, in time order. */
export function silencesOf(
  { own: { atNanos, latenciesNanos }, attempts, baseline, unknownDemand, loaded, enginesDown }: Judged,
  { measured, faultStartsNanos, faultEndsNanos, viewChangesNanos, stallNanos }: RunEvents,
): Silence[] {
  // The standard for the gaps around the faults must not depend on how long the run continues after them.
  const { atNanos: usualEnds } = baseline.timeline;
  const nearUntilNanos = Math.max(
    Math.max(faultStartsNanos.at(-1) ?? 0, faultEndsNanos.at(-1) ?? 0) + BEFORE_NANOS,
    usualEnds[firstAtOrAfter(usualEnds, measured.fromNanos) + SAMPLE_MIN] ?? Infinity,
  );
  const [nearNanos, laterNanos] = [usualWaitOf(baseline, nearUntilNanos), usualWaitOf(baseline, Infinity)];
  const endless = baseline.attempts.filter(({ outcome }) => outcome === "pending").length;
  const expectedIn = (periods: readonly Interval[]): number =>
    sum(periods.map((each) => completedWithin(baseline.timeline, each.fromNanos, each.untilNanos)));
  const silences: Silence[] = [];
  // An operation counts as waiting only until a later one has succeeded. Otherwise one lost request would turn
  // every later gap into an outage.
  let servedFromNanos = Number.NEGATIVE_INFINITY;
  for (let i = 0; i <= atNanos.length; i++) {
    if (i > 0) servedFromNanos = Math.max(servedFromNanos, atNanos[i - 1]! - latenciesNanos[i - 1]! + 1);
    const gapFromNanos = Math.max(measured.fromNanos, atNanos[i - 1] ?? 0);
    const gapUntilNanos = Math.min(measured.untilNanos, atNanos[i] ?? measured.untilNanos);
    const lengthNanos = gapUntilNanos - gapFromNanos;
    const gap = { fromNanos: gapFromNanos + 1, untilNanos: gapUntilNanos };
    // Long requests wait long after an idle time, which excuses no gap while the baseline keeps completing them.
    const isDense = lengthNanos > stallNanos && 2 * expectedIn(without(gap, unknownDemand)) >= SAMPLE_MIN;
    const usualNanos = Math.min(
      gapFromNanos < nearUntilNanos ? nearNanos : laterNanos,
      isDense ? longestGap(baseline.timeline, gapFromNanos, gapUntilNanos) : Infinity,
    );
    if (lengthNanos <= 2 * usualNanos || gapUntilNanos <= (faultStartsNanos[0] ?? Infinity)) continue;

    // Responses that were already on their way still arrive just after a fault has begun.
    const earliestNanos = gapFromNanos - Math.max(usualNanos, baseline.maxNanos);
    const has = (times: readonly Nanos[], fromNanos: Nanos): boolean =>
      lastWithin(times, fromNanos, gapUntilNanos) !== undefined;
    const isLast = gapUntilNanos === measured.untilNanos;
    const hasEvent = has(faultStartsNanos, earliestNanos) || has(viewChangesNanos, earliestNanos);
    const known = without(gap, unknownDemand);
    const isOwnStall = (hasEvent || has(faultEndsNanos, gapFromNanos - stallNanos)) && expectedIn([gap]) > 0;
    if (lengthNanos <= stallNanos && !isOwnStall) continue;
    // After the end of a fault, the silence of callers that are gone does not show that the service is still down.
    const loadEndNanos = Math.min(
      baseline.loadEndNanos,
      has(faultEndsNanos, gapFromNanos) ? (known.at(-1)?.untilNanos ?? Infinity) : Infinity,
    );
    const busyUntilNanos = Math.min(gapUntilNanos, loadEndNanos);
    const isBusy =
      expectedIn(without(gap, without(gap, enginesDown))) >= UNSERVED_MIN ||
      (expectedIn(known) >= EVIDENCE_BITS &&
        2 * longestGap(baseline.timeline, gapFromNanos, busyUntilNanos) < busyUntilNanos - gapFromNanos);
    if (!isBusy && !hasEvent && !isLast) continue;
    const isUnwanted = !isBusy && 2 * sum(known.map(lengthOf)) < lengthNanos;

    // A quick success after failures shows that service had resumed, but not when.
    const begun = begunWithin(attempts, { fromNanos: servedFromNanos, untilNanos: gapUntilNanos }).filter(
      (each) => each.endNanos >= gapFromNanos && (each.outcome !== "ok" || latencyOf(each) > 2 * usualNanos),
    );
    // An operation that died with its caller does not wait, and neither does a restarted caller's ordinary one.
    const waits = (each: Attempt): boolean =>
      isMiss(each) ? each.outcome !== "killed" : latencyOf(each) > (1 + CHANGE_MIN) * baseline.maxNanos;
    const wanted = isUnwanted ? begun.filter(waits) : begun;
    const waiting = isLast && wanted.length <= endless ? [] : wanted;
    const [first] = waiting;
    const waitedFromNanos = Math.max(gapFromNanos, first?.startNanos ?? gapUntilNanos);
    const lastEndNanos = waiting.reduce((last, { endNanos }) => Math.max(last, endNanos), 0);
    const waitedNanos = Math.max(0, Math.min(gapUntilNanos, lastEndNanos) - waitedFromNanos);
    // If no caller is left to wait, the baseline shows when the first operations went missing.
    const wantedFromNanos = known[0]?.fromNanos ?? Infinity;
    const missedNanos = isBusy
      ? usualEnds[firstAtOrAfter(usualEnds, wantedFromNanos) + UNSERVED_MIN - 1]!
      : Infinity;
    const noticedNanos = Math.min(gapUntilNanos, waitedFromNanos + usualNanos);
    const causes = faultStartsNanos.slice(
      firstAtOrAfter(faultStartsNanos, earliestNanos),
      firstAtOrAfter(faultStartsNanos, noticedNanos + 1),
    );
    const causeNanos = causes.findLast((nanos) => nanos <= missedNanos) ?? causes[0];
    const hasCause = causeNanos !== undefined || has(viewChangesNanos, earliestNanos);
    // One failure may be a partial one, and so may one operation that waits on while later ones succeed.
    const isReleased = waiting.some(
      ({ outcome, endNanos }) => outcome === "ok" && endNanos - gapUntilNanos < waitedNanos,
    );
    const isBlocked =
      (hasCause || (isLast && waiting.length > 1 && waitedNanos > stallNanos)) &&
      (isReleased || Math.max(waiting.length, expectedIn([gap]) - 1) >= UNSERVED_MIN) &&
      waitedNanos > 2 * usualNanos;
    // An overknown system has long gaps with or without the fault.
    if (!isBusy && (!isBlocked || waitedNanos <= 2 * longestWaitIn(gap, baseline))) continue;
    // If the gap is mostly idle time, a short wait at its end is only a slow operation.
    if (isUnwanted && waitedNanos <= Math.min(stallNanos, lengthNanos / 2)) continue;

    // Clients see nothing between their operations, so the fault's own start and end fill in those times.
    const downNanos = Math.max(gapFromNanos, causeNanos ?? (isBusy ? gapFromNanos : waitedFromNanos));
    const [offered] = loaded
      .flatMap((each) => without(each, unknownDemand))
      .filter(({ untilNanos }) => untilNanos > downNanos);
    const fromNanos = isUnwanted
      ? waitedFromNanos
      : Math.max(downNanos, Math.min(waitedFromNanos, offered?.fromNanos ?? 0));
    const seenUntilNanos = Math.max(isBusy ? busyUntilNanos : 0, Math.min(gapUntilNanos, lastEndNanos));
    const healedNanos = faultEndsNanos[firstAtOrAfter(faultEndsNanos, seenUntilNanos)] ?? Infinity;
    const isHealed = healedNanos < gapUntilNanos;
    const isOpen =
      isLast && (seenUntilNanos >= gapUntilNanos || (!isHealed && loadEndNanos >= measured.untilNanos));
    const untilNanos = isOpen
      ? gapUntilNanos
      : Math.max(seenUntilNanos, isHealed ? Math.min(healedNanos, loadEndNanos) : 0);
    // Unless several operations failed, the evidence is one operation's wait, which other ones may equal.
    const served = waiting.filter(({ outcome }) => outcome === "ok");
    const isOneWait = !isBusy && served.length > 0 && waiting.length - served.length < UNSERVED_MIN;
    const longestNanos = served.reduce((most, each) => Math.max(most, latencyOf(each)), 0);
    if (untilNanos > fromNanos)
      silences.push({
        fromNanos,
        untilNanos,
        isOpen,
        isBusy,
        waitedNanos: isBusy ? lengthNanos : isOneWait ? Math.min(waitedNanos, longestNanos) : waitedNanos,
      });
  }
  return silences;
}

/** Returns the longest time in a period in which the baseline had no success, while one operation waited or several failed. */
function longestWaitIn(period: Interval, { timeline, attempts, maxNanos }: Baseline): Nanos {
  const open = begunWithin(attempts, { ...period, fromNanos: period.fromNanos - 2 * maxNanos }).filter(
    ({ endNanos }) => endNanos > period.fromNanos,
  );
  const misses = open.filter(({ outcome }) => outcome !== "ok");
  const failing =
    misses.length < UNSERVED_MIN
      ? []
      : [{ startNanos: misses[0]!.startNanos, endNanos: misses.at(-1)!.endNanos }];
  return [...open.filter((each) => !isMiss(each)), ...failing]
    .map(({ startNanos, endNanos }) =>
      longestGap(timeline, Math.max(startNanos, period.fromNanos), Math.min(endNanos, period.untilNanos)),
    )
    .reduce((longest, each) => Math.max(longest, each), 0);
}

/** Returns the baseline's longest wait without a success, apart from the rare ones that take 1% of all waiting. */
function usualWaitOf(
  { timeline: { atNanos, latenciesNanos }, attempts }: Baseline,
  untilNanos: Nanos,
): Nanos {
  const begin = firstAtOrAfter(atNanos, attempts[0]?.startNanos ?? 0);
  const waits = latenciesNanos
    .map((nanos, i) => Math.min(nanos, atNanos[i]! - (atNanos[i - 1] ?? -Infinity)))
    .slice(begin, firstAtOrAfter(atNanos, untilNanos));
  let ignoredNanos = 0.01 * sum(waits);
  return sortedNanos(waits).findLast((nanos) => (ignoredNanos -= nanos) < 0) ?? 0;
}
