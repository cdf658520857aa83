/** Runs a case until it has settled, which by default means that every client operation has completed. */

import type { FaultPeriod } from "../../../sim/faults/fault.ts";
import type { Simulation } from "../../../sim/simulation.ts";
import { MILLISECOND, type Nanos } from "../../../sim/units.ts";
import { describeNanos } from "./describe-nanos.ts";
import type { Deployed } from "./fuzzing.ts";

/** The delay of the first poll. Each further poll is 25% later than the one before. */
const POLL_NANOS: Nanos = MILLISECOND;
const POLL_FACTOR = 1.25;
/** Each round runs until all events that were pending at its start have happened. */
const CONFIRM_ROUNDS = 8;

type SettleLimits = Pick<
  Deployed,
  "settleNanos" | "settleEvents" | "confirmEvents" | "pollNanos" | "hasSettled"
>;

/** Returns the operations in flight, except those whose client has crashed since it started them. */
export const pendingIn = ({ recorder, processes }: Simulation, periods: readonly FaultPeriod[]) =>
  recorder
    .pending()
    .filter(({ process, stepNanos }) => !hasCrashedSince(periods, processes[process]!.name, stepNanos));

/**
 * Continues the simulation until the case has settled. Returns the time from `fromNanos` to the first
 * successful poll, or undefined if the case did not settle in time.
 */
export function settle(
  simulation: Simulation,
  fromNanos: Nanos,
  { settleNanos, settleEvents, pollNanos, hasSettled }: SettleLimits,
  periods: readonly FaultPeriod[],
): Nanos | undefined {
  const polls = pollNanos === undefined ? growing(settleNanos) : evenly(pollNanos, settleNanos);
  for (const afterNanos of polls) {
    simulation.run(fromNanos + afterNanos);
    if (hasSettled?.() ?? pendingIn(simulation, periods).length === 0) return afterNanos;
    if (settleEvents !== undefined && simulation.events > settleEvents) break;
  }
  return undefined;
}

/**
 * Continues a simulation that has settled, for at most `confirmEvents` events. Returns false if a liveness
 * condition becomes false and does not become true again.
 */
export function staysSettled(
  simulation: Simulation,
  limits: SettleLimits,
  periods: readonly FaultPeriod[],
): boolean {
  const { confirmEvents, hasSettled, settleNanos } = limits;
  if (confirmEvents === undefined || hasSettled === undefined) return true;
  runPendingTimers(simulation, simulation.nowNanos + settleNanos, simulation.events + confirmEvents);
  return hasSettled() || settle(simulation, simulation.nowNanos, limits, periods) !== undefined;
}

/** A condition may hold only until a timer fires, or until a timer that this one sets fires, and so on. */
function runPendingTimers(simulation: Simulation, untilNanos: Nanos, eventsMax: number): void {
  for (let round = 0; round < CONFIRM_ROUNDS; round++) {
    const { nowNanos, queue } = simulation;
    let lastNanos = -1;
    queue.forEachInOrder((slot) => {
      if (queue.times[slot]! <= untilNanos) lastNanos = queue.times[slot]!;
    });
    if (lastNanos < 0) return;
    for (const afterNanos of growing(lastNanos - nowNanos)) {
      simulation.run(nowNanos + afterNanos);
      if (simulation.events > eventsMax) return;
    }
    simulation.run(lastNanos + 1);
  }
}

/** Describes how long a system was given to settle: `816 s after the last fault and request`. */
export const describeWait = (nanos: Nanos): string =>
  `${describeNanos(nanos)} after the last fault and request`;

function* growing(withinNanos: Nanos): Generator<Nanos> {
  for (let after = POLL_NANOS; after < withinNanos; after *= POLL_FACTOR) yield Math.round(after);
}

function* evenly(everyNanos: Nanos, withinNanos: Nanos): Generator<Nanos> {
  for (let after = everyNanos; after < withinNanos; after += everyNanos) yield after;
  if (withinNanos > 0) yield withinNanos;
}

/** Whether the process has crashed at or after `sinceNanos`. */
export function hasCrashedSince(
  periods: readonly FaultPeriod[],
  process: string,
  sinceNanos: Nanos,
): boolean {
  return periods.some(
    ({ fault, struck, fromNanos }) =>
      fault.kind === "crash" && fromNanos >= sinceNanos && struck.includes(process),
  );
}
