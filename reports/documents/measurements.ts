/** Published measurements beside what a run had: one table for the terminal and the page. */

import type { ScenarioResult } from "../../experiments/run/result.ts";
import { shownMetric } from "../../scenarios/format/metric-names.ts";
import { estimateNanos, formatDifference, formatNanos } from "../render/format.ts";
import { estimateCell, numberColumn, type Table, tableOf, textColumn } from "../render/table-description.ts";

/** How close counts as close, as a share: medians are steadier than tails. */
const KINDS = [
  { metrics: ["p50", "mean"], name: "medians and means", share: 0.1 },
  { metrics: ["p75", "p90", "p95", "p99", "p999"], name: "tails", share: 0.25 },
] as const;
/** Of which there is but one metric, it has its own name. */
const NAMES: Readonly<Record<string, string>> = { p50: "medians", mean: "means", p99: "99th percentiles" };

/** Compares the latencies measured on the real system with the simulated ones. */
export function measurementsTable(result: ScenarioResult): Table {
  const rows = result.variants.flatMap(({ variant, measurements = [] }) =>
    measurements.map((each) => ({ ...each, variant })),
  );
  return tableOf(
    "Published and simulated",
    rows,
    [
      result.variants.length > 1 &&
        textColumn("variant", ({ variant }) => variant, { groups: true, wrapAt: 30 }),
      textColumn(
        "latency",
        ({ operation, metric, clockErrorNanos }) =>
          `${operation} ${shownMetric(metric)}${clockErrorNanos ? ", by two clocks" : ""}`,
      ),
      numberColumn("published", ({ measuredNanos }) => formatNanos(measuredNanos)),
      numberColumn("simulated", ({ simulatedNanos }) => estimateCell(estimateNanos(simulatedNanos))),
      numberColumn("difference", (each) => ({
        text: formatDifference(each.difference),
        tone: isClose(each) ? undefined : "warning",
      })),
    ],
    { notes: [`${measurementSummary(result)}.`] },
  );
}

/** `10 of 14 medians within 10 %, 13 of 14 99th percentiles within 25 %`; empty where nothing was measured. */
export const measurementSummary = ({ variants }: ScenarioResult): string =>
  closeness(variants.flatMap(({ measurements = [] }) => measurements))
    .map(({ words }) => words)
    .join(", ");

/** What is known of how far a simulated latency is from a measured one. */
type Compared = { readonly metric: string; readonly difference: number };

/** Medians, and tails: how many of them are close, in words, and which there are. Without any of a kind that is left out. */
export function closeness<Each extends Compared>(
  all: readonly Each[],
): { readonly words: string; readonly of: readonly Each[] }[] {
  return KINDS.flatMap(({ metrics, name, share }) => {
    const of = all.filter(({ metric }) => metrics.some((each) => each === metric));
    const [first] = of;
    if (first === undefined) return [];
    const isOne = of.every(({ metric }) => metric === first.metric);
    const called = (isOne && NAMES[first.metric]) || name;
    return [{ words: `${of.filter(isClose).length} of ${of.length} ${called} within ${100 * share} %`, of }];
  });
}

export function isClose({ metric, difference }: Compared): boolean {
  const { share } = KINDS.find(({ metrics }) => metrics.some((each) => each === metric))!;
  return Math.abs(difference) <= share;
}
