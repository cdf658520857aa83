/**
 * Scalog's messages. Within the ordering group, nodes exchange Raft messages (models/logs/raft/messages.ts).
 */

import type { Address } from "../../../sim/machine.ts";
import type { Bytes } from "../../../sim/units.ts";
import type { RaftMessage } from "../raft/messages.ts";
import type { LogRecord } from "../records.ts";
import type { Cut } from "./cuts.ts";

export type DataServerMessage =
  /** `isRetry` marks a resent append, whose record the server may already have. */
  | {
      readonly kind: "append";
      readonly id: number;
      readonly value?: unknown;
      readonly isRetry: boolean;
      readonly bytes: Bytes;
    }
  /**
   * Asks for the outcome of an append whose server timed out. The reply waits until the record is ordered or
   * the shard is finalized.
   */
  | { readonly kind: "locate"; readonly id: number }
  | { readonly kind: "appended"; readonly position: number }
  /** The shard is finalized and will never order this record. */
  | { readonly kind: "finalized" }
  /**
   * Replicates the sender's segment from index `first` on. With no records, it only checks that the backup
   * has no gap. `slot` is the sender's index in the shard, and `incarnation` lets the backup ignore messages
   * sent before a restart.
   */
  | {
      readonly kind: "replicate";
      readonly slot: number;
      readonly incarnation: number;
      readonly first: number;
      readonly ids: readonly LogRecord[];
      readonly bytes: Bytes;
    }
  /** A restarted server asks a backup for the records of its own segment from index `from` on. */
  | { readonly kind: "recover"; readonly slot: number; readonly incarnation: number; readonly from: number }
  | {
      readonly kind: "recovered";
      readonly first: number;
      readonly ids: readonly LogRecord[];
      readonly bytes: Bytes;
    }
  | { readonly kind: "gap"; readonly slot: number; readonly from: number }
  | { readonly kind: "read"; readonly position: number }
  | { readonly kind: "content"; readonly content: LogRecord; readonly bytes: Bytes }
  | { readonly kind: "wrongShard"; readonly shard: number }
  | { readonly kind: "lagging" }
  | { readonly kind: "trimmed"; readonly below: number }
  /** Consecutive committed cuts. An empty list only announces a new ordering leader. */
  | { readonly kind: "cuts"; readonly cuts: readonly Cut[]; readonly bytes: Bytes }
  | { readonly kind: "notLeader"; readonly leader: Address | undefined };

/**
 * A server's periodic report (the paper's local cut): its durable record count for each segment of its shard,
 * and the number of cuts that it has applied.
 */
export interface Report {
  readonly kind: "report";
  readonly counts: readonly number[];
  readonly cuts: number;
  /** The server has received cuts out of order and is missing earlier ones. */
  readonly lacksCuts: boolean;
  readonly bytes: Bytes;
}

/** A request to the ordering leader, which replies `trimmed` once a committed cut includes the trim point. */
export interface TrimRequest {
  readonly kind: "trim";
  readonly below: number;
}

export type ScalogMessage = DataServerMessage | Report | TrimRequest | RaftMessage;
export type Message<Kind extends (DataServerMessage | Report | TrimRequest)["kind"]> = Extract<
  DataServerMessage | Report | TrimRequest,
  { readonly kind: Kind }
>;
