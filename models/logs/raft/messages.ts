/**
 * Raft's messages. Every message between nodes carries a term, and a node that sees a higher term steps down
 * and adopts it.
 */

import type { Address } from "../../../sim/machine.ts";
import type { Bytes } from "../../../sim/units.ts";
import type { LogRecord } from "../records.ts";

/** A log entry. Its index is the position that clients see. */
export interface RaftEntry {
  /** The term of the leader that created the entry. */
  readonly term: number;
  /** The ID of the append or trim. A leader's no-op entry has none. */
  readonly id?: number;
  /** The record's payload, if it has one. */
  readonly value?: unknown;
  /** Set on a trim entry: positions below this one may be discarded. */
  readonly trimBelow?: number;
  /** A command of a state machine that is built on this log, such as a Scalog cut. */
  readonly command?: { readonly bytes: Bytes };
}

/** The snapshot that replaces the trimmed prefix of the log. */
export interface RaftSnapshot {
  /** The first index that is still in the log (the paper's lastIncludedIndex, plus 1). */
  readonly below: number;
  /** The term of the last trimmed entry (lastIncludedTerm), or 0 if nothing was trimmed. */
  readonly term: number;
  /** IDs and positions of the most recently trimmed entries, for deduplicating retried appends. */
  readonly recentIds: readonly (readonly [id: number, position: number])[];
}

interface WithTerm {
  readonly term: number;
}

/**
 * Fields of every message from a leader. `round` is its latest ReadIndex round, which the follower's reply
 * echoes.
 */
interface FromLeader extends WithTerm {
  readonly round: number;
  readonly leaderCommit: number;
  readonly bytes: Bytes;
}

type BetweenNodes =
  /** RequestVote. With `isPreVote`, it only asks whether the node would vote, and changes no state. */
  | ({
      readonly kind: "requestVote";
      readonly isPreVote: boolean;
      readonly lastLogIndex: number;
      readonly lastLogTerm: number;
    } & WithTerm)
  | ({ readonly kind: "voteReply"; readonly isPreVote: boolean; readonly voteGranted: boolean } & WithTerm)
  /** AppendEntries. With no entries it is a heartbeat. */
  | ({
      readonly kind: "appendEntries";
      readonly prevLogIndex: number;
      readonly prevLogTerm: number;
      readonly entries: readonly RaftEntry[];
    } & FromLeader)
  | ({ readonly kind: "installSnapshot"; readonly snapshot: RaftSnapshot } & FromLeader)
  /**
   * Success: the follower's log matches the leader's up to `prevLogIndex`. If `through` is set, it also
   * matches and is durable up to there.
   */
  | ({
      readonly kind: "appendAck";
      readonly round: number;
      readonly prevLogIndex: number;
      readonly through?: number;
    } & WithTerm)
  /**
   * The consistency check failed at `prevLogIndex`. `last` is the highest index at which the logs might
   * match.
   */
  | ({
      readonly kind: "appendReject";
      readonly round: number;
      readonly prevLogIndex: number;
      readonly last: number;
    } & WithTerm);

type WithClients =
  | {
      readonly kind: "propose";
      readonly id: number;
      readonly value?: unknown;
      readonly trimBelow?: number;
      readonly bytes: Bytes;
    }
  | { readonly kind: "accepted"; readonly position: number }
  /** The node is not the leader. `leader` is the current leader, if the node knows it. */
  | { readonly kind: "notLeader"; readonly leader: Address | undefined }
  | { readonly kind: "checkTail" }
  | { readonly kind: "tail"; readonly next: number }
  | { readonly kind: "read"; readonly position: number }
  | { readonly kind: "content"; readonly content: LogRecord | "nothing"; readonly bytes: Bytes }
  | { readonly kind: "trimmed"; readonly below: number }
  /** The position is above this node's commit index. */
  | { readonly kind: "lagging" };

export type RaftMessage = BetweenNodes | WithClients;
export type Message<Kind extends RaftMessage["kind"]> = Extract<RaftMessage, { readonly kind: Kind }>;
