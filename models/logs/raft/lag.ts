/** The replication lag of each Raft node, for the detection of backlogs. */

import type { Address } from "../../../sim/machine.ts";
import type { BackgroundQueue } from "../../system/run/background-work.ts";
import type { RaftNodeState } from "./state.ts";

/** Returns, for each node, the committed entries that it has not acknowledged. */
export function replicationLags(
  nodes: readonly Address[],
  stateOf: (address: Address) => RaftNodeState | undefined,
): BackgroundQueue[] {
  return nodes.map((address, i) => {
    // Both outlive a leader, because its successor does not know how far a failed node got.
    let committed = 0;
    let matched = 0;
    return {
      kind: "queue",
      name: `replication to node-${i + 1}`,
      onlyAfterFault: true,
      sample() {
        for (const each of nodes) {
          const state = stateOf(each);
          if (state?.leaderState === undefined) continue;
          committed = Math.max(committed, state.commitIndex);
          matched = Math.max(
            matched,
            state.leaderState.followers.get(address)?.matchIndex ?? state.commitIndex,
          );
        }
        return { waiting: Math.max(0, committed - matched), started: matched };
      },
    };
  });
}
