/**
 * `warmup: auto`: pilot runs determine how long a scenario takes to reach steady state
 * (docs/guides/experiments.md, "Warm-up").
 */

import { formatQuantity, TIME } from "../../scenarios/format/quantity.ts";
import type { AnyScenario, VariantOf } from "../../scenarios/format/scenario.ts";
import { variantsOf } from "../../scenarios/format/variants.ts";
import { warmupEnd } from "../../sim/metrics/statistics.ts";
import type { Nanos } from "../../sim/units.ts";
import type { ReplicationResult } from "./replication.ts";
import { type Run, runAll, type ThreadOptions } from "./replications.ts";
import type { SettledSeries } from "./result.ts";

/** The intervals in a pilot run. They must be short, because MSER-5 truncates in batches of five. */
const PILOT_POINTS = 300;
/**
 * Thresholds for a significant difference. The initial transient must differ from the rest by
 * `DIFFERENCE_MIN` of the mean, and two drifting halves by `DRIFT_MIN`. Both must also exceed `ERRORS_MIN`
 * standard errors.
 */
const DIFFERENCE_MIN = 0.02;
const DRIFT_MIN = 0.1;
const ERRORS_MIN = 3;

/** A detected warm-up, with the pilot results that it is based on. */
export interface FoundWarmup {
  readonly nanos: Nanos;
  readonly settled: readonly SettledSeries[];
}

/** @internal */
export interface Settled {
  readonly scenario: AnyScenario;
  /** The pilot results. Undefined if the scenario has a fixed warm-up. */
  readonly found: readonly SettledSeries[] | undefined;
}

/**
 * Resolves `warmup: auto`. Each variant runs once for its full duration without a warm-up. All variants then
 * get the longest detected warm-up, so that they stay paired. If a metric never settles, its warm-up is half
 * the duration.
 * @internal
 */
export async function settleWarmup(scenario: AnyScenario, options: ThreadOptions): Promise<Settled> {
  const warmup = await findWarmup(variantsOf(scenario), options);
  if (warmup === undefined) return { scenario, found: undefined };
  return { scenario: withWarmup(scenario, warmup.nanos), found: warmup.settled };
}

/**
 * Returns the longest warm-up that the variants with `warmup: auto` need, or undefined if there are none.
 * @internal
 */
export async function findWarmup(
  variants: readonly Pick<VariantOf<AnyScenario>, "name" | "scenario">[],
  options: ThreadOptions,
): Promise<FoundWarmup | undefined> {
  const open = variants.filter(({ scenario }) => scenario.detectWarmup);
  if (open.length === 0) return undefined;
  const pilots = open.map(({ name, scenario }): Run => {
    const alone: AnyScenario = { ...scenario, variants: [], detectWarmup: false };
    return {
      variant: name,
      spec: { scenario: alone, seed: alone.seed, replication: 0, mode: "fast", points: PILOT_POINTS },
    };
  });
  const results = await runAll(pilots, options);
  const settled = results.flatMap((result, i) => settledSeries(pilots[i]!.variant, result));
  const halfNanos = Math.max(...open.map(({ scenario }) => Math.floor(scenario.durationNanos / 2)));
  return { nanos: Math.max(0, ...settled.map(({ endNanos }) => endNanos ?? halfNanos)), settled };
}

/** Returns a `--set` value such as `warmup=120ms`. @internal */
export const warmupSetting = (nanos: Nanos): string => `warmup=${formatQuantity(TIME, nanos)}`;

/**
 * Replaces `warmup: auto` with the given length. The source records it too, so that reproducing the result
 * needs no pilot run.
 */
function withWarmup<S extends AnyScenario>(scenario: S, warmupNanos: Nanos): S {
  const { source } = scenario;
  const found = { warmupNanos, detectWarmup: false };
  return {
    ...scenario,
    ...(scenario.detectWarmup ? found : {}),
    ...(scenario.detectWarmup && source !== undefined
      ? { source: { ...source, set: [...source.set, warmupSetting(warmupNanos)] } }
      : {}),
    variants: scenario.variants.map((each) =>
      each.scenario.detectWarmup ? { ...each, scenario: { ...each.scenario, ...found } } : each,
    ),
  };
}

/** Returns the settling times of each operation's median and throughput. Rare operations are omitted. */
function settledSeries(variant: string, { series }: ReplicationResult): SettledSeries[] {
  const { intervalNanos, operations } = series;
  return operations.flatMap(({ operation, p50Nanos, completed }) =>
    (["p50", "throughput"] as const).flatMap((of) => {
      const end = endOfWarmup(of === "p50" ? p50Nanos : completed);
      if (end === undefined) return [];
      return [{ variant, operation, of, endNanos: end === null ? null : end * intervalNanos }];
    }),
  );
}

/**
 * Returns the index at which a series reaches steady state. That is the MSER-5 truncation point if the
 * earlier values differ significantly from the rest, and 0 otherwise. Returns null if the rest still drifts,
 * and undefined if there are too few values.
 * @internal
 */
export function endOfWarmup(series: readonly (number | null)[]): number | null | undefined {
  const known = series.flatMap((value, index) => (value === null ? [] : [{ value, index }]));
  const values = known.map(({ value }) => value);
  const end = warmupEnd(values);
  if (end === null) return undefined;
  const [before, rest] = [values.slice(0, end), values.slice(end)];
  const half = Math.floor(rest.length / 2);
  if (differ(rest.slice(0, half), rest.slice(half), DRIFT_MIN)) return null;
  return end > 0 && differ(before, rest, DIFFERENCE_MIN) ? known[end]!.index : 0;
}

/** Whether two means differ by more than the fraction `share` of the second, and by more than noise. */
function differ(before: readonly number[], after: readonly number[], share: number): boolean {
  const [first, rest] = [mean(before), mean(after)];
  const variance = mean(after.map((value) => (value - rest) ** 2));
  const error = Math.sqrt(variance / before.length + variance / after.length);
  return Math.abs(first - rest) > Math.max(share * Math.abs(rest), ERRORS_MIN * error);
}

const mean = (values: readonly number[]): number =>
  values.reduce((sum, value) => sum + value, 0) / values.length;

/** Returns warnings for the metrics of a variant that never reached steady state. @internal */
export function unsteadyWarnings(
  variant: string,
  { durationNanos }: Pick<AnyScenario, "durationNanos">,
  found: readonly SettledSeries[],
): string[] {
  const named = { p50: "median latency", throughput: "throughput" };
  return found.flatMap(({ variant: whose, operation, of, endNanos }) =>
    whose === variant && endNanos === null
      ? [
          `the ${named[of]} of ${operation} never became steady in a pilot run of ${formatQuantity(TIME, durationNanos)}. Half that time was used as warm-up, and the results do not describe a steady state.`,
        ]
      : [],
  );
}
