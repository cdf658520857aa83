/** Executes consecutive trials of a fault search on one thread, and shrinks failing trials. */

import type { CampaignFault } from "../../../models/system/fuzz/fault-kinds.ts";
import type { OperationsExplanation } from "../../../models/system/operations/explanation.ts";
import { oneByOne, type Pass, shorter } from "../../../scenarios/cases/pass.ts";
import { shrinkLoop } from "../../../scenarios/cases/shrink-loop.ts";
import type { AnyScenario } from "../../../scenarios/format/scenario.ts";
import { ownOf } from "../../../sim/structures/own-property.ts";
import { explainRun } from "../../faults/operation-faults.ts";
import { runsUserCode } from "../../inputs/system-queries.ts";
import type { Batch } from "../driver.ts";
import {
  evaluateTrial,
  kindOf,
  plainKind,
  recordTrial,
  type TrialFailure,
  type TrialVerdict,
} from "./evaluate-trial.ts";
import { baseOf, type FaultSpace, scenarioWith, settingsOf, type Trial } from "./fault-space.ts";
import { generateTrial, singleFaultOf, timedTrial, triesPair } from "./generate-trial.ts";
import { withSecondFault } from "./placements.ts";
import { bestOf, type RequestCoverage } from "./request-coverage.ts";
import { withoutSurplus } from "./surplus-faults.ts";

/** Every tenth run is executed twice, to check that it depends only on the scenario and its programs. */
const REPEAT_EVERY = 10;

export interface FailedTrial {
  readonly run: number;
  readonly trial: Trial;
  readonly broken: readonly TrialFailure[];
}

export interface TrialBatch extends Batch<FailedTrial> {
  /** How often each fault was generated, and how often it found a target. */
  readonly faults: Readonly<Record<string, { readonly drawn: number; readonly struck: number }>>;
  /** The kinds of the faults that found a target. */
  readonly kinds: readonly CampaignFault[];
  /** The number of runs that tried a single fault at an operation, and that tried a pair. */
  readonly singles: number;
  readonly pairs: number;
  readonly succeeded: number;
  readonly requests: RequestCoverage;
  /** The runs that lost surplus faults, each with the first assumption that its faults would have broken. */
  readonly limited: readonly { readonly run: number; readonly description: string }[];
}

interface AdmittedTrial {
  readonly trial: Trial;
  readonly scenario: AnyScenario;
  readonly verdict: TrialVerdict;
  /** The first assumption that the removed faults would have broken. */
  readonly avoided?: string;
}

/** Runs a trial without its surplus faults. */
export function runWithinBudget(space: FaultSpace, base: AnyScenario, trial: Trial): AdmittedTrial {
  const scenario = scenarioWith(space, base, trial);
  const verdict = evaluateTrial(scenario, base);
  const { surplus } = verdict;
  if (surplus === undefined) return { trial, scenario, verdict };
  return { ...runWithinBudget(space, base, withoutSurplus(trial, surplus)), avoided: surplus.description };
}

export function runTrials(
  space: FaultSpace,
  seed: number,
  from: number,
  count: number,
  untilFailure = false,
): TrialBatch {
  const base = baseOf(space);
  const failed: FailedTrial[] = [];
  const faults: Record<string, { drawn: number; struck: number }> = {};
  const injected = new Set<CampaignFault>();
  const limited: TrialBatch["limited"][number][] = [];
  let events = 0;
  let succeeded = 0;
  let singles = 0;
  let pairs = 0;
  let requests: RequestCoverage = {};
  let runs = 0;
  for (let run = from; run < from + count && !(untilFailure && failed.length > 0); run++) {
    runs++;
    const generated = generateTrial(space, seed, run);
    const planned = triesPair(space, run)
      ? (withSecondFault(space, base, generated, run) ?? timedTrial(space, seed, run))
      : generated;
    const { trial, scenario, verdict, avoided } = runWithinBudget(space, base, planned);
    if (avoided !== undefined) limited.push({ run, description: avoided });
    if (singleFaultOf(space, run) !== undefined) singles++;
    if (trial.operationFaults?.length === 2) pairs++;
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
    if (broken.length > 0) failed.push({ run, trial, broken });
  }
  const simulatedNanos = runs * (base.warmupNanos + base.durationNanos);
  return {
    runs,
    events,
    simulatedNanos,
    failed,
    faults,
    kinds: [...injected],
    singles,
    pairs,
    succeeded,
    requests,
    limited,
  };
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
  /** The other expectations that the shrunk trial misses. */
  readonly alsoBroken: readonly TrialFailure[];
  readonly attempts: number;
  /** The operations of function code in the shrunk trial, if they can explain the failure. */
  readonly operationTrace?: OperationsExplanation;
}

/**
 * Removes faults and then requests, as long as the trial still has a failure of this kind. A smaller trial can hit
 * other targets. If that gives it a surplus fault, its verdict has no failure, so the shrinker rejects it.
 */
export function shrinkTrial(space: FaultSpace, trial: Trial, kind: string, attempts: number): ShrunkTrial {
  const base = baseOf(space);
  const verdicts = new Map<string, TrialVerdict>();
  const verdictOf = (each: Trial): TrialVerdict => {
    const key = settingsOf(space, base, each).join("\n");
    if (!verdicts.has(key)) verdicts.set(key, evaluateTrial(scenarioWith(space, base, each), base));
    return verdicts.get(key)!;
  };
  const faultFreeFailures = (each: Trial): string[] =>
    verdictOf({ ...each, faults: [], operationFaults: [] }).broken.map(kindOf);
  /** Whether the lower load itself breaks something, as `audit.count > 0` breaks without audits. */
  const isTooSmall = (each: Trial): boolean =>
    (each.load < 1 || each.requests !== undefined || each.measuresWarmup === true) &&
    faultFreeFailures(each).some(
      (one) => !faultFreeFailures({ seed: each.seed, faults: [], load: 1 }).includes(one),
    );
  const lowersLoad = canLowerLoad(base, plainKind(kind), () => faultFreeFailures(trial));
  const shrunk = shrinkLoop<Trial, boolean>({
    subject: trial,
    run: (each) => verdictOf(each).broken.some((one) => kindOf(one) === kind) && !isTooSmall(each),
    hasFailed: (fails) => fails,
    passes: [fewerFaults, fewerOperationFaults, ...(lowersLoad ? loadPasses(space, base, trial) : [])],
    attempts,
    seeds: [OTHER_SEEDS],
    // A limit on the requests does not shift the earlier ones, so other seeds would rarely help.
    seedsMax: (candidate, best) => (candidate.requests === best.requests ? OTHER_SEEDS.length : 0),
  });
  const { broken } = verdictOf(shrunk.case);
  // Among the calls of many requests, only a fault at an operation or an error points at the relevant ones.
  const isExplained =
    Boolean(shrunk.case.operationFaults?.length) ||
    plainKind(kind) === "error" ||
    isLimited(base, shrunk.case);
  const scenario = scenarioWith(space, base, shrunk.case);
  const operationTrace =
    isExplained && runsUserCode(scenario) ? explainRun(scenario, recordTrial(scenario)) : undefined;
  return {
    trial: shrunk.case,
    broken: broken.find((each) => kindOf(each) === kind)!,
    alsoBroken: broken.filter((each) => each.kind === "expectation" && kindOf(each) !== kind),
    attempts: shrunk.attempts,
    ...(operationTrace && { operationTrace }),
  };
}

const OTHER_SEEDS = [1, 2, 3, 4];

/**
 * Whether a lower load only makes this failure rarer, so that shrinking may lower the load. A lower load can
 * itself violate a bound on a percentile, or a lower bound on a count or a rate. Shrinking therefore keeps the
 * load for those, except for a `count > 0` that fails only with a fault.
 */
function canLowerLoad(
  { expectations }: AnyScenario,
  kind: string,
  faultFreeFailures: () => string[],
): boolean {
  const expectation = expectations.find((_, i) => `expect${i + 1}` === kind);
  if (expectation === undefined) return true;
  const { metric, comparison, value } = expectation;
  if (metric === "count" && comparison === ">" && value === 0) return !faultFreeFailures().includes(kind);
  return ["failed", "unknown", "count"].includes(metric) && !comparison.startsWith(">");
}

/** A lower rate helps only if timed faults need a steady load, or if too many requests are needed to limit them. */
function loadPasses(space: FaultSpace, base: AnyScenario, { faults, operationFaults }: Trial): Pass<Trial>[] {
  if (faults.length > 0) return [lessLoad, fewerRequests(base)];
  if (operationFaults !== undefined)
    return [firstCalls(base), fewerRequests(base), otherOperations(space, base)];
  return [fewerRequests(base), (trial) => (isLimited(base, trial) ? oneByOne(trial, []) : lessLoad(trial))];
}

const isLimited = (base: AnyScenario, { requests = {} }: Trial): boolean =>
  Object.keys(requests).length === workloadsOf(base).length;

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

const fewerOperationFaults: Pass<Trial> = (trial) =>
  shorter(
    trial,
    ({ operationFaults = [] }) => operationFaults,
    (of, operationFaults) => ({ ...of, operationFaults }),
  );

/** Moves the faults to the first calls of their methods, so that no earlier request is needed. */
function firstCalls({ warmupNanos }: AnyScenario): Pass<Trial> {
  const moved = ({ operationFaults: faults = [], ...rest }: Trial): Trial => ({
    ...rest,
    operationFaults: faults.map((fault) => {
      const calls = new Set(faults.flatMap(({ method, call }) => (method === fault.method ? call : [])));
      return { ...fault, call: [...calls].filter((call) => call <= fault.call).length };
    }),
  });
  return (trial) =>
    oneByOne(trial, [(of) => (warmupNanos > 0 ? { ...of, measuresWarmup: true } : undefined), moved]);
}

const OTHER_OPERATIONS_MAX = 12;

/**
 * A crash also ends the other calls in its process, so the fault may have hit the wrong operation of another call.
 * If the case still has several requests, this pass tries other operations with a single request.
 */
const otherOperations = ({ operations }: FaultSpace, base: AnyScenario): Pass<Trial> =>
  function* (trial) {
    const limits = workloadsOf(base).map(
      ({ name }) => [name, ownOf(trial.requests ?? {}, name) ?? Infinity] as const,
    );
    if (limits.every(([, limit]) => limit <= 1)) return;
    const requests = Object.fromEntries(limits.map(([name, limit]) => [name, Math.min(limit, 1)]));
    for (const fault of operations.singles
      .filter(({ kind }) => kind === "crash")
      .slice(0, OTHER_OPERATIONS_MAX))
      if (yield { ...trial, requests, operationFaults: [{ ...fault, call: 1 }] }) return;
  };

const workloadsOf = ({ written }: AnyScenario) =>
  written.workload as readonly { readonly name: string; readonly requests?: number }[];

/** The limits that shrinking tries before it bisects. A case with more requests is unreadable anyway. */
const REQUEST_LIMITS = [0, 1, 2, 4, 16, 128];

/** Finds the lowest limit on the requests of each workload. */
const fewerRequests = (base: AnyScenario): Pass<Trial> =>
  function* (trial) {
    let best = trial;
    for (const { name, requests = Number.POSITIVE_INFINITY } of workloadsOf(base)) {
      let tooFew = -1;
      let enough = ownOf(best.requests ?? {}, name) ?? requests;
      for (;;) {
        const limit =
          REQUEST_LIMITS.find((each) => each > tooFew && each < enough) ?? Math.ceil((tooFew + enough) / 2);
        if (limit === enough) break;
        const candidate = { ...best, requests: { ...best.requests, [name]: limit } };
        if (yield candidate) [best, enough] = [candidate, limit];
        else tooFew = limit;
      }
    }
  };
