/** Reads the simulated value of a part of a run from its time series (docs/reference/measured.md, "Periods"). */

import type { MeasuredValue } from "../../scenarios/format/scenario.ts";
import { median, sum } from "../../sim/metrics/sum.ts";
import { type Nanos, SECOND } from "../../sim/units.ts";
import type { MeasuredValueResult, SeriesResult } from "../result/result.ts";
import { SLOWER_SAMPLES_MIN, samplesNeeded } from "./latency.ts";

type Period = NonNullable<MeasuredValue["period"]>;
type PeriodValue = Pick<MeasuredValueResult, "simulated" | "tooFewSamples">;

const NO_VALUE: PeriodValue = { simulated: null };

/** `endNanos` is the planned end of the run. */
export function periodValue(
  { operation, metric }: MeasuredValue,
  period: Period,
  series: SeriesResult,
  endNanos: Nanos,
): PeriodValue {
  const { intervalNanos } = series;
  const has = (atNanos: number): boolean => atNanos >= period.fromNanos && atNanos <= period.untilNanos;
  // The start of a period does not represent all of it, so a run that ends earlier has no value. But a series
  // omits the run's last interval if that is incomplete.
  const isCovered = (seriesEndNanos: Nanos): boolean =>
    period.untilNanos < seriesEndNanos + intervalNanos &&
    period.untilNanos <= Math.max(endNanos, seriesEndNanos + intervalNanos / 2);

  if (metric === "concurrencyTarget") {
    // A pool is sampled at the edges of the intervals.
    const { target = [] } = series.pools?.functions.find(({ name }) => name === operation) ?? {};
    const stepNanos = series.pools?.intervalNanos ?? 0;
    if (period.untilNanos > (target.length - 1) * stepNanos + intervalNanos) return NO_VALUE;
    return { simulated: medianOf(target.filter((_, i) => has(i * stepNanos))) };
  }
  const own = series.operations.find((each) => each.operation === operation);
  if (own === undefined || !isCovered(own.completedPerSecond.length * intervalNanos)) return NO_VALUE;
  const within = <T>(values: readonly T[]): T[] => values.filter((_, i) => has((i + 0.5) * intervalNanos));
  const rates = within(own.completedPerSecond);
  if (rates.length === 0) return NO_VALUE;
  if (metric !== "p50" && metric !== "p99")
    return { simulated: meanRate(own.completedPerSecond, intervalNanos, period) };

  const samples = Math.round((sum(rates) * intervalNanos) / SECOND);
  if (samples === 0) return NO_VALUE;
  if (samples < samplesNeeded(metric)) return { simulated: null, tooFewSamples: true };
  // The p99 of a few samples is their maximum, which is usually far lower. The bins pool such intervals.
  const isSparse = samples / rates.length < samplesNeeded(metric) / SLOWER_SAMPLES_MIN;
  const { edgesNanos = [], operations = [] } = series.bins ?? {};
  const bins = operations.find((each) => each.operation === operation)?.[`${metric}Nanos`] ?? [];
  const pooled = isSparse
    ? medianOf(bins.filter((_, i) => has(edgesNanos[i]!) && has(edgesNanos[i + 1]!)))
    : null;
  return { simulated: pooled ?? medianOf(within(own[`${metric}Nanos`])) };
}

/** Weights each interval by its overlap with the period. A median would be 0 if most intervals are empty. */
function meanRate(
  perSecond: readonly number[],
  intervalNanos: Nanos,
  { fromNanos, untilNanos }: Period,
): number {
  const overlaps = perSecond.map((_, i) =>
    Math.max(0, Math.min(untilNanos, (i + 1) * intervalNanos) - Math.max(fromNanos, i * intervalNanos)),
  );
  return sum(overlaps.map((nanos, i) => nanos * perSecond[i]!)) / sum(overlaps);
}

function medianOf(all: readonly (number | null)[]): number | null {
  const values = all.filter((value) => value !== null);
  return values.length === 0 ? null : median(values);
}
