/**
 * Noisy neighbours: other virtual machines share the host's last-level cache, memory bandwidth and clock
 * rate, so all of its steps are slower or faster for a while (docs/reference/kernel.md). Per-step jitter
 * averages out over the hundred steps of a request, but this correlated noise does not.
 *
 * Hot code: one comparison per step.
 */

import { exp } from "../random/deterministic-math.ts";
import type { RandomState, RandomStream } from "../random/streams.ts";
import { exponential, normal } from "../random/ziggurat.ts";
import { MILLISECOND, type Nanos } from "../units.ts";

/** The mean time for which a factor applies. */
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

  /** The factor on CPU time is log-normal with mean 1 and this `sigma`. */
  constructor(sigma: number, stream: RandomStream) {
    this.sigma = sigma;
    this.stream = stream;
  }

  /**
   * Returns the factor on the CPU time of a step that begins now. `nowNanos` must not decrease between calls.
   */
  factorAt(nowNanos: Nanos): number {
    if (nowNanos >= this.untilNanos) this.drawUpTo(nowNanos);
    return this.factor;
  }

  /** Returns the mean factor over `nanos` from now. It has the variance of a mean over that many spells. */
  factorOver(nanos: Nanos, nowNanos: Nanos): number {
    return 1 + (this.factorAt(nowNanos) - 1) / Math.sqrt(1 + nanos / (2 * SPELL_NANOS));
  }

  /** Omits the samples of an idle period that ends at this time, which would take time in proportion to its length. */
  skipTo(nanos: Nanos): void {
    this.untilNanos = Math.max(this.untilNanos, nanos);
  }

  /** Samples idle periods too, so that the variants of a comparison see the same noise at the same times. */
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
