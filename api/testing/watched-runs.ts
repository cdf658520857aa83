/**
 * Decides which runs of a search watch for objects that escape from fakes. Watching wraps their methods, which a test could notice.
 * The first run and replays therefore never watch, and a failure counts only if it does not depend on those wrappers.
 */

import type { TestDeployment } from "./deployment.ts";
import type { Run } from "./run.ts";
import type { Schedule } from "./schedule.ts";

/** A search stops watching after this many objects and calls, so that a callback for each row of a large table stays fast. */
const STEPS_MAX = 20_000;

export type WatchedRun = (schedule: Schedule, isFailure: (run: Run) => boolean) => Promise<Run>;

export function watching(run: (schedule: Schedule) => Promise<Run>, { learnt }: TestDeployment): WatchedRun {
  let stepsLeft = STEPS_MAX;
  return async (schedule, isFailure) => {
    if (stepsLeft <= 0) return run(schedule);
    const known = new Set(learnt.keys());
    const runWatched = async (): Promise<Run> => ({
      ...(await run({ ...schedule, watchesEscapes: true })),
      schedule,
    });
    function runPlain(): Promise<Run> {
      for (const entry of learnt.keys()) if (!known.has(entry)) learnt.delete(entry);
      return run(schedule);
    }
    const watched = await runWatched();
    stepsLeft -= watched.watchingSteps;
    if (watched.watchingSteps === 0 || !isFailure(watched)) return watched;
    const first = await runPlain();
    if (isFailure(first)) return first;
    // A failure may also come and go because of a module's state, and must then be reported.
    const second = await runPlain();
    if (isFailure(second)) return second;
    if (!isFailure(await runWatched())) return watched;
    stepsLeft = 0;
    const plain = await runPlain();
    return { ...plain, cautions: [...plain.cautions, ...watched.cautions] };
  };
}
