/**
 * Tells a bug that a long fault exposes from an error that the body's wait for that fault causes. The body may hold a
 * token or a deadline of its own, and cannot know that `settle("5s")` can take over an hour.
 */

import { showValue } from "../../models/system/operations/show-value.ts";
import { isError } from "../../models/system/user-code/error-details.ts";
import { sourceLineOf } from "../../models/system/user-code/source-line.ts";
import type { Run } from "./run.ts";
import type { Schedule } from "./schedule.ts";
import { hasFailed } from "./shrink.ts";

/**
 * Marks a failed run as inconclusive if a run without its long fault passes, but fails in the same place as soon as the
 * body waits as long. That run has no fault, or a crash if the error needs a call that has failed.
 * A chain of three or more timeouts counts as a long fault, because of the code's backoff.
 */
export async function judgedByWaiting(failed: Run, run: (schedule: Schedule) => Promise<Run>): Promise<Run> {
  const { schedule, waits } = failed;
  const isChain = schedule.faults.length > 2;
  const [long, ...rest] = schedule.faults.filter(({ isLong }) => isLong || isChain);
  if (long === undefined || !hasFailed(failed)) return failed;
  const { method, call, operation } = long;
  const others = schedule.faults.filter((each) => each !== long && !rest.includes(each));
  const crash = { method, call, operation, kind: "crash", when: "after" } as const;
  for (const faults of [others, [...others, crash]]) {
    const waited = await run({ ...schedule, faults, waits });
    if (placeOfError(waited) === placeOfError(failed) && !hasFailed(await run({ ...schedule, faults })))
      return { ...failed, inconclusive: "waited" };
  }
  return failed;
}

/** A message can contain times and other values that differ between the runs, so the source line is preferred. */
function placeOfError({ outcome }: Run): string | undefined {
  if (!("error" in outcome)) return undefined;
  const { error } = outcome;
  return (isError(error) ? sourceLineOf(error) : undefined) ?? showValue(error);
}
