/**
 * Managed concurrency (docs/models/nightcore.md). Little's law turns a function's measured arrival rate and
 * latency into the paper's concurrency hint, which limits concurrent calls and sizes the worker pool. Until
 * the averages are known, they neither limit calls nor grow the pool.
 */

import { MICROSECOND, type Nanos, SECOND } from "../../../sim/units.ts";
import type { NightcoreConfig } from "../protocol/config.ts";
import type { Micros } from "./estimator.ts";

const MICROS_PER_SECOND = SECOND / MICROSECOND;

/**
 * Returns the rounded mean number of concurrent calls for this rate and latency, or 0 if either is unknown.
 */
export function littlesLaw(
  coefficient: number,
  ratePerSecond: number,
  delayMicros: Micros,
  rounding: NightcoreConfig["limitRounding"],
): number {
  const load = (coefficient * delayMicros * ratePerSecond) / MICROS_PER_SECOND;
  return rounding === "up" ? Math.ceil(load) : Math.floor(0.5 + load);
}

/**
 * Clamps a concurrency estimate to the pool's bounds. Returns `max` if the averages are not `known` yet, or
 * if `min` exceeds `max`.
 */
export function limitOf(running: number, known: boolean, min: number, max: number): number {
  return known ? Math.min(max, Math.max(min, running)) : max;
}

/**
 * Whether the pool may request another worker now. The intended rule allows one request per interval. The
 * shipped code inverts the comparison, so a pool that has not grown for one interval never grows again.
 */
export function mayGrowNow(
  throttle: NightcoreConfig["growthThrottle"],
  lastNanos: Nanos,
  nowNanos: Nanos,
  intervalNanos: Nanos,
): boolean {
  if (lastNanos < 0 || intervalNanos === 0) return true;
  switch (throttle) {
    case "none":
      return true;
    case "intended":
      return nowNanos >= lastNanos + intervalNanos;
    case "shipped":
      return nowNanos <= lastNanos + intervalNanos;
  }
}
