/**
 * Noisy neighbours: other virtual machines share a host's last cache, its memory and its clock rate, so that all its steps are slower for a while,
 * and then faster (docs/guides/kernel.md, "Hosts"). Jitter that each step draws for itself averages out over the hundred steps of a request; this does not.
 *
 * Hot code: a comparison for each step.
 */

import { exp } from "../random/deterministic-math.ts";
import type { RandomState, RandomStream } from "../random/streams.ts";
import { exponential, normal } from "../random/ziggurat.ts";
import { MILLISECOND, type Nanos } from "../units.ts";

/** How long a speed holds on average. */
export const SPELL_NANOS: Nanos = 20 * MILLISECOND;

interface Saved {
  readonly stream: RandomState;
  readonly factor: number;
  readonly untilNanos: number;
}

/** @internal */
export class Neighbours {
  private readonly sigma: number;
  private readonly stream: RandomStream;
  private factor = 1;
  private untilNanos = 0;

  /** `sigma`: of the factor on CPU time, which is log-normal with a mean of 1. */
  constructor(sigma: number, stream: RandomStream) {
    this.sigma = sigma;
    this.stream = stream;
  }

  /** The factor on the CPU time of a step that begins now. Time never runs backwards between calls. */
  factorAt(nowNanos: Nanos): number {
    if (nowNanos >= this.untilNanos) this.drawUpTo(nowNanos);
    return this.factor;
  }

  /** Also the spells in which nothing has run: variants of a comparison then have the same neighbours at the same time. */
  private drawUpTo(nowNanos: Nanos): void {
    const { sigma, stream } = this;
    while (nowNanos >= this.untilNanos) {
      this.factor = exp(sigma * (normal(stream) - sigma / 2));
      this.untilNanos += SPELL_NANOS * exponential(stream);
    }
  }

  save(): Saved {
    return { stream: this.stream.save(), factor: this.factor, untilNanos: this.untilNanos };
  }

  restore(saved: object): void {
    const { stream, factor, untilNanos } = saved as Saved;
    this.stream.restore(stream);
    this.factor = factor;
    this.untilNanos = untilNanos;
  }
}
