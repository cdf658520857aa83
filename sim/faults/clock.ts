/** Skewed clocks (docs/reference/kernel.md). A process with a correct clock has no `Clock`. */

import { FOREVER, type Nanos, toNanos } from "../units.ts";

export interface Clock {
  /** At the true time t, the clock reads t + offset + drift * t. */
  readonly offsetNanos: number;
  /** Greater than -1, so the clock always advances. */
  readonly drift: number;
}

/** The lower bound on the combined drift. A stopped clock would never fire a timer. */
const DRIFT_MIN = -0.999;

/**
 * Returns the clock that results from several faults, each active since its own time. Returns undefined if
 * there are none.
 */
export function clockUnder(
  faults: readonly { readonly offsetNanos: number; readonly driftPpm: number; readonly sinceNanos: Nanos }[],
): Clock | undefined {
  if (faults.length === 0) return undefined;
  let [offsetNanos, drift] = [0, 0];
  for (const each of faults) {
    offsetNanos += each.offsetNanos - each.driftPpm * 1e-6 * each.sinceNanos;
    drift += each.driftPpm * 1e-6;
  }
  return { offsetNanos, drift: Math.max(DRIFT_MIN, drift) };
}

export function readingAt({ offsetNanos, drift }: Clock, trueNanos: Nanos): Nanos {
  return toNanos(trueNanos + offsetNanos + drift * trueNanos);
}

/**
 * Returns the true time that passes while the clock advances by `lengthNanos`. A positive length takes at
 * least 1 ns; otherwise a process that waits for a remainder would loop forever at one instant.
 */
export function trueLength({ drift }: Clock, lengthNanos: Nanos): Nanos {
  const least = lengthNanos > 0 ? 1 : 0;
  return Math.min(FOREVER, Math.max(least, toNanos(lengthNanos / (1 + drift))));
}

/** Returns the first true time, from `nowNanos`, at which the clock reads at least `reading`. */
export function momentOf(clock: Clock, nowNanos: Nanos, reading: Nanos): Nanos {
  let at = nowNanos;
  for (;;) {
    const missing = reading - readingAt(clock, at);
    if (missing <= 0 || at >= FOREVER) return at;
    // Readings are rounded, so advance by one less than the difference to avoid overshooting.
    at = Math.min(FOREVER, at + Math.max(1, Math.floor((missing - 1) / (1 + clock.drift))));
  }
}
