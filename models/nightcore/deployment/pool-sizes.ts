/** Samples the sizes of the worker pools. Sampling is read-only and does not change a run's digest. */

import type { PoolSize } from "../../system/run/result-sections.ts";
import { concurrencyHint } from "../engine/dispatcher.ts";
import type { EngineState } from "../engine/state.ts";
import { pendingCount } from "../gateway/pending-calls.ts";
import type { DeploymentView } from "./role-selectors.ts";

/** Returns each function's pool size, summed over all nodes. An engine that is down contributes nothing. */
export function poolSizes(
  { simulation, nodes }: Pick<DeploymentView, "simulation" | "nodes">,
  functionCount: number,
): PoolSize[] {
  const sizes = Array.from({ length: functionCount }, () => ({
    workers: 0,
    running: 0,
    waiting: 0,
    target: 0,
  }));
  for (const { engine } of nodes) {
    const state = simulation.stateOf(engine) as EngineState | undefined;
    for (const dispatcher of state?.dispatchers ?? []) {
      const { fn, workers, running, pending } = dispatcher;
      const size = sizes[fn]!;
      size.workers += workers;
      size.running += running;
      size.waiting += pendingCount(pending);
      size.target += concurrencyHint(state!, dispatcher);
    }
  }
  return sizes;
}
