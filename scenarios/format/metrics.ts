/**
 * The table of metrics. Expectations, comparisons, sweeps, capacity searches, exports and charts all read it,
 * so they accept the same names. experiments/run/metrics.ts measures them.
 */

import { suggestion } from "./problems.ts";
import { formatQuantity, type Parsed, parseQuantity, TIME } from "./quantity.ts";

/**
 * The rank of each percentile, in thousandths. Integers keep the rank arithmetic exact. A percentile that is
 * added here appears everywhere.
 */
export const PER_MILLE = { p50: 500, p75: 750, p90: 900, p95: 950, p99: 990, p999: 999 } as const;
export type Percentile = keyof typeof PER_MILLE;
export const PERCENTILES = Object.keys(PER_MILLE) as Percentile[];
export type LatencyMetric = Percentile | "mean" | "max";
export const LATENCY_METRICS: readonly LatencyMetric[] = ["mean", ...PERCENTILES, "max"];

/** The percentiles that every stored result has. Results of earlier versions may lack the others. */
export const ORIGINAL_PERCENTILES = ["p50", "p90", "p99", "p999"] as const;
type OriginalPercentile = (typeof ORIGINAL_PERCENTILES)[number];
export const LATER_PERCENTILES = PERCENTILES.filter(
  (each): each is Exclude<Percentile, OriginalPercentile> =>
    !ORIGINAL_PERCENTILES.some((one) => one === each),
);

/** One field for each percentile, such as `p99Nanos`. */
export type ByPercentile<Value> = Readonly<Record<`${Percentile}Nanos`, Value>>;
/** `ByPercentile` in stored data. */
export type ByStoredPercentile<Value> = Readonly<Record<`${OriginalPercentile}Nanos`, Value>> &
  Readonly<Partial<Record<`${Exclude<Percentile, OriginalPercentile>}Nanos`, Value>>>;

export const byPercentile = <Value>(read: (percentile: Percentile) => Value): ByPercentile<Value> =>
  Object.fromEntries(PERCENTILES.map((each) => [`${each}Nanos`, read(each)])) as ByPercentile<Value>;

export type MetricUnit = "nanos" | "perSecond" | "count" | "fraction";

interface MetricDefinition {
  readonly unit: MetricUnit;
  /** How `run` combines replications. `compare` and `sweep` always show the mean of their runs. */
  readonly combined: "pooled" | "mean" | "sum" | "worst";
}

/** Figures during the faults and without them. In a run that has no faults, each equals its `plain` metric. */
export const COSTS = {
  faultFailures: { unit: "count", combined: "sum", words: "failures due to faults", plain: undefined },
  throughputKept: { unit: "fraction", combined: "mean", words: "throughput kept", plain: undefined },
  faultThroughput: {
    unit: "perSecond",
    combined: "mean",
    words: "throughput during faults",
    plain: "throughput",
  },
  faultP50: { unit: "nanos", combined: "mean", words: "p50 during faults", plain: "p50" },
  faultP99: { unit: "nanos", combined: "mean", words: "p99 during faults", plain: "p99" },
  baselineThroughput: {
    unit: "perSecond",
    combined: "mean",
    words: "throughput without faults",
    plain: "throughput",
  },
  baselineP50: { unit: "nanos", combined: "mean", words: "p50 without faults", plain: "p50" },
  baselineP99: { unit: "nanos", combined: "mean", words: "p99 without faults", plain: "p99" },
} as const;
type CostMetric = keyof typeof COSTS;
export const COST_METRICS = Object.keys(COSTS) as readonly CostMetric[];
export const BASELINE_METRICS: readonly Metric[] = ["baselineThroughput", "baselineP50", "baselineP99"];
export const isCostMetric = (name: string): name is CostMetric => Object.hasOwn(COSTS, name);

const OTHER_METRICS = {
  mean: { unit: "nanos", combined: "mean" },
  max: { unit: "nanos", combined: "worst" },
  throughput: { unit: "perSecond", combined: "mean" },
  failed: { unit: "count", combined: "sum" },
  unknown: { unit: "count", combined: "sum" },
  count: { unit: "count", combined: "sum" },
  outage: { unit: "nanos", combined: "worst" },
  recovery: { unit: "nanos", combined: "worst" },
  availability: { unit: "fraction", combined: "mean" },
  success: { unit: "fraction", combined: "pooled" },
  ...COSTS,
} as const satisfies Record<string, MetricDefinition>;

export type Metric = Percentile | keyof typeof OTHER_METRICS;
export const METRICS = [...PERCENTILES, ...Object.keys(OTHER_METRICS)] as readonly Metric[];

/** Metrics of the effect of faults. An expectation may use them without naming an operation. */
export const FAULT_METRICS = ["outage", "recovery", "availability"] as const satisfies readonly Metric[];
export type FaultMetric = (typeof FAULT_METRICS)[number] | CostMetric;

export const isMetric = (name: string): name is Metric => METRICS.some((each) => each === name);
export const isPercentile = (name: string): name is Percentile => Object.hasOwn(PER_MILLE, name);
export const isLatencyMetric = (name: string): name is LatencyMetric =>
  LATENCY_METRICS.some((each) => each === name);
export const isStandalone = (name: string): boolean => FAULT_METRICS.some((each) => each === name);
export const isFaultMetric = (name: string): name is FaultMetric => isStandalone(name) || isCostMetric(name);
/** Whether a metric is a latency that leaves out the operations which a fault kept from succeeding. */
export const isOfSuccesses = (name: string): boolean =>
  isLatencyMetric(name) || name === "faultP50" || name === "faultP99";

export const definitionOf = (metric: Metric): MetricDefinition =>
  isPercentile(metric) ? { unit: "nanos", combined: "pooled" } : OTHER_METRICS[metric];

/** A metric of one operation. */
export interface OperationMetric {
  readonly operation: string;
  readonly metric: Metric;
  /** Only for `success`: the latency within which a request must succeed, as in `success(100ms)`. */
  readonly deadlineNanos?: number;
}

export type WithDeadline = Pick<OperationMetric, "deadlineNanos">;

/** The pattern of a metric as users write it. Its groups are the name and the optional text in parentheses. */
export const METRIC_PATTERN = String.raw`(\w+)(?:\s*\(([^()]*)\))?`;
const OPERATION_METRIC = new RegExp(String.raw`^\s*(\S(?:.*\S)?)\.${METRIC_PATTERN}\s*$`);

/** Parses the value of `--metric`, such as `append.p99`. */
export function parseMetric(text: string): Parsed<OperationMetric> {
  const [, operation, metric = "", argument] = OPERATION_METRIC.exec(withPlainMetric(text)) ?? [];
  if (operation === undefined) return { ok: false, reason: "expected OPERATION.METRIC, such as append.p99" };
  if (!isMetric(metric)) return { ok: false, reason: noMetric(metric) };
  const deadline = parseDeadline(metric, argument);
  return deadline.ok ? { ok: true, value: { operation, metric, ...deadline.value } } : deadline;
}

/** Parses the text in parentheses after a metric's name. `argument` is undefined if there are none. */
export function parseDeadline(metric: string, argument: string | undefined): Parsed<WithDeadline> {
  if (argument === undefined) return { ok: true, value: {} };
  if (metric !== "success") {
    const reason = `"${shownMetric(metric)}" takes no deadline; only success does, as in success(100ms)`;
    return { ok: false, reason };
  }
  const nanos = parseQuantity(TIME, argument.trim());
  if (!nanos.ok) return { ok: false, reason: `the deadline "${argument}" ${nanos.reason}` };
  if (nanos.value === 0)
    return { ok: false, reason: "the deadline must be above 0; write success alone for no deadline" };
  return { ok: true, value: { deadlineNanos: nanos.value } };
}

/** Returns the distinct deadlines of some metrics, in ascending order. */
export const deadlinesOf = (metrics: readonly WithDeadline[]): number[] =>
  [...new Set(metrics.flatMap((each) => each.deadlineNanos ?? []))].sort((a, b) => a - b);

export const noMetric = (name: string): string =>
  `there is no metric "${name}"${suggestion(name, METRICS.map(shownMetric), "metrics")}`;

/** Users may write `p999` as `p99.9`, which is how tables show it. */
const WRITTEN_FRACTION = /(^|\.)(p\d\d)\.(\d)(?=\s*(?:[<>=(]|$))/;

/** Normalises the metric in a text: `append.p99.9 < 2ms` becomes `append.p999 < 2ms`. */
export const withPlainMetric = (text: string): string =>
  text.replace(WRITTEN_FRACTION, (written, dot, whole, tenth) =>
    isPercentile(whole + tenth) ? dot + whole + tenth : written,
  );

/** Returns a metric's display name, such as `p99.9` for `p999`. */
export const shownMetric = (metric: string): string =>
  isPercentile(metric) ? `p${PER_MILLE[metric] / 10}` : metric;

/** Returns a metric's display name with its deadline, such as `p99.9` or `success(100ms)`. */
export const shownWithDeadline = ({ metric, deadlineNanos }: Omit<OperationMetric, "operation">): string =>
  `${shownMetric(metric)}${deadlineNanos === undefined ? "" : `(${formatQuantity(TIME, deadlineNanos)})`}`;
