/** Compares measurements of the real system with a run's results. */

import type { Estimate, ScenarioResult, VariantResult } from "../../../experiments/result/result.ts";
import { pooledMeasurement } from "../../../experiments/run/latency.ts";
import { measuredName, unitOfMeasured } from "../../../scenarios/format/measured/names.ts";
import { isPercentile } from "../../../scenarios/format/metrics.ts";
import type { MeasuredValue } from "../../../scenarios/format/scenario.ts";
import {
  estimateNanos,
  formatAvailability,
  formatDifference,
  formatGibSeconds,
  formatNanos,
  formatNumber,
  formatPerSecond,
  TOO_FEW,
} from "../../render/format.ts";
import {
  type Cell,
  estimateCell,
  firstRows,
  numberColumn,
  type Table,
  tableOf,
  textColumn,
} from "../../render/table-description.ts";

/** A measurement of any kind, and its simulated counterpart. */
export interface Comparison extends MeasuredValue {
  /** Undefined if the run has too few samples, or no such value. */
  readonly simulated: Estimate | undefined;
  /** See `differenceOf`. Undefined if `simulated` is. */
  readonly difference: number | undefined;
  readonly hasClockError: boolean;
  /** See `MeasuredValueResult`. */
  readonly tooFewSamples?: true;
}

/** Returns the relative error: 0.1 means 10% higher than measured. It is infinite if only the measurement is 0. */
export const differenceOf = (simulated: number, measured: number): number =>
  simulated === measured ? 0 : simulated / measured - 1;

export const comparisonsOf = ({ measurements = [], measuredValues = [] }: VariantResult): Comparison[] => [
  ...measurements.map((each) => ({
    operation: each.operation,
    metric: each.metric,
    value: each.measuredNanos,
    simulated: pooledMeasurement(each)?.simulatedNanos,
    difference: pooledMeasurement(each)?.difference,
    hasClockError: each.clockErrorNanos !== undefined,
  })),
  ...measuredValues.map(({ simulated, ...measured }) => ({
    ...measured,
    simulated: simulated === null ? undefined : { mean: simulated, low: null, high: null },
    difference: simulated === null ? undefined : differenceOf(simulated, measured.value),
    hasClockError: false,
  })),
];

const isTail = (metric: string): boolean => metric === "max" || (isPercentile(metric) && metric !== "p50");
const isCentre = (metric: string): boolean => metric === "p50" || metric === "mean";

/** The relative error that counts as close. It is larger for tails, which are noisier than medians. */
const KINDS = [
  { has: isCentre, name: "medians and means", share: 0.1 },
  { has: isTail, name: "tails", share: 0.25 },
  { has: (metric: string) => !isCentre(metric) && !isTail(metric), name: "other values", share: 0.1 },
] as const;
/** The name to use if all comparisons in a group are of the same metric. */
const NAMES: Readonly<Record<string, string>> = {
  p50: "medians",
  mean: "means",
  p99: "99th percentiles",
  throughput: "throughputs",
  internalCalls: "shares of internal calls",
  concurrencyTarget: "concurrency targets",
  cpuUse: "values of CPU use",
};

const FORMATS = {
  nanos: formatNanos,
  perSecond: formatPerSecond,
  count: formatNumber,
  fraction: formatAvailability,
  gibSeconds: (value: number) => `${formatGibSeconds(value)} GiB·s`,
} as const;

export const formatMeasuredValue = (metric: MeasuredValue["metric"], value: number): string =>
  FORMATS[unitOfMeasured(metric)](value);

/** Formats a relative error. It is infinite if the measured value is 0, and is then shown as "higher". */
export const formatRelative = (difference: number): string =>
  Number.isFinite(difference) ? formatDifference(difference) : "higher";

function labelOf({ operation, period, hasClockError, ...rest }: Comparison): string {
  const metric = measuredName(rest);
  const when = period && `, ${formatNanos(period.fromNanos)} to ${formatNanos(period.untilNanos)}`;
  return `${operation === undefined ? "" : `${operation} `}${metric}${when ?? ""}${hasClockError ? ", measured across two clocks" : ""}`;
}

function simulatedCell({ metric, simulated, period, tooFewSamples }: Comparison): Cell {
  if (simulated === undefined)
    return { text: tooFewSamples || (isPercentile(metric) && !period) ? TOO_FEW : "no data" };
  return unitOfMeasured(metric) === "nanos"
    ? estimateCell(estimateNanos(simulated))
    : { text: formatMeasuredValue(metric, simulated.mean) };
}

/** A file may have a row for every interval of a long recording. The summary still counts all rows. */
const ROWS_SHOWN_MAX = 200;
const PERIOD_NOTE = "A period uses only the first replication, so a longer period gives it more samples.";

/** Compares the values measured on the real system with the simulated ones. */
export function measurementsTable(result: ScenarioResult): Table {
  const rows = result.variants.flatMap((variant) =>
    comparisonsOf(variant).map((each) => ({ ...each, variant: variant.variant })),
  );
  const summary = measurementSummary(result);
  const notes = [
    ...(summary === "" ? [] : [`${summary}.`]),
    ...(rows.some(({ tooFewSamples }) => tooFewSamples) ? [PERIOD_NOTE] : []),
  ];
  const table = tableOf(
    "Measured and simulated",
    rows,
    [
      result.variants.length > 1 &&
        textColumn("variant", ({ variant }) => variant, { groups: true, wrapAt: 30 }),
      textColumn(
        result.variants.some(({ measuredValues }) => measuredValues) ? "metric" : "latency",
        labelOf,
      ),
      numberColumn("measured", ({ metric, value }) => formatMeasuredValue(metric, value)),
      numberColumn("simulated", simulatedCell),
      numberColumn("difference", ({ metric, difference }) =>
        difference === undefined
          ? ""
          : {
              text: formatRelative(difference),
              tone: isClose({ metric, difference }) ? undefined : "warning",
            },
      ),
    ],
    { notes },
  );
  return firstRows(table, ROWS_SHOWN_MAX, "result.json");
}

/**
 * Returns a summary such as `10 of 14 medians within 10%`, or an empty string if there are no measurements.
 * Values that the run lacks, such as percentiles with too few samples, are not counted.
 */
export const measurementSummary = ({ variants }: ScenarioResult): string =>
  closeness(variants.flatMap(comparisonsOf).filter(hasDifference))
    .map(({ words }) => words)
    .join(", ");

/** The relative error of a simulated value. */
type Compared = { readonly metric: string; readonly difference: number };

export const hasDifference = <Each extends { readonly difference: number | undefined }>(
  each: Each,
): each is Each & { readonly difference: number } => each.difference !== undefined;

/**
 * Groups comparisons into medians, tails and other values, and describes how many in each group are close. Empty
 * groups are omitted.
 */
export function closeness<Each extends Compared>(
  all: readonly Each[],
): { readonly words: string; readonly of: readonly Each[] }[] {
  return KINDS.flatMap(({ has, name, share }) => {
    const of = all.filter(({ metric }) => has(metric));
    const [first] = of;
    if (first === undefined) return [];
    const isOne = of.every(({ metric }) => metric === first.metric);
    const called = (isOne && NAMES[first.metric]) || name;
    return [{ words: `${of.filter(isClose).length} of ${of.length} ${called} within ${100 * share}%`, of }];
  });
}

export const isClose = ({ metric, difference }: Compared): boolean =>
  Math.abs(difference) <= KINDS.find(({ has }) => has(metric))!.share;
