/** A fault search: fuzzing a user's scenario with generated faults. All variants get the same faults. */

import { type CampaignFault, FAULT_KINDS } from "../../../models/system/fuzz/fault-kinds.ts";
import type { AnyScenario } from "../../../scenarios/format/scenario.ts";
import type { ThreadOptions } from "../../run/replications.ts";
import { settleWarmup } from "../../run/warmup.ts";
import type { CampaignOutcome } from "../coverage.ts";
import {
  type DriverOptions,
  driveFuzzing,
  type FailureGroup,
  groupFailures,
  type SearchTarget,
} from "../driver.ts";
import { kindOf } from "./evaluate-trial.ts";
import { type FaultSpace, faultSpacesOf, type Trial } from "./fault-space.ts";
import { generateTrial } from "./generate-trial.ts";
import { bestOf, gapsOf, type RequestCoverage, type RequestGaps } from "./request-coverage.ts";
import { FAULT_SEARCH, type SearchTask } from "./search-work.ts";
import type { FailedTrial, ShrunkTrial, TrialBatch } from "./trials.ts";

export interface FaultSearchOptions extends DriverOptions<FoundTrial> {
  readonly seed: number;
}

/** A failing trial. */
export interface FoundTrial extends ShrunkTrial {
  readonly space: FaultSpace;
  /** The first run that failed in this way. Run 0 has no faults. */
  readonly run: number;
  /** How many runs of the variant fail in this way. */
  readonly runs: number;
  readonly kind: string;
  /** The trial as generated. */
  readonly original: Trial;
}

export interface FaultSearchResult {
  readonly scenario: string;
  readonly seed: number;
  readonly variants: readonly {
    readonly variant: string;
    readonly runs: number;
    readonly failedRuns: number;
    /** How many runs failed in each way. */
    readonly failures: Readonly<Record<string, number>>;
    readonly faults: TrialBatch["faults"];
    readonly requests: RequestGaps;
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
  readonly fromNanos: number;
  readonly healNanos: number;
  readonly events: number;
  readonly wallMillis: number;
  readonly findings: readonly FoundTrial[];
  /** Stopped by the signal or the time limit before all runs were done. */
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
  const { scenario } = await settleWarmup(given, pilots);
  const pilotMillis = performance.now() - startedMillis;
  const spaces = faultSpacesOf(scenario);
  const targets = spaces.map((space) => variantTarget(space, seed));
  const { totals, findings, runningMillis, stopped } = await driveFuzzing(targets, {
    ...options,
    timeMillis: timeMillis - pilotMillis,
  });
  return {
    scenario: scenario.name,
    seed,
    variants: targets.map((target, i) => {
      const { runs, failed } = totals[i]!;
      const failures = Object.fromEntries(
        groupFailures(target, failed).map((each) => [each.kind, each.runs]),
      );
      return {
        variant: spaces[i]!.variant,
        runs,
        failedRuns: failed.length,
        failures,
        faults: target.faults,
        requests: gapsOf(target.seen.requests),
      };
    }),
    ...coverageOf(targets, findings.length > 0),
    fromNanos: spaces[0]!.fromNanos,
    healNanos: spaces[0]!.healNanos,
    events: totals.reduce((sum, { events }) => sum + events, 0),
    wallMillis: pilotMillis + runningMillis,
    findings,
    stopped,
  };
}

function coverageOf(
  targets: readonly VariantTarget[],
  hasFailed: boolean,
): Pick<FaultSearchResult, "faultKinds" | "missed" | "succeeded" | "outcome"> {
  const injected = FAULT_KINDS.filter((kind) => targets.some(({ seen }) => seen.kinds.has(kind)));
  const labels = new Set(targets.flatMap(({ faults }) => Object.keys(faults)));
  const missed = [...labels].filter((label) => targets.every(({ faults }) => !faults[label]?.struck));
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

interface VariantTarget extends SearchTarget<FailedTrial, FoundTrial> {
  /** The fault counts of all batches so far. */
  readonly faults: TrialBatch["faults"];
  readonly seen: { readonly kinds: Set<CampaignFault>; succeeded: number; requests: RequestCoverage };
}

function variantTarget(space: FaultSpace, seed: number): VariantTarget {
  const faults: Record<string, { drawn: number; struck: number }> = {};
  const seen: VariantTarget["seen"] = { kinds: new Set(), succeeded: 0, requests: {} };
  const unshrunk = ({ kind, runs, first: { run, broken } }: FailureGroup<FailedTrial>): FoundTrial => {
    const trial = generateTrial(space, seed, run);
    const failure = broken.find((each) => kindOf(each) === kind)!;
    return { space, run, runs, kind, original: trial, trial, broken: failure, attempts: 0 };
  };
  return {
    faults,
    seen,
    // Runs of a scenario take much longer than generated cases.
    batchSize: 4,
    caseOf: (run): LostTrial => ({ space, trial: generateTrial(space, seed, run) }),
    async runBatch(from, count, workers, taskOptions) {
      const task: SearchTask = { kind: "batch", space, seed, from, count };
      const batch = (await workers.perform(FAULT_SEARCH, task, taskOptions)) as TrialBatch;
      for (const [label, { drawn, struck }] of Object.entries(batch.faults)) {
        const total = (faults[label] ??= { drawn: 0, struck: 0 });
        total.drawn += drawn;
        total.struck += struck;
      }
      for (const kind of batch.kinds) seen.kinds.add(kind);
      seen.succeeded += batch.succeeded;
      seen.requests = bestOf(seen.requests, batch.requests);
      return batch;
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
