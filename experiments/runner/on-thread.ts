/** What a module is that threads load: its default export does one piece of work. */

import { setTimeout } from "node:timers/promises";
import type { MessagePort } from "node:worker_threads";
import { userCodeError } from "../../models/system/user-code-error.ts";
import { guardAgainstPrograms } from "../../scenarios/programs/program-guards.ts";
import { expectSamePrograms, type LoadedPrograms } from "../../scenarios/programs/programs.ts";
import { loadSystems } from "../../scenarios/systems/load-systems.ts";
import { builtVersion } from "../run/code-version.ts";

/** As it comes to the thread. */
export interface Handed<Task> {
  readonly task: Task;
  /** The code that asks, of an installed package. */
  readonly code: string | undefined;
  /** What the user had loaded when this was asked for: the thread may have been started before. */
  readonly programs: LoadedPrograms;
  /** Undefined: nobody asks for progress. */
  readonly port: MessagePort | undefined;
}

/** What a thread or process says that was started when another package had taken the place of the one that asks: runs of both would pass for one's. */
export const UPDATED = "bokisim has been updated since this began: begin again";

export function onThread<Task, Result, Progress = never>(
  perform: (task: Task, report: (progress: Progress) => void) => Result | Promise<Result>,
): (handed: Handed<Task>) => Promise<Result> {
  return async ({ task, code, programs, port }) => {
    try {
      if (code !== builtVersion()) throw new Error(UPDATED);
      await loadOnThisThread(programs);
      const result = await perform(task, port === undefined ? () => {} : throttled(port));
      if (programs.files.length > 0 && isWaitedFor) await allWritten();
      return result;
    } finally {
      port?.close();
    }
  };
}

async function loadOnThisThread(programs: LoadedPrograms): Promise<void> {
  if (programs.files.length === 0) return;
  guardAgainstPrograms();
  await loadSystems(programs.files).catch(({ message }: Error) => {
    throw userCodeError(message);
  });
  expectSamePrograms(programs);
}

/** A program may have something to do with files all the time. */
const WRITING_MILLIS_MAX = 5_000;
/** Or nobody reads what it prints: to wait in vain once is enough. */
let isWaitedFor = true;

/** What programs have printed or given to streams is written only while the thread waits, and a thread without work is asleep or ended. */
async function allWritten(): Promise<void> {
  const until = performance.now() + WRITING_MILLIS_MAX;
  const isWriting = () =>
    process.stdout.writableLength + process.stderr.writableLength > 0 ||
    process.getActiveResourcesInfo().some((each) => each.startsWith("FSReq"));
  do await setTimeout(1);
  while (isWriting() && performance.now() < until);
  isWaitedFor = performance.now() < until;
}

/** Wall time between two messages, in milliseconds; it draws no more often. */
const REPORT_EVERY_MILLIS = 50;

/** Progress is shown to people; nothing in the simulation sees this clock. */
function throttled<Progress>(port: MessagePort): (progress: Progress) => void {
  let reportedAt = 0;
  return (progress) => {
    const now = performance.now();
    if (now - reportedAt < REPORT_EVERY_MILLIS) return;
    reportedAt = now;
    port.postMessage(progress);
  };
}
