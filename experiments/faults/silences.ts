/**
 * Finds where the served fraction is zero: the gaps between successes that the baseline does not have. At a low
 * rate, most gaps are idle time between requests. served-curve.ts decides which of the others are outages.
 */

import { sum } from "../../sim/metrics/sum.ts";
import type { Nanos } from "../../sim/units.ts";
import { CHANGE_MIN, UNSERVED_MIN } from "../result/impact.ts";
import type { Baseline } from "./baseline.ts";
import { type Gap, type GapSubject, gapsOf } from "./gaps.ts";
import type { RunEvents } from "./observation.ts";
import {
  type Attempt,
  begunWithin,
  firstAtOrAfter,
  type Interval,
  isMiss,
  lastWithin,
  latencyOf,
  lengthOf,
  longestGap,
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

interface Subject extends GapSubject {
  readonly attempts: readonly Attempt[];
  /** The periods in which the workloads offered the operation. */
  readonly loaded: readonly Interval[];
}

/** The operations that waited or failed in a gap, and the part of the gap in which they did. */
interface Waits extends Interval {
  readonly waiting: readonly Attempt[];
  /** Excludes the time in which their own clients were paused. */
  readonly nanos: Nanos;
}

/** Returns the silences in the measured time, in time order. */
export function silencesOf(subject: Subject, events: RunEvents): Silence[] {
  const { baseline } = subject;
  const endless = baseline.attempts.filter(({ outcome }) => outcome === "pending").length;
  return gapsOf(subject, events).flatMap((gap) => {
    const { isBusy } = gap;
    const waits = waitsIn(gap, subject, endless);
    const causeNanos = causeOf(gap, waits, events);
    if (!isBusy && !isBlocked(gap, waits, causeNanos, baseline, events)) return [];
    const period = { fromNanos: startOf(gap, waits, causeNanos, subject), ...endOf(gap, waits, events) };
    return lengthOf(period) > 0
      ? { ...period, isBusy, waitedNanos: isBusy ? lengthOf(gap) : evidentWaitOf(waits) }
      : [];
  });
}

/** `endless` operations are pending at the end of the baseline too. */
function waitsIn(gap: Gap, { attempts, clientsPaused }: Subject, endless: number): Waits {
  // A quick success after failures shows that service had resumed, but not when.
  const begun = begunWithin(attempts, { fromNanos: gap.servedFromNanos, untilNanos: gap.untilNanos }).filter(
    (each) =>
      each.endNanos >= gap.fromNanos && (each.outcome !== "ok" || latencyOf(each) > 2 * gap.usualNanos),
  );
  // An operation that died with its caller does not wait, and neither does a restarted caller's ordinary one.
  const waits = (each: Attempt): boolean =>
    isMiss(each) ? each.outcome !== "killed" : latencyOf(each) > (1 + CHANGE_MIN) * gap.slowestNanos;
  const wanted = gap.isUnwanted ? begun.filter(waits) : begun;
  const waiting = gap.isLast && wanted.length <= endless ? [] : wanted;
  const period = {
    fromNanos: Math.max(gap.fromNanos, waiting[0]?.startNanos ?? gap.untilNanos),
    untilNanos: Math.min(
      gap.untilNanos,
      waiting.reduce((last, { endNanos }) => Math.max(last, endNanos), 0),
    ),
  };
  return { ...period, waiting, nanos: sum(without(period, clientsPaused).map(lengthOf)) };
}

/** Returns the start of the last fault before clients noticed the gap. */
function causeOf(gap: Gap, waits: Waits, { faultStartsNanos }: RunEvents): Nanos | undefined {
  const noticedNanos = Math.min(gap.untilNanos, waits.fromNanos + gap.usualNanos);
  const causes = faultStartsNanos.slice(
    firstAtOrAfter(faultStartsNanos, gap.earliestNanos),
    firstAtOrAfter(faultStartsNanos, noticedNanos + 1),
  );
  // If no caller is left to wait, the baseline shows when the first operations went missing.
  return causes.findLast((nanos) => nanos <= gap.missedNanos) ?? causes[0];
}

/** Whether the waits show that a gap was not idle time. */
function isBlocked(
  gap: Gap,
  { waiting, nanos, fromNanos }: Waits,
  causeNanos: Nanos | undefined,
  baseline: Baseline,
  { viewChangesNanos, faultEndsNanos, stallNanos }: RunEvents,
): boolean {
  const hasCause =
    (causeNanos ?? lastWithin(viewChangesNanos, gap.earliestNanos, gap.untilNanos)) !== undefined;
  if (!hasCause && !(gap.isLast && waiting.length > 1 && nanos > stallNanos)) return false;
  // One failure may be a partial one, and so may one operation that waits on while later ones succeed.
  const isReleased = waiting.some(
    ({ outcome, endNanos }) => outcome === "ok" && endNanos - gap.untilNanos < nanos,
  );
  if (!isReleased && Math.max(waiting.length, gap.expected - 1) < UNSERVED_MIN) return false;
  // If the gap is mostly idle time, a short wait at its end is only a slow operation.
  const isAfterFaults =
    (lastWithin(faultEndsNanos, causeNanos ?? Infinity, gap.untilNanos) ?? Infinity) < fromNanos &&
    lastWithin(viewChangesNanos, gap.earliestNanos, gap.untilNanos) === undefined &&
    !waiting.some(isMiss);
  if ((gap.isUnwanted || isAfterFaults) && nanos <= Math.min(stallNanos, lengthOf(gap) / 2)) return false;
  // The scheduler can stall a single operation, unless the end of a fault or a view change explains its wait.
  const isAlone = waiting.length === 1 && gap.expected < UNSERVED_MIN;
  const isExplained = [faultEndsNanos, viewChangesNanos].some(
    (times) => lastWithin(times, gap.earliestNanos, gap.untilNanos) !== undefined,
  );
  if (isAlone && !isExplained && nanos <= stallNanos) return false;
  // An overloaded system has long gaps with or without the fault.
  return nanos > 2 * gap.usualNanos && nanos > 2 * longestWaitIn(gap, baseline);
}

/** Clients see nothing between their operations, so the fault's start fills in that time, as far as there was demand. */
function startOf(
  gap: Gap,
  waits: Waits,
  causeNanos: Nanos | undefined,
  { loaded, unknownDemand }: Subject,
): Nanos {
  const downNanos = Math.max(gap.fromNanos, causeNanos ?? (gap.isBusy ? 0 : waits.fromNanos));
  if (gap.isUnwanted) return Math.max(downNanos, waits.fromNanos);
  const offered = loaded
    .flatMap((each) => without(each, unknownDemand))
    .find(({ untilNanos }) => untilNanos > downNanos);
  return Math.max(downNanos, Math.min(waits.fromNanos, offered?.fromNanos ?? 0));
}

/** Returns the end of a silence. If a fault ends between the last wait and the next success, the silence ends with that fault. */
function endOf(
  { untilNanos, loadEndNanos, isBusy, isLast }: Gap,
  waits: Waits,
  { faultEndsNanos }: RunEvents,
): Pick<Silence, "untilNanos" | "isOpen"> {
  const seenNanos = Math.max(isBusy ? Math.min(untilNanos, loadEndNanos) : 0, waits.untilNanos);
  const healedNanos = faultEndsNanos[firstAtOrAfter(faultEndsNanos, seenNanos)] ?? Infinity;
  const isHealed = healedNanos < untilNanos;
  if (isLast && (seenNanos >= untilNanos || (!isHealed && loadEndNanos >= untilNanos)))
    return { untilNanos, isOpen: true };
  return {
    untilNanos: Math.max(seenNanos, isHealed ? Math.min(healedNanos, loadEndNanos) : 0),
    isOpen: false,
  };
}

/** Unless several operations failed, the evidence is one operation's wait, which other ones may equal. */
function evidentWaitOf({ waiting, nanos }: Waits): Nanos {
  const served = waiting.filter(({ outcome }) => outcome === "ok");
  if (served.length === 0 || waiting.length - served.length >= UNSERVED_MIN) return nanos;
  return Math.min(
    nanos,
    served.reduce((most, each) => Math.max(most, latencyOf(each)), 0),
  );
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
