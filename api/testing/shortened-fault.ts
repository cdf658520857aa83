/**
 * Gives a verdict to a run that was abandoned because code kept polling during its long fault. Simulating 70 minutes of a fast
 * heartbeat takes seconds, but a few minutes already outlast the lease that such a heartbeat renews.
 */

import { type Nanos, SECOND } from "../../sim/units.ts";
import type { Run } from "./run.ts";
import type { Schedule } from "./schedule.ts";

const MINUTE: Nanos = 60 * SECOND;

/** Repeats an abandoned run with a fault that lasts half as long as that run could afford, in whole minutes. Returns any other run as it is. */
export async function withShortenedFault(
  first: Run,
  run: (schedule: Schedule) => Promise<Run>,
): Promise<Run> {
  const { schedule, faultLeftNanos } = first;
  const index = schedule.faults.findIndex(({ isLong }) => isLong);
  const long = schedule.faults[index];
  if (long === undefined || faultLeftNanos === undefined) return first;
  const forNanos = Math.floor((long.forNanos! - faultLeftNanos) / 2 / MINUTE) * MINUTE;
  if (forNanos === 0) return first;
  const second = await run({ ...schedule, faults: schedule.faults.with(index, { ...long, forNanos }) });
  return second.inconclusive === "busy" ? first : { ...second, isShortened: true };
}
