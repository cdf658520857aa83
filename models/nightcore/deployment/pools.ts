/** The pools of workers as they are at a moment. Reading changes nothing: a run with a look at them has the digest of one without. */

import type { PoolSize } from "../../system/run/result-sections.ts";
import type { EngineState } from "../engine/state.ts";
import { pendingCount } from "../gateway/pending-calls.ts";
import type { NodesSeen } from "./role-selectors.ts";

/** By function. An engine that is down has no workers. */
export function poolSizes(
  { simulation, nodes }: Pick<NodesSeen, "simulation" | "nodes">,
  functionCount: number,
): PoolSize[] {
  const sizes = Array.from({ length: functionCount }, () => ({ workers: 0, running: 0, waiting: 0 }));
  for (const { engine } of nodes) {
    const state = simulation.stateOf(engine) as EngineState | undefined;
    for (const { fn, workers, running, pending } of state?.dispatchers ?? []) {
      const size = sizes[fn]!;
      size.workers += workers;
      size.running += running;
      size.waiting += pendingCount(pending);
    }
  }
  return sizes;
}
