/**
 * Repeats a search's first run while watching for objects that escape from fakes. Watching wraps their methods, which a test could
 * notice. No other run watches, because only this one has an unwatched twin that shows whether the wrappers changed anything.
 */

import type { TestDeployment } from "./deployment.ts";
import type { Run } from "./run.ts";
import type { Schedule } from "./schedule.ts";

/** Returns a run that differs from the first one only if the wrappers are not the cause. */
export async function watchedRun(
  run: (schedule: Schedule) => Promise<Run>,
  { learnt }: TestDeployment,
  schedule: Schedule,
  differs: (run: Run) => boolean,
): Promise<Run> {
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
  if (!watched.hasWatched || !differs(watched)) return watched;
  const first = await runPlain();
  if (differs(first)) return first;
  // A difference may also come and go because of a module's state, and must then be reported.
  const second = await runPlain();
  if (differs(second)) return second;
  if (!differs(await runWatched())) return watched;
  const plain = await runPlain();
  return { ...plain, cautions: [...plain.cautions, ...watched.cautions] };
}
