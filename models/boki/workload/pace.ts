/**
 * The start times of paced clients' rounds. Each client has its own phase within the interval, or all clients
 * of a host share one.
 */

import type { Nanos } from "../../../sim/units.ts";
import { hashLogBook } from "../protocol/identifiers.ts";

/**
 * A paced client. Its phase is a hash of the workload's seed `phases` and of `who`, the index of the client
 * or its host.
 */
export interface Pace {
  readonly intervalNanos: Nanos;
  readonly phases: number;
  readonly who: number;
}

/** Returns the first start of a round at or after `startNanos`. */
export function firstDueNanos(startNanos: Nanos, { intervalNanos, phases, who }: Pace): Nanos {
  const phaseNanos = Math.floor((hashLogBook(who, phases) / 2 ** 32) * intervalNanos);
  return startNanos + ((phaseNanos - (startNanos % intervalNanos) + intervalNanos) % intervalNanos);
}

/** The jitter of each interval, as a fraction of it. */
const WANDER = 0.02;

/**
 * Returns when the next round is due. The jitter keeps a client from staying in phase with the metalog's
 * cuts, as no real timer would. Clients that share a phase get the same jitter.
 */
export function nextDueNanos(dueNanos: Nanos, { intervalNanos, phases, who }: Pace): Nanos {
  const drawn = hashLogBook(dueNanos, phases + who) / 2 ** 32;
  return dueNanos + Math.round(intervalNanos * (1 + WANDER * (2 * drawn - 1)));
}
