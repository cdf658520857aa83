/** Reads a system's highest throughput, and its tail latency below that, from a curve. The talks define neither. */

import { MILLISECOND } from "../../sim/units.ts";

export interface CurvePoint {
  readonly perSecond: number;
  readonly p99Nanos: number;
}

/** With this bound, the talk's curves for one server give the 1.59 times that it prints. */
export const P99_BOUND_NANOS = 50 * MILLISECOND;
/** Each system's tail is read at this fraction of its own highest throughput. */
export const TAIL_SHARE = 0.75;

/** Returns the highest throughput with a p99 below the bound, or undefined if the curve has none. */
export function highestLoad(curve: readonly CurvePoint[], boundNanos = P99_BOUND_NANOS): number | undefined {
  const within = curve.filter(({ p99Nanos }) => p99Nanos < boundNanos);
  return within.length === 0 ? undefined : Math.max(...within.map(({ perSecond }) => perSecond));
}

/** Interpolates linearly. `curve` is in order of rising load, and its first point stands for all lower loads. */
export function p99At(curve: readonly CurvePoint[], perSecond: number): number {
  const after = curve.findIndex((point) => point.perSecond >= perSecond);
  const [low, high] = [curve[after - 1], curve[after]!];
  if (low === undefined) return high.p99Nanos;
  return (
    low.p99Nanos +
    ((high.p99Nanos - low.p99Nanos) * (perSecond - low.perSecond)) / (high.perSecond - low.perSecond)
  );
}

/** Returns a system's throughput and tail latency as multiples of a baseline's. */
export function peakRatios(
  system: readonly CurvePoint[],
  baseline: readonly CurvePoint[],
): { readonly throughput: number; readonly p99: number } {
  const [ours, theirs] = [highestLoad(system), highestLoad(baseline)];
  if (ours === undefined || theirs === undefined)
    throw new Error("a curve has no point within the latency bound");
  return {
    throughput: ours / theirs,
    p99: p99At(system, TAIL_SHARE * ours) / p99At(baseline, TAIL_SHARE * theirs),
  };
}
