/** Judging what a scenario expects of its operations. */

import type { Expectation, FaultMetric } from "../../scenarios/format/scenario.ts";
import { episodesOf, hasNotRecovered } from "../faults/episodes.ts";
import type { ExpectationResult, FaultsResult, OperationResult } from "./result.ts";

/**
 * What a run says to all that was expected of it. Where nothing was answered nothing has failed either, and whoever expects only that would take a system
 * that stands still for one that works. Who expects something of counts or rates has said whether it may.
 */
export function evaluateExpectations(
  expectations: readonly Expectation[],
  operations: readonly OperationResult[],
  faults: FaultsResult | undefined,
): ExpectationResult[] {
  const isUnclear =
    operations.every(({ count, failed, unknown }) => count + failed + unknown === 0) &&
    !expectations.some(({ metric }) => metric === "count" || metric === "throughput");
  return expectations.map((each) =>
    isUnclear && (each.metric === "failed" || each.metric === "unknown")
      ? { expression: each.expression, measured: null, held: false }
      : evaluateExpectation(each, operations, faults),
  );
}

/**
 * Compares the mean over replications with what was expected. An operation that was never carried out has a count and a
 * throughput of 0 and no latency, so an expectation of its latency does not hold. Of outages and recoveries the longest of
 * all replications counts; an operation that did not recover has none, and none has recovered while a fault still makes it fail.
 */
export function evaluateExpectation(
  { expression, operation, metric, comparison, value }: Expectation,
  operations: readonly OperationResult[],
  faults?: FaultsResult,
): ExpectationResult {
  const result = operations.find((each) => each.operation === operation);
  const measured =
    metric === "outage" || metric === "recovery"
      ? measureFaults(faults, metric, operation)
      : measure(result, metric);
  return { expression, measured, held: measured !== null && holds(measured, comparison, value) };
}

function measureFaults(
  faults: FaultsResult | undefined,
  metric: FaultMetric,
  operation: string | undefined,
): number | null {
  if (faults === undefined) return null;
  const isMeant = (each: { readonly operation: string }) =>
    operation === undefined || each.operation === operation;
  if (metric === "outage") {
    const outages = faults.outages.filter(isMeant).map(({ maxNanos }) => maxNanos);
    return outages.length === 0 ? null : Math.max(...outages);
  }
  const meant = episodesOf(faults.periods).flatMap(({ operations }) => operations.filter(isMeant));
  const comparable = meant.filter(({ loadChanged }) => loadChanged !== true);
  // Who changes the load with the only fault and expects a recovery means the level before.
  const impacts = comparable.length > 0 ? comparable : meant;
  if (impacts.some(hasNotRecovered)) return null;
  const nanos = impacts.flatMap(({ recovery }) => (recovery.kind === "recovered" ? [recovery.nanos] : []));
  if (nanos.length === 0) return null;
  return Math.max(...nanos, ...impacts.map(({ unserved }) => unserved?.nanos ?? 0));
}

function measure(
  result: OperationResult | undefined,
  metric: Exclude<Expectation["metric"], FaultMetric>,
): number | null {
  if (metric === "count" || metric === "failed" || metric === "unknown") return result?.[metric] ?? 0;
  if (metric === "throughput") return result?.throughputPerSecond.mean ?? 0;
  if (result === undefined || result.count === 0) return null;
  return result[`${metric}Nanos`]?.mean ?? null;
}

function holds(measured: number, comparison: Expectation["comparison"], value: number): boolean {
  switch (comparison) {
    case "<":
      return measured < value;
    case "<=":
      return measured <= value;
    case ">":
      return measured > value;
    case ">=":
      return measured >= value;
    case "=":
      return measured === value;
  }
}
