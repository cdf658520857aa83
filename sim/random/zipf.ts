/**
 * Samples Zipf distributions. Rank r, counted from 0, has a probability proportional to (r + 1)^-exponent.
 *
 * Up to a million ranks, it uses an alias table (Walker 1977, built as in Vose 1991): 20 ns per sample, 12
 * bytes per rank, and 90 ms to build a million. Above that it uses rejection-inversion (Hörmann and
 * Derflinger 1996): 70 ns per sample and no memory.
 */

import { exp, log, pow } from "./deterministic-math.ts";
import type { RandomStream } from "./streams.ts";

/** A sampling function, for distributions that `Sampler` does not implement inline. */
export type Draw = (stream: RandomStream) => number;

export const ALIAS_TABLE_COUNT_MAX = 1_048_576;

/**
 * Returns a sampler of ranks in [0, count), where 0 is the most popular. Exponent 0 is uniform, and YCSB uses
 * 0.99. Each sampler owns its table, so share one between clients.
 */
export function zipf(count: number, exponent: number): Draw {
  if (!(Number.isSafeInteger(count) && count >= 1))
    throw new RangeError(`zipf: count must be a positive integer; found ${count}`);
  if (!(exponent >= 0 && exponent < Infinity))
    throw new RangeError(`zipf: exponent must be finite, not negative; found ${exponent}`);
  return count <= ALIAS_TABLE_COUNT_MAX ? zipfByTable(count, exponent) : zipfByRejection(count, exponent);
}

/** Returns the exact mean rank. */
export function zipfMean(count: number, exponent: number): number {
  let [weights, ranks] = [0, 0];
  for (let rank = count - 1; rank >= 0; rank--) {
    const weight = pow(rank + 1, -exponent);
    weights += weight;
    ranks += rank * weight;
  }
  return ranks / weights;
}

/** Exported only for the test that compares both methods; use `zipf`. */
export function zipfByTable(count: number, exponent: number): Draw {
  const weights = new Float64Array(count);
  for (let rank = 0; rank < count; rank++) weights[rank] = pow(rank + 1, -exponent);
  return aliasTable(weights);
}

/** Returns an O(1) sampler of indexes in proportion to their weights. It overwrites `weights`. */
function aliasTable(weights: Float64Array): Draw {
  const count = weights.length;
  let total = 0;
  // The weights decrease with rank, so summing from the end minimises rounding error.
  for (let i = count - 1; i >= 0; i--) total += weights[i]!;
  const share = weights;
  for (let i = 0; i < count; i++) share[i] = (weights[i]! / total) * count;

  /** Column i returns i below its threshold, and otherwise its alias. */
  const threshold = new Float64Array(count).fill(1);
  const alias = new Int32Array(count);
  // One array holds both work lists: underfull columns from the front, and overfull ones from the back.
  const work = new Int32Array(count);
  let poor = 0;
  let rich = count;
  for (let i = 0; i < count; i++) {
    if (share[i]! < 1) work[poor++] = i;
    else work[--rich] = i;
  }
  while (poor > 0 && rich < count) {
    const taker = work[--poor]!;
    const giver = work[rich]!;
    threshold[taker] = share[taker]!;
    alias[taker] = giver;
    share[giver] = share[giver]! - (1 - share[taker]!);
    if (share[giver]! < 1) {
      rich++;
      work[poor++] = giver;
    }
  }
  return (stream: RandomStream) => {
    // One 53-bit number selects both the column and the position in it. With at most 2^20 columns, 33 bits
    // remain.
    const place = stream.uniform53() * count;
    const column = Math.floor(place);
    return place - column < threshold[column]! ? column : alias[column]!;
  };
}

/** Exported only for the test that compares both methods; use `zipf`. */
export function zipfByRejection(count: number, exponent: number): Draw {
  // The hat function is x^-exponent. Near exponent 1, its antiderivative is replaced by the limit, the
  // logarithm.
  const slope = 1 - exponent;
  const logarithmic = Math.abs(slope) < 1e-7;
  const integral = (x: number): number => (logarithmic ? log(x) : (pow(x, slope) - 1) / slope);
  const inverse = (area: number): number => (logarithmic ? exp(area) : pow(1 + area * slope, 1 / slope));
  const density = (x: number): number => pow(x, -exponent);

  const areaLow = integral(1.5) - 1;
  const areaHigh = integral(count + 0.5);
  const sure = 2 - inverse(integral(2.5) - density(2));
  return (stream) => {
    for (;;) {
      const area = areaHigh + stream.uniform53() * (areaLow - areaHigh);
      const x = inverse(area);
      const rank = Math.min(count, Math.max(1, Math.floor(x + 0.5)));
      if (rank - x <= sure || area >= integral(rank + 0.5) - density(rank)) return rank - 1;
    }
  };
}
