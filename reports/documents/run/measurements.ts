/** Compares published measurements of the real system with a run's results. */

import type { ScenarioResult } from "../../../experiments/result/result.ts";
import { pooledMeasurement } from "../../../experiments/run/latency.ts";
import { PERCENTILES, shownMetric } from "../../../scenarios/format/metrics.ts";
import { estimateNanos, formatDifference, formatNanos, TOO_FEW } from "../../render/format.ts";
import {
  estimateCell,
  numberColumn,
  type Table,
  tableOf,
  textColumn,
} from "../../render/table-description.ts";

/** The relative error that counts as close. It is larger for tails, which are noisier than medians. */
const KINDS = [
  { metrics: ["p50", "mean"], name: "medians and means", share: 0.1 },
  { metrics: PERCENTILES.filter((each) => each !== "p50"), name: "tails", share: 0.25 },
] as const;
/** The name to use if all comparisons in a group are of the same metric. */
const NAMES: Readonly<Record<string, string>> = { p50: "medians", mean: "means", p99: "99th percentiles" };

/** Compares the latencies measured on the real system with the simulated ones. */
export function measurementsTable(result: ScenarioResult): Table {
  const rows = result.variants.flatMap(({ variant, measurements = [] }) =>
    measurements.map((each) => ({ ...each, variant, pooled: pooledMeasurement(each) })),
  );
  const summary = measurementSummary(result);
  return tableOf(
    "Published and simulated",
    rows,
    [
      result.variants.length > 1 &&
        textColumn("variant", ({ variant }) => variant, { groups: true, wrapAt: 30 }),
      textColumn(
        "latency",
        ({ operation, metric, clockErrorNanos }) =>
          `${operation} ${shownMetric(metric)}${clockErrorNanos ? ", measured across two clocks" : ""}`,
      ),
      numberColumn("published", ({ measuredNanos }) => formatNanos(measuredNanos)),
      numberColumn("simulated", ({ pooled }) =>
        pooled === undefined ? { text: TOO_FEW } : estimateCell(estimateNanos(pooled.simulatedNanos)),
      ),
      numberColumn("difference", ({ pooled }) =>
        pooled === undefined
          ? ""
          : {
              text: formatDifference(pooled.difference),
              tone: isClose(pooled) ? undefined : "warning",
            },
      ),
    ],
    { notes: summary === "" ? [] : [`${summary}.`] },
  );
}

/**
 * Returns a summary such as `10 of 14 medians within 10%`, or an empty string if there are no measurements.
 * Percentiles with too few samples are not counted.
 */
export const measurementSummary = ({ variants }: ScenarioResult): string =>
  closeness(
    variants.flatMap(({ measurements = [] }) =>
      measurements.flatMap((each) => pooledMeasurement(each) ?? []),
    ),
  )
    .map(({ words }) => words)
    .join(", ");

/** The relative error of a simulated latency. */
type Compared = { readonly metric: string; readonly difference: number };

/**
 * Groups comparisons into medians and tails, and describes how many in each group are close. Empty groups are
 * omitted.
 */
export function closeness<Each extends Compared>(
  all: readonly Each[],
): { readonly words: string; readonly of: readonly Each[] }[] {
  return KINDS.flatMap(({ metrics, name, share }) => {
    const of = all.filter(({ metric }) => metrics.some((each) => each === metric));
    const [first] = of;
    if (first === undefined) return [];
    const isOne = of.every(({ metric }) => metric === first.metric);
    const called = (isOne && NAMES[first.metric]) || name;
    return [{ words: `${of.filter(isClose).length} of ${of.length} ${called} within ${100 * share}%`, of }];
  });
}

export function isClose({ metric, difference }: Compared): boolean {
  const { share } = KINDS.find(({ metrics }) => metrics.some((each) => each === metric))!;
  return Math.abs(difference) <= share;
}
