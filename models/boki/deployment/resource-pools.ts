/**
 * The limited resources that a function call occupies: function workers, and the connections of the paper's
 * load generator.
 */

import { overdueRequests } from "../../system/load/arrival-scheduler.ts";
import type { ResourcePool } from "../../system/resource-pools.ts";
import type { EngineState } from "../engine/state.ts";
import type { ClientState } from "../workload/client.ts";
import type { Deployment } from "./cluster.ts";

/**
 * Returns the current usage of the workers on all running engines, and of each client that has a fixed number
 * of connections.
 */
export function resourcePoolsOf({ simulation, engines, clients }: Deployment): ResourcePool[] {
  const workers = { name: "function workers", kind: "workers" as const, count: 0, busy: 0, waiting: 0 };
  for (const address of engines) {
    const engine = simulation.stateOf(address) as EngineState | undefined;
    if (engine === undefined) continue;
    const { config, idleWorkers, queuedCalls } = engine;
    workers.count += config.workers.length;
    workers.busy += config.workers.length - idleWorkers.length;
    workers.waiting += queuedCalls.length;
  }
  const connections = clients.flatMap((address): ResourcePool[] => {
    const client = simulation.stateOf(address) as ClientState | undefined;
    if (client === undefined) return [];
    const { workload } = client.config;
    if (workload.arrival.kind !== "timetable") return [];
    const carrying = new Set([...client.open.values()].map(({ index }) => index));
    const { schedule } = client;
    const late = schedule.timetable.map((_, lane) => overdueRequests(schedule, lane, simulation.nowNanos));
    return [
      {
        name: `connections of ${workload.name}`,
        kind: "connections",
        countMax: late.length,
        count: late.length,
        // A connection that is behind schedule counts as busy, because it is about to send its next request.
        busy: late.filter((requests, i) => requests > 0 || carrying.has(i)).length,
        waiting: late.reduce((sum, requests) => sum + requests, 0),
      },
    ];
  });
  return [{ ...workers, countMax: workers.count }, ...connections];
}
