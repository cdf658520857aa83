/**
 * Finds calls that loop for as long as the load lasts (docs/guides/functions.md), without changing any state.
 */

import type { OperationId } from "../../../sim/machine.ts";
import type { Nanos } from "../../../sim/units.ts";
import type { ClientState } from "../../applications/client/state.ts";
import type { NightcoreDeployment } from "../deployment/cluster.ts";
import type { WorkerState } from "./state.ts";

/**
 * Returns the closed-loop requests whose programs have started a new round since `sinceNanos`. They are
 * making progress, so they are not stuck even though they have no response.
 */
export function loopingSince({ simulation, clients }: NightcoreDeployment, sinceNanos: Nanos): OperationId[] {
  const goingOn = new Set<number>();
  for (const { role, address } of simulation.processes) {
    const state = role === "worker" ? (simulation.stateOf(address) as WorkerState | undefined) : undefined;
    for (const { run } of state?.slots.values() ?? []) {
      if (run?.execution.tasks.some(({ program }) => (program?.roundNanos ?? -Infinity) >= sinceNanos))
        goingOn.add(run.execution.request);
    }
  }
  return clients.flatMap((address) => {
    const state = simulation.stateOf(address) as ClientState | undefined;
    if (state?.config.load.kind !== "closedLoop") return [];
    return state.connections
      .filter(({ request }) => goingOn.has(request))
      .flatMap(({ operation, named }) => (state.names.length === 0 ? [operation] : [operation, named]));
  });
}
