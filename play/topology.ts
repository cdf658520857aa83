/** Groups the processes of a deployment into the nodes and columns of the cluster picture. */

import type { Presentation } from "../models/system/presentation.ts";
import type { Running } from "../models/system/run/running.ts";
import { nameOf } from "../scenarios/tracing/paths.ts";
import type { Address } from "../sim/machine.ts";
import type { NodeInfo } from "./protocol.ts";

export interface Topology {
  readonly nodes: readonly NodeInfo[];
  /** The processes of each node. */
  readonly members: readonly (readonly Address[])[];
  /** The node of each process. */
  readonly nodeOf: readonly number[];
}

export function topologyOf(running: Running): Topology {
  const { processes } = running.simulation;
  const groups = [...Map.groupBy(processes, ({ address }) => nameOf(running, address))];
  const nodeOf: number[] = [];
  for (const [node, [, members]] of groups.entries())
    for (const { address } of members) nodeOf[address] = node;
  return {
    nodes: groups.map(([name, members]) => ({
      name,
      role: members[0]!.role,
      processes: members.length,
      isPool: name !== members[0]!.name,
    })),
    members: groups.map(([, members]) => members.map(({ address }) => address)),
    nodeOf,
  };
}

/** Returns the nodes of each column, from left to right. */
export function columnsOf(nodes: readonly NodeInfo[], { columns = [["client"]] }: Presentation): number[][] {
  const byRole = Map.groupBy([...nodes.keys()], (node) => nodes[node]!.role);
  const take = (role: string): number[] => {
    const taken = byRole.get(role) ?? [];
    byRole.delete(role);
    return taken;
  };
  const hinted = columns.map((roles) => roles.flatMap(take));
  return [...hinted, ...byRole.values()].filter((column) => column.length > 0);
}
