/**
 * Raft's messages. Every message between nodes carries a term, and a node that sees a higher term steps down
 * and adopts it.
 */

import type { Address } from "../../../sim/machine.ts";
import type { Bytes } from "../../../sim/units.ts";
import type { LogRecord } from "../records.ts";

/** A log entry. Its index is the position that clients see. */
export interface Entry {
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
export interface Base {
  /** The first index that is still in the log (the paper's lastIncludedIndex, plus 1). */
  readonly below: number;
  /** The term of the last trimmed entry (lastIncludedTerm), or 0 if nothing was trimmed. */
  readonly term: number;
  /** IDs and positions of the most recently trimmed entries, for deduplicating retried appends. */
  readonly taken: readonly (readonly [id: number, position: number])[];
}

interface OfTerm {
  readonly term: number;
}

/**
 * Fields of every message from a leader. `round` is its latest ReadIndex round, which the follower's reply
 * echoes.
 */
interface FromLeader extends OfTerm {
  readonly round: number;
  readonly commit: number;
  readonly bytes: Bytes;
}

type BetweenNodes =
  /** RequestVote. With `isPreVote`, it only asks whether the node would vote, and changes no state. */
  | ({
      readonly kind: "requestVote";
      readonly isPoll: boolean;
      readonly last: number;
      readonly lastTerm: number;
    } & OfTerm)
  | ({ readonly kind: "vote"; readonly isPoll: boolean; readonly isGranted: boolean } & OfTerm)
  /** AppendEntries. With no entries it is a heartbeat. */
  | ({
      readonly kind: "entries";
      readonly previous: number;
      readonly previousTerm: number;
      readonly entries: readonly Entry[];
    } & FromLeader)
  | ({ readonly kind: "snapshot"; readonly base: Base } & FromLeader)
  /**
   * Success: the follower's log matches the leader's up to `prevLogIndex`. If `through` is set, it also
   * matches and is durable up to there.
   */
  | ({
      readonly kind: "matched";
      readonly round: number;
      readonly previous: number;
      readonly through?: number;
    } & OfTerm)
  /**
   * The consistency check failed at `prevLogIndex`. `last` is the highest index at which the logs might
   * match.
   */
  | ({
      readonly kind: "missing";
      readonly round: number;
      readonly previous: number;
      readonly last: number;
    } & OfTerm);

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
  | { readonly kind: "refused"; readonly leader: Address | undefined }
  | { readonly kind: "askTail" }
  | { readonly kind: "tail"; readonly next: number }
  | { readonly kind: "read"; readonly position: number }
  | { readonly kind: "content"; readonly content: LogRecord | "nothing"; readonly bytes: Bytes }
  | { readonly kind: "trimmed"; readonly below: number }
  /** The position is above this node's commit index. */
  | { readonly kind: "behind" };

export type RaftMessage = BetweenNodes | WithClients;
export type Message<Kind extends RaftMessage["kind"]> = Extract<RaftMessage, { readonly kind: Kind }>;
