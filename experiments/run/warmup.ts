/**
 * `warmup: auto`: pilot runs determine how long a scenario takes to reach steady state
 * (docs/guides/experiments.md, "Warm-up").
 */

import { type Warning, warning } from "../../models/system/run/warning.ts";
import { formatQuantity, TIME } from "../../scenarios/format/quantity.ts";
import type { AnyScenario, VariantOf } from "../../scenarios/format/scenario.ts";
import { variantsOf } from "../../scenarios/format/variants.ts";
import { type Nanos, SECOND } from "../../sim/units.ts";
import type { SettledSeries } from "../result/result.ts";
import { eachOf } from "../runner/each-of.ts";
import { runAll, type ThreadOptions } from "./replications.ts";
import {
  cheapWaitNanos,
  isStillSettling,
  longestWaitNanos,
  SETTLING_POINTS,
  settlingOf,
} from "./steady-state.ts";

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
 * Resolves `warmup: auto`. Each variant runs without a warm-up until it has settled. All variants then get
 * the longest detected warm-up, so that they stay paired. If a metric never settles, its warm-up is half the
 * duration.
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
  const pilots: SettledSeries[][] = [];
  await eachOf(
    open,
    options.jobs,
    async ({ name, scenario }, signal, i) => {
      pilots[i] = await runPilot(name, scenario, { ...options, signal });
    },
    options.signal,
  );
  options.signal?.throwIfAborted();
  const settled = pilots.flat();
  const halfNanos = Math.max(...open.map(({ scenario }) => Math.floor(scenario.durationNanos / 2)));
  return { nanos: Math.max(0, ...settled.map(({ endNanos }) => endNanos ?? halfNanos)), settled };
}

/** Runs a variant without a warm-up, and doubles the length of the run for as long as that may let it settle. */
async function runPilot(
  variant: string,
  scenario: AnyScenario,
  options: ThreadOptions,
): Promise<SettledSeries[]> {
  for (let durationNanos = scenario.durationNanos; ; durationNanos *= 2) {
    const alone: AnyScenario = { ...scenario, variants: [], detectWarmup: false, durationNanos };
    const spec = {
      scenario: alone,
      seed: alone.seed,
      replication: 0,
      mode: "fast",
      points: SETTLING_POINTS,
    } as const;
    const [result] = await runAll([{ variant, spec }], options);
    const settling = settlingOf(result!);
    const perSecond = (Math.max(0, ...result!.operations.map(({ count }) => count)) * SECOND) / durationNanos;
    const waitNanos = settling.some(isStillSettling)
      ? longestWaitNanos(scenario.durationNanos, perSecond)
      : cheapWaitNanos(perSecond);
    if (settling.every(({ endNanos }) => endNanos !== null) || durationNanos >= waitNanos) {
      return settling.map(({ operation, of, endNanos }) => ({ variant, operation, of, endNanos }));
    }
  }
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

/** Returns warnings for the metrics of a variant that never reached steady state. @internal */
export function unsteadyWarnings(
  variant: string,
  { durationNanos }: Pick<AnyScenario, "durationNanos">,
  found: readonly SettledSeries[],
): Warning[] {
  const named = { p50: "median latency", throughput: "throughput", workers: "worker pool" };
  return found.flatMap(({ variant: whose, operation, of, endNanos }) =>
    whose === variant && endNanos === null
      ? [
          warning(
            "unsteadyPilot",
            `${operation}.${of}`,
            `the ${named[of]} of ${operation} never became steady in a pilot run of at least ${formatQuantity(TIME, durationNanos)}. Half the duration was used as warm-up, and the results do not describe a steady state.`,
          ),
        ]
      : [],
  );
}
