/** Request numbers that stay unique across the restarts of a process. */

import { MICROSECOND, type Nanos } from "../../sim/units.ts";

/**
 * Returns the first request number for a process that has just booted: the microsecond of its boot. A late
 * reply to an earlier incarnation then matches no request of this one. The number is below 2^32, so that it
 * can be packed with an address.
 */
export function firstNumber(nowNanos: Nanos): number {
  return Math.floor(nowNanos / MICROSECOND) % 2 ** 32;
}
