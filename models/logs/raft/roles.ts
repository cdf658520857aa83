/** The dynamic roles of a Raft group, which faults can target. */

import type { Address } from "../../../sim/machine.ts";
import type { Deployment } from "../../system/definition.ts";
import { inLatestEpoch } from "../latest-epoch.ts";
import type { RaftNodeState } from "./state.ts";

/** `raftOf` returns the Raft state within the state of a process. */
export function addRaftRoles<State>(
  addDynamicRole: Deployment<unknown>["addDynamicRole"],
  nodes: readonly Address[],
  raftOf: (state: State) => RaftNodeState,
): void {
  const raftIn = (state: unknown) => (state === undefined ? undefined : raftOf(state as State));
  addDynamicRole("leader", (stateOf) =>
    inLatestEpoch(nodes, (address) => {
      const raft = raftIn(stateOf(address));
      return raft?.role === "leader" ? raft.term : undefined;
    }),
  );
  addDynamicRole("follower", (stateOf) =>
    nodes.filter((address) => raftIn(stateOf(address))?.role === "follower"),
  );
}
