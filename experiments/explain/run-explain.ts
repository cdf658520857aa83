/**
 * Runs explanations and state inspections on a worker thread, so that progress output and Ctrl-C keep
 * working.
 */

import { isBuiltIn } from "../../scenarios/format/catalogue.ts";
import { suggestion } from "../../scenarios/format/problems.ts";
import type { AnyScenario, VariantOf } from "../../scenarios/format/scenario.ts";
import { findNamed, noVariant, whichVariant } from "../../scenarios/format/variants.ts";
import { type Explanation, ExplanationError } from "../../scenarios/tracing/explanation.ts";
import type { StepRequest } from "../../scenarios/tracing/record-steps.ts";
import type { StepLog } from "../../scenarios/tracing/step-log.ts";
import { BOKISIM_VERSION } from "../../scenarios/version.ts";
import { operationMissing } from "../inputs/system-queries.ts";
import type { ReplicationProgress } from "../replication/spec.ts";
import { type Progress, runAll } from "../run/replications.ts";
import type { EarlierRuns } from "../run/stored-result.ts";
import { settleWarmup } from "../run/warmup.ts";
import { threads } from "../runner/threads.ts";
import type { Work } from "../runner/workers.ts";
import type { ExplainSpec } from "./explain.ts";
import type { States, StatesSpec } from "./states.ts";
import type { StepsSpec } from "./steps.ts";

export interface ExplainRequest {
  /** The operation whose latency to explain, such as `append`. */
  readonly operation: string;
  /** The percentile of the slow operations. Default: 99. */
  readonly percentile: number;
  /** The percentile of the typical operations. Default: 50. */
  readonly usualPercentile: number;
  /** The variant to explain. Required if the scenario has several. */
  readonly variant?: string | undefined;
  /** The replication's index, from 0. Default: 0. */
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
const STEPS: Work<StepsSpec, StepLog | string, ReplicationProgress> = {
  name: "steps",
  module: new URL("./steps-worker.ts", import.meta.url),
};

/** Progress reporting and cancellation for a traced run. */
export interface TracedRunOptions {
  /** Called periodically while a run advances. */
  readonly onProgress?: (progress: Progress) => void;
  /** Stops the run when it is aborted. */
  readonly signal?: AbortSignal;
}

/**
 * Explains a percentile, or throws an `ExplanationError`. If `result` is given, the traced run must reproduce
 * its digest, unless another version of bokisim produced it.
 * @internal
 */
export async function runExplain(
  scenario: AnyScenario,
  request: ExplainRequest,
  result: EarlierRuns | undefined,
  options: TracedRunOptions,
): Promise<Explanation> {
  const { operation, percentile, usualPercentile, replication } = request;
  const { scenario: settled } = await settleWarmup(scenario, { jobs: 1, ...options });
  const { name: variant, scenario: chosen } = chooseVariant(settled, request.variant);
  checkReplication(chosen, replication);
  checkOperation(chosen, operation);
  const stored = result && findNamed(result.variants, (each) => each.variant, variant);
  if (result !== undefined && stored === undefined) {
    throw new ExplanationError(`the result has no variant "${variant}"`);
  }
  const names = stored?.operations.map((each) => each.operation);
  if (names !== undefined && !names.includes(operation)) {
    throw new ExplanationError(
      `the result has no operation "${operation}"${suggestion(operation, names, "operations")}`,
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
    ...digestOf(stored, chosen.seed + replication),
  };
  const explained = await perform(EXPLANATION, spec, options);
  if (explained.digestConfirmed === false) rejectDigestMismatch(explained.digest, result!);
  return explained;
}

/**
 * Looks up a run's digest by its seed, because an interrupted result may lack some replications. @internal
 */
export function digestOf(
  variant: EarlierRuns["variants"][number] | undefined,
  seed: number,
): { readonly digest?: string } {
  const digest = variant?.digests[variant.seeds.indexOf(seed)];
  return digest === undefined ? {} : { digest };
}

/**
 * Handles a run whose digest differs from the result's. That is an error within one version. It is accepted
 * across versions, which may simulate differently. @internal
 */
export function rejectDigestMismatch(digest: string, { bokisimVersion }: EarlierRuns): void {
  if (bokisimVersion !== BOKISIM_VERSION) return;
  throw new ExplanationError(
    `the run has digest ${digest}, which differs from the result's. The code has changed, or a file named by the scenario or --load has. Run the scenario again, or pass the scenario instead of the result`,
  );
}

/**
 * Returns the named variant as a standalone scenario. A scenario without variants is returned as "base".
 * @internal
 */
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

/** Performs the work on a thread. A string result is rethrown as an `ExplanationError`. */
async function perform<Spec extends Replicated, Result>(
  work: Work<Spec, Result | string, ReplicationProgress>,
  spec: Spec,
  { onProgress, signal }: TracedRunOptions,
): Promise<Result> {
  const outcome = await threads.perform(work, spec, {
    signal,
    onProgress: onProgress && ((state) => onProgress(progressOf(spec, state))),
  });
  if (typeof outcome === "string") throw new ExplanationError(outcome);
  return outcome;
}

/** One replication of one variant. */
type Replicated = Pick<ExplainSpec, "scenario" | "variant" | "replication">;

/** Converts a replication's progress into the progress of a command with a single run. @internal */
export function progressOf(
  { scenario, variant, replication }: Replicated,
  { simulatedNanos, events }: ReplicationProgress,
): Progress {
  const totalNanos = scenario.warmupNanos + scenario.durationNanos;
  return { variant, replication, runs: 1, runsDone: 0, simulatedNanos, totalNanos, events };
}

export interface StatesRequest {
  /** The name of the process, such as `sequencer-1`. */
  readonly node: string;
  /** The time of the state. */
  readonly atNanos: number;
  /** Also returns the process's steps until this time. */
  readonly untilNanos?: number | undefined;
  /** Omits the steps that do not change the state. */
  readonly changesOnly?: boolean | undefined;
  /** The variant to run. Required if the scenario has several. */
  readonly variant?: string | undefined;
  /** The replication's index, from 0. Default: 0. */
  readonly replication: number;
}

/**
 * Returns the state of a process at a given time and its later changes, or throws an `ExplanationError`.
 * @internal
 */
export async function runStates(
  scenario: AnyScenario,
  { node, atNanos, untilNanos, changesOnly, variant: wanted, replication }: StatesRequest,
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
    changesOnly,
  };
  return perform(STATES, spec, options);
}

/** Returns the step log of a run and the run's identity, or throws an `ExplanationError`. @internal */
export async function runStepLog(
  scenario: AnyScenario,
  { variant: wanted, replication, ...window }: StepRequest & Pick<StatesRequest, "variant" | "replication">,
  options: TracedRunOptions,
): Promise<{ readonly log: StepLog; readonly variant: string; readonly seed: number }> {
  const { scenario: settled } = await settleWarmup(scenario, { jobs: 1, ...options });
  const { name: variant, scenario: chosen } = chooseVariant(settled, wanted);
  checkReplication(chosen, replication);
  const seed = chosen.seed + replication;
  const log = await perform(STEPS, { ...window, scenario: chosen, variant, seed, replication }, options);
  return { log, variant, seed };
}

/**
 * Whether a run still reproduces the digest that it has in the result. This takes a full extra run, because a
 * state is captured before the end of the run, when there is no digest yet. It matters for user programs,
 * which can read inputs that bokisim does not track.
 * @internal
 */
export async function reproducesDigest(
  scenario: AnyScenario,
  { variant: wanted, replication }: Pick<StatesRequest, "variant" | "replication">,
  { variants }: EarlierRuns,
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

/**
 * Rejects an unknown operation before the run if possible, so that a typo is reported immediately. @internal
 */
export function checkOperation(scenario: AnyScenario, operation: string): void {
  const missing = operationMissing([scenario], operation);
  if (missing !== undefined) throw new ExplanationError(missing);
}

/** A built-in scenario has every replication, because an earlier release may have run more of them. @internal */
export function checkReplication({ replications, file }: AnyScenario, replication: number): void {
  if (replication < replications || isBuiltIn(file)) return;
  throw new ExplanationError(
    `there is no replication ${replication}: the scenario has ${replications}, numbered from 0`,
  );
}
