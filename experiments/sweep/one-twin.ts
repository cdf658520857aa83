/** Lets the runs of a fault matrix share their twin, even if they run concurrently, remotely or without a cache. */

import { hasFaults } from "../inputs/system-queries.ts";
import type { ReplicationResult } from "../replication/replication-result.ts";
import type { ReplicationSpec } from "../replication/spec.ts";
import { isWorthSharing, type TwinRun } from "../replication/twin-run.ts";
import { type Compute, twinTaskOf } from "../reuse/related-runs.ts";
import { REPLICATION } from "../run/replications.ts";
import { threads } from "../runner/threads.ts";
import type { Workers } from "../runner/workers.ts";

/** A queue stores a copy of the twin with each waiting task. */
const REMOTE_COMPLETIONS_MAX = 2e5;

/** The first run of a twin simulates it, and the other runs wait for that one. */
export function withOneTwin(workers: Workers = threads): Workers {
  const twins = new Map<string, { readonly seed: number; readonly run: Promise<TwinRun | undefined> }>();

  async function share(task: ReplicationSpec, compute: Compute): Promise<ReplicationResult> {
    if (!hasFaults(task.scenario)) return compute(task);
    const { seed } = task;
    const key = JSON.stringify(twinTaskOf(task));
    const twin = twins.get(key);
    const running = twin
      ? twin.run.then((known) => compute(known ? { ...task, sharedTwin: { known } } : task))
      : compute({ ...task, sharedTwin: { known: undefined, isNeeded: true } });
    if (twin === undefined) {
      // A sweep starts its runs seed by seed.
      for (const [other, each] of twins) if (each.seed < seed - 1) twins.delete(other);
      const sendable = ({ newTwin }: ReplicationResult): TwinRun | undefined =>
        newTwin && workers.isRemote && !isWorthSharing(newTwin, REMOTE_COMPLETIONS_MAX) ? undefined : newTwin;
      twins.set(key, { seed, run: running.then(sendable, () => undefined) });
    }
    const { newTwin: _, ...result } = await running;
    return result;
  }

  const sharing: typeof REPLICATION = { ...REPLICATION, reuse: (task, _, compute) => share(task, compute) };
  // A sweep performs only replications. A cache calls `reuse` for those that it lacks.
  const perform = (_: unknown, task: ReplicationSpec, options: never): Promise<ReplicationResult> =>
    workers.cache
      ? workers.perform(sharing, task, options)
      : share(task, (each) => workers.perform(REPLICATION, each, options));
  return { ...workers, perform: perform as Workers["perform"] };
}
