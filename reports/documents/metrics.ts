/** The labels and units of metrics, for the tables and charts of comparisons and sweeps. */

import type { Estimate, RunTimeline } from "../../experiments/result/result.ts";
import {
  COSTS,
  definitionOf,
  isCostMetric,
  isFaultMetric,
  isOfSuccesses,
  type Metric,
  type MetricUnit,
  type OperationMetric,
  shownWithDeadline,
} from "../../scenarios/format/metrics.ts";
import { nanosExpression, perSecondExpression } from "../charts/common/parts.ts";
import {
  estimateNanos,
  estimateNumber,
  estimatePerSecond,
  estimateShare,
  formatAvailability,
  formatNanos,
  formatNumber,
  formatPerSecond,
  type ShownEstimate,
} from "../render/format.ts";

interface UnitFormat {
  /** The unit of the raw values, for the column of a data table. */
  readonly name: string;
  value(value: number): string;
  estimate(estimate: Estimate): ShownEstimate;
  /** A Vega expression that formats `datum.value` with its unit. */
  readonly expression: string;
}

const FORMATS: Readonly<Record<MetricUnit, UnitFormat>> = {
  nanos: {
    name: "time (ns)",
    value: formatNanos,
    estimate: estimateNanos,
    expression: `datum.value === 0 ? '0' : ${nanosExpression("datum.value", 3)}`,
  },
  perSecond: {
    name: "per second",
    value: formatPerSecond,
    estimate: estimatePerSecond,
    expression: perSecondExpression("datum.value"),
  },
  count: {
    name: "operations",
    value: formatNumber,
    estimate: estimateNumber,
    expression: "format(datum.value, ',~f')",
  },
  fraction: {
    name: "fraction",
    value: formatAvailability,
    estimate: (estimate) => ({ ...estimateShare(estimate), mean: formatAvailability(estimate.mean) }),
    expression: "format(datum.value, '.3~%')",
  },
};

export const formatOf = (metric: Metric): UnitFormat => FORMATS[definitionOf(metric).unit];

/** Returns a name such as `append p99.9` or `request success(100ms)`. */
export const metricName = (wanted: OperationMetric): string => `${wanted.operation} ${metricWords(wanted)}`;

export const metricWords = (wanted: Omit<OperationMetric, "operation">): string =>
  isCostMetric(wanted.metric) ? COSTS[wanted.metric].words : shownWithDeadline(wanted);

/** Whether a metric measures faults without leaving out the operations that did not succeed. */
export const isFaultCost = (metric: Metric): boolean => isFaultMetric(metric) && !isOfSuccesses(metric);

/** The costs that a study under faults states first. */
export const HEADLINE_COSTS: readonly Metric[] = ["outage", "faultFailures", "faultThroughput", "faultP99"];

/**
 * Returns the label of a mean over runs. It says so if `run` combines its replications in another way, because
 * the two commands then give different numbers.
 */
export const meanLabel = (wanted: OperationMetric, runs: number): string =>
  `${metricName(wanted)}${runs > 1 && definitionOf(wanted.metric).combined !== "mean" ? " (mean of runs)" : ""}`;

/** Marks a value that the end of the run cut short. */
export const asLowerBound = ({ mean }: ShownEstimate): ShownEstimate => ({
  mean: `over ${mean}`,
  interval: null,
});

/**
 * Whether a cost deserves a sentence, given a variant's mean of each metric. The throughput in a total outage comes
 * from the few operations that were about to complete, so its differences mean nothing.
 */
export const isWorthStating = (metric: Metric, meanOf: (metric: Metric) => number | undefined): boolean =>
  metric === "faultThroughput" ? (meanOf("throughputKept") ?? 0) > 0.05 : (meanOf(metric) ?? 0) > 0;

export const duringNotes = (runs: readonly { readonly timeline?: RunTimeline }[]): string[] =>
  runs.some(({ timeline }) => timeline?.periods.some(({ untilNanos }) => untilNanos === null))
    ? ['If a permanent fault causes an outage, "during faults" covers only that outage.']
    : [];
