/**
 * Which fault is charged with what. A fault is held against the time before it and looked at until the next one. That is fair only where nothing
 * else differs: faults that overlap are judged together, what earlier ones disturbed is not taken for usual, and a change of load is noted.
 */

import { MILLISECOND, type Nanos } from "../../sim/units.ts";
import { activeWithin, type Demand, nextChange } from "../bottlenecks/demand.ts";
import type { FaultPeriodResult } from "../run/result.ts";
import {
  BEFORE_NANOS,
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

/** What a run has shown of one operation. */
export interface Observed {
  readonly completions: Completions;
  readonly misses: Misses;
  readonly demand: readonly Demand[];
}

/** An operation as the faults so far have left it. */
interface Followed extends Observed {
  /** The times that no fault has disturbed, ascending; the last has no end yet. */
  calm: Interval[];
  /** The last fault was still felt when it was last looked at: that state is what the next has to be held against. */
  isDisturbed: boolean;
}

interface Run {
  readonly operations: readonly Followed[];
  readonly measured: Interval;
}

/** Faults that come by the thousand are alike; what the first ones did says it. */
const IMPACTS_MAX = 100;
/** What had to wait for a fault completes after it, even where that is too little to be told as slowness. */
const AFTERMATH_NANOS_MAX: Nanos = 50 * MILLISECOND;
/** A smaller change of load is well within what counts as normal throughput. */
const LOAD_CHANGE_SHARE = 0.05;

/** @param periods In the order of time. */
export function attribute(
  periods: readonly Period[],
  observed: readonly Observed[],
  measured: Interval,
): Attributed[] {
  const operations = observed.map((each) => ({ ...each, calm: [measured], isDisturbed: false }));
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

/** A fault and those that follow it before it is over. */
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
 * Whether faults that are over, or never will be, leave nothing to hold another against: an operation still stands still, or one without an end is
 * so recent that the time before the next is partly with it and partly without. Later, life with it is the normal state.
 */
function isUnsettled(run: Run, own: readonly Period[], atNanos: Nanos): boolean {
  const impacts = impactsOf(run, own, atNanos);
  const standsStill = run.operations.some((each) => {
    const outageNanos = impactFor(each, impacts)?.outageNanos ?? 0;
    if (outageNanos === 0 || nextChange(each.demand, own[0]!.fromNanos) < atNanos) return false;
    return completedWithin(each, atNanos - outageNanos + 1, atNanos) === 0;
  });
  if (standsStill) return true;
  const isRecent = own.some(
    ({ fromNanos, untilNanos }) =>
      untilNanos === null && fromNanos > run.measured.fromNanos && atNanos - fromNanos < BEFORE_NANOS,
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

/** What some faults did together to each operation, up to a moment. */
function impactsOf({ operations, measured }: Run, own: readonly Period[], nextNanos: Nanos): Impact[] {
  const span = spanOf(own);
  const { fromNanos } = span;
  const allDemand = operations.flatMap(({ demand }) => demand);
  return operations.flatMap((each): Impact[] => {
    const { completions, misses, demand } = each;
    // Nobody asked for it when the fault struck.
    if (activeWithin(demand, fromNanos, fromNanos + 1).length === 0) return [];
    const horizonNanos = Math.min(nextNanos, nextChange(demand, fromNanos));
    const calm = calmBefore(each, fromNanos);
    const impact = impactOf(completions, span, measured.fromNanos, horizonNanos, calm);
    const { before } = impact;
    if (before === null) return [impact];
    const unserved = unservedOf(misses, span, calm.length > 0 ? calm : [before], horizonNanos);
    // Operations share the machines, so the load of the others counts as well.
    const loadChanged = [demand, allDemand].some((asked) =>
      changesWithin(asked, before.fromNanos, own.at(-1)!.fromNanos),
    );
    return [{ ...impact, ...(unserved && { unserved }), ...(loadChanged && { loadChanged }) }];
  });
}

/** The undisturbed times before a moment that had its load. */
function calmBefore({ calm, isDisturbed, demand }: Followed, atNanos: Nanos): Interval[] {
  if (isDisturbed) return [];
  const sinceNanos = changesOf(demand).reduce(
    (last, each) => (each <= atNanos - BEFORE_NANOS ? Math.max(last, each) : last),
    0,
  );
  return within(calm, sinceNanos, atNanos);
}

function noteDisturbance(
  operation: Followed,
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
  const feltUntilNanos = Math.max(lastNanos, slowUntilNanos, fromNanos + (unserved?.nanos ?? 0));
  const calmNanos = feltUntilNanos + Math.min(AFTERMATH_NANOS_MAX, feltUntilNanos - fromNanos);
  operation.calm = [
    // After a fault without an end the system is another.
    ...(untilNanos === undefined ? [] : within(operation.calm, 0, fromNanos)),
    ...within(operation.calm, calmNanos, Number.POSITIVE_INFINITY),
  ];
}

/** Whether the load is another at some moment of (from, until] than at its beginning. */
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

const impactFor = ({ completions }: Observed, impacts: readonly Impact[]): Impact | undefined =>
  impacts.find(({ operation }) => operation === completions.operation);

const completedWithin = (
  { completions: { atNanos } }: Observed,
  fromNanos: Nanos,
  untilNanos: Nanos,
): number => firstAtOrAfter(atNanos, untilNanos) - firstAtOrAfter(atNanos, fromNanos);
