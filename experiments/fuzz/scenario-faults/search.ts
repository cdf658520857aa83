/** A fault search: fuzzing a user's scenario with generated faults. All variants draw the same timed faults. */

import { type CampaignFault, FAULT_KINDS } from "../../../models/system/fuzz/fault-kinds.ts";
import type { OperationFault } from "../../../models/system/operations/faults.ts";
import type { AnyScenario } from "../../../scenarios/format/scenario.ts";
import { variantsOf } from "../../../scenarios/format/variants.ts";
import { designCaveatsOf } from "../../inputs/system-queries.ts";
import type { ThreadOptions } from "../../run/replications.ts";
import { settleWarmup } from "../../run/warmup.ts";
import { eachOf } from "../../runner/each-of.ts";
import { threads } from "../../runner/threads.ts";
import { WorkLost } from "../../runner/workers.ts";
import type { CampaignOutcome } from "../coverage.ts";
import {
  type DriverOptions,
  driveFuzzing,
  type FailureGroup,
  groupFailures,
  type SearchTarget,
} from "../driver.ts";
import { kindOf, operationFaultLabel, type TrialFailure } from "./evaluate-trial.ts";
import { type FaultSpace, faultSpacesOf, type Trial } from "./fault-space.ts";
import { generateTrial } from "./generate-trial.ts";
import { bestOf, gapsOf, type RequestCoverage, type RequestGaps } from "./request-coverage.ts";
import { FAULT_SEARCH, type SearchTask } from "./search-work.ts";
import type { FailedTrial, ShrunkTrial, TrialBatch } from "./trials.ts";

export interface FaultSearchOptions extends DriverOptions<FoundTrial> {
  readonly seed: number;
  /** The names of the variants to search. Default: all. */
  readonly only?: readonly string[];
}

/** A failing trial. */
export interface FoundTrial extends ShrunkTrial {
  readonly space: FaultSpace;
  /** The first run that failed in this way. Run 0 has no faults. */
  readonly run: number;
  /** How many runs of the variant fail in this way. */
  readonly runs: number;
  readonly kind: string;
  /** The run that was shrunk: the first that failed in this way without timed faults, or else `run`. */
  readonly shrunkRun: number;
  /** The kinds of failure that this finding stands for, besides its own. */
  readonly mergedKinds: readonly string[];
  /** The trial of `shrunkRun` before shrinking. */
  readonly original: Trial;
}

export interface FaultSearchResult {
  readonly scenario: string;
  readonly seed: number;
  readonly variants: readonly {
    readonly variant: string;
    readonly runs: number;
    readonly failedRuns: number;
    /** The outcome that a search of only this variant would have. */
    readonly outcome: CampaignOutcome;
    /** How many runs failed in each way. */
    readonly failures: Readonly<Record<string, number>>;
    readonly faults: TrialBatch["faults"];
    readonly requests: RequestGaps;
    /**
     * The number of runs from which faults were removed to stay within the fault budget, and the assumption that the
     * first of them would have broken. Absent if there are none.
     */
    readonly limitedByBudget?: { readonly runs: number; readonly example: string };
    /** The single faults at operations that were listed and tried, and the pairs that were tried. */
    readonly operationFaults: { readonly listed: number; readonly singles: number; readonly pairs: number };
  }[];
  /** The kinds of fault that hit a target in some run, and all other kinds. */
  readonly faultKinds: {
    readonly injected: readonly CampaignFault[];
    readonly leftOut: readonly CampaignFault[];
  };
  /** The labels of the faults that were generated but never hit a target, in any variant. */
  readonly missed: readonly string[];
  /** The number of client requests that succeeded, in all runs. */
  readonly succeeded: number;
  readonly outcome: CampaignOutcome;
  /** Sentences about the design, such as its waived invariants. Absent if there are none. */
  readonly designCaveats?: readonly string[];
  readonly fromNanos: number;
  readonly healNanos: number;
  readonly events: number;
  readonly wallMillis: number;
  readonly findings: readonly FoundTrial[];
  /** Stopped by `bail`, the signal or the time limit before all runs were done. */
  readonly stopped: boolean;
}

/** The `case` of a `CaseLost` that a fault search throws. */
export type LostTrial = Pick<FoundTrial, "space" | "trial">;

export async function searchFaults(
  given: AnyScenario,
  options: FaultSearchOptions,
): Promise<FaultSearchResult> {
  const { jobs, workers, seed, signal, timeMillis = Number.POSITIVE_INFINITY } = options;
  const startedMillis = performance.now();
  const pilots: ThreadOptions = { jobs, workers, ...(signal && { signal }) };
  // Settling the warm-up loads the scenario again, with all its variants.
  const chosen = (all: AnyScenario): AnyScenario => ({
    ...all,
    variants: all.variants.filter(({ name }) => options.only?.includes(name) ?? true),
  });
  const { scenario } = await settleWarmup(chosen(given), pilots);
  const spaces = faultSpacesOf(chosen(scenario));
  if (timeMillis > 0) await listPlacements(spaces, options);
  const pilotMillis = performance.now() - startedMillis;
  const targets = spaces.map((space) => variantTarget(space, seed));
  const { totals, findings, runningMillis, stopped } = await driveFuzzing(targets, {
    ...options,
    timeMillis: timeMillis - pilotMillis,
  });
  const designCaveats = designCaveatsOf(variantsOf(chosen(scenario)));
  return {
    scenario: scenario.name,
    ...(designCaveats.length > 0 && { designCaveats }),
    seed,
    variants: targets.map((target, i) => {
      const { runs, failed } = totals[i]!;
      const failures = Object.fromEntries(
        groupFailures(target, failed).map((each) => [each.kind, each.runs]),
      );
      const [firstLimited] = target.limited.toSorted((a, b) => a.run - b.run);
      return {
        variant: spaces[i]!.variant,
        runs,
        failedRuns: failed.length,
        outcome: coverageOf([target], failed.length > 0).outcome,
        failures,
        faults: target.faults,
        requests: gapsOf(target.seen.requests),
        ...(firstLimited && {
          limitedByBudget: { runs: target.limited.length, example: firstLimited.description },
        }),
        operationFaults: { listed: spaces[i]!.operations.singles.length, ...target.tried },
      };
    }),
    ...coverageOf(targets, findings.length > 0),
    fromNanos: spaces[0]!.fromNanos,
    healNanos: spaces[0]!.healNanos,
    events: totals.reduce((sum, { events }) => sum + events, 0),
    wallMillis: pilotMillis + runningMillis,
    findings: merged(findings),
    stopped,
  };
}

/** Replaces each space by one with the single faults from its pilot run. */
async function listPlacements(spaces: FaultSpace[], options: FaultSearchOptions): Promise<void> {
  const { jobs, workers = threads, seed, signal } = options;
  const list = async (space: FaultSpace, stop: AbortSignal, i: number): Promise<void> => {
    if (space.operations.methods.length === 0) return;
    try {
      const task: SearchTask = { kind: "pilot", space, seed };
      const singles = (await workers.perform(FAULT_SEARCH, task, { signal: stop })) as OperationFault[];
      spaces[i] = { ...space, operations: { ...space.operations, singles } };
    } catch (error) {
      // If the pilot kills its process, so does run 0, which the driver reports with its case.
      if (!(error instanceof WorkLost)) throw error;
    }
  };
  await eachOf([...spaces], jobs, list, signal);
}

/** Drops a missed expectation if another finding comes from the same run, and its shrunk trial misses both. */
function merged(findings: readonly FoundTrial[]): FoundTrial[] {
  let kept = [...findings];
  for (const { space, shrunkRun, kind } of findings.toReversed()) {
    const own = kept.find((each) => each.space === space && each.kind === kind)!;
    const kinds = [kind, ...own.mergedKinds];
    const into = kept.find(
      (each) =>
        each.space === space &&
        each.shrunkRun === shrunkRun &&
        kinds.every((one) => each.alsoBroken.map(kindOf).includes(one)),
    );
    if (into === undefined) continue;
    const mergedKinds = [...into.mergedKinds, ...kinds];
    kept = kept.flatMap((each) => (each === own ? [] : each === into ? { ...into, mergedKinds } : each));
  }
  return kept;
}

function coverageOf(
  targets: readonly VariantTarget[],
  hasFailed: boolean,
): Pick<FaultSearchResult, "faultKinds" | "missed" | "succeeded" | "outcome"> {
  const injected = FAULT_KINDS.filter((kind) => targets.some(({ seen }) => seen.kinds.has(kind)));
  const labels = new Set(targets.flatMap(({ faults }) => Object.keys(faults)));
  const hasHit = (label: string, { faults, covers }: VariantTarget): boolean =>
    Boolean(
      faults[label]?.struck || (covers.includes(label) && faults[operationFaultLabel("crash")]?.struck),
    );
  const missed = [...labels].filter((label) => !targets.some((target) => hasHit(label, target)));
  const succeeded = targets.reduce((sum, { seen }) => sum + seen.succeeded, 0);
  const gaps = targets.map(({ seen }) => gapsOf(seen.requests));
  const isUntested = gaps.some(({ isIdle, failed }) => isIdle || failed.length > 0);
  const isIncomplete = missed.length > 0 || gaps.some(({ unanswered }) => unanswered.length > 0);
  const withoutFailures = isUntested ? "untested" : isIncomplete ? "incomplete" : "passed";
  return {
    faultKinds: { injected, leftOut: FAULT_KINDS.filter((kind) => !injected.includes(kind)) },
    missed,
    succeeded,
    outcome: hasFailed ? "failed" : withoutFailures,
  };
}

interface VariantTarget extends SearchTarget<FailedTrial, FoundTrial, TrialBatch> {
  /** The fault counts of all batches so far. */
  readonly faults: TrialBatch["faults"];
  readonly covers: readonly string[];
  readonly limited: TrialBatch["limited"];
  readonly tried: { singles: number; pairs: number };
  readonly seen: { readonly kinds: Set<CampaignFault>; succeeded: number; requests: RequestCoverage };
}

function variantTarget(space: FaultSpace, seed: number): VariantTarget {
  const faults: Record<string, { drawn: number; struck: number }> = {};
  const seen: VariantTarget["seen"] = { kinds: new Set(), succeeded: 0, requests: {} };
  const tried = { singles: 0, pairs: 0 };
  const limited: TrialBatch["limited"][number][] = [];
  /** The failing trials without timed faults, which shrink to the fewest requests. */
  const untimed: FailedTrial[] = [];
  const unshrunk = ({ kind, runs, first }: FailureGroup<FailedTrial>): FoundTrial => {
    const isOfKind = (each: TrialFailure): boolean => kindOf(each) === kind;
    const { run, trial, broken } = untimed.find((each) => each.broken.some(isOfKind)) ?? first;
    const failure = { broken: broken.find(isOfKind)!, alsoBroken: [], mergedKinds: [] };
    return {
      space,
      run: first.run,
      shrunkRun: run,
      runs,
      kind,
      original: trial,
      trial,
      ...failure,
      attempts: 0,
    };
  };
  return {
    faults,
    covers: space.operations.covers,
    limited,
    tried,
    seen,
    // Runs of a scenario take much longer than generated cases.
    batchSize: 4,
    caseOf: (run): LostTrial => ({ space, trial: generateTrial(space, seed, run) }),
    async runBatch(range, workers, taskOptions) {
      const task: SearchTask = { kind: "batch", space, seed, ...range };
      return (await workers.perform(FAULT_SEARCH, task, taskOptions)) as TrialBatch;
    },
    count(batch) {
      for (const [label, { drawn, struck }] of Object.entries(batch.faults)) {
        const total = (faults[label] ??= { drawn: 0, struck: 0 });
        total.drawn += drawn;
        total.struck += struck;
      }
      for (const kind of batch.kinds) seen.kinds.add(kind);
      untimed.push(...batch.failed.filter(({ trial }) => trial.faults.length === 0));
      untimed.sort((a, b) => a.run - b.run);
      limited.push(...batch.limited);
      tried.singles += batch.singles;
      tried.pairs += batch.pairs;
      seen.succeeded += batch.succeeded;
      seen.requests = bestOf(seen.requests, batch.requests);
    },
    // Expectations are independent of each other, so a run counts towards all that it misses.
    kindsOf: ({ broken }) => broken.map(kindOf),
    unshrunk,
    async shrink(group, attempts, workers) {
      const found = unshrunk(group);
      // A nondeterministic trial cannot be shrunk.
      if (found.broken.kind === "unsteady") return found;
      const task: SearchTask = { kind: "shrink", space, trial: found.trial, failure: found.kind, attempts };
      return { ...found, ...((await workers.perform(FAULT_SEARCH, task)) as ShrunkTrial) };
    },
  };
}
