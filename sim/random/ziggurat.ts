/**
 * Standard exponential and normal variates by the ziggurat method (Marsaglia and Tsang 2000): the density is covered by
 * layers of equal area, and 98 draws in 100 need one random number, one comparison and one multiplication. As Doornik
 * (2005) asks, the bits that choose the layer are not used again for the position in it.
 *
 * Hot code: 7 ns a variate against 24 ns for the logarithm of a uniform. The tables come from sim/random/deterministic-math.ts,
 * so the variates are the same bits everywhere. A variate is a multiple of 2^-25 of its layer's width.
 */

import { exp, log } from "./deterministic-math.ts";
import type { RandomStream } from "./streams.ts";

const POSITIONS = 2 ** 24;

interface Layers {
  /** Position to coordinate. */
  readonly width: Float64Array;
  /** Positions below this lie under the density whatever the height. */
  readonly inside: Int32Array;
  /** The density at the outer edge of each layer; one more entry for the top. */
  readonly density: Float64Array;
}

/** Layers from the tail inwards: layer 0 is the base strip with the tail, drawn as a rectangle of the same area. */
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

/** A draw with mean 1, always positive. */
export function exponential(stream: RandomStream): number {
  const bits = stream.next32();
  const layer = bits & 255;
  const position = bits >>> 8;
  const x = (position + 0.5) * EXPONENTIAL.width[layer]!;
  return position < EXPONENTIAL.inside[layer]! ? x : exponentialAtEdge(stream, layer, x);
}

function exponentialAtEdge(stream: RandomStream, layer: number, x: number): number {
  // Without memory: what lies beyond the start of the tail is exponential again.
  if (layer === 0) return EXPONENTIAL_TAIL + exponential(stream);
  return under(EXPONENTIAL.density, layer, stream.uniform(), exp(-x)) ? x : exponential(stream);
}

/** The widths by layer and, above those, negated: bit 7 is the sign. A branch on it would be mispredicted every other time. */
const NORMAL_SIGNED_WIDTH = Float64Array.of(...NORMAL.width, ...NORMAL.width.map((width) => -width));

/** A draw with mean 0 and standard deviation 1. */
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

/** Beyond the start of the tail: an exponential proposal, accepted in proportion to the density (Marsaglia 1964). */
function normalTail(stream: RandomStream): number {
  for (;;) {
    const beyond = exponential(stream) / NORMAL_TAIL;
    if (2 * exponential(stream) > beyond * beyond) return NORMAL_TAIL + beyond;
  }
}

/** Whether a point of the layer at this share of its height lies under the density, which is `density` at its place. */
function under(edgeDensity: Float64Array, layer: number, share: number, density: number): boolean {
  const outer = edgeDensity[layer]!;
  return outer + share * (edgeDensity[layer + 1]! - outer) < density;
}
