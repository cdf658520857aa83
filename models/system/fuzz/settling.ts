/** Whether everything that clients of a case have asked for has ended. */

import type { FaultPeriod } from "../../../sim/faults/fault.ts";
import type { Simulation } from "../../../sim/simulation.ts";
import { MILLISECOND, type Nanos } from "../../../sim/units.ts";
import type { Deployed } from "./fuzzing.ts";

/** It is looked at so soon, and then each time a quarter later. */
const LOOK_NANOS: Nanos = MILLISECOND;
const LOOK_FACTOR = 1.25;

/** Operations that have not ended. A client that has crashed since asks for nothing any more. */
export const pendingIn = ({ recorder, processes }: Simulation, periods: readonly FaultPeriod[]) =>
  recorder
    .pending()
    .filter(({ process, stepNanos }) => !wasStruck(periods, processes[process]!.name, stepNanos));

/** Runs on from a moment until everything has ended. Returns how long that took, or a little more; undefined: it had not when the time was over. */
export function settle(
  simulation: Simulation,
  fromNanos: Nanos,
  { settleNanos, lookNanos, hasSettled }: Deployed,
  periods: readonly FaultPeriod[],
): Nanos | undefined {
  const looks = lookNanos === undefined ? growing(settleNanos) : evenly(lookNanos, settleNanos);
  for (const afterNanos of looks) {
    simulation.run(fromNanos + afterNanos);
    if (hasSettled?.() ?? pendingIn(simulation, periods).length === 0) return afterNanos;
  }
  return undefined;
}

function* growing(withinNanos: Nanos): Generator<Nanos> {
  for (let after = LOOK_NANOS; after < withinNanos; after *= LOOK_FACTOR) yield Math.round(after);
}

function* evenly(everyNanos: Nanos, withinNanos: Nanos): Generator<Nanos> {
  for (let after = everyNanos; after < withinNanos; after += everyNanos) yield after;
  if (withinNanos > 0) yield withinNanos;
}

/** Whether a crash has ended one of these processes since a moment. */
export function wasStruck(periods: readonly FaultPeriod[], process: string, sinceNanos: Nanos): boolean {
  return periods.some(
    ({ fault, struck, fromNanos }) =>
      fault.kind === "crash" && fromNanos >= sinceNanos && struck.includes(process),
  );
}
