/**
 * The moving averages that an engine keeps for each function: its arrival rate and its latencies
 * (docs/models/nightcore.md).
 *
 * An estimator starts with the arithmetic mean of a fixed number of samples, and reads as 0 (unknown) until
 * it has them all. It then becomes an exponential moving average. The rate is a power mean of instantaneous
 * rates (1 / inter-arrival gap), so it overestimates the true rate unless arrivals are evenly spaced.
 *
 * Hot code: every call updates four averages. Powers and logarithms come from
 * sim/random/deterministic-math.ts, because JavaScript does not specify the last bits of `Math`'s results.
 */

import { exp, log, pow } from "../../../sim/random/deterministic-math.ts";
import { MICROSECOND, type Nanos, SECOND } from "../../../sim/units.ts";
import type { NightcoreConfig } from "../protocol/config.ts";

/** A time in whole microseconds, the resolution of Nightcore's clock. */
export type Micros = number;

const MICROS_PER_SECOND = SECOND / MICROSECOND;

export function microsOf(timeNanos: Nanos): Micros {
  return Math.floor(timeNanos / MICROSECOND);
}

/** A moving average, in the unit of its samples. */
export interface Average {
  samples: number;
  mean: number;
}

export function emptyAverage(): Average {
  return { samples: 0, mean: 0 };
}

/** Adds a sample. `weight` is the smoothing factor, which applies after the first `samplesMin` samples. */
export function addSample(average: Average, sample: number, weight: number, samplesMin: number): void {
  const known = average.samples >= samplesMin;
  if (!known) average.samples++;
  average.mean += (sample - average.mean) * (known ? weight : 1 / average.samples);
}

/** Returns the average, or 0 if it has too few samples. */
export function readAverage(average: Average, samplesMin: number): number {
  return average.samples < samplesMin ? 0 : average.mean;
}

export interface RateEstimator {
  /**
   * The average of the instantaneous rates (per second) raised to `rateExponent`, or of their logarithms if
   * the exponent is 0.
   */
  readonly powers: Average;
  /** The time of the last arrival, or -1 before the first. It advances by at least 1 us with each arrival. */
  lastMicros: Micros;
  /** The cached estimate, in arrivals per second. */
  perSecond: number;
}

export function emptyRate(): RateEstimator {
  return { powers: emptyAverage(), lastMicros: -1, perSecond: 0 };
}

type RateSettings = Pick<
  NightcoreConfig,
  "rateExponent" | "averageWeight" | "rateTimeConstantNanos" | "averageSamplesMin"
>;

/** Records an arrival. The first one only sets the clock. Shorter gaps than `gapMicrosMin` are rounded up. */
export function addArrival(
  rate: RateEstimator,
  nowMicros: Micros,
  settings: RateSettings,
  gapMicrosMin = 1,
): void {
  const { lastMicros, powers } = rate;
  if (lastMicros < 0) {
    rate.lastMicros = nowMicros;
    return;
  }
  // Arrivals within one microsecond are spaced out, because a gap of 0 would give an infinite rate.
  const at = Math.max(nowMicros, lastMicros + gapMicrosMin);
  const gapMicros = at - lastMicros;
  rate.lastMicros = at;
  const { rateExponent, averageWeight, rateTimeConstantNanos, averageSamplesMin } = settings;
  const weight =
    rateTimeConstantNanos > 0 ? 1 - exp((-gapMicros * MICROSECOND) / rateTimeConstantNanos) : averageWeight;
  addSample(powers, powerOf(MICROS_PER_SECOND / gapMicros, rateExponent), weight, averageSamplesMin);
  if (powers.samples >= averageSamplesMin) rate.perSecond = rootOf(powers.mean, rateExponent);
}

function powerOf(instantRate: number, exponent: number): number {
  if (exponent === 1) return instantRate;
  return exponent === 0 ? log(instantRate) : pow(instantRate, exponent);
}

function rootOf(mean: number, exponent: number): number {
  if (exponent === 1) return mean;
  return exponent === 0 ? exp(mean) : pow(mean, 1 / exponent);
}
