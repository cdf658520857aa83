/** Separates failures that are caused by load from those that occur at every load, as after a crash. */

import { systemOf } from "../../models/registry.ts";
import type { AnyScenario } from "../../scenarios/format/scenario.ts";
import { hasFaults } from "../inputs/system-queries.ts";
import type { ReplicationResult } from "../replication/replication-result.ts";
import { isWholeRequest } from "../run/operation-order.ts";
import type { Condition } from "./conditions.ts";
import type { BrokenCondition } from "./limit.ts";
import type { CapacityProbe, PersistentFailures } from "./result.ts";

const FAILED_SHARE_MAX = 0.05;
/** Latency covers only successful operations, so a fault that loses more than this would hide behind a p99. */
const FAILED_SHARE_MAX_WITH_FAULTS = 0.01;
/** Failures do not depend on the load if dividing it by this factor does not even halve their fraction. */
const LOAD_RATIO_MIN = 3;
/** Failures of an overloaded system say nothing about lower loads. */
const UTILISATION_MAX = 0.5;

/** Returns the lower bounds that the SLO sets on the `success` of all calls. */
function requiredSuccess(scenario: AnyScenario, conditions: readonly Condition[]): number[] {
  const counted = systemOf(scenario).countedOperations(scenario);
  return conditions.flatMap(({ expectation: { operation, metric, comparison, value }, everyOperation }) => {
    const coversAll = everyOperation || counted.every((each) => each === operation);
    return metric === "success" && !comparison.startsWith("<") && coversAll ? [value] : [];
  });
}

/**
 * Returns the fraction of operations that may fail. It is 1 if the SLO has its own condition on failures. A lower
 * bound on the `success` of all calls sets it, so that the search still notices failures that no load avoids.
 */
export function allowedFailures(scenario: AnyScenario, conditions: readonly Condition[]): number {
  if (conditions.some(({ expectation: { metric } }) => metric === "failed" || metric === "unknown")) return 1;
  const required = requiredSuccess(scenario, conditions);
  // Rounding removes the error of the subtraction, which would reject exactly 10% failures for `>= 90%`.
  if (required.length > 0) return Number((1 - Math.max(...required)).toFixed(12));
  return hasFaults(scenario) ? FAILED_SHARE_MAX_WITH_FAULTS : FAILED_SHARE_MAX;
}

/**
 * Returns the fraction of client operations that failed, timed out or were lost. Outside calls, `failed` is a
 * valid response, such as an aborted transaction, and counts only if the SLO requires `success`.
 */
export function failedShareOf(
  scenario: AnyScenario,
  conditions: readonly Condition[],
  { operations, lost }: ReplicationResult,
): number {
  const requiresSuccess = requiredSuccess(scenario, conditions).length > 0;
  const counted = systemOf(scenario).countedOperations(scenario);
  let bad = 0;
  let all = 0;
  for (const { operation, count, failed, unknown } of operations) {
    if (!counted.includes(operation)) continue;
    const killed = lost.find((each) => each.operation === operation)?.count ?? 0;
    bad += (requiresSuccess || isWholeRequest(operation) ? failed : 0) + unknown + killed;
    all += count + failed + unknown + killed;
  }
  return all === 0 ? 0 : bad / all;
}

/**
 * Whether the search can stop without trying still lower loads. It cannot if most operations fail, because an
 * exhausted pool does that at any load far above the capacity, without saturating a station.
 */
export const isConclusive = (failures: PersistentFailures | undefined): boolean =>
  failures !== undefined && failures.loads[0]!.failedShare < 0.5;

/**
 * Whether service never resumes after the faults, even at a much lower load. A still lower load could pass only
 * because no request arrives during the outage.
 */
export function neverRecovers(
  probes: readonly { readonly broken: readonly BrokenCondition[]; readonly summary: CapacityProbe }[],
): boolean {
  const loads = probes.map(({ summary }) => summary.perSecond);
  return (
    probes.every(({ broken }) => broken.some(({ expression }) => expression === "recovered")) &&
    Math.max(...loads) >= LOAD_RATIO_MIN * Math.min(...loads)
  );
}

/** Returns the failure rates of the probes if they show that a lower load does not help. */
export function persistentFailures(
  scenario: AnyScenario,
  conditions: readonly Condition[],
  probes: readonly { readonly utilisation: number; readonly summary: CapacityProbe }[],
): PersistentFailures | undefined {
  const allowedShare = allowedFailures(scenario, conditions);
  const loads = probes
    .map(({ utilisation, summary: { perSecond, failedShare = 0 } }) => ({
      perSecond,
      failedShare,
      utilisation,
    }))
    .sort((a, b) => a.perSecond - b.perSecond);
  const [lowest] = loads;
  if (lowest === undefined || lowest.utilisation > UTILISATION_MAX) return undefined;
  if (loads.some(({ failedShare }) => failedShare <= allowedShare)) return undefined;
  const higher = loads.find(({ perSecond }) => perSecond >= LOAD_RATIO_MIN * lowest.perSecond);
  if (higher === undefined || lowest.failedShare < higher.failedShare / 2) return undefined;
  return {
    faults: [...new Set(scenario.faults.labels)],
    allowedShare,
    loads: loads.map(({ perSecond, failedShare }) => ({ perSecond, failedShare })),
  };
}
