/**
 * Samples the distributions of sim/random/distribution.ts. Each distribution is compiled once into a sampler.
 * Samples are real numbers, which the caller rounds.
 *
 * Hot code: every message between hosts needs three or four samples.
 */

import { exp } from "./deterministic-math.ts";
import type { Distribution } from "./distribution.ts";
import { fractionOf, type RandomStream } from "./streams.ts";
import { exponential, normal } from "./ziggurat.ts";
import type { Draw } from "./zipf.ts";
import { zipf, zipfMean } from "./zipf.ts";

/** Samples the part of a mixture that `choice`, a number in [0, 1), selects. */
type DrawPart = (choice: number, stream: RandomStream) => number;

const CONSTANT = 0;
const EXPONENTIAL = 1;
const OTHER = 2;
/** The log-normal kinds come last: a plain one, and a mixture whose first part is log-normal. */
const LOGNORMAL = 3;
const MOSTLY_LOGNORMAL = 4;

/**
 * A compiled distribution: `samplerOf(distribution).draw(stream)`. Samples are real numbers in the
 * distribution's unit.
 */
export class Sampler {
  // One class covers all kinds, since nearly all samples come from three of them. A closure per distribution
  // would prevent inlining and box every result.
  private readonly kind: number;
  /** The constant value or the floor. `scale` is the median or mean above the floor. */
  private readonly floor: number;
  private readonly scale: number;
  private readonly sigma: number;
  /**
   * For a mixture whose first part has the parameters above: that part's probability. `rest` samples the
   * other parts.
   */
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

  /** Small enough to be inlined, so that a constant costs no call. */
  draw(stream: RandomStream): number {
    return this.kind === CONSTANT ? this.floor : this.drawRandom(stream);
  }

  private drawRandom(stream: RandomStream): number {
    const { kind, floor } = this;
    // Both log-normal kinds share one call site, so that V8 inlines `exp` and `normal` once. Without
    // the unary plus on the results of closures, it would box the results of all branches.
    if (kind >= LOGNORMAL) {
      if (kind === MOSTLY_LOGNORMAL) {
        const choice = fractionOf(stream.next32());
        if (choice >= this.share) return +this.rest!(choice, stream);
      }
      return floor + this.scale * exp(this.sigma * normal(stream));
    }
    return kind === EXPONENTIAL ? floor + this.scale * exponential(stream) : +this.other!(stream);
  }
}

/**
 * Returns the sampler of a distribution, cached by the identity of the object. Throws `RangeError` for
 * invalid parameters, such as weights that sum to 0.
 */
export function compile(distribution: Distribution): Sampler {
  // Without the cache, a large deployment would have tens of thousands of equal samplers and miss the CPU
  // caches.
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

/** Returns the exact mean of a distribution. */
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

/** Returns the lower bound of a distribution. */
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
 * Returns the piecewise linear quantile function through the given points, which maps a probability in [0, 1)
 * to a value. Equal values create a point mass. Equal probabilities create a gap that no result falls in.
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
  // A guide table: for each equal cell of [0, 1), the segment in which it starts. The search rarely moves
  // further.
  const guide = new Int32Array(GUIDE_CELLS);
  for (let cell = 0, segment = 0; cell < GUIDE_CELLS; cell++) {
    while (from[segment + 1]! <= cell / GUIDE_CELLS) segment++;
    guide[cell] = segment;
  }
  return (probability) => {
    let segment = guide[Math.floor(probability * GUIDE_CELLS)]!;
    while (from[segment + 1]! <= probability) segment++;
    // Compute the fraction first, because a slope would overflow on a very narrow segment.
    const share = (probability - from[segment]!) / (from[segment + 1]! - from[segment]!);
    const value = start[segment]! + share * (start[segment + 1]! - start[segment]!);
    // Rounding must not carry a value past the next point, or the function would not be monotone.
    return Math.min(value, start[segment + 1]!);
  };
}
const GUIDE_CELLS = 256;

/** Compiles a mixture. The returned `share` is the probability of its first part. */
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
  // Rounding can leave the last cumulative weight below 1. The remainder goes to the last part with a
  // positive weight.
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

/** Scenario files are validated when they are read, so a failure here comes from code. */
function assert(holds: boolean, expected: string, found: unknown): asserts holds {
  if (!holds)
    throw new RangeError(`distribution ${expected}; found ${JSON.stringify(found) ?? String(found)}`);
}
