/**
 * Drawing from the distributions of sim/random/distribution.ts. A distribution is compiled once into a sampler; draws are real numbers, the
 * caller rounds.
 *
 * Hot code: three or four draws for every message between hosts.
 */

import { exp } from "./deterministic-math.ts";
import type { Distribution } from "./distribution.ts";
import type { RandomStream } from "./streams.ts";
import { exponential, normal } from "./ziggurat.ts";
import type { Draw } from "./zipf.ts";
import { zipf, zipfMean } from "./zipf.ts";

/** Draws from the part of a mixture that `choice`, a number in [0, 1), falls to. */
type DrawPart = (choice: number, stream: RandomStream) => number;

const CONSTANT = 0;
const EXPONENTIAL = 1;
const OTHER = 2;
/** From here on log-normal, and last a mixture whose first part is. */
const LOGNORMAL = 3;
const MOSTLY_LOGNORMAL = 4;

/**
 * A distribution to draw from: `samplerOf(distribution).draw(stream)`. Draws are real numbers, in the unit of the distribution.
 */
export class Sampler {
  // One class for all: nearly all delays and factors of a run follow one of three laws, and a function for each distribution would be a
  // call that no compiler can see through, with its result in a box.
  private readonly kind: number;
  /** The value; or the floor, the median or mean above it and the sigma. */
  private readonly floor: number;
  private readonly scale: number;
  private readonly sigma: number;
  /** Of a mixture: the share of its first part, whose numbers are those above, and what draws from the others. */
  private readonly share: number;
  private readonly rest: DrawPart | undefined;
  private readonly other: Draw | undefined;

  constructor(distribution: Distribution) {
    this.kind = OTHER;
    this.floor = 0;
    this.scale = 0;
    this.sigma = 0;
    this.share = 0;
    this.rest = undefined;
    this.other = undefined;
    if (distribution.kind === "constant") {
      this.kind = CONSTANT;
      this.floor = finite(distribution, "value", distribution.value);
    } else if (distribution.kind === "lognormal") {
      this.kind = LOGNORMAL;
      this.scale = notNegative(distribution, "median", distribution.median);
      this.sigma = notNegative(distribution, "sigma", distribution.sigma);
      this.floor = finite(distribution, "floor", distribution.floor ?? 0);
    } else if (distribution.kind === "exponential") {
      this.kind = EXPONENTIAL;
      this.scale = notNegative(distribution, "mean", distribution.mean);
      this.floor = finite(distribution, "floor", distribution.floor ?? 0);
    } else if (distribution.kind === "mixture") {
      const { share, draw } = mixture(distribution);
      const [first] = distribution.parts;
      if (first!.kind === "lognormal") {
        this.kind = MOSTLY_LOGNORMAL;
        ({ floor: this.floor, scale: this.scale, sigma: this.sigma } = compile(first!));
        this.share = share;
        this.rest = draw;
      } else this.other = (stream) => draw(stream.uniform(), stream);
    } else this.other = drawOf(distribution);
  }

  /** Small, so that a delay that is always the same costs no call. */
  draw(stream: RandomStream): number {
    return this.kind === CONSTANT ? this.floor : this.drawAnew(stream);
  }

  private drawAnew(stream: RandomStream): number {
    const { kind, floor } = this;
    // One place for both, so that all of it is compiled into one piece.
    if (kind >= LOGNORMAL) {
      if (kind === MOSTLY_LOGNORMAL) {
        const choice = stream.uniform();
        if (choice >= this.share) return this.rest!(choice, stream);
      }
      return floor + this.scale * exp(this.sigma * normal(stream));
    }
    return kind === EXPONENTIAL ? floor + this.scale * exponential(stream) : this.other!(stream);
  }
}

/**
 * The sampler of a distribution. All who give the same object share one. Throws a `RangeError` for numbers that are no distribution, such as weights
 * that add up to 0.
 */
export function compile(distribution: Distribution): Sampler {
  // A large deployment would else draw from tens of thousands of equal tables, none of which is in the processor's caches.
  let sampler = compiled.get(distribution);
  if (sampler === undefined) {
    sampler = new Sampler(distribution);
    compiled.set(distribution, sampler);
  }
  return sampler;
}
const compiled = new WeakMap<Distribution, Sampler>();

function drawOf(
  distribution: Exclude<Distribution, { kind: "constant" | "lognormal" | "exponential" | "mixture" }>,
): Draw {
  switch (distribution.kind) {
    case "uniform": {
      const low = finite(distribution, "low", distribution.low);
      const width = notNegative(distribution, "high - low", distribution.high - low);
      return (stream) => low + stream.uniform() * width;
    }
    case "quantiles": {
      const valueAt = quantileFunction(distribution.probabilities, distribution.values);
      return (stream) => valueAt(stream.uniform());
    }
    case "zipf":
      return zipf(distribution.count, distribution.exponent);
    default:
      throw new RangeError(`there is no distribution ${JSON.stringify(distribution)}`);
  }
}

/** The exact mean of a distribution, in its unit: what load it offers. */
export function meanOf(distribution: Distribution): number {
  switch (distribution.kind) {
    case "constant":
      return distribution.value;
    case "uniform":
      return (distribution.low + distribution.high) / 2;
    case "exponential":
      return (distribution.floor ?? 0) + distribution.mean;
    case "lognormal":
      return (
        (distribution.floor ?? 0) + distribution.median * exp((distribution.sigma * distribution.sigma) / 2)
      );
    case "quantiles": {
      const { probabilities, values } = distribution;
      let sum = 0;
      for (let i = 1; i < values.length; i++) {
        sum += ((values[i - 1]! + values[i]!) / 2) * (probabilities[i]! - probabilities[i - 1]!);
      }
      return sum;
    }
    case "mixture": {
      const weight = distribution.weights.reduce((sum, w) => sum + w, 0);
      return (
        distribution.parts.reduce((sum, part, i) => sum + meanOf(part) * distribution.weights[i]!, 0) / weight
      );
    }
    case "zipf":
      return zipfMean(distribution.count, distribution.exponent);
  }
}

/** The largest number that no draw is below: how far ahead a link is known to be quiet. */
export function minOf(distribution: Distribution): number {
  switch (distribution.kind) {
    case "constant":
      return distribution.value;
    case "uniform":
      return distribution.low;
    case "exponential":
    case "lognormal":
      return distribution.floor ?? 0;
    case "quantiles":
      return distribution.values[0]!;
    case "mixture":
      return Math.min(...distribution.parts.filter((_, i) => distribution.weights[i]! > 0).map(minOf));
    case "zipf":
      return 0;
  }
}

/**
 * The quantile function through the given points, linear in between: from a probability in [0, 1) to a value. Equal
 * values make an atom; of equal probabilities with different values the result is never strictly between the values.
 */
export function quantileFunction(
  probabilities: readonly number[],
  values: readonly number[],
): (probability: number) => number {
  const last = probabilities.length - 1;
  assert(
    last >= 1 && values.length === last + 1,
    "quantiles: as many probabilities as values, at least two",
    [probabilities.length, values.length],
  );
  assert(
    probabilities[0] === 0 && probabilities[last] === 1,
    "quantiles: probabilities from 0 to 1",
    probabilities,
  );
  assert(ascending(probabilities) && ascending(values), "quantiles: probabilities and values ascending", {
    probabilities,
    values,
  });

  const from = Float64Array.from(probabilities);
  const start = Float64Array.from(values);
  // For each of equal parts of [0, 1), the segment its beginning lies in: the search starts there and seldom moves.
  const guide = new Int32Array(GUIDE_CELLS);
  for (let cell = 0, segment = 0; cell < GUIDE_CELLS; cell++) {
    while (from[segment + 1]! <= cell / GUIDE_CELLS) segment++;
    guide[cell] = segment;
  }
  return (probability) => {
    let segment = guide[Math.floor(probability * GUIDE_CELLS)]!;
    while (from[segment + 1]! <= probability) segment++;
    // A share first: a slope would overflow over a very narrow segment.
    const share = (probability - from[segment]!) / (from[segment + 1]! - from[segment]!);
    const value = start[segment]! + share * (start[segment + 1]! - start[segment]!);
    // Rounding must not carry a value past the next point, or the function would not be monotone.
    return Math.min(value, start[segment + 1]!);
  };
}
const GUIDE_CELLS = 256;

/** `share`: of the first part. */
function mixture({ weights, parts }: Extract<Distribution, { kind: "mixture" }>): {
  readonly share: number;
  readonly draw: DrawPart;
} {
  assert(
    parts.length >= 1 && weights.length === parts.length,
    "mixture: as many weights as parts, at least one",
    [weights.length, parts.length],
  );
  assert(
    weights.every((weight) => weight >= 0 && weight < Infinity),
    "mixture: weights finite, not negative",
    weights,
  );
  const total = weights.reduce((sum, weight) => sum + weight, 0);
  assert(total > 0, "mixture: a weight above 0", weights);
  const samplers = parts.map(compile);
  const until: number[] = [];
  let sum = 0;
  for (const weight of weights) until.push((sum += weight) / total);
  // What rounding leaves above the last sum belongs to the last part that has a weight.
  const lastPart = weights.findLastIndex((weight) => weight > 0);
  const draw: DrawPart = (choice, stream) => {
    let part = 0;
    while (part < lastPart && choice >= until[part]!) part++;
    return samplers[part]!.draw(stream);
  };
  return { share: lastPart === 0 ? 1 : until[0]!, draw };
}

function ascending(numbers: readonly number[]): boolean {
  return numbers.every((number, i) => Number.isFinite(number) && (i === 0 || number >= numbers[i - 1]!));
}

function finite(distribution: Distribution, field: string, value: number): number {
  assert(Number.isFinite(value), `${distribution.kind}: ${field} a finite number`, value);
  return value;
}

function notNegative(distribution: Distribution, field: string, value: number): number {
  assert(value >= 0 && value < Infinity, `${distribution.kind}: ${field} finite, not negative`, value);
  return value;
}

/** Scenario files are checked where they are read; what is wrong here comes from code. */
function assert(holds: boolean, expected: string, found: unknown): asserts holds {
  if (!holds)
    throw new RangeError(`distribution ${expected}; found ${JSON.stringify(found) ?? String(found)}`);
}
