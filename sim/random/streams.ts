/**
 * Named random streams. A stream depends only on the run's seed and its own name. Adding a stream therefore
 * never shifts another, and two variants of a scenario use common random numbers on every link that they
 * share (docs/reference/kernel.md).
 *
 * The generator is seedrandom's Alea, a multiply-with-carry generator over 96 bits with a period of about
 * 2^116. It is the only fast algorithm of that package that is not linear over bits. xor128 and xorshift7
 * fail rank and linear complexity tests, and they mix their seed linearly, so streams with similar names
 * would be correlated.
 *
 * Hot code: 7 ns per sample. Seeding costs 3 µs and is deferred to the first sample, because most streams of
 * a large deployment or a short run are never used.
 */

import alea from "seedrandom/lib/alea.js";

/** The state of a random stream, as plain data. */
export interface RandomState {
  readonly c: number;
  readonly s0: number;
  readonly s1: number;
  readonly s2: number;
}

const DRAWS_DISCARDED = 16;
const MULTIPLIER = 2_091_639;
const TWO_POW_32 = 2 ** 32;
const TWO_POW_MINUS_32 = 2 ** -32;
const TWO_POW_MINUS_53 = 2 ** -53;

/** A test repeats one small deployment with one seed hundreds of times, and seeding would take 6% of its time. */
const SEEDED = new Map<string, RandomState>();
const SEEDED_MAX = 1_000;

function seededState(seed: string): RandomState {
  let state = SEEDED.get(seed);
  if (state === undefined) {
    if (SEEDED.size === SEEDED_MAX) SEEDED.clear();
    state = alea(seed, { state: true }).state();
    SEEDED.set(seed, state);
  }
  return state;
}

/**
 * A random stream (`streamFor`), for code outside machines. Machines use `Effects.choose` and
 * `Effects.sample`.
 */
export class RandomStream {
  // seedrandom only seeds the generator. This class advances it, because the package's closures cost an
  // allocation per sample and five cache lines per stream. Alea's fractions are multiples of 2^-32, so they
  // are stored as 32-bit integers, which V8 does not box. A test compares both bit for bit.
  private s0 = 0;
  private s1 = 0;
  private s2 = 0;
  private carry = 0;
  /** Defined until the stream is seeded. */
  private seed: string | undefined;

  /** Use `streamFor`, which gives each stream a distinct seed. */
  constructor(seed: string) {
    this.seed = seed;
  }

  private begin(): void {
    this.restore(seededState(this.seed!));
    // The first samples of similar seeds are correlated: for "link 1", "link 2" and so on, chi-squared is 6
    // sigma off. Over a million names, no correlation is measurable after 8 samples.
    for (let i = 0; i < DRAWS_DISCARDED; i++) this.next32();
  }

  /** Prefetches the state. The return value has no meaning. @internal */
  touch(): number {
    return this.s0 & 1;
  }

  /** 32 random bits, as a signed integer. Unlike a fraction, V8 returns that without an allocation. */
  next32(): number {
    if (this.seed !== undefined) this.begin();
    const { s0, carry } = this;
    const bits = (Math.imul(MULTIPLIER, s0) + carry) | 0;
    // The sum is below 2^53, so it is exact.
    this.carry = ((MULTIPLIER * (s0 >>> 0) + carry) * TWO_POW_MINUS_32) | 0;
    this.s0 = this.s1;
    this.s1 = this.s2;
    this.s2 = bits;
    return bits;
  }

  /**
   * Returns a multiple of 2^-32 in [0, 1). That is fine enough for delays and choices, at half the cost of 53
   * bits. Use `uniform53` for probabilities below 2^-32 or ranges above 2^32.
   */
  uniform(): number {
    return fractionOf(this.next32());
  }

  /** In [0, 1), a multiple of 2^-53. Two draws. */
  uniform53(): number {
    return this.uniform() + ((this.uniform() * 0x200000) | 0) * TWO_POW_MINUS_53;
  }

  /**
   * Returns an integer in [0, n), for n from 1 to 2^53. Above 2^16 values it uses 53 bits, to keep the
   * relative bias below 1/65,000.
   */
  below(n: number): number {
    return Math.floor((n <= 65_536 ? this.uniform() : this.uniform53()) * n);
  }

  save(): RandomState {
    if (this.seed !== undefined) this.begin();
    return { s0: fractionOf(this.s0), s1: fractionOf(this.s1), s2: fractionOf(this.s2), c: this.carry };
  }

  /** Restores the state that `save` returned. */
  restore({ s0, s1, s2, c }: RandomState): void {
    this.seed = undefined;
    this.s0 = (s0 * TWO_POW_32) | 0;
    this.s1 = (s1 * TWO_POW_32) | 0;
    this.s2 = (s2 * TWO_POW_32) | 0;
    this.carry = c | 0;
  }
}

/** Converts the bits of `next32` to the fraction that `uniform` would have returned. @internal */
export function fractionOf(bits: number): number {
  return (bits >>> 0) * TWO_POW_MINUS_32;
}

/**
 * Returns a new stream whose numbers depend only on the seed and the name. A numeric seed equals its decimal
 * string.
 */
export function streamFor(runSeed: number | string, name: string): RandomStream {
  // The length prefix makes the combination of seed and name unambiguous.
  const seed = String(runSeed);
  return new RandomStream(`${seed.length}:${seed}:${name}`);
}
