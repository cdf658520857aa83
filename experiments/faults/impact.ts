/**
 * Measures the impact of a fault from the completion times of operations: throughput and latency before,
 * during and after the fault, the recovery time, and the longest outage (docs/reference/results.md).
 *
 * The "baseline" is the throughput or latency before the fault. The "horizon" is the time until which the
 * fault is observed.
 */

import { log } from "../../sim/random/deterministic-math.ts";
import { MILLISECOND, type Nanos, SECOND } from "../../sim/units.ts";

/**
 * The completions of one operation in time order, as parallel arrays. Times count from the start of the
 * warm-up.
 */
export interface Completions {
  readonly operation: string;
  readonly atNanos: readonly Nanos[];
  readonly latenciesNanos: readonly Nanos[];
  /** The longest stall that hosts have occasionally even without faults. Absent if they never stall. */
  readonly stallNanos?: Nanos;
  /** The start times of view changes. A delay at such a time is not dismissed as a random stall. */
  readonly viewChangesNanos?: readonly Nanos[];
}

/** Statistics of the operations that completed in a period. */
export interface Stretch {
  readonly fromNanos: Nanos;
  readonly untilNanos: Nanos;
  readonly completed: number;
  readonly throughputPerSecond: number;
  /** Null if nothing completed. */
  readonly p50Nanos: Nanos | null;
  readonly p99Nanos: Nanos | null;
  readonly maxNanos: Nanos | null;
}

/** Latency statistics. All are null if there were no operations. */
export interface Latencies {
  readonly p50Nanos: Nanos | null;
  readonly p99Nanos: Nanos | null;
  readonly maxNanos: Nanos | null;
}

/**
 * Latencies grouped by when operations were in flight, because an operation delayed by a fault completes only
 * after it.
 */
export interface ImpactLatencies {
  /** Operations that were in flight at some time in `during`, and completed in `during` or `after`. */
  readonly during: Latencies;
  /** Operations that began and completed in `after`. Null if that period is empty. */
  readonly after: Latencies | null;
}

export interface Impact {
  readonly operation: string;
  /** Up to one second before the fault, excluding the warm-up. Null if that period is empty. */
  readonly before: Stretch | null;
  /**
   * From the start of the fault to its end. Extends to the recovery if that is later or the fault is
   * permanent.
   */
  readonly during: Stretch;
  /** From the end of `during` to the next fault or the end of the run. Null if that period is empty. */
  readonly after: Stretch | null;
  /**
   * The latencies that reports show for during and after the fault. Absent in results of earlier versions.
   */
  readonly latencies?: ImpactLatencies;
  readonly recovery: Recovery;
  /**
   * The longest time without a completion, or 0 if that was no longer than usual. Like `slow`, absent in
   * results of earlier versions.
   */
  readonly outageNanos?: Nanos;
  /** The increase in latency. Null if there was none, or if the baseline had too few samples. */
  readonly slow?: Slowness | null;
  /**
   * Absent if no more operations than usual failed or went unanswered, and in results of earlier versions.
   */
  readonly unserved?: Unserved;
  /**
   * The load changed between `before` and the fault, so a difference from `before` may not be caused by the
   * fault.
   */
  readonly loadChanged?: true;
}

/** Operations that did not succeed because of a fault. Throughput and latency may not show them. */
export interface Unserved {
  readonly failed: number;
  readonly unknown: number;
  /** Operations that were long overdue and still had no response when the run ended. */
  readonly unanswered: number;
  /**
   * The unanswered operations whose calling function was killed by a fault. Absent if zero, and in results of
   * earlier versions.
   */
  readonly killed?: number;
  /** The number of unsuccessful operations expected in the same period without the fault. */
  readonly usual: number;
  /**
   * The time from the start of the fault to the start of the last unserved operation. 0 if all were already
   * in flight.
   */
  readonly nanos: Nanos;
  /**
   * Whether operations were still going unserved when the next fault began, the load changed or the run
   * ended.
   */
  readonly goesOn: boolean;
}

/** The effect of a fault on latency, independent of throughput. */
export interface Slowness {
  /** The time from the start of the fault to the completion of the last unusually slow operation. */
  readonly nanos: Nanos;
  /** The fraction of completions in that time that were unusually slow. */
  readonly share: number;
  readonly p50Nanos: Nanos;
  readonly p99Nanos: Nanos;
  readonly maxNanos: Nanos;
  /** The baseline p99, excluding periods slowed by earlier faults. Absent in results of earlier versions. */
  readonly usualP99Nanos?: Nanos;
}

export type Recovery =
  /** `nanos` counts from the start of the fault. It is 0 if throughput never dropped. */
  | { readonly kind: "recovered"; readonly nanos: Nanos }
  /** Throughput was still below the baseline when the next fault began or the run ended. */
  | { readonly kind: "notRecovered" }
  /** Undetermined: there was too little data before the fault, or too little time after it. */
  | { readonly kind: "untold" };

/** The maximum length of the baseline period. */
export const BASELINE_NANOS: Nanos = SECOND;
/** An operation has recovered once its throughput stays at or above this fraction of the baseline. */
const RECOVERED_SHARE = 0.9;
/**
 * Throughput is measured in sliding windows of this length, or longer if needed to span `WINDOW_COMPLETIONS`.
 */
const WINDOW_NANOS: Nanos = 100 * MILLISECOND;
const WINDOW_COMPLETIONS = 1_000;
/** If this many tenths at the end of the last window are back at the baseline, a recovery may have begun. */
const BACK_TENTHS = 3;
/** Each tenth of a window counts for at most this multiple of the baseline. */
const BURST_MAX = 1.5;
/**
 * An operation is slow if it takes more than this multiple of the baseline p99, which needs
 * `USUAL_COMPLETIONS_MIN` samples.
 */
const SLOW_P99S = 1.5;
const USUAL_COMPLETIONS_MIN = 100;
/**
 * Completions are examined in groups of this size. `SLOW_IN_GROUP_MIN` slow ones in a group are significant.
 */
export const GROUP = 20;
const SLOW_IN_GROUP_MIN = 3;
/**
 * A slowdown is over after this many normal groups and this much time. Later slow operations have another
 * cause.
 */
const USUAL_GROUPS = 25;
const USUAL_NANOS: Nanos = 50 * MILLISECOND;
/**
 * The backlog from a stall drains within `STALL_LENGTHS` times its length. All stalls together affect less
 * than `STALL_SHARE` of the time.
 */
const STALL_LENGTHS = 3;
const STALL_SHARE = 0.02;
/** An outage must exceed the longest gap in the baseline by this factor. */
const OUTAGE_GAPS = 2;
/**
 * Noise margins in standard deviations: for a baseline that is too high, and for the lowest of many windows.
 */
const LEVEL_DEVIATIONS = 3;
const WINDOW_DEVIATIONS = 4.5;
/**
 * The longest of n exponential gaps is about ln n mean gaps. It exceeds that by 7 mean gaps in one run of
 * 1,000.
 */
const NOISE_GAPS = 7;
/** The baseline period is split into this many parts to estimate the variance of completion counts. */
const PARTS = 20;

/** A period without completions. */
interface Gap {
  readonly fromNanos: Nanos;
  readonly lengthNanos: Nanos;
}

export interface FaultSpan {
  readonly fromNanos: Nanos;
  readonly untilNanos: Nanos | undefined;
  /** For overlapping faults, the last time at which any of them began or ended. */
  readonly lastNanos?: Nanos;
}

export interface Interval {
  readonly fromNanos: Nanos;
  readonly untilNanos: Nanos;
}

/**
 * Returns the impact of a fault on one operation.
 * @param horizonNanos The end of the observation: the start of the next fault, or the end of the load.
 * @param undisturbed The earlier intervals that no fault disturbed, in time order. If empty, the time just
 * before the fault is the baseline.
 * @internal
 */
export function impactOf(
  completions: Completions,
  span: FaultSpan,
  warmupNanos: Nanos,
  horizonNanos: Nanos,
  undisturbed: readonly Interval[] = [],
): Impact {
  const { fromNanos, untilNanos } = span;
  const beforeNanos = Math.max(warmupNanos, fromNanos - BASELINE_NANOS);
  const before = beforeNanos < fromNanos ? periodStats(completions, beforeNanos, fromNanos) : null;
  const outage = outageOf(completions, before, span, horizonNanos);
  const recovery = recoveryOf(completions, before, span, horizonNanos, outage);
  const isAffected = recovery.kind === "recovered" && recovery.nanos > 0;
  const recoveredNanos = isAffected ? fromNanos + recovery.nanos : undefined;
  const endNanos =
    untilNanos === undefined ? (recoveredNanos ?? horizonNanos) : Math.max(untilNanos, recoveredNanos ?? 0);
  return {
    operation: completions.operation,
    before,
    during: periodStats(completions, fromNanos, endNanos),
    after: endNanos < horizonNanos ? periodStats(completions, endNanos, horizonNanos) : null,
    latencies: latenciesAround(completions, fromNanos, endNanos, horizonNanos),
    recovery,
    outageNanos: outage?.lengthNanos ?? 0,
    slow: slownessOf(
      completions,
      baselineP99Of(completions, undisturbed) ?? baselineP99Of(completions, before === null ? [] : [before]),
      span,
      horizonNanos,
    ),
  };
}

/** Excludes completions after the horizon, because the next fault may have delayed them. */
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

/**
 * Returns the longest gap after the fault began, if it exceeds both the baseline's gaps and what noise
 * explains.
 */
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
  const gaps = NOISE_GAPS + log(Math.max(1, (horizonNanos - fromNanos) / meanNanos));
  const noiseNanos = dispersionOf(completions, before) * gaps * meanNanos;
  return longest.lengthNanos > Math.max(OUTAGE_GAPS * usual, noiseNanos) ? longest : undefined;
}

/**
 * Returns the longest gap that the fault may have caused. A gap no longer than a stall counts only near the
 * start or end of the fault, or near a view change.
 */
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
 * Returns the index of dispersion (variance over mean) of completion counts: 0 for regular completions, 1 for
 * a Poisson process, and more for bursts. An estimate below 1 is doubled, up to 1, because so few counts can
 * underestimate it by half.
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

/**
 * Returns the fraction of the baseline that a window must reach. It is lower if noise alone could miss
 * `RECOVERED_SHARE`.
 */
function normalShare(completions: Completions, before: Stretch, inWindow: number): number {
  // A higher dispersion may come from the end of an earlier fault, and would hide this one.
  const dispersion = Math.min(1, dispersionOf(completions, before));
  const ofLevel = 1 + LEVEL_DEVIATIONS * Math.sqrt(dispersion / before.completed);
  const ofWindow = 1 - WINDOW_DEVIATIONS * Math.sqrt(dispersion / inWindow);
  return Math.min(RECOVERED_SHARE, ofWindow / ofLevel);
}

/**
 * Returns the p99 over the last second of time that the intervals cover, or null if there are too few
 * completions.
 */
function baselineP99Of(
  { atNanos, latenciesNanos }: Completions,
  intervals: readonly Interval[],
): Nanos | null {
  const parts: Nanos[][] = [];
  let leftNanos = BASELINE_NANOS;
  for (const { fromNanos, untilNanos } of intervals.toReversed()) {
    const lengthNanos = Math.min(leftNanos, untilNanos - fromNanos);
    const begin = firstAtOrAfter(atNanos, untilNanos - lengthNanos);
    parts.push(latenciesNanos.slice(begin, firstAtOrAfter(atNanos, untilNanos)));
    leftNanos -= lengthNanos;
  }
  const latencies = Float64Array.from(parts.flat()).sort();
  return latencies.length < USUAL_COMPLETIONS_MIN ? null : percentile(latencies, 0.99);
}

/** Measures how long a fault raised latencies. A slow node can do that without reducing throughput. */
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
  /**
   * Whether ordinary stalls explain a group's slow completions: they are isolated, and rare enough since
   * `last`.
   */
  const isExplainedByStall = (slow: readonly number[], groupEnd: number): boolean => {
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
    if (slow.length >= SLOW_IN_GROUP_MIN && !isExplainedByStall(slow, groupEnd)) {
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
 * Returns the recovery time: the first completion after which every window up to the horizon reaches 90% of
 * the baseline throughput. Each tenth of a window is capped at 1.5 times the baseline, so that a catch-up
 * burst cannot make up for a stall. A window that contains an outage longer than a tenth of its length always
 * fails.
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
  // Windows are aligned to the horizon, so that the last one ends there.
  const startOf = (tenth: number): Nanos => horizonNanos - (tenths - tenth) * tenthNanos;
  const reached: number[] = [];
  for (let tenth = 0; tenth < tenths; tenth++) {
    const completed = firstAtOrAfter(atNanos, startOf(tenth + 1)) - firstAtOrAfter(atNanos, startOf(tenth));
    reached.push(Math.min(BURST_MAX * level, completed));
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
  // A low last window shows a failure to recover only if it starts after the fault has ended.
  const isAfterFault = untilNanos === undefined || startOf(tenth) >= untilNanos;
  if (isBelow(tenth))
    return { kind: isAfterFault && !isBack(reached, share * level) ? "notRecovered" : "untold" };
  while (tenth > 0 && !isBelow(tenth - 1)) tenth--;
  if (tenth === 0) return { kind: "recovered", nanos: 0 };
  return { kind: "recovered", nanos: atNanos[firstAtOrAfter(atNanos, startOf(tenth))]! - fromNanos };
}

/**
 * Whether the end of a low window is back at the baseline, in which case the observation was too short to
 * decide.
 */
function isBack(reached: readonly number[], normal: number): boolean {
  const last = reached.slice(-BACK_TENTHS);
  return last.reduce((sum, each) => sum + each, 0) >= BACK_TENTHS * normal;
}

/** Returns statistics of the completions in [from, until). @internal */
export function periodStats(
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

/** Returns the longest gap between completions. The ends of the period count as completions. @internal */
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

/**
 * Returns the nearest-rank percentile for a fraction from 0 to 1, or null if there are no values. @internal
 */
export function percentile(ascending: ArrayLike<number>, share: number): number | null {
  if (ascending.length === 0) return null;
  return ascending[Math.max(0, Math.ceil(ascending.length * share) - 1)]!;
}

/** Binary search: returns the index of the first element that is at least `value`. @internal */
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
