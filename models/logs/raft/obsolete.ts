/** Tells the model checker which replies a Raft node no longer needs, for partial-order reduction. */

import type { RaftMessage } from "./messages.ts";
import type { RaftNodeState } from "./state.ts";

/**
 * Returns whether a node ignores a message now and until it crashes. A node's term never decreases, and a node
 * wins each term at most once.
 */
export function isObsolete({ status, term, role }: RaftNodeState, message: RaftMessage): boolean {
  if (status === "dataLost") return true;
  switch (message.kind) {
    case "voteReply":
      if (message.term !== term) return message.term < term;
      // A granted PreVote counts only for the term after the node's own.
      return !message.voteGranted || message.isPreVote || role === "leader";
    case "appendAck":
    case "appendReject":
      return message.term < term;
    default:
      return false;
  }
}
