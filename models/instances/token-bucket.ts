/** A token bucket that limits how fast a function adds instances. It refills continuously, without a timer. */

import { type Nanos, SECOND } from "../../sim/units.ts";

export interface StartRate {
  readonly burst: number;
  readonly perSecond: number;
}

export interface TokenBucket {
  /** The time at which the bucket is full again. */
  fullAtNanos: Nanos;
}

/** Returns the time from which the bucket has a token. */
export function tokenAtNanos({ fullAtNanos }: TokenBucket, rate: StartRate): Nanos {
  return fullAtNanos - (rate.burst - 1) * refillNanos(rate);
}

export function takeToken(bucket: TokenBucket, rate: StartRate, nowNanos: Nanos): void {
  bucket.fullAtNanos = Math.max(bucket.fullAtNanos, nowNanos) + refillNanos(rate);
}

const refillNanos = ({ perSecond }: StartRate): Nanos => Math.ceil(SECOND / perSecond);
