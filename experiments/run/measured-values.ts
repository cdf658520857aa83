/** Finds the simulated counterparts of the measurements that are not percentiles or means of a whole run. */

import type { MeasuredValue } from "../../scenarios/format/scenario.ts";
import type { MeasuredValueResult, SeriesResult, VariantResult } from "../result/result.ts";
import { evaluateExpectation } from "./expectations.ts";
import { latencyOf } from "./latency.ts";
import { cpuUse, internalCallShare } from "./runtime-metrics.ts";

export const measuredValueResults = (
  values: readonly MeasuredValue[],
  variant: VariantResult,
): MeasuredValueResult[] =>
  values.map((each) => ({ ...each, simulated: simulatedValue(each, variant) ?? null }));

function simulatedValue(measured: MeasuredValue, variant: VariantResult): number | null | undefined {
  const { operation, metric, period } = measured;
  if (period !== undefined) {
    const samples = samplesOf(measured, variant.series);
    const [lastNanos = 0] = samples.at(-1) ?? [];
    // The start of a period does not represent all of it, so a run that ends earlier has no value.
    return period.untilNanos > lastNanos + variant.series.intervalNanos
      ? undefined
      : medianIn(period, samples);
  }
  if (metric === "internalCalls") return internalCallShare(variant);
  if (metric === "cpuUse") return cpuUse(variant);
  if (metric === "concurrencyTarget") return undefined;
  const { operations, faults, instances } = variant;
  if (metric === "max") {
    const own = operations.find((each) => each.operation === operation);
    return own && latencyOf(own, metric)?.mean;
  }
  const asked = { ...measured, operation, metric, expression: "", comparison: "=" } as const;
  const result = evaluateExpectation(asked, operations, faults, instances, variant);
  // An outage that lasts to the end of the run has no known length.
  return result.notRecovered ? undefined : result.measured;
}

type Sample = readonly [atNanos: number, value: number | null];

/** An interval's value counts at its middle. A pool is sampled at the intervals' edges. */
function samplesOf({ operation, metric }: MeasuredValue, series: SeriesResult): Sample[] {
  if (metric === "concurrencyTarget") {
    const { target = [] } = series.pools?.functions.find(({ name }) => name === operation) ?? {};
    return target.map((value, i) => [i * series.pools!.intervalNanos, value]);
  }
  const own = series.operations.find((each) => each.operation === operation);
  const values =
    metric === "p50" ? own?.p50Nanos : metric === "p99" ? own?.p99Nanos : own?.completedPerSecond;
  return (values ?? []).map((value, i) => [(i + 0.5) * series.intervalNanos, value]);
}

function medianIn(
  { fromNanos, untilNanos }: NonNullable<MeasuredValue["period"]>,
  samples: readonly Sample[],
): number | undefined {
  const values = samples
    .flatMap(([atNanos, value]) => (atNanos >= fromNanos && atNanos <= untilNanos ? (value ?? []) : []))
    .sort((a, b) => a - b);
  if (values.length === 0) return undefined;
  return (values[(values.length - 1) >> 1]! + values[values.length >> 1]!) / 2;
}
