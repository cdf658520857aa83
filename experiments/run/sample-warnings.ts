/** Warnings about latency figures whose samples are too few, or omit most of the time that clients wait. */

import { ALL_REQUESTS } from "../../models/system/run/operation-names.ts";
import { isPercentile, type Percentile, shownMetric } from "../../scenarios/format/metrics.ts";
import { readable, readableCount, TIME } from "../../scenarios/format/quantity.ts";
import type { Expectation } from "../../scenarios/format/scenario.ts";
import { MILLISECOND, type Nanos } from "../../sim/units.ts";
import { latencyOf, samplesNeeded } from "./latency.ts";
import { isFrequent, isStep, isWholeRequest } from "./operation-order.ts";
import type { OperationResult } from "./result.ts";

/** Describes the percentile of an expectation if it has some samples, but too few. */
export function lackingSamples(
  { operation, metric }: Pick<Expectation, "operation" | "metric">,
  operations: readonly OperationResult[],
): { readonly operation: string; readonly metric: Percentile; readonly count: number } | undefined {
  const result = operations.find((each) => each.operation === operation);
  if (result === undefined || result.count === 0 || !isPercentile(metric)) return undefined;
  return result.count < samplesNeeded(metric)
    ? { operation: result.operation, metric, count: result.count }
    : undefined;
}

/** Warns of expectations whose verdict the samples do not support. */
export function sampleWarnings(
  expectations: readonly Expectation[],
  operations: readonly OperationResult[],
): string[] {
  return expectations.flatMap(({ expression, operation, metric, comparison, value }) => {
    const result = operations.find((each) => each.operation === operation);
    if (result?.pooled === undefined) return [];
    const lacking = lackingSamples({ operation, metric }, operations);
    if (lacking !== undefined) {
      return `The verdict on "${expression}" is unreliable: a ${shownMetric(metric)} needs ${readableCount(samplesNeeded(lacking.metric))} samples, and ${operation} has ${readableCount(result.count)}. Increase duration or replications.`;
    }
    const { maxNanos } = result.pooled;
    if (metric === "max" && comparison.startsWith("<") && result.maxNanos.mean < value && maxNanos > value) {
      return `"${expression}" holds for the mean of the replications' maxima, but the slowest ${operation} took ${readable(TIME, maxNanos)}.`;
    }
    return [];
  });
}

/**
 * Warns if a run has too few samples for a percentile, in an experiment that computes the percentile of each run
 * separately. `counts` holds the operation's completions in each run. More seeds do not remove the bias.
 */
export function shortRunWarnings(
  { operation, metric }: { readonly operation: string; readonly metric: string },
  counts: readonly number[],
): string[] {
  const fewest = counts.reduce((least, count) => (count > 0 ? Math.min(least, count) : least), Infinity);
  if (!isPercentile(metric) || fewest >= samplesNeeded(metric)) return [];
  return [
    `The ${shownMetric(metric)} of ${operation} is unreliable: it needs ${readableCount(samplesNeeded(metric))} samples in each run, and the smallest run has ${readableCount(fewest)}. Increase duration, because more seeds do not help.`,
  ];
}

/** The way through a gateway and back takes less than this, and needs no warning. */
const OMITTED_NANOS_MIN: Nanos = 2 * MILLISECOND;

/**
 * Warns if clients wait more than twice as long as the reported latencies say. That concerns the log operations
 * of open-loop calls, which have one each, and an application's main operation if each request has about one.
 */
export function omittedWaitWarnings(
  operations: readonly OperationResult[],
  main: string | undefined,
): string[] {
  const completed = operations.filter(({ count }) => count > 0);
  const steps = completed.filter(({ operation }) => isStep(operation));
  const requests = completed.filter(({ operation }) => isWholeRequest(operation));
  return requests.flatMap((request) => {
    const isApplication = request.operation === ALL_REQUESTS;
    // A delivery spans two calls, so it is not a part of either.
    const parts = steps.filter(({ operation, count }) =>
      isApplication ? operation === main && isFrequent(request.count, count) : operation !== "delivery",
    );
    const warnings = (["p99", "p50"] as const).flatMap((metric) => {
      const wholeNanos = latencyOf(request, metric)?.mean ?? 0;
      // A rare part counts too, although its percentile is rough, because it may be the one that clients wait for.
      const nanosOf = (part: OperationResult): number =>
        (latencyOf(part, metric) ?? part[`${metric}Nanos`]).mean;
      const [slowest] = parts.toSorted((a, b) => nanosOf(b) - nanosOf(a));
      if (slowest === undefined) return [];
      const partNanos = nanosOf(slowest);
      if (wholeNanos - partNanos <= Math.max(partNanos, OMITTED_NANOS_MIN)) return [];
      return `The latency of ${slowest.operation} omits most of the time that clients wait: its ${metric} is ${readable(TIME, partNanos)}, and that of ${request.operation} is ${readable(TIME, wholeNanos)}.`;
    });
    return warnings.slice(0, 1);
  });
}
