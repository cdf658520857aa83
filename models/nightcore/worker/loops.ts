/** Calls that last as long as the load (docs/guides/functions.md). Looking changes nothing. */

import type { OperationId } from "../../../sim/machine.ts";
import type { Nanos } from "../../../sim/units.ts";
import type { ClientState } from "../../applications/client.ts";
import type { NightcoreDeployment } from "../deployment/cluster.ts";
import type { WorkerState } from "./state.ts";

/** Requests that are meant to have no answer yet: those of closed loops whose programs have begun another round since a moment. */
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
