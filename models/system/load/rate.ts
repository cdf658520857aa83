/** Request rates that may change in steps. */

import { FOREVER, type Nanos, SECOND } from "../../../sim/units.ts";

export interface RateStep {
  /** Counted from the start of the load, in ascending order. No request arrives before the first step. */
  readonly fromNanos: Nanos;
  readonly perSecond: number;
}

/** Requests per second over all connections, either constant or in steps. */
export type Rate = number | readonly RateStep[];

/**
 * Returns the time at which `requests` more requests have arrived since `sinceNanos`, or FOREVER if they
 * never do. Times count from the start of the load.
 */
export function momentAfter(rate: Rate, sinceNanos: Nanos, requests: number): number {
  if (typeof rate === "number") return rate > 0 ? sinceNanos + (requests * SECOND) / rate : FOREVER;
  let at = sinceNanos;
  let left = requests;
  for (let i = 0; i < rate.length; i++) {
    const { fromNanos, perSecond } = rate[i]!;
    const endNanos = rate[i + 1]?.fromNanos ?? FOREVER;
    if (endNanos <= at) continue;
    at = Math.max(at, fromNanos);
    const meanwhile = ((endNanos - at) * perSecond) / SECOND;
    if (perSecond > 0 && meanwhile >= left) return at + (left * SECOND) / perSecond;
    left -= meanwhile;
    at = endNanos;
  }
  return FOREVER;
}

/** Returns the requests per second at a time that counts from the start of the load. */
export function rateAt(rate: Rate, nanos: Nanos): number {
  if (typeof rate === "number") return rate;
  let perSecond = 0;
  for (const step of rate) if (step.fromNanos <= nanos) perSecond = step.perSecond;
  return perSecond;
}
