/** Explains on a thread of its own, so that progress shows and Ctrl-C works. */

import { suggestion } from "../../scenarios/format/problems.ts";
import type { AnyScenario, VariantOf } from "../../scenarios/format/scenario.ts";
import { findNamed, noVariant, whichVariant } from "../../scenarios/format/variants.ts";
import { type Explanation, ExplanationError } from "../../scenarios/tracing/explanation.ts";
import { BOKISIM_VERSION } from "../../scenarios/version.ts";
import type { ReplicationProgress } from "../run/replication.ts";
import { type Progress, runAll } from "../run/replications.ts";
import type { RunsBefore } from "../run/stored-result.ts";
import { operationMissing } from "../run/system-queries.ts";
import { settleWarmup } from "../run/warmup.ts";
import { threads } from "../runner/threads.ts";
import type { Work } from "../runner/workers.ts";
import type { ExplainSpec } from "./explain.ts";
import type { States, StatesSpec } from "./states.ts";

export interface ExplainRequest {
  readonly operation: string;
  readonly percentile: number;
  readonly usualPercentile: number;
  /** Which variant, where there are several; undefined: the only one. */
  readonly variant?: string | undefined;
  /** From 0. */
  readonly replication: number;
}

const EXPLANATION: Work<ExplainSpec, Explanation | string, ReplicationProgress> = {
  name: "explanation",
  module: new URL("./explain-worker.ts", import.meta.url),
};
const STATES: Work<StatesSpec, States | string, ReplicationProgress> = {
  name: "states",
  module: new URL("./states-worker.ts", import.meta.url),
};

/** How a run is told of its progress and told to stop. */
export interface TracedRunOptions {
  readonly onProgress?: (progress: Progress) => void;
  readonly signal?: AbortSignal;
}

/**
 * `result`: the one that is explained; the run must have its digest, unless another version made it. An `ExplanationError` says why it cannot be
 * explained.
 * @internal
 */
export async function runExplain(
  scenario: AnyScenario,
  request: ExplainRequest,
  result: RunsBefore | undefined,
  options: TracedRunOptions,
): Promise<Explanation> {
  const { operation, percentile, usualPercentile, replication } = request;
  const { scenario: settled } = await settleWarmup(scenario, { jobs: 1, ...options });
  const { name: variant, scenario: chosen } = chooseVariant(settled, request.variant);
  checkReplication(chosen, replication);
  checkOperation(chosen, operation);
  const theirs = result && findNamed(result.variants, (each) => each.variant, variant);
  if (result !== undefined && theirs === undefined) {
    throw new ExplanationError(`the result has no variant "${variant}"`);
  }
  const names = theirs?.operations.map((each) => each.operation);
  if (names !== undefined && !names.includes(operation)) {
    throw new ExplanationError(
      `there is no operation ${operation} in the result${suggestion(operation, names, "there are")}`,
    );
  }
  const spec: ExplainSpec = {
    scenario: chosen,
    seed: chosen.seed + replication,
    replication,
    variant,
    operation,
    percentile,
    usualPercentile,
    ...digestOf(theirs, chosen.seed + replication),
  };
  const explained = await perform(EXPLANATION, spec, options);
  if (explained.digestConfirmed === false) refuseOtherRun(explained.digest, result!);
  return explained;
}

/** By its seed: a result that was stopped early may lack replications in between. @internal */
export function digestOf(
  variant: RunsBefore["variants"][number] | undefined,
  seed: number,
): { readonly digest?: string } {
  const digest = variant?.digests[variant.seeds.indexOf(seed)];
  return digest === undefined ? {} : { digest };
}

/** A run that is not that of the result. Versions may simulate differently, and then that of this one has to do; within one version something is wrong. @internal */
export function refuseOtherRun(digest: string, { bokisimVersion }: RunsBefore): void {
  if (bokisimVersion !== BOKISIM_VERSION) return;
  throw new ExplanationError(
    `the run has another digest than the result, ${digest}: the code is not that which made it, or a file that the scenario or --load names has changed; run the scenario again, or name the scenario itself`,
  );
}

/** The variant of that name without the others; of a scenario without variants the scenario. @internal */
export function chooseVariant(
  scenario: AnyScenario,
  wanted: string | undefined,
): { readonly name: string; readonly scenario: AnyScenario } {
  const { variants } = scenario;
  if (variants.length === 0 && (wanted === undefined || wanted === "base")) {
    return { name: "base", scenario: { ...scenario, variants: [] } };
  }
  const found =
    variants.length === 1 && wanted === undefined
      ? variants[0]
      : findNamed<VariantOf<AnyScenario>>(variants, ({ name }) => name, wanted ?? "");
  if (found !== undefined) return { name: found.name, scenario: { ...found.scenario, variants: [] } };
  throw new ExplanationError(wanted === undefined ? whichVariant(variants) : noVariant(variants, wanted));
}

/** What is made of a spec on a thread; a text says why nothing is. */
async function perform<Spec extends Replicated, Result>(
  work: Work<Spec, Result | string, ReplicationProgress>,
  spec: Spec,
  { onProgress, signal }: TracedRunOptions,
): Promise<Result> {
  const made = await threads.perform(work, spec, {
    signal,
    onProgress: onProgress && ((state) => onProgress(progressOf(spec, state))),
  });
  if (typeof made === "string") throw new ExplanationError(made);
  return made;
}

/** One replication of one variant. */
type Replicated = Pick<ExplainSpec, "scenario" | "variant" | "replication">;

/** The progress of the only run. @internal */
export function progressOf(
  { scenario, variant, replication }: Replicated,
  { simulatedNanos, events }: ReplicationProgress,
): Progress {
  const totalNanos = scenario.warmupNanos + scenario.durationNanos;
  return { variant, replication, runs: 1, runsDone: 0, simulatedNanos, totalNanos, events };
}

export interface StatesRequest {
  readonly node: string;
  readonly atNanos: number;
  readonly untilNanos?: number | undefined;
  readonly variant?: string | undefined;
  readonly replication: number;
}

/** The state of a process at a moment, and its changes; an `ExplanationError` says why there is nothing to see. @internal */
export async function runStates(
  scenario: AnyScenario,
  { node, atNanos, untilNanos, variant: wanted, replication }: StatesRequest,
  options: TracedRunOptions,
): Promise<States> {
  const { scenario: settled } = await settleWarmup(scenario, { jobs: 1, ...options });
  const { name: variant, scenario: chosen } = chooseVariant(settled, wanted);
  checkReplication(chosen, replication);
  const spec = {
    scenario: chosen,
    variant,
    seed: chosen.seed + replication,
    replication,
    node,
    atNanos,
    untilNanos,
  };
  return perform(STATES, spec, options);
}

/**
 * Whether a run still has the digest that it had in the result. A state is taken before the end, where it has none, and programs of users may read what nobody
 * knows of.
 * @internal
 */
export async function isStillSo(
  scenario: AnyScenario,
  { variant: wanted, replication }: Pick<StatesRequest, "variant" | "replication">,
  { variants }: RunsBefore,
  options: TracedRunOptions,
): Promise<boolean> {
  const { scenario: settled } = await settleWarmup(scenario, { jobs: 1, ...options });
  const { name: variant, scenario: chosen } = chooseVariant(settled, wanted);
  const seed = chosen.seed + replication;
  const { digest } = digestOf(
    findNamed(variants, (each) => each.variant, variant),
    seed,
  );
  if (digest === undefined) return true;
  const spec = { scenario: chosen, seed, replication, mode: "fast" } as const;
  const [run] = await runAll([{ variant, spec }], { jobs: 1, ...options });
  return run!.digest === digest;
}

/** Before the run, where that is known: nobody should wait for it to hear of a slip. @internal */
export function checkOperation(scenario: AnyScenario, operation: string): void {
  const missing = operationMissing([scenario], operation);
  if (missing !== undefined) throw new ExplanationError(missing);
}

/** @internal */
export function checkReplication({ replications }: AnyScenario, replication: number): void {
  if (replication < replications) return;
  throw new ExplanationError(
    `there is no replication ${replication}: they are numbered from 0, and there are ${replications}`,
  );
}
