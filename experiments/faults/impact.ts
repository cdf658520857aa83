/**
 * What faults did to a run, from the moments at which its operations completed: throughput and latency before, during and
 * after each fault, how long it took to recover, and the longest outage (docs/guides/scenarios.md, "What faults did").
 */

import { log } from "../../sim/random/deterministic-math.ts";
import { MILLISECOND, type Nanos, SECOND } from "../../sim/units.ts";

/** Completions of one operation in the order of time, parallel. Times count from the start of the warm-up. */
export interface Completions {
  readonly operation: string;
  readonly atNanos: readonly Nanos[];
  readonly latenciesNanos: readonly Nanos[];
  /** For up to so long the machines stall now and then without any fault. Absent: they do not. */
  readonly stallNanos?: Nanos;
  /** When views began to change: what is held up then is so for a reason. */
  readonly viewChangesNanos?: readonly Nanos[];
}

/** What completed in a stretch of time. */
export interface Stretch {
  readonly fromNanos: Nanos;
  readonly untilNanos: Nanos;
  readonly completed: number;
  readonly throughputPerSecond: number;
  /** null where nothing completed. */
  readonly p50Nanos: Nanos | null;
  readonly p99Nanos: Nanos | null;
  readonly maxNanos: Nanos | null;
}

/** All null where no operation counts. */
export interface Latencies {
  readonly p50Nanos: Nanos | null;
  readonly p99Nanos: Nanos | null;
  readonly maxNanos: Nanos | null;
}

/** Latencies by when operations were under way: what a fault holds up completes only after it. */
export interface ImpactLatencies {
  /** Of those that were under way at some moment of `during`, and completed in it or in `after`. */
  readonly during: Latencies;
  /** Of those that began and completed in `after`; null where there is no such time. */
  readonly after: Latencies | null;
}

export interface Impact {
  readonly operation: string;
  /** Up to a second before the fault, without the warm-up; null where that leaves nothing. */
  readonly before: Stretch | null;
  /** From the beginning of the fault to its end, or to the recovery where that is later or the fault has no end. */
  readonly during: Stretch;
  /** From there to the beginning of the next fault, or to the end of the run; null where that leaves nothing. */
  readonly after: Stretch | null;
  /** What reports show as latencies during and after the fault. Absent in results of earlier versions. */
  readonly latencies?: ImpactLatencies;
  readonly recovery: Recovery;
  /** How long nothing completed, where that was longer than usual; else 0. Absent in results of earlier versions, as `slow`. */
  readonly outageNanos?: Nanos;
  /** null: latencies stayed as they were, or there were too few before to tell. */
  readonly slow?: Slowness | null;
  /** Absent where no more failed or stayed without an answer than is usual, and in results of earlier versions. */
  readonly unserved?: Unserved;
  /** The load was another before the fault than with it, so what differs from `before` need not be the fault's doing. */
  readonly loadChanged?: true;
}

/** Operations that a fault left without success, whatever throughput and latencies did. */
export interface Unserved {
  readonly failed: number;
  readonly unknown: number;
  /** Still without an answer when the run ended, and long overdue. */
  readonly unanswered: number;
  /** Of those, the ones whose function a fault has killed. Absent where there are none, and in results of earlier versions. */
  readonly killed?: number;
  /** How many of all these the same time would have had without the fault. */
  readonly usual: number;
  /** From the beginning of the fault to that of the last of them; 0 if all were under way when it struck. */
  readonly nanos: Nanos;
  /** They had not ceased when the next fault began, the load changed or the run ended. */
  readonly goesOn: boolean;
}

/** What a fault did to latencies, whatever throughput did. */
export interface Slowness {
  /** From the beginning of the fault to the last completion of those that took longer than usual. */
  readonly nanos: Nanos;
  /** Of the completions in that time, those that took longer than usual. */
  readonly share: number;
  readonly p50Nanos: Nanos;
  readonly p99Nanos: Nanos;
  readonly maxNanos: Nanos;
  /** The 99th percentile before, without what an earlier fault had slowed down. Absent in results of earlier versions. */
  readonly usualP99Nanos?: Nanos;
}

export type Recovery =
  /** From the beginning of the fault; 0 when the throughput never fell. */
  | { readonly kind: "recovered"; readonly nanos: Nanos }
  /** Still below when the next fault began, or the run ended. */
  | { readonly kind: "notRecovered" }
  /** There was too little before the fault, or too little time after its end, to tell. */
  | { readonly kind: "untold" };

/** The level before a fault is that of so much time at most. */
export const BEFORE_NANOS: Nanos = SECOND;
/** An operation has recovered when this share of the level before is reached for good. */
const RECOVERED_SHARE = 0.9;
/** Throughput is judged over this much time, or more where that has fewer completions than a rate can be told from. */
const WINDOW_NANOS: Nanos = 100 * MILLISECOND;
const WINDOW_COMPLETIONS = 1_000;
/** So much of it at its end may be the beginning of a recovery. */
const BACK_TENTHS = 3;
/** What a tenth of a window counts for at most, in levels. */
const BURST_MOST = 1.5;
/** Longer than this, in p99s before the fault, is longer than usual; with fewer completions there is no p99. */
const SLOW_P99S = 1.5;
const USUAL_COMPLETIONS_MIN = 100;
/** Completions are looked at by so many; that many slow ones among them are none of chance. */
export const GROUP = 20;
const SLOW_IN_GROUP_MIN = 3;
/** After so much as usual, and so long, what is slow later is of another cause. */
const USUAL_GROUPS = 25;
const USUAL_NANOS: Nanos = 50 * MILLISECOND;
/** What a stall has held up is worked off in so many times its length, and all stalls together disturb less than this share of the time. */
const STALL_LENGTHS = 3;
const STALL_SHARE = 0.02;
/** An outage is longer than the longest gap before by this factor. */
const OUTAGE_GAPS = 2;
/** By so many standard deviations chance makes the level before too high, and one of many windows too low. */
const LEVEL_DEVIATIONS = 3;
const WINDOW_DEVIATIONS = 4.5;
/** Of n gaps between independent completions the longest has ln n mean gaps; so many more in one run of a thousand. */
const CHANCE_GAPS = 7;
/** How much counts vary is told from so many parts of the time before. */
const PARTS = 20;

/** A time without a completion. */
interface Gap {
  readonly fromNanos: Nanos;
  readonly lengthNanos: Nanos;
}

export interface FaultSpan {
  readonly fromNanos: Nanos;
  readonly untilNanos: Nanos | undefined;
  /** Of faults that are taken together: the last moment at which one of them began or ended. */
  readonly lastNanos?: Nanos;
}

export interface Interval {
  readonly fromNanos: Nanos;
  readonly untilNanos: Nanos;
}

/**
 * @param calm The times before it that no earlier fault disturbed, ascending; none: the time before it is taken as it was.
 * @param horizonNanos Until when the fault is looked at: the beginning of the next one or the end of the load.
 * @internal
 */
export function impactOf(
  completions: Completions,
  span: FaultSpan,
  warmupNanos: Nanos,
  horizonNanos: Nanos,
  calm: readonly Interval[] = [],
): Impact {
  const { fromNanos, untilNanos } = span;
  const beforeNanos = Math.max(warmupNanos, fromNanos - BEFORE_NANOS);
  const before = beforeNanos < fromNanos ? stretchOf(completions, beforeNanos, fromNanos) : null;
  const outage = outageOf(completions, before, span, horizonNanos);
  const recovery = recoveryOf(completions, before, span, horizonNanos, outage);
  const isFelt = recovery.kind === "recovered" && recovery.nanos > 0;
  const recoveredNanos = isFelt ? fromNanos + recovery.nanos : undefined;
  const endNanos =
    untilNanos === undefined ? (recoveredNanos ?? horizonNanos) : Math.max(untilNanos, recoveredNanos ?? 0);
  return {
    operation: completions.operation,
    before,
    during: stretchOf(completions, fromNanos, endNanos),
    after: endNanos < horizonNanos ? stretchOf(completions, endNanos, horizonNanos) : null,
    latencies: latenciesAround(completions, fromNanos, endNanos, horizonNanos),
    recovery,
    outageNanos: outage?.lengthNanos ?? 0,
    slow: slownessOf(
      completions,
      usualP99Of(completions, calm) ?? usualP99Of(completions, before === null ? [] : [before]),
      span,
      horizonNanos,
    ),
  };
}

/** What completes beyond the horizon is left out: the next fault may have held it up. */
function latenciesAround(
  { atNanos, latenciesNanos }: Completions,
  fromNanos: Nanos,
  endNanos: Nanos,
  horizonNanos: Nanos,
): ImpactLatencies {
  const during: Nanos[] = [];
  const after: Nanos[] = [];
  const end = firstAtOrAfter(atNanos, Math.max(endNanos, horizonNanos));
  for (let i = firstAtOrAfter(atNanos, fromNanos); i < end; i++) {
    const latencyNanos = latenciesNanos[i]!;
    (atNanos[i]! - latencyNanos < endNanos ? during : after).push(latencyNanos);
  }
  return { during: latenciesOf(during), after: endNanos < horizonNanos ? latenciesOf(after) : null };
}

function latenciesOf(latenciesNanos: readonly Nanos[]): Latencies {
  const ascending = Float64Array.from(latenciesNanos).sort();
  return {
    p50Nanos: percentile(ascending, 0.5),
    p99Nanos: percentile(ascending, 0.99),
    maxNanos: ascending.at(-1) ?? null,
  };
}

/** The longest gap after a fault, if it is longer than those before and than chance makes one. */
function outageOf(
  completions: Completions,
  before: Stretch | null,
  span: FaultSpan,
  horizonNanos: Nanos,
): Gap | undefined {
  if (before === null || before.completed === 0) return undefined;
  const usual = longestOutage(completions, before.fromNanos, before.untilNanos).lengthNanos;
  const { fromNanos } = span;
  const longest = longestOfFault(completions, span, horizonNanos);
  const meanNanos = (before.untilNanos - before.fromNanos) / before.completed;
  const gaps = CHANCE_GAPS + log(Math.max(1, (horizonNanos - fromNanos) / meanNanos));
  const chanceNanos = dispersionOf(completions, before) * gaps * meanNanos;
  return longest.lengthNanos > Math.max(OUTAGE_GAPS * usual, chanceNanos) ? longest : undefined;
}

/** A gap that a stall can make is the fault's only where that begins or ends, or a view changes. */
function longestOfFault(
  completions: Completions,
  { fromNanos, lastNanos = fromNanos, untilNanos = lastNanos }: FaultSpan,
  horizonNanos: Nanos,
): Gap {
  const { stallNanos = 0, viewChangesNanos = [] } = completions;
  const longest = longestOutage(completions, fromNanos, horizonNanos);
  if (longest.lengthNanos > stallNanos) return longest;
  return [fromNanos, lastNanos, untilNanos, ...viewChangesNanos.filter((each) => each > fromNanos)]
    .map((edge) =>
      longestOutage(completions, edge, Math.min(horizonNanos, edge + STALL_LENGTHS * stallNanos)),
    )
    .reduce((most, each) => (each.lengthNanos > most.lengthNanos ? each : most));
}

/**
 * The variance of counts of completions over their mean: 0 if they are regular, 1 if they are independent, more if they come in bursts. Below 1
 * it is doubled, as so few counts may show half of it.
 */
function dispersionOf({ atNanos }: Completions, { fromNanos, untilNanos, completed }: Stretch): number {
  const upTo = (part: number) =>
    firstAtOrAfter(atNanos, fromNanos + ((untilNanos - fromNanos) * part) / PARTS);
  const mean = completed / PARTS;
  let squares = 0;
  for (let part = 0; part < PARTS; part++) squares += (upTo(part + 1) - upTo(part) - mean) ** 2;
  const dispersion = squares / (PARTS - 1) / mean;
  return Math.max(dispersion, Math.min(1, 2 * dispersion));
}

/** The share of the level before that a window of so many completions has to reach: less where chance alone would keep it below. */
function normalShare(completions: Completions, before: Stretch, inWindow: number): number {
  // More is as likely the end of an earlier fault, and would hide this one.
  const dispersion = Math.min(1, dispersionOf(completions, before));
  const ofLevel = 1 + LEVEL_DEVIATIONS * Math.sqrt(dispersion / before.completed);
  const ofWindow = 1 - WINDOW_DEVIATIONS * Math.sqrt(dispersion / inWindow);
  return Math.min(RECOVERED_SHARE, ofWindow / ofLevel);
}

/** The p99 of the last second that the intervals make up together; null where that has too few completions. */
function usualP99Of({ atNanos, latenciesNanos }: Completions, intervals: readonly Interval[]): Nanos | null {
  const parts: Nanos[][] = [];
  let leftNanos = BEFORE_NANOS;
  for (const { fromNanos, untilNanos } of intervals.toReversed()) {
    const lengthNanos = Math.min(leftNanos, untilNanos - fromNanos);
    const begin = firstAtOrAfter(atNanos, untilNanos - lengthNanos);
    parts.push(latenciesNanos.slice(begin, firstAtOrAfter(atNanos, untilNanos)));
    leftNanos -= lengthNanos;
  }
  const latencies = Float64Array.from(parts.flat()).sort();
  return latencies.length < USUAL_COMPLETIONS_MIN ? null : percentile(latencies, 0.99);
}

/** How long a fault was felt in latencies: a node that is slow but not dead need not cost any throughput. */
function slownessOf(
  { atNanos, latenciesNanos, stallNanos = 0, viewChangesNanos = [] }: Completions,
  usualP99Nanos: Nanos | null,
  { fromNanos, lastNanos = fromNanos, untilNanos = lastNanos }: FaultSpan,
  horizonNanos: Nanos,
): Slowness | null {
  if (usualP99Nanos === null) return null;
  const limitNanos = SLOW_P99S * usualP99Nanos;
  const begin = firstAtOrAfter(atNanos, fromNanos);
  const end = firstAtOrAfter(atNanos, horizonNanos);
  let last: number | undefined;
  let usualGroups = 0;
  let usualSince = fromNanos;
  let slowSinceLast = 0;
  /** Whether the slow ones of a group come by themselves, and are with those since `last` no more than stalls make. */
  const areOfStall = (slow: readonly number[], groupEnd: number): boolean => {
    const sinceNanos = last === undefined ? fromNanos : atNanos[last]!;
    const firstNanos = atNanos[slow[0]!]!;
    const follows = (nanos: Nanos) => nanos <= firstNanos && firstNanos - nanos <= STALL_LENGTHS * stallNanos;
    if (follows(sinceNanos) || viewChangesNanos.some(follows)) return false;
    if (slow.some((i) => latenciesNanos[i]! > limitNanos + stallNanos)) return false;
    const share = slowSinceLast / (groupEnd - (last ?? begin));
    return (
      share <= STALL_SHARE || share * (atNanos[groupEnd - 1]! - sinceNanos) <= STALL_LENGTHS * stallNanos
    );
  };
  for (let group = begin; group < end; group += GROUP) {
    const groupEnd = Math.min(end, group + GROUP);
    const slow: number[] = [];
    for (let i = group; i < groupEnd; i++) if (latenciesNanos[i]! > limitNanos) slow.push(i);
    const endedNanos = atNanos[groupEnd - 1]!;
    slowSinceLast += slow.length;
    if (slow.length >= SLOW_IN_GROUP_MIN && !areOfStall(slow, groupEnd)) {
      last = slow.at(-1);
      slowSinceLast = 0;
      usualGroups = 0;
      usualSince = endedNanos;
    } else if (endedNanos > untilNanos) {
      usualGroups++;
      if (usualGroups >= USUAL_GROUPS && endedNanos - Math.max(usualSince, untilNanos) >= USUAL_NANOS) break;
    }
  }
  if (last === undefined) return null;
  const latencies = Float64Array.from(latenciesNanos.slice(begin, last + 1)).sort();
  return {
    nanos: atNanos[last]! - fromNanos,
    share: latencies.filter((each) => each > limitNanos).length / latencies.length,
    p50Nanos: percentile(latencies, 0.5)!,
    p99Nanos: percentile(latencies, 0.99)!,
    maxNanos: latencies.at(-1)!,
    usualP99Nanos,
  };
}

/**
 * When the throughput was back: the first completion from which on every window, up to the horizon, has at least nine tenths
 * of the completions that the level before the fault would bring. A tenth of a window counts for no more than one and a half times
 * that level: the burst of what had to wait does not make up for the time of waiting. An outage of a tenth of a window counts in any case.
 */
function recoveryOf(
  completions: Completions,
  before: Stretch | null,
  { fromNanos, lastNanos, untilNanos = lastNanos }: FaultSpan,
  horizonNanos: Nanos,
  outage: Gap | undefined,
): Recovery {
  if (before === null || before.completed === 0) return { kind: "untold" };
  const { atNanos } = completions;
  const perNano = before.completed / (before.untilNanos - before.fromNanos);
  const tenthNanos = Math.ceil(Math.max(WINDOW_NANOS, WINDOW_COMPLETIONS / perNano) / 10);
  const level = perNano * tenthNanos;
  const tenths = Math.floor((horizonNanos - fromNanos) / tenthNanos);
  if (tenths < 10) return { kind: "untold" };
  // Counted back from the horizon, so that the last window ends there.
  const startOf = (tenth: number): Nanos => horizonNanos - (tenths - tenth) * tenthNanos;
  const reached: number[] = [];
  for (let tenth = 0; tenth < tenths; tenth++) {
    const completed = firstAtOrAfter(atNanos, startOf(tenth + 1)) - firstAtOrAfter(atNanos, startOf(tenth));
    reached.push(Math.min(BURST_MOST * level, completed));
  }
  const share = normalShare(completions, before, 10 * level);
  const isBelow = (tenth: number): boolean => {
    if (outage !== undefined) {
      const endNanos = Math.min(startOf(tenth + 10), outage.fromNanos + outage.lengthNanos);
      if (endNanos - Math.max(startOf(tenth), outage.fromNanos) > tenthNanos) return true;
    }
    let sum = 0;
    for (let i = tenth; i < tenth + 10; i++) sum += reached[i]!;
    return sum < share * 10 * level;
  };
  let tenth = tenths - 10;
  // The last window has to lie behind the fault: what it shows else is the fault, not the time after.
  const isBehind = untilNanos === undefined || startOf(tenth) >= untilNanos;
  if (isBelow(tenth))
    return { kind: isBehind && !isBack(reached, share * level) ? "notRecovered" : "untold" };
  while (tenth > 0 && !isBelow(tenth - 1)) tenth--;
  if (tenth === 0) return { kind: "recovered", nanos: 0 };
  return { kind: "recovered", nanos: atNanos[firstAtOrAfter(atNanos, startOf(tenth))]! - fromNanos };
}

/** Whether the end of a window that is below the level is at it: the operation may be back, and time was too short to tell. */
function isBack(reached: readonly number[], normal: number): boolean {
  const last = reached.slice(-BACK_TENTHS);
  return last.reduce((sum, each) => sum + each, 0) >= BACK_TENTHS * normal;
}

/** What completed in [from, until). @internal */
export function stretchOf(
  { atNanos, latenciesNanos }: Completions,
  fromNanos: Nanos,
  untilNanos: Nanos,
): Stretch {
  const begin = firstAtOrAfter(atNanos, fromNanos);
  const end = firstAtOrAfter(atNanos, untilNanos);
  const latencies = latenciesNanos.slice(begin, end);
  const lengthNanos = untilNanos - fromNanos;
  return {
    fromNanos,
    untilNanos,
    completed: latencies.length,
    throughputPerSecond: lengthNanos === 0 ? 0 : (latencies.length * SECOND) / lengthNanos,
    ...latenciesOf(latencies),
  };
}

/** The longest time between two completions, with the beginning and the end of the stretch as if they were some. @internal */
export function longestOutage({ atNanos }: Completions, fromNanos: Nanos, untilNanos: Nanos): Gap {
  let longest = { fromNanos, lengthNanos: 0 };
  let last = fromNanos;
  const consider = (nanos: Nanos): void => {
    if (nanos - last > longest.lengthNanos) longest = { fromNanos: last, lengthNanos: nanos - last };
    last = nanos;
  };
  const end = firstAtOrAfter(atNanos, untilNanos);
  for (let i = firstAtOrAfter(atNanos, fromNanos); i < end; i++) consider(atNanos[i]!);
  consider(untilNanos);
  return longest;
}

/** The value that the share of all values is at or below; null of none. @internal */
export function percentile(ascending: ArrayLike<number>, share: number): number | null {
  if (ascending.length === 0) return null;
  return ascending[Math.max(0, Math.ceil(ascending.length * share) - 1)]!;
}

/** @internal */
export function firstAtOrAfter(ascending: readonly number[], value: number): number {
  let low = 0;
  let high = ascending.length;
  while (low < high) {
    const middle = (low + high) >>> 1;
    if (ascending[middle]! < value) low = middle + 1;
    else high = middle;
  }
  return low;
}
