/**
 * Gives a verdict to a run that was abandoned because code kept polling during its long fault. Simulating 70 minutes of a fast
 * heartbeat takes seconds, but a minute already outlasts the lease that such a heartbeat renews.
 */

import { type Nanos, SECOND } from "../../sim/units.ts";
import type { Run } from "./run.ts";
import type { Schedule } from "./schedule.ts";

const MINUTE: Nanos = 60 * SECOND;
/** The shorter fault lasts this fraction of the time after which the first one was abandoned, so the repetition costs little. */
const FRACTION = 1 / 8;

/** Repeats an abandoned run with a shorter fault of at least one minute. Returns any other run as it is. */
export async function withShortenedFault(
  first: Run,
  run: (schedule: Schedule) => Promise<Run>,
): Promise<Run> {
  const { schedule, faultLeftNanos } = first;
  const index = schedule.faults.findIndex(({ isLong }) => isLong);
  const long = schedule.faults[index];
  if (long === undefined || faultLeftNanos === undefined) return first;
  const minutes = (long.forNanos! - faultLeftNanos) / MINUTE;
  if (minutes <= 1) return first;
  const forNanos = Math.max(1, Math.floor(minutes * FRACTION)) * MINUTE;
  const second = await run({ ...schedule, faults: schedule.faults.with(index, { ...long, forNanos }) });
  return second.inconclusive === "busy" ? first : { ...second, isShortened: true };
}
