/**
 * Finds where the served fraction is zero: the gaps between successes that the baseline does not have. At a low
 * rate, most gaps are idle time between requests. served-curve.ts decides which of the others are outages.
 */

import { sum } from "../../sim/metrics/sum.ts";
import { sortedNanos } from "../../sim/structures/radix-sort.ts";
import type { Nanos } from "../../sim/units.ts";
import { UNSERVED_MIN } from "../result/impact.ts";
import type { Baseline } from "./baseline.ts";
import type { Observation, RunEvents } from "./observation.ts";
import { EVIDENCE_BITS } from "./scan.ts";
import {
  begunWithin,
  completedWithin,
  firstAtOrAfter,
  type Interval,
  isMiss,
  lastWithin,
  latencyOf,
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

interface Judged extends Pick<Observation, "attempts" | "baseline" | "unknownDemand"> {
  readonly own: Timeline;
}

/** Returns the silences in the measured time, in time order. */
export function silencesOf(
  { own: { atNanos, latenciesNanos }, attempts, baseline, unknownDemand }: Judged,
  { measured, faultStartsNanos, faultEndsNanos, viewChangesNanos, stallNanos }: RunEvents,
): Silence[] {
  const usualNanos = usualWaitOf(baseline);
  const endless = baseline.attempts.filter(({ outcome }) => outcome === "pending").length;
  const silences: Silence[] = [];
  // An operation counts as waiting only until a later one has succeeded. Otherwise one lost request would turn
  // every later gap into an outage.
  let servedFromNanos = Number.NEGATIVE_INFINITY;
  for (let i = 0; i <= atNanos.length; i++) {
    if (i > 0) servedFromNanos = Math.max(servedFromNanos, atNanos[i - 1]! - latenciesNanos[i - 1]! + 1);
    const gapFromNanos = Math.max(measured.fromNanos, atNanos[i - 1] ?? 0);
    const gapUntilNanos = Math.min(measured.untilNanos, atNanos[i] ?? measured.untilNanos);
    const lengthNanos = gapUntilNanos - gapFromNanos;
    if (lengthNanos <= 2 * usualNanos || gapUntilNanos <= (faultStartsNanos[0] ?? Infinity)) continue;

    // Responses that were already on their way still arrive just after a fault has begun.
    const earliestNanos = gapFromNanos - Math.max(usualNanos, baseline.maxNanos);
    const has = (times: readonly Nanos[], fromNanos: Nanos): boolean =>
      lastWithin(times, fromNanos, gapUntilNanos) !== undefined;
    const isLast = gapUntilNanos === measured.untilNanos;
    const hasEvent = has(faultStartsNanos, earliestNanos) || has(viewChangesNanos, earliestNanos);
    const gap = { fromNanos: gapFromNanos + 1, untilNanos: gapUntilNanos };
    const expected = sum(
      without(gap, unknownDemand).map((each) =>
        completedWithin(baseline.timeline, each.fromNanos, each.untilNanos),
      ),
    );
    const isUnwanted = without(gap, unknownDemand).length === 0;
    const isOwnStall =
      (hasEvent || has(faultEndsNanos, gapFromNanos - stallNanos)) &&
      completedWithin(baseline.timeline, gap.fromNanos, gap.untilNanos) > 0;
    if (lengthNanos <= stallNanos && !isOwnStall) continue;
    const busyUntilNanos = Math.min(gapUntilNanos, baseline.loadEndNanos);
    const isBusy =
      expected >= EVIDENCE_BITS &&
      2 * longestGap(baseline.timeline, gapFromNanos, busyUntilNanos) < busyUntilNanos - gapFromNanos;
    if (!isBusy && !hasEvent && !isLast) continue;

    // A quick success after failures shows that service had resumed, but not when.
    const begun = begunWithin(attempts, { fromNanos: servedFromNanos, untilNanos: gapUntilNanos }).filter(
      (each) => each.endNanos >= gapFromNanos && (each.outcome !== "ok" || latencyOf(each) > 2 * usualNanos),
    );
    // An operation that died with its caller does not wait.
    const wanted = isUnwanted ? begun.filter(({ outcome }) => outcome !== "killed") : begun;
    const waiting = isLast && wanted.length <= endless ? [] : wanted;
    const [first] = waiting;
    const waitedFromNanos = Math.max(gapFromNanos, first?.startNanos ?? gapUntilNanos);
    const lastEndNanos = waiting.reduce((last, { endNanos }) => Math.max(last, endNanos), 0);
    const waitedNanos = Math.max(0, Math.min(gapUntilNanos, lastEndNanos) - waitedFromNanos);
    const causeNanos = lastWithin(
      faultStartsNanos,
      earliestNanos,
      Math.min(gapUntilNanos, waitedFromNanos + usualNanos),
    );
    const hasCause = causeNanos !== undefined || has(viewChangesNanos, earliestNanos);
    // One failure may be a partial one, and so may one operation that waits on while later ones succeed.
    const isReleased = waiting.some(
      ({ outcome, endNanos }) => outcome === "ok" && endNanos - gapUntilNanos < waitedNanos,
    );
    const isBlocked =
      (hasCause || (isLast && waiting.length > 1 && waitedNanos > stallNanos)) &&
      (isReleased || Math.max(waiting.length, expected - 1) >= UNSERVED_MIN) &&
      waitedNanos > 2 * usualNanos;
    // An overloaded system has long gaps with or without the fault.
    if (!isBusy && (!isBlocked || waitedNanos <= 2 * longestWaitIn(gap, baseline))) continue;
    // If the gap is mostly idle time, a short wait at its end is only a slow operation.
    if (isUnwanted && waitedNanos <= Math.min(stallNanos, lengthNanos / 2)) continue;

    // Clients see nothing between their operations, so the fault's own start and end fill in those times.
    const fromNanos = isUnwanted
      ? waitedFromNanos
      : Math.max(gapFromNanos, causeNanos ?? (isBusy ? gapFromNanos : waitedFromNanos));
    const seenUntilNanos = Math.max(isBusy ? busyUntilNanos : 0, Math.min(gapUntilNanos, lastEndNanos));
    const healedNanos = faultEndsNanos[firstAtOrAfter(faultEndsNanos, seenUntilNanos)] ?? Infinity;
    const isHealed = healedNanos < gapUntilNanos;
    const isOpen =
      isLast &&
      (seenUntilNanos >= gapUntilNanos || (!isHealed && baseline.loadEndNanos >= measured.untilNanos));
    const untilNanos = isOpen ? gapUntilNanos : isHealed ? healedNanos : seenUntilNanos;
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
function usualWaitOf({ timeline: { atNanos, latenciesNanos }, attempts }: Baseline): Nanos {
  const begin = firstAtOrAfter(atNanos, attempts[0]?.startNanos ?? 0);
  const waits = latenciesNanos
    .map((nanos, i) => Math.min(nanos, atNanos[i]! - (atNanos[i - 1] ?? -Infinity)))
    .slice(begin);
  let ignoredNanos = 0.01 * sum(waits);
  return sortedNanos(waits).findLast((nanos) => (ignoredNanos -= nanos) < 0) ?? 0;
}
