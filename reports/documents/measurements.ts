/** Published measurements beside what a run had: one table for the terminal and the page. */

import type { ScenarioResult } from "../../experiments/run/result.ts";
import { shownMetric } from "../../scenarios/format/metric-names.ts";
import { estimateNanos, formatDifference, formatNanos, onOneLine } from "../render/format.ts";

/** How close counts as close, as a share: medians are steadier than tails. */
const KINDS = [
  { metrics: ["p50", "mean"], name: "medians and means", share: 0.1 },
  { metrics: ["p75", "p90", "p95", "p99", "p999"], name: "tails", share: 0.25 },
] as const;
/** Of which there is but one metric, it has its own name. */
const NAMES: Readonly<Record<string, string>> = { p50: "medians", mean: "means", p99: "99th percentiles" };

export interface MeasurementRow {
  readonly variant: string;
  readonly what: string;
  readonly measured: string;
  readonly simulated: string;
  readonly difference: string;
  readonly close: boolean;
}

export function measurementRows({ variants }: ScenarioResult): MeasurementRow[] {
  return variants.flatMap(({ variant, measurements = [] }) =>
    measurements.map((each, i) => ({
      variant: i === 0 ? variant : "",
      what: `${each.operation} ${shownMetric(each.metric)}${each.clockErrorNanos ? ", by two clocks" : ""}`,
      measured: formatNanos(each.measuredNanos),
      simulated: onOneLine(estimateNanos(each.simulatedNanos)),
      difference: formatDifference(each.difference),
      close: isClose(each),
    })),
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

function isClose({ metric, difference }: Compared): boolean {
  const { share } = KINDS.find(({ metrics }) => metrics.some((each) => each === metric))!;
  return Math.abs(difference) <= share;
}
