/** Selects the charts of a run's report, in display order. */

import type { ScenarioResult, VariantResult } from "../../experiments/result/result.ts";
import { anatomy } from "./anatomy.ts";
import { beforeAfter } from "./before-after.ts";
import { closeUps } from "./close-up.ts";
import type { Chart } from "./common/chart.ts";
import { withMostFrequent, withOmissionNote } from "./common/most-frequent.ts";
import { compareLatency, compareThroughput } from "./compare.ts";
import { compareCpuTime, cpuTime } from "./cpu-time.ts";
import { gridCurves, measuredPartsBars } from "./default-figures.ts";
import { compareInstances, instancesOverTime, latencyAgainstMemory } from "./instances.ts";
import { latencyCdf, latencyCdfByVariant } from "./latency-cdf.ts";
import { messagesByKind } from "./messages.ts";
import { compareOverTime, latencyOverTime, throughputOverTime } from "./over-time.ts";
import { measuredByVariant, percentiles } from "./percentiles.ts";
import { comparePoolSizes, poolSizes } from "./pool-sizes.ts";
import { queueLengths } from "./queue-lengths.ts";
import { utilisationBars, utilisationOverTime } from "./utilisation.ts";
import { compareViewChanges, viewChanges } from "./view-changes.ts";

const present = (charts: readonly (Chart | undefined)[]): readonly Chart[] =>
  charts.filter((chart) => chart !== undefined);

/** Returns the charts of one variant. Charts without data are omitted. */
export function variantCharts(whole: ScenarioResult, of: VariantResult): readonly Chart[] {
  const result = withMostFrequent(whole);
  const variant = result.variants[whole.variants.indexOf(of)] ?? of;
  const charts = present([
    latencyCdf(result, variant),
    percentiles(variant),
    ...variant.anatomy.map(anatomy),
    throughputOverTime(result, variant),
    latencyOverTime(result, variant),
    ...beforeAfter(variant),
    ...closeUps(result, variant),
    viewChanges(variant),
    instancesOverTime(result, variant),
    poolSizes(result, variant),
    cpuTime(variant),
    utilisationBars(variant),
    utilisationOverTime(result, variant),
    queueLengths(result, variant),
    messagesByKind(variant),
  ]);
  return result === whole ? charts : charts.map(withOmissionNote);
}

/** Returns the charts that compare variants, or none if the result has only one variant. */
export function comparisonCharts(whole: ScenarioResult): readonly Chart[] {
  if (whole.variants.length < 2) return [];
  const result = withMostFrequent(whole);
  return present([
    gridCurves(result),
    measuredPartsBars(result),
    latencyAgainstMemory(result),
    compareInstances(result),
    compareThroughput(result),
    compareLatency(result),
    measuredByVariant(result),
    ...compareOverTime(result),
    compareCpuTime(result),
    comparePoolSizes(result),
    compareViewChanges(result),
    ...latencyCdfByVariant(result),
  ]);
}
