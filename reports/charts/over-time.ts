/** Charts of each operation's throughput and latency over simulated time. */

import type {
  RunTimeline,
  ScenarioResult,
  TimeBins,
  VariantResult,
} from "../../experiments/result/result.ts";
import { assess, healthOf } from "../../experiments/run/health.ts";
import { jointName } from "../../experiments/run/operation-order.ts";
import { ALL_REQUESTS } from "../../models/system/run/operation-names.ts";
import { distinctOperations, mainOperationsOf } from "../documents/run/variant.ts";
import { binPosition, binsOf, binWidthText, FAILED, hasFailures } from "./common/bins.ts";
import { type FittedAxis, fittedAxis } from "./common/bursts.ts";
import type { Chart, ChartContent, Row } from "./common/chart.ts";
import { operationsOf, variantsOf } from "./common/colours.ts";
import { type FaultsShown, faultsOfFirst, faultsOfVariants, outageLanes } from "./common/fault-lanes.ts";
import { axisWithOfferedLoad } from "./common/offered-load.ts";
import { greatestRate, latencyLines, stepLayer, throughputLines } from "./common/operation-lines.ts";
import { compact, perSecondEncoding, perSecondExpression } from "./common/parts.ts";
import { type TimeFrame, timeChart, wholeRun } from "./common/time-chart.ts";

const OUTAGE_LANES_MAX = 3;
const FIRST_REPLICATION = "This is the first replication. The tables exclude the shaded warm-up.";
/** A latency axis extends by this factor, to leave room for the "warm-up" label. */
const HEADROOM = 1.6;

export function throughputOverTime(result: ScenarioResult, variant: VariantResult): Chart | undefined {
  const bins = shownBins(variant);
  if (bins.edgesNanos.at(-1) === 0) return undefined;
  const frame = frameOf(result, variant, bins);
  const { periods } = faultsOfFirst(variant.faults);
  const { note, ...content } = throughputLines(frame, bins, operationsOf(result), periods);
  return {
    name: "throughput",
    title: "Throughput over time",
    description: `Operations completed per second of simulated time, in ${binWidthText(bins)}.${note} ${FIRST_REPLICATION}`,
    ...content,
  };
}

export function latencyOverTime(result: ScenarioResult, variant: VariantResult): Chart | undefined {
  const bins = shownBins(variant);
  const frame = frameOf(result, variant, bins);
  const content = latencyLines(frame, bins, operationsOf(result), { tail: "p99", headroom: HEADROOM });
  if (content === undefined) return undefined;
  return {
    name: "latency",
    title: "Latency over time: p50 and p99",
    description: `Percentiles of the operations that completed, in ${binWidthText(bins)}. In a bin with fewer than 100 operations, p99 is the maximum. ${FIRST_REPLICATION}`,
    ...content,
  };
}

/**
 * Compares the variants under faults, timeouts or retries, for the most affected or else the main operation: its
 * throughput and, if it ever failed, its failure rate.
 */
export function compareOverTime(result: ScenarioResult): Chart[] {
  if (result.variants.every(({ faults, calls }) => (faults ?? calls) === undefined)) return [];
  const worst = worstOf(result);
  const mains = mainOperationsOf(result);
  const operations = worst === undefined || mains.includes(worst) ? mains : mains.map(() => worst);
  const runs = result.variants.map(({ variant, series, faults }, which) => ({
    variant,
    faults,
    operation: operations[which],
    bins: binsOf(series),
  }));
  // The offered load is a total. Under faults, the axis must instead limit the bursts that follow an outage.
  const showsLoad =
    jointName(operations) === ALL_REQUESTS && runs.every(({ faults }) => faults === undefined);
  return overlaid(runs, result.warmupNanos, FIRST_REPLICATION, showsLoad ? result.variants : undefined);
}

/** Returns the same charts for a comparison or a sweep, with the throughput first. */
export function studyOverTime(
  lines: readonly { readonly variant: string; readonly operation: string; readonly timeline: RunTimeline }[],
): Chart[] {
  const runs = lines.map(({ timeline: { bins, periods }, ...names }) => ({
    ...names,
    bins,
    faults: { periods, viewChanges: [] },
  }));
  const seeds = [...new Set(lines.map(({ timeline }) => timeline.seed))].join(" or ");
  const warmupNanos = Math.min(...lines.map(({ timeline }) => timeline.warmupNanos));
  return overlaid(runs, warmupNanos, "The tables cover all seeds.")
    .map((chart) => ({ ...chart, title: chart.title.replace(/by variant$/, `seed ${seeds}`), isWide: true }))
    .reverse();
}

/** Draws the throughput and the latency of one operation in one run of a study. */
export function runOverTime(
  { warmupNanos, bins: all, periods, seed }: RunTimeline,
  operation: string,
): Chart[] {
  const bins = { ...all, operations: all.operations.filter((each) => each.operation === operation) };
  if (bins.operations.length === 0) return [];
  const shown = { periods, viewChanges: [] };
  const lanes = outageLanes(operation, operation, shown);
  const frame = wholeRun(warmupNanos, bins.edgesNanos.at(-1)!, { ...shown, outageLanes: lanes });
  const { note, ...throughput } = throughputLines(frame, bins, [operation], periods);
  const latency = latencyLines(frame, bins, [operation], { tail: "p99", headroom: HEADROOM });
  const description = `Seed ${seed}, in ${binWidthText(bins)}.`;
  return [
    { name: "throughput", title: "Throughput over time", description: description + note, ...throughput },
    ...(latency
      ? [{ name: "latency", title: "Latency over time: p50 and p99", description, ...latency }]
      : []),
  ];
}

interface OverlaidRun {
  readonly variant: string;
  readonly operation: string | undefined;
  readonly bins: TimeBins;
  readonly faults: FaultsShown | undefined;
}

function overlaid(
  runs: readonly OverlaidRun[],
  warmupNanos: number,
  caption: string,
  withLoad?: readonly VariantResult[],
): Chart[] {
  const operation = jointName(runs.map((run) => run.operation));
  const lines = runs.flatMap(({ variant, operation: name, bins, faults }) =>
    bins.operations
      .filter((each) => each.operation === name)
      .map((own) => ({ variant, bins, own, shown: faultsOfFirst(faults) })),
  );
  const endNanos = Math.max(0, ...lines.map(({ bins }) => bins.edgesNanos.at(-1)!));
  if (endNanos === 0) return [];
  const outages = lines.flatMap(({ variant, own, shown }) => outageLanes(variant, own.operation, shown));
  const frame = wholeRun(warmupNanos, endNanos, {
    ...faultsOfVariants(runs),
    outageLanes: outages,
  });
  const { unit } = frame;
  const rowsOf = (rate: "completedPerSecond" | "unsuccessfulPerSecond"): Row[] =>
    lines.flatMap(({ variant, bins, own }) =>
      own[rate].map((each, bin) => ({ variant, ...binPosition(bins, bin, unit), perSecond: compact(each) })),
    );
  const drawn = (rows: readonly Row[], title: string, axis: FittedAxis): ChartContent =>
    timeChart(frame, {
      rows,
      keys: ["variant"],
      palette: variantsOf({ variants: runs }),
      y: { field: "perSecond", ...perSecondEncoding(title, axis.scale) },
      values: { perSecond: title },
      text: { title: "rate", expression: perSecondExpression("datum.perSecond") },
      layers: (encoding) => [stepLayer(encoding), ...axis.layers],
    });
  const method = `in ${binWidthText(...lines.map(({ bins }) => bins))}. ${caption}`;

  const rates = rowsOf("completedPerSecond");
  const plotted = lines.map(({ bins, own, shown: { periods } }) => ({
    bins: { ...bins, operations: [own] },
    periods,
  }));
  const fitted =
    (withLoad && axisWithOfferedLoad(withLoad, greatestRate(rates), endNanos, unit)) ||
    fittedAxis(plotted, greatestRate(rates), unit);
  const throughput: Chart = {
    name: "compare-throughput-over-time",
    title: `Throughput of ${operation} over time, by variant`,
    description: `Operations completed per second of simulated time, ${method}${fitted.note}`,
    ...drawn(rates, "completed per second", fitted),
  };
  if (!lines.some(({ own }) => hasFailures(own))) return [throughput];

  const failed = rowsOf("unsuccessfulPerSecond");
  const failures: Chart = {
    name: "compare-failures-over-time",
    title: `Failures of ${operation} over time, by variant`,
    description: `Operations that failed or were never answered, at the time when they started, ${method}`,
    ...drawn(failed, `${FAILED} per second`, fittedAxis([], greatestRate(failed), unit)),
  };
  return [failures, throughput];
}

/** Returns the operation that the summary names for its outage, if any. */
function worstOf({ variants }: ScenarioResult): string | undefined {
  const [worst] = assess(variants.map(healthOf)).filter((each) => "worst" in each);
  return worst?.worst.operation;
}

/** Returns the time series, without the duplicate operations that tables omit. */
function shownBins(variant: VariantResult): TimeBins {
  const shown = distinctOperations(variant).map(({ operation }) => operation);
  const all = variant.operations.map(({ operation }) => operation);
  const { edgesNanos, operations } = binsOf(variant.series);
  return {
    edgesNanos,
    operations: operations.filter(({ operation }) => shown.includes(operation) || !all.includes(operation)),
  };
}

/** Returns a frame with the faults of the first replication, which is the one that the charts show. */
function frameOf(result: ScenarioResult, variant: VariantResult, { edgesNanos }: TimeBins): TimeFrame {
  const shown = faultsOfFirst(variant.faults);
  // The most frequent operations show an outage most exactly.
  const outages = distinctOperations(variant)
    .toSorted((a, b) => b.count - a.count)
    .flatMap(({ operation }) => outageLanes(operation, operation, shown))
    .slice(0, OUTAGE_LANES_MAX);
  return wholeRun(result.warmupNanos, edgesNanos.at(-1)!, { ...shown, outageLanes: outages });
}
