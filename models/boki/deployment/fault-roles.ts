/** The rows of the shared log in a fault matrix. */

import type { Nanos } from "../../../sim/units.ts";
import type { FaultRoles } from "../../system/fault-roles.ts";

export function logFaultRoles(boki: {
  readonly metalogReplicas: number;
  readonly zookeeperSessionTimeoutNanos: Nanos;
}): Required<Omit<FaultRoles, "dynamic">> {
  const sequencers = [
    { role: "primary", target: "primary" },
    { role: "backup", target: "any backup" },
  ].slice(0, boki.metalogReplicas);
  return {
    rowsOf: ({ role }) => (role === "sequencer" ? sequencers : role === "operator" ? [] : undefined),
    neverCrashing: ["zookeeper"],
    // ZooKeeper rounds the end of a session up to its next tick.
    detectionNanos: 2 * boki.zookeeperSessionTimeoutNanos,
  };
}
