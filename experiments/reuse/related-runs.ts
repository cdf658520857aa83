/** Reuse between runs whose tasks differ: runs that have the same twin, and runs that may stop early. */

import { twinOf } from "../faults/twin.ts";
import { isNeverMissed } from "../replication/early-stop.ts";
import type { ReplicationResult } from "../replication/replication-result.ts";
import type { ReplicationSpec } from "../replication/spec.ts";
import type { TwinRun } from "../replication/twin-run.ts";
import type { CacheEntries, WorkName } from "../runner/workers.ts";
import { taskOf } from "./run-task.ts";

export type Compute = (task: ReplicationSpec) => Promise<ReplicationResult>;

const TWIN: WorkName = { name: "twin" };

/** Returns the result of a task that has no entry of its own. @internal */
export async function reuseRelated(
  work: WorkName,
  task: ReplicationSpec,
  entries: CacheEntries,
  compute: Compute,
): Promise<ReplicationResult> {
  const { stopAtMiss, ...toEnd } = task;
  if (stopAtMiss === undefined) return withSharedTwin(task, entries, compute);
  const complete = await entries.get<ReplicationResult>(work, toEnd);
  if (complete !== undefined && isNeverMissed(stopAtMiss, complete)) return complete;
  const result = await compute(task);
  if (complete === undefined && result.stoppedAfterNanos === undefined)
    await entries.put(work, toEnd, result);
  return result;
}

export const twinTaskOf = ({ scenario, seed }: ReplicationSpec): ReplicationSpec =>
  taskOf({ scenario: twinOf(scenario), seed, replication: 0, mode: "fast" });

/** Variants that differ only in their faults have the same twin. */
async function withSharedTwin(
  task: ReplicationSpec,
  entries: CacheEntries,
  compute: Compute,
): Promise<ReplicationResult> {
  const twinTask = twinTaskOf(task);
  const known = await entries.get<TwinRun>(TWIN, twinTask);
  const { newTwin, ...result } = await compute({ ...task, sharedTwin: { known } });
  if (newTwin !== undefined) await entries.put(TWIN, twinTask, newTwin);
  return result;
}
