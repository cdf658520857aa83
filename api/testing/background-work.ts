/**
 * Tells a background loop, such as one that renews a lease, from a forgotten `await`. A fault can delay a request of that loop until its
 * function has returned. Such a loop sleeps after each reply, handles its own errors, and stops when its function has ended.
 */

import type { Scope } from "../../models/async/scope.ts";
import type { OperationMonitor } from "../../models/system/operations/monitor.ts";
import { inSandbox } from "../../scenarios/sandbox/sandbox.ts";
import type { Schedule } from "./schedule.ts";

interface Run {
  readonly monitor: OperationMonitor;
  readonly schedule: Schedule;
}

const scopesOf = ({ monitor }: Run): Scope[] =>
  monitor.trace!.executions.flatMap((call) => (call.scope as Scope | undefined) ?? []);

/** If a run fails because a delayed request of a background loop is still running, repeats it and lets the function abandon that request. */
export async function withBackgroundWork<Each extends Run>(
  schedule: Schedule,
  run: (schedule: Schedule) => Promise<Each>,
): Promise<Each> {
  const first = await run(schedule);
  if (first.monitor.injected.length === 0 && !schedule.hasDelays) return first;
  const scope = scopesOf(first).find(({ loops }) => loops.open !== undefined);
  if (scope === undefined || !(await inSandbox(() => scope.stopsCleanly()))) return first;
  // A loop that has been stopped need not sleep again, so only a run in which the reply is on time can show the sleep.
  const undisturbed = await run({ ...schedule, faults: [], hasDelays: false });
  const key = scope.loops.keyOf(scope.loops.open!);
  // The failed run is repeated, because `external` shows the fakes of the latest run.
  if (!scopesOf(undisturbed).some(({ loops }) => loops.hasSleptAfter(key))) return run(schedule);
  const known = schedule.backgroundOperations ?? [];
  const repeated = await withBackgroundWork({ ...schedule, backgroundOperations: [...known, key] }, run);
  return { ...repeated, schedule: { ...repeated.schedule, backgroundOperations: known } };
}
