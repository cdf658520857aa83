/**
 * Attributes changes in throughput and latency to faults. Each fault is compared with the time before it and
 * observed until the next fault. That comparison is fair only if nothing else changes, so:
 * - overlapping faults are evaluated together;
 * - periods disturbed by earlier faults are excluded from the baseline;
 * - a change of load is flagged.
 */

import { MILLISECOND, type Nanos } from "../../sim/units.ts";
import { activeWithin, type Demand, nextChange } from "../bottlenecks/demand.ts";
import type { FaultPeriodResult } from "../run/result.ts";
import {
  BASELINE_NANOS,
  type Completions,
  type FaultSpan,
  firstAtOrAfter,
  GROUP,
  type Impact,
  type Interval,
  impactOf,
} from "./impact.ts";
import { type Misses, unservedOf } from "./unserved.ts";

export type Period = Pick<FaultPeriodResult, "fault" | "kind" | "struck" | "fromNanos" | "untilNanos">;
type Attributed = Omit<FaultPeriodResult, "replication">;

/** The observations of one operation in a run. */
export interface OperationObservations {
  readonly completions: Completions;
  readonly misses: Misses;
  readonly demand: readonly Demand[];
}

/** An operation's observations, plus the effects of the faults processed so far. */
interface TrackedOperation extends OperationObservations {
  /** The intervals that no fault has disturbed, in time order. The last one extends to the end of the run. */
  undisturbed: Interval[];
  /**
   * Whether the previous fault's effects lasted to the end of its observation. If so, that degraded state is
   * the next fault's baseline.
   */
  isDisturbed: boolean;
}

interface Run {
  readonly operations: readonly TrackedOperation[];
  readonly measured: Interval;
}

/** Only this many faults are analysed. A run with thousands of faults repeats the same few. */
const IMPACTS_MAX = 100;
/**
 * Operations delayed by a fault complete after it, even if they are too few to count as a slowdown. Up to
 * this much time after a fault is therefore excluded from baselines.
 */
const AFTERMATH_NANOS_MAX: Nanos = 50 * MILLISECOND;
/** Smaller load changes are ignored, because they lie within the tolerance for normal throughput. */
const LOAD_CHANGE_SHARE = 0.05;

/** Returns the impact of each fault on each operation. `periods` must be in time order. */
export function attribute(
  periods: readonly Period[],
  observed: readonly OperationObservations[],
  measured: Interval,
): Attributed[] {
  const operations = observed.map((each) => ({ ...each, undisturbed: [measured], isDisturbed: false }));
  const run: Run = { operations, measured };
  const nextAfter = (atNanos: Nanos): Nanos =>
    periods.find(({ fromNanos }) => fromNanos > atNanos)?.fromNanos ?? measured.untilNanos;
  const results: Attributed[] = [];
  while (results.length < periods.length) {
    const first = results.length;
    const own = overlapping(run, periods, first);
    const horizonNanos = periods[first + own.length]?.fromNanos ?? measured.untilNanos;
    const together = first < IMPACTS_MAX ? impactsOf(run, own, horizonNanos) : [];
    if (own.length === 1) results.push({ ...own[0]!, operations: together });
    else
      for (const [i, period] of own.entries())
        results.push({
          ...period,
          operations: first + i < IMPACTS_MAX ? impactsOf(run, [period], nextAfter(period.fromNanos)) : [],
          togetherFromNanos: own[0]!.fromNanos,
          ...(i === 0 && { together }),
        });
    if (first >= IMPACTS_MAX) continue;
    for (const each of operations)
      noteDisturbance(each, spanOf(own), impactFor(each, together), horizonNanos);
  }
  return results;
}

/** Returns the fault at index `first` and the following faults that overlap with it or with its effects. */
function overlapping(run: Run, periods: readonly Period[], first: number): Period[] {
  const own = [periods[first]!];
  let lastsUntilNanos = own[0]!.untilNanos ?? 0;
  for (let i = first + 1; i < periods.length; i++) {
    const next = periods[i]!;
    const overlaps =
      next.fromNanos < lastsUntilNanos ||
      next.fromNanos === own.at(-1)!.fromNanos ||
      (i < IMPACTS_MAX && isUnsettled(run, own, next.fromNanos));
    if (!overlaps) break;
    own.push(next);
    lastsUntilNanos = Math.max(lastsUntilNanos, next.untilNanos ?? 0);
  }
  return own;
}

/**
 * Whether earlier faults leave no usable baseline for a fault at `atNanos`. That is the case if an operation
 * is still in an outage. It is also the case if a permanent fault is so recent that the baseline would mix
 * times with and without it. An older permanent fault is part of the baseline.
 */
function isUnsettled(run: Run, own: readonly Period[], atNanos: Nanos): boolean {
  const impacts = impactsOf(run, own, atNanos);
  const isStalled = run.operations.some((each) => {
    const outageNanos = impactFor(each, impacts)?.outageNanos ?? 0;
    if (outageNanos === 0 || nextChange(each.demand, own[0]!.fromNanos) < atNanos) return false;
    return completedWithin(each, atNanos - outageNanos + 1, atNanos) === 0;
  });
  if (isStalled) return true;
  const isRecent = own.some(
    ({ fromNanos, untilNanos }) =>
      untilNanos === null && fromNanos > run.measured.fromNanos && atNanos - fromNanos < BASELINE_NANOS,
  );
  return (
    isRecent && impacts.some(({ recovery, unserved }) => recovery.kind !== "recovered" || unserved?.goesOn)
  );
}

function spanOf(own: readonly Period[]): FaultSpan & { readonly lastNanos: Nanos } {
  const lastNanos = own.reduce((last, each) => Math.max(last, each.untilNanos ?? each.fromNanos), 0);
  const isEndless = own.some(({ untilNanos }) => untilNanos === null);
  return { fromNanos: own[0]!.fromNanos, untilNanos: isEndless ? undefined : lastNanos, lastNanos };
}

/** Returns the combined impact of some faults on each operation, observed until `nextNanos`. */
function impactsOf({ operations, measured }: Run, own: readonly Period[], nextNanos: Nanos): Impact[] {
  const span = spanOf(own);
  const { fromNanos } = span;
  const allDemand = operations.flatMap(({ demand }) => demand);
  return operations.flatMap((each): Impact[] => {
    const { completions, misses, demand } = each;
    // The operation had no load when the fault began.
    if (activeWithin(demand, fromNanos, fromNanos + 1).length === 0) return [];
    const horizonNanos = Math.min(nextNanos, nextChange(demand, fromNanos));
    const undisturbed = undisturbedBefore(each, fromNanos);
    const impact = impactOf(completions, span, measured.fromNanos, horizonNanos, undisturbed);
    const { before } = impact;
    if (before === null) return [impact];
    const unserved = unservedOf(misses, span, undisturbed.length > 0 ? undisturbed : [before], horizonNanos);
    // Operations share hosts, so a change in the load of other operations counts too.
    const loadChanged = [demand, allDemand].some((offered) =>
      changesWithin(offered, before.fromNanos, own.at(-1)!.fromNanos),
    );
    return [{ ...impact, ...(unserved && { unserved }), ...(loadChanged && { loadChanged }) }];
  });
}

/** Returns the undisturbed intervals before `atNanos` that had the same load. */
function undisturbedBefore(
  { undisturbed, isDisturbed, demand }: TrackedOperation,
  atNanos: Nanos,
): Interval[] {
  if (isDisturbed) return [];
  const sinceNanos = changesOf(demand).reduce(
    (last, each) => (each <= atNanos - BASELINE_NANOS ? Math.max(last, each) : last),
    0,
  );
  return within(undisturbed, sinceNanos, atNanos);
}

function noteDisturbance(
  operation: TrackedOperation,
  { fromNanos, untilNanos, lastNanos }: ReturnType<typeof spanOf>,
  impact: Impact | undefined,
  horizonNanos: Nanos,
): void {
  const { slow, unserved, recovery } = impact ?? {};
  const slowUntilNanos = fromNanos + (slow?.nanos ?? 0);
  operation.isDisturbed =
    recovery?.kind === "notRecovered" ||
    unserved?.goesOn === true ||
    (slowUntilNanos > fromNanos && completedWithin(operation, slowUntilNanos, horizonNanos) < GROUP);
  const affectedUntilNanos = Math.max(lastNanos, slowUntilNanos, fromNanos + (unserved?.nanos ?? 0));
  const undisturbedFromNanos =
    affectedUntilNanos + Math.min(AFTERMATH_NANOS_MAX, affectedUntilNanos - fromNanos);
  operation.undisturbed = [
    // A permanent fault changes the system, so earlier intervals are no longer a valid baseline.
    ...(untilNanos === undefined ? [] : within(operation.undisturbed, 0, fromNanos)),
    ...within(operation.undisturbed, undisturbedFromNanos, Number.POSITIVE_INFINITY),
  ];
}

/** Whether the load at any time in (from, until] differs from the load at `fromNanos`. */
function changesWithin(demand: readonly Demand[], fromNanos: Nanos, untilNanos: Nanos): boolean {
  const first = loadAt(demand, fromNanos);
  return changesOf(demand).some((atNanos) => {
    if (atNanos <= fromNanos || atNanos > untilNanos) return false;
    const { perSecond, closedLoops } = loadAt(demand, atNanos);
    return (
      closedLoops !== first.closedLoops ||
      Math.abs(perSecond - first.perSecond) > LOAD_CHANGE_SHARE * first.perSecond
    );
  });
}

function loadAt(demand: readonly Demand[], atNanos: Nanos): { perSecond: number; closedLoops: number } {
  const active = demand.filter(({ fromNanos, untilNanos }) => fromNanos <= atNanos && atNanos < untilNanos);
  return {
    perSecond: active.reduce((sum, { perSecond = 0 }) => sum + perSecond, 0),
    closedLoops: active.filter(({ perSecond }) => perSecond === undefined).length,
  };
}

const changesOf = (demand: readonly Demand[]): Nanos[] =>
  demand.flatMap(({ fromNanos, untilNanos }) => [fromNanos, untilNanos]);

const within = (intervals: readonly Interval[], fromNanos: Nanos, untilNanos: Nanos): Interval[] =>
  intervals
    .map((each) => ({
      fromNanos: Math.max(each.fromNanos, fromNanos),
      untilNanos: Math.min(each.untilNanos, untilNanos),
    }))
    .filter((each) => each.fromNanos < each.untilNanos);

const impactFor = ({ completions }: OperationObservations, impacts: readonly Impact[]): Impact | undefined =>
  impacts.find(({ operation }) => operation === completions.operation);

const completedWithin = (
  { completions: { atNanos } }: OperationObservations,
  fromNanos: Nanos,
  untilNanos: Nanos,
): number => firstAtOrAfter(atNanos, untilNanos) - firstAtOrAfter(atNanos, fromNanos);
