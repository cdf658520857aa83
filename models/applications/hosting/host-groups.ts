/** Groups the hosts of an application's deployment, for the split of CPU time by kind of work. */

import type { Host, Simulation } from "../../../sim/simulation.ts";
import type { HostGroup } from "../../system/run/running.ts";

/** A node has an engine even if no function is placed on it. */
const ON_WORKER_NODES: ReadonlySet<string> = new Set(["worker", "server", "engine"]);

/** Load generators are not part of the system, so their hosts are in neither group. */
export function hostGroups({ processes }: Simulation): HostGroup[] {
  const nodes = new Set<Host>();
  const used = new Set<Host>();
  for (const { host, role, costs } of processes) {
    if (costs === undefined || role === "client") continue;
    used.add(host);
    if (ON_WORKER_NODES.has(role)) nodes.add(host);
  }
  return [
    { name: "worker nodes", hosts: [...nodes] },
    { name: "other hosts", hosts: [...used].filter((host) => !nodes.has(host)) },
  ];
}
