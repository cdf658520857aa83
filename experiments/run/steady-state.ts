/**
 * Decides from the time series of one run when it reached steady state. `warmup: auto` and `capacity` both
 * use this analysis (docs/guides/experiments.md, "Warm-up").
 */

import { warmupEnd } from "../../sim/metrics/statistics.ts";
import { mean } from "../../sim/metrics/sum.ts";
import { type Nanos, SECOND } from "../../sim/units.ts";
import type { ReplicationResult } from "../replication/replication-result.ts";
import type { PoolSeries, SettledSeries } from "../result/result.ts";

/** The intervals in a run that is analysed. They must be short, because MSER-5 truncates in batches of five. */
export const SETTLING_POINTS = 300;

/** The smallest changes that count, as fractions of a series' mean. They must also exceed its noise. */
export interface Tolerance {
  /** The difference between the initial transient and the rest. */
  readonly transient: number;
  /** The difference between the two halves of the rest. */
  readonly drift: number;
}

const DEFAULT_TOLERANCE: Tolerance = { transient: 0.02, drift: 0.1 };
const ERRORS_MIN = 3;
/** Neighbouring intervals of a busy queue are correlated, so noise is also estimated from this many batches. */
const BATCHES = 6;
/**
 * Worker pools have settled once this fraction of their growth is done. They never stop growing altogether,
 * because each unusually large burst adds a worker.
 */
const GROWTH_DONE = 0.75;
const WORKERS_ADDED_MIN = 3;

/** The settling time of one metric. */
export interface Settling extends Omit<SettledSeries, "variant"> {
  /** Whether the metric has not settled because it is still increasing. */
  readonly isRising: boolean;
}

/**
 * Returns the settling times of each operation's median latency and throughput, and of the worker pools if
 * they grew. Latency and throughput before `fromNanos` are ignored. Rare operations are omitted.
 */
export function settlingOf(
  { series }: Pick<ReplicationResult, "series">,
  fromNanos: Nanos = 0,
  tolerance: Tolerance = DEFAULT_TOLERANCE,
): Settling[] {
  const { intervalNanos, operations, pools } = series;
  const from = Math.ceil(fromNanos / intervalNanos);
  const metrics = operations.flatMap(({ operation, p50Nanos, completed }) =>
    (["p50", "throughput"] as const).flatMap((of): Settling[] => {
      const end = analyse((of === "p50" ? p50Nanos : completed).slice(from), tolerance);
      if (end === undefined) return [];
      if (typeof end === "string") return [{ operation, of, endNanos: null, isRising: end === "rising" }];
      return [{ operation, of, endNanos: end === 0 ? 0 : (from + end) * intervalNanos, isRising: false }];
    }),
  );
  return [...metrics, ...(pools === undefined ? [] : poolSettling(pools, tolerance))];
}

/** Returns the settling time of all worker pools together, under the name of the pool that grew most. */
function poolSettling({ intervalNanos, functions }: PoolSeries, tolerance: Tolerance): Settling[] {
  const added = functions.map(({ workers }) => workers.map((size) => Math.max(0, size - workers[0]!)));
  const total = (added[0] ?? []).map((_, i) => added.reduce((sum, each) => sum + each[i]!, 0));
  const initial = functions.reduce((sum, { workers }) => sum + workers[0]!, 0);
  const final = total.at(-1) ?? 0;
  if (final < Math.max(WORKERS_ADDED_MIN, tolerance.transient * initial)) return [];
  const finals = added.map((each) => each.at(-1)!);
  const operation = functions[finals.indexOf(Math.max(...finals))]!.name;
  const end = total.findIndex((workers) => workers >= GROWTH_DONE * final);
  // As with MSER, a transient that reaches into the second half may well continue after the run.
  const isRising = end > total.length / 2;
  return [{ operation, of: "workers", endNanos: isRising ? null : end * intervalNanos, isRising }];
}

/** Whether a longer run may settle: a pool is still growing, or an initial backlog is still draining. */
export const isStillSettling = ({ of, endNanos, isRising }: Settling): boolean =>
  endNanos === null && (of === "workers" || (of === "p50" && !isRising));

const LONGEST_FACTOR = 8;
const LONGEST_OPERATIONS = 50_000;
const LONGEST_NANOS = { min: 20 * SECOND, max: 300 * SECOND };

/**
 * Returns the time after which a run that is still settling is considered never to settle. Runs at a low rate
 * get longer, because they are cheap and their backlogs drain slowly.
 */
export function longestWaitNanos(durationNanos: Nanos, perSecond: number): Nanos {
  const affordable = Math.min(LONGEST_NANOS.max, Math.floor((LONGEST_OPERATIONS / perSecond) * SECOND));
  return Math.max(LONGEST_NANOS.min, affordable, LONGEST_FACTOR * durationNanos);
}

const CHEAP_OPERATIONS = 10_000;
const CHEAP_NANOS: Nanos = 10 * SECOND;
const CHEAP_DURATIONS = 4;

/**
 * Returns a length of time that is cheap to simulate at this rate. A slow start looks like overload until it
 * ends, so a run gets this much time even if it shows no sign of settling. The time grows with
 * `durationNanos`, because a gradual recovery looks steady in a run that is much shorter than the recovery.
 */
export const cheapWaitNanos = (perSecond: number, durationNanos: Nanos = 0): Nanos =>
  Math.min(
    Math.max(CHEAP_NANOS, CHEAP_DURATIONS * durationNanos),
    Math.floor((CHEAP_OPERATIONS / perSecond) * SECOND),
  );

/**
 * Returns the index at which a series reaches steady state. That is the MSER-5 truncation point if the
 * earlier values differ significantly from the rest, and 0 otherwise. Returns null if the rest still drifts,
 * and undefined if there are too few values.
 */
export function endOfWarmup(series: readonly (number | null)[]): number | null | undefined {
  const end = analyse(series, DEFAULT_TOLERANCE);
  return typeof end === "string" ? null : end;
}

function analyse(
  series: readonly (number | null)[],
  tolerance: Tolerance,
): number | "rising" | "falling" | undefined {
  const known = series.flatMap((value, index) => (value === null ? [] : [{ value, index }]));
  const values = known.map(({ value }) => value);
  const end = warmupEnd(values);
  if (end === null) return undefined;
  const [before, rest] = [values.slice(0, end), values.slice(end)];
  const halves = halvesOf(rest);
  // A backlog that builds up and then drains can leave both halves with the same mean. Its last two quarters
  // still differ, and they show the current direction.
  const quarters = halvesOf(halves[1]);
  if (mean(quarters[0]) > mean(quarters[1]) && differ(...quarters, 2 * tolerance.drift)) return "falling";
  if (differ(...halves, tolerance.drift)) return mean(halves[1]) > mean(halves[0]) ? "rising" : "falling";
  return end > 0 && differ(before, rest, tolerance.transient) ? known[end]!.index : 0;
}

/** Whether two means differ by more than the fraction `share` of the second, and by more than noise. */
function differ(before: readonly number[], after: readonly number[], share: number): boolean {
  const variance = Math.max(varianceOf(after), longRunVariance(after));
  const error = Math.sqrt(variance / before.length + variance / after.length);
  const rest = mean(after);
  return Math.abs(mean(before) - rest) > Math.max(share * Math.abs(rest), ERRORS_MIN * error);
}

/** Estimates the variance that independent values would need to give the same batch means. */
function longRunVariance(values: readonly number[]): number {
  const size = Math.floor(values.length / BATCHES);
  if (size === 0) return 0;
  const means = Array.from({ length: BATCHES }, (_, i) => mean(values.slice(i * size, (i + 1) * size)));
  return size * varianceOf(means);
}

function halvesOf(values: readonly number[]): [number[], number[]] {
  const half = Math.floor(values.length / 2);
  return [values.slice(0, half), values.slice(half)];
}

function varianceOf(values: readonly number[]): number {
  const middle = mean(values);
  return mean(values.map((value) => (value - middle) ** 2));
}
