/** Warnings about figures whose samples are too few, or omit most of the time that clients wait. */

import { ALL_REQUESTS } from "../../models/system/run/operation-names.ts";
import { type Warning, warning } from "../../models/system/run/warning.ts";
import { isPercentile, shownMetric } from "../../scenarios/format/metrics.ts";
import { readable, readableCount, TIME } from "../../scenarios/format/quantity.ts";
import type { Expectation } from "../../scenarios/format/scenario.ts";
import { MILLISECOND, type Nanos } from "../../sim/units.ts";
import type {
  DeadlineResult,
  ExpectationResult,
  OperationFailures,
  OperationResult,
} from "../result/result.ts";
import { latencyOf, SLOWER_SAMPLES_MIN, samplesNeeded } from "./latency.ts";
import { isFrequent, isStep, isWholeRequest, measuredByCode } from "./operation-order.ts";

/** A metric that has `count` samples and needs more. */
interface LackingSamples {
  readonly operation: string;
  readonly metric: string;
  readonly count: number;
  readonly needed: number;
}

/** A lower bound on `success` needs as many samples as the percentile of that rank. Otherwise it can hold by luck. */
function samplesFor({ metric, comparison, value }: Expectation): number {
  if (isPercentile(metric)) return samplesNeeded(metric);
  const isObjective = metric === "success" && comparison.startsWith(">") && value < 1;
  return isObjective ? Math.round(SLOWER_SAMPLES_MIN / (1 - value)) : 0;
}

/** Describes the metric of an expectation if it has some samples, but too few. */
export function lackingSamples(
  expectation: Expectation,
  operations: readonly OperationResult[],
): LackingSamples | undefined {
  const { operation, metric } = expectation;
  const result = operations.find((each) => each.operation === operation);
  if (result === undefined || result.count === 0) return undefined;
  const count = result.count + (metric === "success" ? result.failed + result.unknown : 0);
  const needed = samplesFor(expectation);
  return count < needed ? { operation: result.operation, metric, count, needed } : undefined;
}

/** Warns of expectations whose verdict the samples do not support. */
export function sampleWarnings(
  expectations: readonly Expectation[],
  operations: readonly OperationResult[],
  verdicts: readonly ExpectationResult[] = [],
): Warning[] {
  return expectations.flatMap((expectation, i) => {
    const { expression, operation, metric, comparison, value } = expectation;
    // A short run can show that requests fail, but not that they rarely do.
    if (metric === "success" && verdicts[i]?.held === false) return [];
    const result = operations.find((each) => each.operation === operation);
    if (result?.pooled === undefined) return [];
    const lacking = lackingSamples(expectation, operations);
    if (lacking !== undefined) {
      const what = metric === "success" ? "this bound" : `a ${shownMetric(metric)}`;
      return warning(
        "fewSamples",
        expression,
        `The verdict on "${expression}" is unreliable: ${what} needs ${readableCount(lacking.needed)} samples, and ${operation} has ${readableCount(lacking.count)}. Increase duration or replications.`,
      );
    }
    const { maxNanos } = result.pooled;
    if (metric === "max" && comparison.startsWith("<") && result.maxNanos.mean < value && maxNanos > value) {
      return warning(
        "meanOfMaxima",
        expression,
        `"${expression}" holds for the mean of the replications' maxima, but the slowest ${operation} took ${readable(TIME, maxNanos)}.`,
      );
    }
    return [];
  });
}

/**
 * Warns if a run has too few samples for a percentile, in an experiment that computes the percentile of each run
 * separately. `counts` holds the operation's completions in each run. More seeds do not remove the bias.
 */
export function shortRunWarnings(
  {
    operation,
    metric,
    needed = isPercentile(metric) ? samplesNeeded(metric) : 0,
  }: Pick<LackingSamples, "operation" | "metric"> & { readonly needed?: number },
  counts: readonly number[],
): string[] {
  const fewest = counts.reduce((least, count) => (count > 0 ? Math.min(least, count) : least), Infinity);
  if (fewest >= needed) return [];
  return [
    `The ${shownMetric(metric)} of ${operation} is unreliable: it needs ${readableCount(needed)} samples in each run, and the smallest run has ${readableCount(fewest)}. Increase duration, because more seeds do not help.`,
  ];
}

/** The way through a gateway and back takes less than this, and needs no warning. */
const OMITTED_NANOS_MIN: Nanos = 2 * MILLISECOND;

/**
 * Warns if clients wait more than twice as long as the reported latencies say. That concerns open-loop calls' log
 * operations, one for each call, and an application's main operation if each request has about one.
 * An application that measures several operations is exempt, because each of them is meant to be only a part.
 */
export function omittedWaitWarnings(
  operations: readonly OperationResult[],
  main: string | undefined,
): Warning[] {
  const completed = operations.filter(({ count }) => count > 0);
  const steps = completed.filter(({ operation }) => isStep(operation));
  const requests = completed.filter(({ operation }) => isWholeRequest(operation));
  return requests.flatMap((request) => {
    const isApplication = request.operation === ALL_REQUESTS;
    const measured = measuredByCode(completed).filter(({ count }) => isFrequent(count, request.count));
    if (isApplication && measured.length > 1) return [];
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
      return warning(
        "omittedWait",
        `${slowest.operation} in ${request.operation}`,
        `The latency of ${slowest.operation} omits most of the time that clients wait: its ${metric} is ${readable(TIME, partNanos)}, and that of ${request.operation} is ${readable(TIME, wholeNanos)}.`,
      );
    });
    return warnings.slice(0, 1);
  });
}

/** Warns of deadlines so long that requests which the report counts as unanswered have not missed them yet. */
export function undecidedWarnings(
  expectations: readonly Expectation[],
  failures: readonly OperationFailures[],
  deadlines: readonly DeadlineResult[],
): Warning[] {
  return expectations.flatMap(({ expression, operation, deadlineNanos }) => {
    const counts = deadlines.find(
      (each) => each.operation === operation && each.deadlineNanos === deadlineNanos,
    );
    const own = failures.find((each) => each.operation === operation);
    if (counts === undefined || own === undefined) return [];
    const undecided = own.total - own.backlog - counts.met - counts.missed;
    if (undecided <= 0) return [];
    return [
      warning(
        "undecidedDeadline",
        expression,
        `"${expression}" leaves out ${readableCount(undecided)} of the unanswered requests, because they were younger than the deadline when the run ended. Increase duration.`,
      ),
    ];
  });
}
