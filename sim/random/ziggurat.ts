/**
 * Standard exponential and normal variates by the ziggurat method (Marsaglia and Tsang 2000). Layers of equal
 * area cover the density, and 98% of samples need only one random number, one comparison and one
 * multiplication. Following Doornik (2005), the bits that select the layer are not reused for the position
 * within it.
 *
 * Hot code: 7 ns per variate, against 24 ns for the logarithm of a uniform. The tables use
 * sim/random/deterministic-math.ts, so variates are identical everywhere. A variate is a multiple of 2^-25 of
 * its layer's width.
 */

import { exp, log } from "./deterministic-math.ts";
import type { RandomStream } from "./streams.ts";

const POSITIONS = 2 ** 24;

interface Layers {
  /** For each layer, the factor that converts an integer position to a coordinate. */
  readonly width: Float64Array;
  /** For each layer, the position below which a point is always under the density. */
  readonly inside: Int32Array;
  /** The density at the outer edge of each layer; one more entry for the top. */
  readonly density: Float64Array;
}

/**
 * Builds the layers from the tail inwards. Layer 0 is the base strip plus the tail, treated as a rectangle of
 * the same area.
 */
function layers(
  count: number,
  tailStart: number,
  area: number,
  f: (x: number) => number,
  inverse: (y: number) => number,
): Layers {
  const edge = new Float64Array(count + 1);
  edge[0] = area / f(tailStart);
  edge[1] = tailStart;
  for (let i = 1; i < count - 1; i++) edge[i + 1] = inverse(f(edge[i]!) + area / edge[i]!);
  edge[count] = 0;
  return {
    width: Float64Array.from({ length: count }, (_, i) => edge[i]! / POSITIONS),
    inside: Int32Array.from({ length: count }, (_, i) => Math.floor((edge[i + 1]! / edge[i]!) * POSITIONS)),
    density: Float64Array.from(edge, f),
  };
}

const EXPONENTIAL_TAIL = 7.69711747013105;
const EXPONENTIAL = layers(
  256,
  EXPONENTIAL_TAIL,
  (EXPONENTIAL_TAIL + 1) * exp(-EXPONENTIAL_TAIL),
  (x) => exp(-x),
  (y) => -log(y),
);

const NORMAL_TAIL = 3.442619855899;
const NORMAL_LAYER_AREA = 0.00991256303526217;
const NORMAL = layers(
  128,
  NORMAL_TAIL,
  NORMAL_LAYER_AREA,
  (x) => exp(-0.5 * x * x),
  (y) => Math.sqrt(-2 * log(y)),
);

/** Returns a positive exponential variate with mean 1. */
export function exponential(stream: RandomStream): number {
  const bits = stream.next32();
  const layer = bits & 255;
  const position = bits >>> 8;
  const x = (position + 0.5) * EXPONENTIAL.width[layer]!;
  return position < EXPONENTIAL.inside[layer]! ? x : exponentialAtEdge(stream, layer, x);
}

function exponentialAtEdge(stream: RandomStream, layer: number, x: number): number {
  // The distribution is memoryless, so its tail is exponential too.
  if (layer === 0) return EXPONENTIAL_TAIL + exponential(stream);
  return under(EXPONENTIAL.density, layer, stream.uniform(), exp(-x)) ? x : exponential(stream);
}

/**
 * The layers' widths followed by their negatives, so that bit 7 selects the sign. A branch would be
 * mispredicted half the time.
 */
const NORMAL_SIGNED_WIDTH = Float64Array.of(...NORMAL.width, ...NORMAL.width.map((width) => -width));

/** Returns a normal variate with mean 0 and standard deviation 1. */
export function normal(stream: RandomStream): number {
  const bits = stream.next32();
  const position = bits >>> 8;
  const x = (position + 0.5) * NORMAL_SIGNED_WIDTH[bits & 255]!;
  return position < NORMAL.inside[bits & 127]! ? x : normalAtEdge(stream, bits & 127, x);
}

function normalAtEdge(stream: RandomStream, layer: number, x: number): number {
  if (layer === 0) return x < 0 ? -normalTail(stream) : normalTail(stream);
  return under(NORMAL.density, layer, stream.uniform(), exp(-0.5 * x * x)) ? x : normal(stream);
}

/** Samples the tail by rejection from an exponential proposal (Marsaglia 1964). */
function normalTail(stream: RandomStream): number {
  for (;;) {
    const beyond = exponential(stream) / NORMAL_TAIL;
    if (2 * exponential(stream) > beyond * beyond) return NORMAL_TAIL + beyond;
  }
}

/** Whether the point at the fraction `share` of a layer's height lies below `density`. */
function under(edgeDensity: Float64Array, layer: number, share: number, density: number): boolean {
  const outer = edgeDensity[layer]!;
  return outer + share * (edgeDensity[layer + 1]! - outer) < density;
}
