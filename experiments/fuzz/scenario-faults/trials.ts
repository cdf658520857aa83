/** Executes consecutive trials of a fault search on one thread, and shrinks failing trials. */

import type { CampaignFault } from "../../../models/system/fuzz/fault-kinds.ts";
import { oneByOne, type Pass, shorter } from "../../../scenarios/cases/pass.ts";
import { shrinkLoop } from "../../../scenarios/cases/shrink-loop.ts";
import type { AnyScenario } from "../../../scenarios/format/scenario.ts";
import { loadAny } from "../../../scenarios/systems/load.ts";
import type { Batch } from "../driver.ts";
import { evaluateTrial, kindOf, type TrialFailure, type TrialVerdict } from "./evaluate-trial.ts";
import { type FaultSpace, scenarioWith, type Trial } from "./fault-space.ts";
import { generateTrial } from "./generate-trial.ts";
import { bestOf, type RequestCoverage } from "./request-coverage.ts";

/** Every tenth run is executed twice, to check that it depends only on the scenario and its programs. */
const REPEAT_EVERY = 10;

export interface FailedTrial {
  readonly run: number;
  readonly broken: readonly TrialFailure[];
}

export interface TrialBatch extends Batch<FailedTrial> {
  /** How often each fault was generated, and how often it found a target. */
  readonly faults: Readonly<Record<string, { readonly drawn: number; readonly struck: number }>>;
  /** The kinds of the faults that found a target. */
  readonly kinds: readonly CampaignFault[];
  readonly succeeded: number;
  readonly requests: RequestCoverage;
}

const baseOf = ({ text, file, overrides }: FaultSpace): AnyScenario => loadAny(text, file, overrides);

export function runTrials(space: FaultSpace, seed: number, from: number, count: number): TrialBatch {
  const base = baseOf(space);
  const failed: FailedTrial[] = [];
  const faults: Record<string, { drawn: number; struck: number }> = {};
  const injected = new Set<CampaignFault>();
  let events = 0;
  let succeeded = 0;
  let requests: RequestCoverage = {};
  for (let run = from; run < from + count; run++) {
    const scenario = scenarioWith(space, base, generateTrial(space, seed, run));
    const verdict = evaluateTrial(scenario, base);
    events += verdict.events;
    succeeded += verdict.succeeded;
    requests = bestOf(requests, verdict.requests);
    for (const { label, kinds, struck } of verdict.faults) {
      faults[label] ??= { drawn: 0, struck: 0 };
      faults[label].drawn++;
      if (struck) faults[label].struck++;
      if (struck) for (const kind of kinds) injected.add(kind);
    }
    const broken = [
      ...verdict.broken,
      ...(run % REPEAT_EVERY === 0 ? checkDeterminism(scenario, verdict) : []),
    ];
    if (broken.length > 0) failed.push({ run, broken });
  }
  const simulatedNanos = count * (base.warmupNanos + base.durationNanos);
  return { runs: count, events, simulatedNanos, failed, faults, kinds: [...injected], succeeded, requests };
}

function checkDeterminism(scenario: AnyScenario, { digest }: TrialVerdict): TrialFailure[] {
  const again = evaluateTrial(scenario).digest;
  if (again === digest) return [];
  const message = `two runs of the same trial gave different digests: ${digest || "none"} and ${again || "none"}. Check your programs for module-level state, Date.now and Math.random`;
  return [{ kind: "unsteady", message }];
}

export interface ShrunkTrial {
  readonly trial: Trial;
  readonly broken: TrialFailure;
  readonly attempts: number;
}

/** Removes faults and then lowers the load, as long as the trial still has a failure of this kind. */
export function shrinkTrial(space: FaultSpace, trial: Trial, kind: string, attempts: number): ShrunkTrial {
  const base = baseOf(space);
  const shrunk = shrinkLoop<Trial, TrialVerdict>({
    subject: trial,
    run: (each) => evaluateTrial(scenarioWith(space, base, each), base),
    hasFailed: ({ broken }) => broken.some((each) => kindOf(each) === kind),
    passes: [fewerFaults, ...(canLowerLoad(base, kind) ? [lessLoad] : [])],
    attempts,
    seeds: [OTHER_SEEDS],
  });
  const broken = shrunk.verdict.broken.find((each) => kindOf(each) === kind);
  return { trial: shrunk.case, broken: broken!, attempts: shrunk.attempts };
}

const OTHER_SEEDS = [1, 2, 3, 4];

/**
 * Whether a lower load only makes this failure rarer, so that shrinking may lower the load. This is not true
 * of percentiles or of lower bounds on counts and rates, which a lower load could fail by itself.
 */
function canLowerLoad({ expectations }: AnyScenario, kind: string): boolean {
  const expectation = expectations.find((_, i) => `expect${i + 1}` === kind);
  if (expectation === undefined) return true;
  const { metric, comparison } = expectation;
  return ["failed", "unknown", "count"].includes(metric) && !comparison.startsWith(">");
}

/** The load factors that shrinking tries. A lower load would leave too few requests to observe. */
const LOADS = [1 / 64, 1 / 16, 1 / 4, 1 / 2];

const fewerFaults: Pass<Trial> = (trial) =>
  shorter(
    trial,
    ({ faults }) => faults,
    (of, faults) => ({ ...of, faults }),
  );

const lessLoad: Pass<Trial> = (trial) =>
  oneByOne(
    trial,
    LOADS.map((load) => (of: Trial) => (of.load > load ? { ...of, load } : undefined)),
  );
