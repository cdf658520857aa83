/**
 * Tells deliberate background work, such as a loop that renews a lease, from a forgotten `await`. A fault can delay a request of that
 * work until its function has returned. If that happens even without faults, the function has most likely forgotten an `await`.
 */

import type { Scope } from "../../models/async/scope.ts";
import type { OperationMonitor } from "../../models/system/operations/monitor.ts";
import { inSandbox } from "../../scenarios/sandbox/sandbox.ts";
import type { Schedule } from "./schedule.ts";

interface Run {
  readonly monitor: OperationMonitor;
  readonly schedule: Schedule;
  readonly backgroundDoubt?: string;
}

const abandoned = ({ who, backgroundOperation }: Scope): string =>
  `${who} returned while a delayed ${backgroundOperation}(...) was still running, so bokisim abandoned the code that was waiting for it. That code handles its own errors, and may be deliberate background work. If so, return Promise.race([result]). Otherwise add the missing "await".`;

/** Repeats a run that has failed because of such work, and lets the functions abandon it. */
export async function withBackgroundWork<Each extends Run>(
  schedule: Schedule,
  run: (schedule: Schedule) => Promise<Each>,
): Promise<Each> {
  const first = await run(schedule);
  if (first.monitor.injected.length === 0 && !schedule.hasDelays) return first;
  const scope = first.monitor
    .trace!.executions.map((call) => call.scope as Scope | undefined)
    .find((each) => each?.backgroundOperation !== undefined);
  if (scope === undefined || !(await inSandbox(() => scope.stopsCleanly()))) return first;
  const second = await run({ ...schedule, allowsBackground: true });
  return {
    ...second,
    schedule: { ...second.schedule, allowsBackground: false },
    backgroundDoubt: abandoned(scope),
  };
}
