/** Runs one trial and reports its failures. */

import { systemOf } from "../../../models/registry.ts";
import { type CampaignFault, kindsPlanned } from "../../../models/system/fuzz/fault-kinds.ts";
import type { OperationFaultKind } from "../../../models/system/operations/faults.ts";
import { describeBroken } from "../../../models/system/run/fault-budget.ts";
import { ALL_REQUESTS } from "../../../models/system/run/operation-names.ts";
import { describeError } from "../../../scenarios/cases/describe-error.ts";
import { withoutStart } from "../../../scenarios/format/faults/resolve.ts";
import { deadlinesOf, isFaultMetric } from "../../../scenarios/format/metrics.ts";
import type { AnyScenario, Expectation } from "../../../scenarios/format/scenario.ts";
import type { FaultPeriod } from "../../../sim/faults/fault.ts";
import { ContractError, StallError } from "../../../sim/processes/step-errors.ts";
import { buildReplication, type Replication } from "../../replication/build.ts";
import { startReplication } from "../../replication/replication.ts";
import type { ReplicationResult } from "../../replication/replication-result.ts";
import type { ExpectationResult } from "../../result/result.ts";
import { faultsResult, operationResults } from "../../run/aggregate.ts";
import { evaluateExpectation } from "../../run/expectations.ts";
import { deadlineResults, failureResults } from "../../run/failures.ts";
import { instancesResult } from "../../run/instances.ts";
import { type RequestCoverage, requestCoverageOf } from "./request-coverage.ts";
import { asIfEnded, runToSurplus, type SurplusFault } from "./surplus-faults.ts";

/** One failure of a trial. */
export type TrialFailure = Symptom & {
  /** The assumptions of the system's fault budget that the faults had broken. Absent if there are none. */
  readonly exceededBudget?: string;
};

type Symptom =
  /** `number` is the expectation's position in the original scenario, from 1. */
  | { readonly kind: "expectation"; readonly number: number; readonly expectation: ExpectationResult }
  | { readonly kind: "invariant"; readonly name: string; readonly rule: string; readonly message: string }
  /** The run did not finish, because a user program threw or bokisim has a bug. */
  | { readonly kind: "error"; readonly message: string }
  /** Nondeterminism: repeating the run gave a different digest. */
  | { readonly kind: "unsteady"; readonly message: string };

export interface TrialVerdict {
  /** If the trial has a surplus fault, its run ended there, and the other fields are empty. */
  readonly surplus?: SurplusFault;
  readonly broken: readonly TrialFailure[];
  /** Each fault's label and kinds, and whether the fault had a target. */
  readonly faults: readonly {
    readonly label: string;
    readonly kinds: readonly CampaignFault[];
    readonly struck: boolean;
  }[];
  /** The number of client requests that succeeded in the measured period. */
  readonly succeeded: number;
  readonly requests: RequestCoverage;
  readonly digest: string;
  readonly events: number;
}

const EMPTY_VERDICT: TrialVerdict = {
  broken: [],
  faults: [],
  succeeded: 0,
  requests: {},
  digest: "",
  events: 0,
};
const OVER_BUDGET = "-over-budget";

/**
 * Returns the key by which failures are grouped. It also becomes part of a file name. A failure beyond the fault
 * budget has a separate key, so that it cannot hide a bug with the same symptom, and a bug cannot shrink to it.
 */
export const kindOf = (broken: TrialFailure): string =>
  symptomOf(broken) + (broken.exceededBudget === undefined ? "" : OVER_BUDGET);

/** Returns the kind that a failure would have within the fault budget. */
export const plainKind = (kind: string): string => kind.replace(OVER_BUDGET, "");

function symptomOf(broken: Symptom): string {
  switch (broken.kind) {
    case "expectation":
      return `expect${broken.number}`;
    case "invariant":
      return broken.name;
    default:
      return broken.kind;
  }
}

export const operationFaultLabel = (kind: OperationFaultKind): string => `${kind} at an operation`;

/** Runs a trial's scenario without its checks, to record what its function code does until a time or an error. */
export function recordTrial(
  given: AnyScenario,
  untilNanos = given.warmupNanos + given.durationNanos,
): Replication {
  const scenario = { ...given, check: false };
  const built = buildReplication({
    scenario,
    seed: scenario.seed,
    replication: 0,
    mode: "fast",
    recordsOperations: true,
  });
  const { simulation, startUpNanos } = built.running;
  try {
    simulation.start();
    simulation.run(startUpNanos + untilNanos);
  } catch {
    // `evaluateTrial` reports the error. The record up to it is still valid.
  }
  return built;
}

/** Runs a trial's scenario. Failed expectations are numbered by their position in the second argument. */
export function evaluateTrial(
  scenario: AnyScenario,
  { expectations: all }: Pick<AnyScenario, "expectations"> = scenario,
): TrialVerdict {
  const { plan, labels } = scenario.faults;
  let result: ReplicationResult;
  let periods: readonly FaultPeriod[] = [];
  const budgetAtEnd = (): Pick<TrialFailure, "exceededBudget"> =>
    budgetField(describeBroken(systemOf(scenario).brokenAssumptions?.(scenario, periods) ?? []));
  try {
    const started = startReplication({ scenario, seed: scenario.seed, replication: 0, mode: "fast" });
    periods = started.periods;
    const surplus = runToSurplus(scenario, started);
    if (surplus !== undefined) return { ...EMPTY_VERDICT, surplus };
    result = started.finish().check();
  } catch (error) {
    if (error instanceof ContractError || error instanceof StallError) throw error;
    periods = asIfEnded(periods);
    return { ...EMPTY_VERDICT, broken: [{ kind: "error", message: describeError(error), ...budgetAtEnd() }] };
  }
  const operations = operationResults([result], scenario.durationNanos / 1e9);
  const faults = faultsResult([result]);
  const hasSuccess = scenario.expectations.some(({ metric }) => metric === "success");
  const failures = hasSuccess ? failureResults(scenario, operations, [result], faults) : [];
  const deadlines = deadlineResults(scenario, [result], failures, deadlinesOf(scenario.expectations));
  const seen = new Set<string>();
  return {
    broken: [
      ...result.violations.flatMap(({ invariant: name, rule, message, exceededBudget }): TrialFailure[] => {
        if (seen.has(name)) return [];
        seen.add(name);
        return [{ kind: "invariant", name, rule, message, ...budgetField(exceededBudget) }];
      }),
      ...scenario.expectations.flatMap((each): TrialFailure[] => {
        const expectation = evaluateExpectation(each, operations, faults, instancesResult([result]), {
          failures,
          deadlines,
        });
        if (expectation.held || isUnmeasurable(each, expectation)) return [];
        const number = 1 + all.findIndex(({ expression }) => expression === each.expression);
        return [{ kind: "expectation", number, expectation, ...budgetAtEnd() }];
      }),
    ],
    faults: [
      ...(scenario.operationFaults ?? []).map(({ kind }, i) => ({
        label: operationFaultLabel(kind),
        kinds: kind === "crash" ? [kind] : [],
        struck: result.firedOperationFaults![i]!,
      })),
      ...plan.timed.map(({ atNanos, fault }, i) => ({
        label: withoutStart(labels[i]!),
        kinds: kindsPlanned({ timed: [{ atNanos, fault }] }),
        struck:
          faults?.periods.some((each) => each.fault === labels[i] && each.fromNanos === atNanos) === true,
      })),
    ],
    succeeded: operations.find(({ operation }) => operation === ALL_REQUESTS)?.count ?? 0,
    requests: requestCoverageOf(scenario, result),
    digest: result.digest,
    events: result.events,
  };
}

const budgetField = (exceededBudget: string | undefined): Pick<TrialFailure, "exceededBudget"> =>
  exceededBudget === undefined ? {} : { exceededBudget };

/**
 * Whether an outage or recovery expectation has nothing to measure, for example because no fault had a
 * target.
 */
const isUnmeasurable = ({ metric }: Expectation, { measured, notRecovered }: ExpectationResult): boolean =>
  isFaultMetric(metric) && measured === null && notRecovered === undefined;
