/**
 * Finds the outages of an operation: the gaps between successful operations that its baseline does not have
 * (docs/reference/results.md). At a low rate, most gaps are idle time between requests.
 */

import { sortedNanos } from "../../sim/structures/radix-sort.ts";
import type { Nanos } from "../../sim/units.ts";
import type { Baseline } from "./baseline.ts";
import { completedWithin, firstAtOrAfter, type Interval, longestGap, type Timeline } from "./timeline.ts";

/** A gap is an outage if the baseline completes this many operations in it. Chance does that once in 10^9. */
const MISSED_COMPLETIONS_MIN = 30;
/** In an outage, clients wait at least this many times as long as they do in the baseline. */
const WAIT_RATIO = 2;
/** The longest waits are ignored as long as they make up less than this fraction of all waiting time. */
const RARE_WAITS = 0.01;
/** Fewer failures in a row may be part of a partial failure, unless the baseline serves more than this meanwhile. */
const FAILURES_MIN = 3;
/** A wait is an outage, not a slowdown, if it exceeds the latency of the next operation by this factor. */
const NEXT_LATENCY_RATIO = 1.5;

export interface Outage extends Interval {
  /** Whether the outage lasted to the end of the run. */
  readonly isOpen: boolean;
}

export interface RunEvents {
  readonly measured: Interval;
  /** The times at which faults began, in ascending order, like the other lists. */
  readonly faultStartsNanos: readonly Nanos[];
  readonly faultEndsNanos: readonly Nanos[];
  readonly viewChangesNanos: readonly Nanos[];
  /** The longest stall that hosts have occasionally even without faults. */
  readonly stallNanos: Nanos;
}

/** A period between two successful operations, or between one and an end of the run. */
interface Gap extends Interval {
  /** The part of the gap in which operations were waiting or failing, and their number. */
  readonly waited: Interval;
  readonly waiting: number;
  /** The number of operations that did not succeed, if the gap has no other evidence of an outage. */
  readonly onlyMissed: number | undefined;
  readonly isLast: boolean;
  /** The latency of the first operation that began after the gap, or else of the last one before it. */
  readonly nextLatencyNanos: () => Nanos;
}

/** Returns the outages in the measured time, in time order. */
export function outagesOf(own: Timeline, baseline: Baseline, events: RunEvents): Outage[] {
  const { measured, faultStartsNanos, faultEndsNanos, viewChangesNanos, stallNanos } = events;
  const firstFaultNanos = faultStartsNanos[0] ?? measured.untilNanos;
  const { usualNanos, hasEndless } = waitsOf(baseline, measured);
  const shortestNanos = WAIT_RATIO * usualNanos;
  const outages: Outage[] = [];
  forEachGap(own, measured, shortestNanos, (gap) => {
    const { waited, isLast } = gap;
    const waiting = isLast && hasEndless ? 0 : gap.waiting;
    if (gap.untilNanos <= firstFaultNanos) return;
    // Responses that were already on their way still arrive just after a fault has begun.
    const earliestNanos = gap.fromNanos - Math.max(usualNanos, baseline.maxNanos);
    const latestNanos = waiting > 0 ? waited.fromNanos + usualNanos : gap.untilNanos;
    const causeNanos = lastWithin(faultStartsNanos, earliestNanos, latestNanos);
    const hasCause =
      causeNanos !== undefined || lastWithin(viewChangesNanos, earliestNanos, gap.untilNanos) !== undefined;
    const isAtFaultEnd = lastWithin(faultEndsNanos, gap.fromNanos - stallNanos, gap.untilNanos) !== undefined;
    const lengthNanos = gap.untilNanos - gap.fromNanos;
    const expected = completedWithin(baseline.timeline, gap.fromNanos + 1, gap.untilNanos);
    const isOwnStall = (hasCause || isAtFaultEnd) && expected > 0;
    if (lengthNanos <= stallNanos && !isOwnStall) return;

    const busyUntilNanos = Math.min(gap.untilNanos, baseline.loadEndNanos);
    const isBaselineBusy =
      expected >= MISSED_COMPLETIONS_MIN &&
      2 * longestGap(baseline.timeline, gap.fromNanos, busyUntilNanos) < busyUntilNanos - gap.fromNanos;
    const waitedNanos = waiting === 0 ? 0 : waited.untilNanos - waited.fromNanos;
    const isBlocked =
      (hasCause || (isLast && waiting > 1 && waitedNanos > stallNanos)) &&
      ((gap.onlyMissed ?? FAILURES_MIN) >= FAILURES_MIN || expected > FAILURES_MIN) &&
      waitedNanos > shortestNanos &&
      waitedNanos > NEXT_LATENCY_RATIO * gap.nextLatencyNanos();
    if (!isBaselineBusy && !isBlocked) return;

    // Clients see nothing between their operations, so the fault's own start and end fill in those times.
    const seenFromNanos = isBaselineBusy ? gap.fromNanos : waited.fromNanos;
    const fromNanos = Math.max(gap.fromNanos, causeNanos ?? seenFromNanos);
    const seenUntilNanos = Math.max(isBaselineBusy ? busyUntilNanos : 0, waiting > 0 ? waited.untilNanos : 0);
    const healedNanos = faultEndsNanos[firstAtOrAfter(faultEndsNanos, seenUntilNanos)];
    const isHealed = healedNanos !== undefined && healedNanos < gap.untilNanos;
    const isOpen =
      isLast &&
      (seenUntilNanos >= gap.untilNanos || (!isHealed && baseline.loadEndNanos >= measured.untilNanos));
    const untilNanos = isOpen ? gap.untilNanos : isHealed ? healedNanos : seenUntilNanos;
    if (untilNanos > fromNanos) outages.push({ fromNanos, untilNanos, isOpen });
  });
  return outages;
}

/**
 * Returns the baseline's longest wait without a success, apart from rare stalls, and whether it has operations
 * that never end, such as a consumer's loop.
 */
function waitsOf(
  { timeline, loadEndNanos }: Baseline,
  measured: Interval,
): { readonly usualNanos: Nanos; readonly hasEndless: boolean } {
  let hasEndless = false;
  const waits: Nanos[] = [];
  forEachGap(timeline, measured, 0, ({ waited, waiting, isLast }) => {
    if (waiting === 0) return;
    if (isLast && loadEndNanos < measured.untilNanos) hasEndless = true;
    else waits.push(waited.untilNanos - waited.fromNanos);
  });
  let ignoredNanos = RARE_WAITS * waits.reduce((sum, each) => sum + each, 0);
  const usualNanos = sortedNanos(waits).findLast((nanos) => (ignoredNanos -= nanos) < 0);
  return { usualNanos: usualNanos ?? 0, hasEndless };
}

/** Returns the last of the ascending times that lies in [from, until]. */
function lastWithin(ascending: readonly Nanos[], fromNanos: Nanos, untilNanos: Nanos): Nanos | undefined {
  const last = ascending[firstAtOrAfter(ascending, untilNanos + 1) - 1];
  return last !== undefined && last >= fromNanos ? last : undefined;
}

/**
 * Visits the gaps that are longer than `shortestNanos`. An operation counts as waiting only until a later one
 * has succeeded. Otherwise one lost request would turn every later gap into an outage.
 */
function forEachGap(
  { atNanos, latenciesNanos, misses }: Timeline,
  measured: Interval,
  shortestNanos: Nanos,
  visit: (gap: Gap) => void,
): void {
  const startOf = (i: number): Nanos => atNanos[i]! - latenciesNanos[i]!;
  const starts = sortedNanos(atNanos.map((_, i) => startOf(i)));
  const missStarts = misses.map(({ startNanos }) => startNanos);
  let servedFromNanos = Number.NEGATIVE_INFINITY;
  /** The numbers of operations that began until `servedFromNanos`, and before the end of the gap. Both only grow. */
  let [first, begun] = [0, 0];
  for (let i = 0; i <= atNanos.length; i++) {
    if (i > 0) servedFromNanos = Math.max(servedFromNanos, startOf(i - 1));
    const fromNanos = Math.max(measured.fromNanos, atNanos[i - 1] ?? 0);
    const untilNanos = Math.min(measured.untilNanos, atNanos[i] ?? measured.untilNanos);
    if (untilNanos - fromNanos <= shortestNanos) continue;
    // The operations that succeed later wait until the gap ends.
    while (first < starts.length && starts[first]! < servedFromNanos + 1) first++;
    while (begun < starts.length && starts[begun]! < untilNanos) begun++;
    let waiting = Math.max(0, begun - first);
    let waitedFromNanos = waiting > 0 ? starts[first]! : untilNanos;
    let waitedUntilNanos = waiting > 0 ? untilNanos : fromNanos;
    const end = firstAtOrAfter(missStarts, untilNanos);
    let missed = 0;
    let missedUntilNanos = fromNanos;
    for (let j = firstAtOrAfter(missStarts, servedFromNanos); j < end; j++) {
      const { startNanos, endNanos } = misses[j]!;
      if (endNanos < fromNanos) continue;
      missed++;
      waitedFromNanos = Math.min(waitedFromNanos, startNanos);
      missedUntilNanos = Math.max(missedUntilNanos, Math.min(untilNanos, endNanos));
    }
    // A quick success after failures shows that service had resumed, but not when.
    const isFresh = missed > 0 && waiting === 1 && 2 * latenciesNanos[i]! < untilNanos - waitedFromNanos;
    waitedUntilNanos = isFresh ? missedUntilNanos : Math.max(waitedUntilNanos, missedUntilNanos);
    const onlyMissed = isFresh || waiting === 0 ? missed : undefined;
    waiting += missed;
    visit({
      fromNanos,
      untilNanos,
      waited: { fromNanos: Math.max(fromNanos, waitedFromNanos), untilNanos: waitedUntilNanos },
      waiting,
      onlyMissed,
      isLast: untilNanos === measured.untilNanos,
      nextLatencyNanos() {
        if (isFresh) return latenciesNanos[i]!;
        for (let j = i; j < atNanos.length; j++) if (startOf(j) >= untilNanos) return latenciesNanos[j]!;
        return latenciesNanos[i - 1] ?? 0;
      },
    });
  }
}
