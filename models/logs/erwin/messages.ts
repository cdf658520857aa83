/**
 * Erwin's messages. Requests that change the order carry a view's epoch, and a node that has seen a later
 * epoch rejects them.
 */

import type { Address } from "../../../sim/machine.ts";
import type { Bytes } from "../../../sim/units.ts";
import type { LogRecord } from "../records.ts";

/** The sequencing replicas of one epoch. The first member is the leader. */
export interface ErwinView {
  readonly epoch: number;
  readonly members: readonly Address[];
  /** The latest view that may have served. A replica that has not started it may lack records. */
  readonly basis?: number;
}

/** IDs of ordered records, with their positions. */
export type OrderedIds = readonly (readonly [id: number, position: number])[];

interface WithEpoch {
  readonly epoch: number;
}

export type ReplicaMessage =
  | ({
      readonly kind: "append";
      /** Set if the append has waited for a long time. */
      readonly isOverdue?: true;
      readonly id: number;
      readonly value?: unknown;
      readonly bytes: Bytes;
    } & WithEpoch)
  | { readonly kind: "added" }
  | { readonly kind: "badEpoch" }
  /** Requests a record's position. The leader replies once the position is final. */
  | ({ readonly kind: "getPosition"; readonly id: number } & WithEpoch)
  | { readonly kind: "placed"; readonly position: number }
  /** `isOverdue` is set if a read below the tail has waited for a long time. */
  | ({ readonly kind: "checkTail"; readonly isOverdue?: true } & WithEpoch)
  | { readonly kind: "tail"; readonly end: number }
  /**
   * Garbage collection: tells a follower to drop these records, which the shards now store from position
   * `first` on.
   */
  | ({
      readonly kind: "collect";
      readonly first: number;
      readonly ids: readonly number[];
      readonly bytes: Bytes;
    } & WithEpoch)
  | ({ readonly kind: "collected"; readonly first: number } & WithEpoch)
  | { readonly kind: "probe" }
  | ({ readonly kind: "alive"; readonly isServing: boolean } & WithEpoch)
  /**
   * Stops a replica from accepting appends, in preparation for this epoch. The reply carries the replica's
   * current epoch.
   */
  | ({ readonly kind: "seal" } & WithEpoch)
  | ({ readonly kind: "sealed"; readonly hasRestarted: boolean; readonly next: number } & WithEpoch)
  /** Tells the recovery replica to write all its remaining records to the shards, under the new epoch. */
  | ({ readonly kind: "flush" } & WithEpoch)
  | {
      readonly kind: "flushed";
      readonly next: number;
      readonly stable: number;
      readonly placed: OrderedIds;
      readonly bytes: Bytes;
    }
  | {
      readonly kind: "startView";
      readonly view: ErwinView;
      readonly next: number;
      readonly stable: number;
      readonly placed: OrderedIds;
      readonly bytes: Bytes;
    }
  /** Tells the first member to start leading, once all members have started the view. */
  | ({ readonly kind: "lead" } & WithEpoch)
  | { readonly kind: "started" };

/** One shard's part of a batch. `first` is the batch's first position, and identifies the batch. */
interface Records extends WithEpoch {
  readonly first: number;
  readonly records: readonly (readonly [record: LogRecord, position: number])[];
  readonly bytes: Bytes;
}

export type ShardMessage =
  /** Sent to a shard's primary, which forwards the records to its backups as `copy`. */
  | ({ readonly kind: "store" } & Records)
  | ({ readonly kind: "copy" } & Records)
  | ({ readonly kind: "stored"; readonly first: number } & WithEpoch)
  | ({ readonly kind: "copied"; readonly first: number } & WithEpoch)
  /**
   * Makes a server reject writes from earlier epochs. The reply has `isNew: false` if the server had already
   * seen this epoch, in which case writes from it may be in flight.
   */
  | ({ readonly kind: "sealShard" } & WithEpoch)
  | ({ readonly kind: "shardSealed"; readonly isNew: boolean } & WithEpoch)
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
