/** Evaluates a scenario's expectations against its results. */

import { instanceFunctionOf, isInstanceMetric } from "../../scenarios/format/expectation-text.ts";
import {
  definitionOf,
  type FaultMetric,
  isFaultMetric,
  isLatencyMetric,
  type Metric,
} from "../../scenarios/format/metrics.ts";
import type { Expectation, InstanceMetric } from "../../scenarios/format/scenario.ts";
import { sum } from "../../sim/metrics/sum.ts";
import { serviceIn } from "../faults/service.ts";
import type {
  DeadlineResult,
  ExpectationResult,
  FaultsResult,
  InstanceFigures,
  InstancesResult,
  OperationFailures,
  OperationResult,
} from "../result/result.ts";
import { missingShare } from "./failures.ts";
import { latencyOf } from "./latency.ts";
import { faultMetricOf, isLowerBound, type SuccessCounts, successOf } from "./metrics.ts";

/**
 * Evaluates all expectations. If no operation ended at all, expectations on `failed` and `unknown` do not
 * hold, because otherwise a stalled system would pass `failed = 0`. This rule is off if the scenario has an
 * expectation on `count` or `throughput`, which states whether a stall is acceptable.
 */
export function evaluateExpectations(
  expectations: readonly Expectation[],
  operations: readonly OperationResult[],
  faults: FaultsResult | undefined,
  failures: readonly OperationFailures[] = [],
  instances?: InstancesResult,
  deadlines?: readonly DeadlineResult[],
): ExpectationResult[] {
  const isUnclear =
    operations.every(({ count, failed, unknown }) => count + failed + unknown === 0) &&
    !expectations.some(({ metric }) => metric === "count" || metric === "throughput");
  return expectations.map((each) =>
    isUnclear && (each.metric === "failed" || each.metric === "unknown")
      ? { expression: each.expression, measured: null, held: false }
      : {
          ...evaluateExpectation(each, operations, faults, instances, { failures, deadlines }),
          ...sampleOf(each, operations, failures),
        },
  );
}

/** Describes the gaps in the sample that an expectation was evaluated on. */
function sampleOf(
  { operation, metric }: Expectation,
  operations: readonly OperationResult[],
  failures: readonly OperationFailures[],
): Pick<ExpectationResult, "missingShare" | "withoutSamples"> {
  if (metric === "failed" || metric === "unknown") {
    const hasEnded = operations.some(
      (each) => each.operation === operation && each.count + each.failed + each.unknown > 0,
    );
    return hasEnded ? {} : { withoutSamples: true };
  }
  if (!isLatencyMetric(metric)) return {};
  const own = failures.find((each) => each.operation === operation);
  return own === undefined ? {} : { missingShare: missingShare(own) };
}

/**
 * Compares the estimate over all replications with the expected value.
 *
 * An operation that never completed has a count and throughput of 0 and no latency, so a latency expectation
 * on it fails. Outage and recovery times use the maximum over replications. An operation that did not recover
 * has no recovery time. An outage that lasts to the end of the run is measured with its length so far.
 */
export function evaluateExpectation(
  expectation: Expectation,
  operations: readonly OperationResult[],
  faults?: FaultsResult,
  instances?: InstancesResult,
  { failures, deadlines }: Omit<SuccessCounts, "operations"> = {},
): ExpectationResult {
  const { expression, operation, metric, comparison, value } = expectation;
  const result = operations.find((each) => each.operation === operation);
  const measured = isFaultMetric(metric)
    ? measureFaults(faults, metric, operation)
    : isInstanceMetric(metric)
      ? measureInstances(instances, metric, instanceFunctionOf(operation))
      : metric === "success"
        ? (successOf({ operations, failures, deadlines }, expectation) ?? null)
        : measureOperation(result, metric);
  // An outage without an end may exceed any bound, so only a lower bound on it can hold.
  const isOpen = isLowerBound(serviceIn(faults), { operation, metric });
  const isDecided = measured !== null && (!isOpen || comparison.startsWith(">"));
  return {
    expression,
    measured,
    held: isDecided && holds(measured, comparison, value),
    ...(isOpen && { notRecovered: true }),
  };
}

export const INSTANCE_FIGURES: Readonly<Record<InstanceMetric, keyof InstanceFigures>> = {
  coldStarts: "coldShare",
  memory: "memoryGibSeconds",
  busyMemory: "busyGibSeconds",
  idleMemory: "idleGibSeconds",
  started: "started",
  evicted: "evicted",
  rejected: "rejected",
};

function measureInstances(
  instances: InstancesResult | undefined,
  metric: InstanceMetric,
  name: string | undefined,
): number | null {
  const figures =
    name === undefined ? instances?.total : instances?.functions.find((each) => each.name === name);
  return figures?.[INSTANCE_FIGURES[metric]]?.mean ?? null;
}

/** Returns a fault metric of one operation, or of the worst one. Null if there is nothing to measure. */
export function measureFaults(
  faults: FaultsResult | undefined,
  metric: FaultMetric,
  operation: string | undefined,
): number | null {
  const service = serviceIn(faults).filter((each) => (operation ?? each.operation) === each.operation);
  if (service.length === 0) return null;
  if (metric === "recovery" && (faults!.periods.length === 0 || isLowerBound(service, { operation, metric })))
    return null;
  const byOperation = [...Map.groupBy(service, (each) => each.operation).values()].map((own) =>
    own.flatMap((each) => faultMetricOf(each, metric) ?? []),
  );
  if (byOperation.flat().length === 0) return null;
  const { combined } = definitionOf(metric);
  if (combined === "sum") return sum(byOperation.flat());
  return combined === "mean"
    ? Math.min(...byOperation.map((values) => sum(values) / values.length))
    : Math.max(...byOperation.flat());
}

/** Returns a metric of one operation over all replications. */
export function measureOperation(
  result: OperationResult | undefined,
  metric: Exclude<Metric, FaultMetric | "success">,
): number | null {
  if (metric === "count" || metric === "failed" || metric === "unknown") return result?.[metric] ?? 0;
  if (metric === "throughput") return result?.throughputPerSecond.mean ?? 0;
  if (result === undefined || result.count === 0) return null;
  // The maximum, and a percentile with too few samples, use the mean over replications, so that a short
  // scenario still has a verdict. `sampleWarnings` reports when that verdict is doubtful.
  const pooled = metric === "max" ? undefined : latencyOf(result, metric);
  return (pooled ?? result[`${metric}Nanos`])?.mean ?? null;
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
