/** The records that the collectors and the controller read, and the input of one of their rounds. */

import type { Bytes, Nanos } from "../../../sim/units.ts";
import type { LogEntry } from "../../boki/client/log-api.ts";
import type { Seqnum } from "../../boki/protocol/identifiers.ts";
import type { CollectionSettings } from "../../functions/collection-settings.ts";
import { isCollectable } from "../collected-log.ts";
import type { ObjectsRecord } from "../objects/records.ts";
import type { LockCheckpoint, LockRecord } from "../workflows/locks.ts";
import type { Intent } from "../workflows/steps.ts";

/** The checkpoints before this report replace all records below `safe` of the collector's objects and locks. */
export interface Report {
  readonly collector: number;
  readonly safe: Seqnum;
}

/** The records below `sighted` existed at `atNanos` (recovery.ts). */
export interface Sighting {
  readonly sighted: Seqnum;
  readonly atNanos: Nanos;
}

export const CONTROL_RECORD_BYTES: Bytes = 32;

/** Omits the records that hold no trim back, such as a workflow's steps. */
type CollectedValue =
  ObjectsRecord | LockRecord | LockCheckpoint | { readonly intent: Intent } | Report | Sighting;

/** Returns undefined for a record of the application itself, or of a library that is not collected. */
export const collectedValueOf = (entry: LogEntry): CollectedValue | undefined =>
  isCollectable(entry) ? (entry.record.value as CollectedValue) : undefined;

export interface Round {
  readonly settings: CollectionSettings;
  /** The role's records from the end of its previous round up to `end`. */
  readonly entries: readonly LogEntry[];
  readonly end: Seqnum;
  /** The log is trimmed below this seqnum. */
  readonly bound: Seqnum;
  readonly nowNanos: Nanos;
  /** Returns when the role first saw a record of `entries`. That is the current time, unless the role has recovered from a failure. */
  seenAt(seqnum: Seqnum): Nanos;
}
