/**
 * Attributes the differences from the baseline to faults. Each fault is observed until the next one. Faults
 * form one episode if they overlap, or if the effects of one still last when the next begins.
 */

import type { Nanos } from "../../sim/units.ts";
import {
  affectedNanos,
  hasNotRecovered,
  type Impact,
  isAffected,
  type Latencies,
  type Unserved,
} from "../result/impact.ts";
import type { FaultPeriodResult } from "../result/result.ts";
import { type Baseline, BEFORE_NANOS } from "./baseline.ts";
import { type LatencyCurve, slownessOf } from "./latency-curve.ts";
import type { Misses } from "./misses.ts";
import { type ActiveFault, type Observation, observe, type RunEvents } from "./observation.ts";
import { type ServedCurve, servedCurve } from "./served-curve.ts";
import type { Silence } from "./silences.ts";
import {
  type Attempt,
  completedWithin,
  firstAtOrAfter,
  type Interval,
  latenciesOf,
  lengthOf,
  overlaps,
  periodStats,
  type Timeline,
} from "./timeline.ts";

export interface Period
  extends ActiveFault,
    Pick<FaultPeriodResult, "fault" | "kind" | "struck" | "untouched"> {
  /** Whether the fault has a duration, so that only the end of the run can leave it without an end. */
  readonly isTemporary: boolean;
}

/** One operation of a run, compared with its baseline. */
export interface Compared {
  readonly own: Timeline;
  readonly attempts: readonly Attempt[];
  readonly baseline: Baseline;
  readonly silences: readonly Silence[];
  readonly missesIn: (seen: Observation) => Misses | undefined;
  readonly latencyIn: (seen: Observation) => LatencyCurve;
}

export type Attributed = Omit<FaultPeriodResult, "replication">;

/** Returns the impact of each fault on each operation. `periods` must be in time order. */
export function attribute(
  periods: readonly Period[],
  operations: readonly Compared[],
  events: RunEvents,
): Attributed[] {
  const { measured } = events;
  const impactsOf = (own: readonly Period[], untilNanos: Nanos): Impact[] =>
    operations.flatMap((each) => impactOf(each, own, events, untilNanos) ?? []);
  const results: Attributed[] = [];
  let longestRecoveryNanos = 0;
  let episode: Period[] = [];
  let alone: Impact[][] = [];
  let activeUntilNanos = 0;
  for (const [i, period] of periods.entries()) {
    const nextNanos = periods[i + 1]?.fromNanos ?? measured.untilNanos;
    episode.push(period);
    activeUntilNanos = Math.max(activeUntilNanos, period.untilNanos ?? (period.isTemporary ? Infinity : 0));
    const laterNanos = periods.find(({ fromNanos }) => fromNanos > period.fromNanos)?.fromNanos;
    alone.push(impactsOf([period], laterNanos ?? measured.untilNanos));
    const isLast = i === periods.length - 1;
    const isOverlapped = nextNanos < activeUntilNanos || nextNanos === period.fromNanos;
    if (!isLast && (isOverlapped || alone.at(-1)!.some(hasNotRecovered))) continue;

    let together = episode.length === 1 ? alone[0]! : impactsOf(episode, nextNanos);
    // An outage is expected while a fault lasts, so the end of the run may simply have come too soon.
    const isCutShort =
      episode.every(({ isTemporary }) => isTemporary) &&
      nextNanos - episode[0]!.fromNanos <= 2 * longestRecoveryNanos;
    if (isCutShort) together = together.map((each) => (hasNotRecovered(each) ? undetermined(each) : each));
    longestRecoveryNanos = Math.max(longestRecoveryNanos, ...together.map(affectedNanos));
    for (const [j, { isTemporary: _, onlySlows: __, ...own }] of episode.entries()) {
      results.push(
        episode.length === 1
          ? { ...own, operations: together }
          : {
              ...own,
              operations: alone[j]!,
              togetherFromNanos: episode[0]!.fromNanos,
              ...(j === 0 && { together }),
            },
      );
    }
    [episode, alone, activeUntilNanos] = [[], [], 0];
  }
  return results;
}

const undetermined = ({ stopped: _, ...impact }: Impact): Impact => ({
  ...impact,
  recovery: { kind: "untold" },
});

/** Returns the impact of some faults on one operation until `horizonNanos`, or undefined if it had no load. */
function impactOf(
  { own, attempts, baseline, silences, latencyIn, missesIn }: Compared,
  faults: readonly Period[],
  events: RunEvents,
  horizonNanos: Nanos,
): Impact | undefined {
  const { fromNanos } = faults[0]!;
  const seen = observe(attempts, baseline, events, faults, horizonNanos);
  const { faultUntilNanos } = seen;
  const hasOperations =
    seen.attempts.some(({ outcome }) => outcome !== "censored") ||
    completedWithin(baseline.timeline, seen.fromNanos, horizonNanos) > 0 ||
    silences.some((each) => overlaps(each, seen));
  if (!hasOperations && baseline.loadEndNanos <= fromNanos) return undefined;
  // Whatever differs from the baseline after a fault that touched nothing has another cause.
  const isHarmless = faults.every(({ untouched }) => untouched);
  const { slow, isUnchanged } = isHarmless ? { slow: undefined, isUnchanged: true } : latencyIn(seen);
  const unserved = isHarmless ? undefined : missesIn(seen);
  const served: Partial<ServedCurve> = isHarmless
    ? {}
    : servedCurve(own, silences, seen, unserved?.periods ?? [], slow !== undefined);
  const { losses = [], isStopped, deficit } = served;

  const outages = losses.filter(({ kind }) => kind === "outage");
  const [longest] = outages.toSorted((a, b) => lengthOf(b) - lengthOf(a));
  const lostUntilNanos = losses.findLast(({ kind }) => kind !== "failed")?.untilNanos ?? 0;
  const recoveredNanos = Math.max(fromNanos, lostUntilNanos, deficit?.untilNanos ?? 0);
  const isBack = !isStopped && lostUntilNanos <= horizonNanos && deficit?.goesOn !== true;
  const goesOn = !isBack || slow?.goesOn === true || unserved?.goesOn === true;
  const affectedUntilNanos = Math.max(recoveredNanos, slow?.untilNanos ?? 0, unserved?.untilNanos ?? 0);
  const hasEnd = !goesOn && (faultUntilNanos !== undefined || affectedUntilNanos > fromNanos);
  const endNanos = Math.min(
    horizonNanos,
    hasEnd ? Math.max(faultUntilNanos ?? 0, affectedUntilNanos) : horizonNanos,
  );
  const catchUpNanos = Math.max(faultUntilNanos ?? 0, lostUntilNanos) || endNanos;
  const beforeNanos = Math.max(events.measured.fromNanos, fromNanos - BEFORE_NANOS);
  const usual = baselineAround(baseline, seen.fromNanos, endNanos, events.measured);
  const latenciesBegun = (matches: (startNanos: Nanos) => boolean): Latencies => {
    const begin = firstAtOrAfter(own.atNanos, fromNanos);
    const completed = own.latenciesNanos.slice(begin, firstAtOrAfter(own.atNanos, horizonNanos));
    return latenciesOf(completed.filter((nanos, i) => matches(own.atNanos[begin + i]! - nanos)));
  };
  const impact: Impact = {
    operation: own.operation,
    before: beforeNanos < fromNanos ? periodStats(own, beforeNanos, fromNanos) : null,
    baseline: usual,
    during: periodStats(own, fromNanos, endNanos),
    ...(losses.length > 0 &&
      catchUpNanos < endNanos && { catchUp: periodStats(own, catchUpNanos, endNanos) }),
    after: endNanos < horizonNanos ? periodStats(own, endNanos, horizonNanos) : null,
    latencies: {
      during: latenciesBegun((start) => start < endNanos),
      after: endNanos < horizonNanos ? latenciesBegun((start) => start >= endNanos) : null,
    },
    recovery: !isBack
      ? { kind: "notRecovered" }
      : hasOperations
        ? { kind: "recovered", nanos: recoveredNanos - fromNanos }
        : { kind: "untold" },
    ...(isStopped && { stopped: true }),
    outageNanos: longest === undefined ? 0 : lengthOf(longest),
    ...(longest && { outageFromNanos: longest.fromNanos }),
    ...(losses.length > 0 && { losses }),
    slow: slow === undefined ? null : slownessOf(seen, fromNanos, slow, usual),
    ...(unserved && { unserved: unservedOf(unserved, baseline, fromNanos) }),
  };
  return isAffected(impact) ? impact : { ...impact, unchanged: isUnchanged };
}

/** The baseline's statistics cover at least a second and the 100 completions of a p99, if the run has them. */
function baselineAround({ timeline }: Baseline, fromNanos: Nanos, untilNanos: Nanos, measured: Interval) {
  const { atNanos } = timeline;
  const filledNanos = atNanos[firstAtOrAfter(atNanos, fromNanos) + 100] ?? Infinity;
  const endNanos = Math.min(measured.untilNanos, Math.max(untilNanos, fromNanos + BEFORE_NANOS, filledNanos));
  return periodStats(timeline, fromNanos, endNanos);
}

function unservedOf({ misses, untilNanos, goesOn }: Misses, baseline: Baseline, fromNanos: Nanos): Unserved {
  const count = (outcome: (typeof misses)[number]["outcome"]): number =>
    misses.filter((each) => each.outcome === outcome).length;
  const killed = count("killed");
  return {
    failed: count("failed"),
    unknown: count("unknown"),
    unanswered: count("pending") + killed,
    ...(killed > 0 && { killed }),
    usual: baseline.timeline.misses.filter(
      ({ outcome, startNanos }) =>
        outcome !== "pending" && fromNanos <= startNanos && startNanos <= untilNanos,
    ).length,
    nanos: untilNanos - fromNanos,
    goesOn,
  };
}
