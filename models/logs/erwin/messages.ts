/**
 * Erwin's messages. Requests that change the order carry a view's epoch, and a node that has seen a later
 * epoch rejects them.
 */

import type { Address } from "../../../sim/machine.ts";
import type { Bytes } from "../../../sim/units.ts";
import type { LogRecord } from "../records.ts";

/** The sequencing replicas of one epoch. The first member is the leader. */
export interface View {
  readonly epoch: number;
  readonly members: readonly Address[];
}

/** IDs of ordered records, with their positions. */
export type Placed = readonly (readonly [id: number, position: number])[];

interface OfEpoch {
  readonly epoch: number;
}

export type ReplicaMessage =
  | ({
      readonly kind: "append";
      readonly id: number;
      readonly value?: unknown;
      readonly bytes: Bytes;
    } & OfEpoch)
  | { readonly kind: "added" }
  | { readonly kind: "badEpoch" }
  /** Requests a record's position. The leader replies once the position is final. */
  | ({ readonly kind: "where"; readonly id: number } & OfEpoch)
  | { readonly kind: "placed"; readonly position: number }
  | ({ readonly kind: "askEnd" } & OfEpoch)
  | { readonly kind: "end"; readonly end: number }
  /**
   * Garbage collection: tells a follower to drop these records, which the shards now store from position
   * `first` on.
   */
  | ({
      readonly kind: "collect";
      readonly first: number;
      readonly ids: readonly number[];
      readonly bytes: Bytes;
    } & OfEpoch)
  | ({ readonly kind: "collected"; readonly first: number } & OfEpoch)
  | { readonly kind: "probe" }
  | ({ readonly kind: "alive"; readonly isServing: boolean } & OfEpoch)
  /**
   * Stops a replica from accepting appends, in preparation for this epoch. The reply carries the replica's
   * current epoch.
   */
  | ({ readonly kind: "seal" } & OfEpoch)
  | ({ readonly kind: "sealed"; readonly next: number } & OfEpoch)
  /** Tells the recovery replica to write all its remaining records to the shards, under the new epoch. */
  | ({ readonly kind: "flush" } & OfEpoch)
  | {
      readonly kind: "flushed";
      readonly next: number;
      readonly stable: number;
      readonly placed: Placed;
      readonly bytes: Bytes;
    }
  | {
      readonly kind: "startView";
      readonly view: View;
      readonly next: number;
      readonly stable: number;
      readonly placed: Placed;
      readonly bytes: Bytes;
    }
  /** Tells the first member to start leading, once all members have started the view. */
  | ({ readonly kind: "lead" } & OfEpoch)
  | { readonly kind: "started" };

/** One shard's part of a batch. `first` is the batch's first position, and identifies the batch. */
interface Records extends OfEpoch {
  readonly first: number;
  readonly records: readonly (readonly [record: LogRecord, position: number])[];
  readonly bytes: Bytes;
}

export type ShardMessage =
  /** Sent to a shard's primary, which forwards the records to its backups as `copy`. */
  | ({ readonly kind: "store" } & Records)
  | ({ readonly kind: "copy" } & Records)
  | ({ readonly kind: "stored"; readonly first: number } & OfEpoch)
  | ({ readonly kind: "copied"; readonly first: number } & OfEpoch)
  /**
   * Makes a server reject writes from earlier epochs. The reply has `isNew: false` if the server had already
   * seen this epoch, in which case writes from it may be in flight.
   */
  | ({ readonly kind: "sealShard" } & OfEpoch)
  | ({ readonly kind: "shardSealed"; readonly isNew: boolean } & OfEpoch)
  /** Announces the stable position: the records below `below` are final and may be read. */
  | { readonly kind: "stable"; readonly below: number }
  | { readonly kind: "read"; readonly position: number }
  /**
   * Discards all positions below `below`, which must be stable. The reply is `trimmed`, which is also the
   * reply to a read of a trimmed position.
   */
  | { readonly kind: "trim"; readonly below: number }
  | { readonly kind: "trimmed"; readonly below: number }
  | { readonly kind: "content"; readonly content: LogRecord; readonly bytes: Bytes };

export type ErwinMessage = ReplicaMessage | ShardMessage;
export type Message<Kind extends ErwinMessage["kind"]> = Extract<ErwinMessage, { readonly kind: Kind }>;
