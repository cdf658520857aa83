/** Measures the metrics of scenarios/format/metrics.ts in one run, for experiments that compare many runs. */

import {
  byPercentile,
  COSTS,
  type FaultMetric,
  isCostMetric,
  isFaultMetric,
  isLatencyMetric,
  type OperationMetric,
} from "../../scenarios/format/metrics.ts";
import type {
  DeadlineResult,
  OperationFailures,
  OperationFigures,
  ReplicationSummary,
  RunFigures,
  ServiceResult,
  VariantResult,
} from "../result/result.ts";
import { shownWarnings, storeWarnings } from "../warnings/stored.ts";
import { healthOf } from "./health.ts";
import { runTotalsOf } from "./instances.ts";

/** Returns the figures of a variant that has one replication. */
export const figuresOfRun = (variant: VariantResult): RunFigures => ({
  ...healthOf(variant),
  ...storeWarnings(shownWarnings(variant)),
  operations: variant.operations.map((each) => ({
    operation: each.operation,
    count: each.count,
    failed: each.failed,
    unknown: each.unknown,
    throughputPerSecond: each.throughputPerSecond.mean,
    meanNanos: each.meanNanos.mean,
    ...byPercentile((percentile) => each[`${percentile}Nanos`]!.mean),
    maxNanos: each.maxNanos.mean,
  })),
  ...(variant.deadlines && { deadlines: variant.deadlines }),
});

/** Returns all that a comparison needs of a variant that has one replication. @internal */
export const replicationSummary = (variant: VariantResult): ReplicationSummary => ({
  ...figuresOfRun(variant),
  digests: variant.digests,
  events: variant.events,
  violationCounts: variant.violationCounts,
  ...(variant.instances && { instances: runTotalsOf(variant.instances) }),
});

/**
 * Returns a metric of one run, or undefined if the run has no value for it. If the operation did not recover,
 * its outage and recovery time are lower bounds (`isLowerBound`).
 */
export function measureRun(run: RunFigures, wanted: OperationMetric): number | undefined {
  const { operation, metric } = wanted;
  if (metric === "success") return lacksMetric(run, wanted) ? undefined : successOf(run, wanted);
  const found = run.operations.find((each) => each.operation === operation);
  if (isFaultMetric(metric)) {
    const service = run.service?.find((each) => each.operation === operation);
    if (service !== undefined) return faultMetricOf(service, metric);
    // A run of an earlier version does not record whether it had faults.
    if (run.service === undefined || found === undefined || found.count === 0) return undefined;
    const plain = withoutFaults(metric);
    return typeof plain === "number" ? plain : measureRun(run, { operation, metric: plain });
  }
  if (isLatencyMetric(metric)) return found?.count ? found[`${metric}Nanos`] : undefined;
  return (metric === "throughput" ? found?.throughputPerSecond : found?.[metric]) ?? 0;
}

/** The counts that `success` is computed from. Variants and stored runs both have them. */
export interface SuccessCounts {
  readonly operations: readonly Pick<OperationFigures, "operation" | "count" | "failed" | "unknown">[];
  readonly failures?: readonly OperationFailures[] | undefined;
  readonly deadlines?: readonly DeadlineResult[] | undefined;
}

/** Returns the fraction of an operation's requests that succeeded, or undefined if none has an outcome yet. */
export function successOf(
  { operations, failures, deadlines }: SuccessCounts,
  { operation, deadlineNanos }: { readonly operation: string | undefined; readonly deadlineNanos?: number },
): number | undefined {
  const isOwn = (each: { readonly operation: string }): boolean => each.operation === operation;
  if (deadlineNanos !== undefined) {
    const { met = 0, missed = 0 } =
      deadlines?.find((each) => isOwn(each) && each.deadlineNanos === deadlineNanos) ?? {};
    return met + missed === 0 ? undefined : met / (met + missed);
  }
  const { count = 0, failed = 0, unknown = 0 } = operations.find(isOwn) ?? {};
  const total = failures?.find(isOwn)?.total ?? count + failed + unknown;
  return total === 0 ? undefined : count / total;
}

/** Whether a stored run would have to be repeated to measure the metric. */
export function lacksMetric(run: RunFigures, { metric, deadlineNanos }: OperationMetric): boolean {
  if (isCostMetric(metric)) return run.service?.some(({ costs }) => costs === undefined) ?? true;
  if (metric !== "success") return false;
  // Runs before 0.12.0, which have no `service`, may not have counted their unanswered requests.
  if (deadlineNanos === undefined) return run.service === undefined && run.failures === undefined;
  // A run in which no operation began has no counts for any deadline.
  const isEmpty = run.operations.length === 0 && run.failures === undefined;
  return !isEmpty && !run.deadlines?.some((each) => each.deadlineNanos === deadlineNanos);
}

/** Returns the value of a fault metric in a run without faults, or the metric that it then equals. */
export const withoutFaults = (metric: FaultMetric): number | "throughput" | "p50" | "p99" =>
  (isCostMetric(metric) && COSTS[metric].plain) ||
  Number(metric === "availability" || metric === "throughputKept");

export function faultMetricOf(service: ServiceResult, metric: FaultMetric): number | undefined {
  const { costs, unserved = 0 } = service;
  switch (metric) {
    case "availability":
      return service.availability;
    case "outage":
    case "recovery":
      return service[`${metric}Nanos`];
    case "faultFailures":
      return costs && unserved;
    case "throughputKept":
      return costs?.throughputKept ?? undefined;
    case "faultThroughput":
    case "baselineThroughput":
      return costs?.[`${metric}PerSecond`];
    default:
      return costs?.[`${metric}Nanos`] ?? undefined;
  }
}

/** Whether the end of the run cut an outage or a recovery short, so that its true length is unknown. */
export const isLowerBound = (
  service: readonly ServiceResult[] = [],
  { operation, metric }: { readonly operation: string | undefined; readonly metric: string },
): boolean =>
  service.some(
    ({ operation: own, notRecovered }) =>
      (operation ?? own) === own &&
      (metric === "recovery"
        ? notRecovered !== undefined
        : metric === "outage" && notRecovered === "stopped"),
  );
