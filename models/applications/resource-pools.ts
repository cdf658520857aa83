/** The resource pools that an application has on every system: client connections and consumer threads. */

import type { Simulation } from "../../sim/simulation.ts";
import { fifoLength } from "../../sim/structures/fifo.ts";
import { overdueRequests } from "../system/load/arrival-scheduler.ts";
import type { ResourcePool } from "../system/resource-pools.ts";
import type { Application, Code } from "./application.ts";
import type { ClientState } from "./client/state.ts";
import type { QueueState } from "./queue.ts";

type SimulationView = Pick<Simulation, "processes" | "stateOf" | "nowNanos">;

/** Returns a function that samples the current occupancy of the pools. */
export function applicationResourcePools(
  simulation: SimulationView,
  application: Application,
): () => ResourcePool[] {
  const connections = connectionsOf(simulation);
  const consumers = consumersOf(simulation, application);
  return () => [...connections(), ...consumers()];
}

/**
 * Samples consumer threads from the queue's state. A message that waits for a thread is either still in the
 * queue or has been prefetched by the consumer.
 */
function consumersOf(simulation: SimulationView, application: Application): () => ResourcePool[] {
  const queues = simulation.processes.filter(({ role }) => role === "queue");
  const calls = application.queues.map(({ consumer }) => functionsCalled(consumer.code, application));
  return () =>
    application.queues.map(({ consumer: { name, threads } }, i): ResourcePool => {
      const queue = simulation.stateOf(queues[i]!.address) as QueueState | undefined;
      const given = queue?.consumers[0]?.unacknowledged.size ?? 0;
      // Threads beyond the prefetch limit can never be busy.
      const count = Math.min(threads, queue?.config.prefetch ?? threads);
      const busy = Math.min(count, given);
      return {
        name: `threads of consumer ${name}${count < threads ? " (limited by cluster.prefetch)" : ""}`,
        kind: "consumers",
        background: true,
        calls: calls[i],
        countMax: count,
        count,
        busy,
        waiting: queue === undefined ? 0 : fifoLength(queue.waiting) + given - busy,
        started: queue?.nextDelivery ?? 0,
      };
    });
}

/**
 * Returns the names of the functions that the code calls synchronously, or undefined if it runs a program,
 * which may call any function.
 */
export function functionsCalled(code: Code, { functions, methods }: Application): string[] | undefined {
  if (code.some(({ op }) => op === "program")) return undefined;
  return [
    ...new Set(
      code.flatMap((step) => (step.op === "call" ? [functions[methods[step.method]!.fn]!.name] : [])),
    ),
  ];
}

export const connectionPoolName = (workload: string): string => `connections of ${workload}`;

/** Samples the connections of clients whose load has a fixed number of them. Other loads are skipped. */
function connectionsOf(simulation: SimulationView): () => ResourcePool[] {
  const clients = simulation.processes.filter(({ role }) => role === "client");
  return () =>
    clients.flatMap(({ name, address }): ResourcePool[] => {
      const client = simulation.stateOf(address) as ClientState | undefined;
      if (client === undefined || !("connections" in client.config.load) || "opensMore" in client.config.load)
        return [];
      const { connections, waiting, schedule } = client;
      const late = connections.map((_, lane) => overdueRequests(schedule, lane, simulation.nowNanos));
      return [
        {
          name: connectionPoolName(name.slice("client-".length)),
          kind: "connections",
          countMax: connections.length,
          count: connections.length,
          // A connection that is behind schedule counts as busy, because it is about to send its next
          // request.
          busy: connections.filter(({ request }, i) => request >= 0 || late[i]! > 0).length,
          waiting: fifoLength(waiting) + late.reduce((sum, requests) => sum + requests, 0),
        },
      ];
    });
}
