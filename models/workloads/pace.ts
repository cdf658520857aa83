/**
 * When clients that keep a pace begin their rounds (docs/models/boki.md, "Workloads"): each at a place of its own within the interval, or
 * all of a host at the same one.
 */

import type { Nanos } from "../../sim/units.ts";
import { hashLogBook } from "../boki/protocol/identifiers.ts";

/** Who keeps a pace: the places of all clients of a workload follow from `phases`, that of one from its number or its host's. */
export interface Pace {
  readonly intervalNanos: Nanos;
  readonly phases: number;
  readonly who: number;
}

/** The first moment from `startNanos` on at which a round begins. */
export function firstDueNanos(startNanos: Nanos, { intervalNanos, phases, who }: Pace): Nanos {
  const phaseNanos = Math.floor((hashLogBook(who, phases) / 2 ** 32) * intervalNanos);
  return startNanos + ((phaseNanos - (startNanos % intervalNanos) + intervalNanos) % intervalNanos);
}

/** A round comes earlier or later than an interval after the one before by up to this share of it. */
const WANDER = 0.02;

/**
 * When the round after one that was due at `dueNanos` is. No timer is so exact that it meets the same place of a cut's interval for
 * ever; those of one host that are due together stay together.
 */
export function nextDueNanos(dueNanos: Nanos, { intervalNanos, phases, who }: Pace): Nanos {
  const drawn = hashLogBook(dueNanos, phases + who) / 2 ** 32;
  return dueNanos + Math.round(intervalNanos * (1 + WANDER * (2 * drawn - 1)));
}
