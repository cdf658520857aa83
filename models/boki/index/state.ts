/** The state of the index of one physical log (docs/models/boki.md, "The index"). */

import { type GrowMap, growMap } from "../../../sim/structures/grow-map.ts";
import { createInFlight, type InFlight } from "../../../sim/structures/in-flight.ts";
import type { IntList, SharedLists } from "../../../sim/structures/int-list.ts";
import type { Nanos } from "../../../sim/units.ts";
import { type ApplierState, createApplier } from "../metalog/applier.ts";
import type { MetalogEntry } from "../metalog/entry.ts";
import type { Defects } from "../protocol/defects.ts";
import { join, type LogBookId, type LogspaceId, type NodeId, type Tag } from "../protocol/identifiers.ts";
import type { FinalLog, LogRecord, ReadQuery } from "../protocol/messages.ts";
import type { Trims } from "./trims.ts";

/** The positions of one LogBook's records, in ascending order. */
export interface BookIndex {
  readonly all: IntList;
  readonly byTag: GrowMap<Tag, IntList>;
  /** The number of tags that were left when the trimmed ones were last dropped. */
  tagsKept?: number;
}

interface BlockedRead {
  readonly query: ReadQuery;
  readonly since: Nanos;
}

export interface IndexState {
  readonly applier: ApplierState;
  readonly engine: NodeId;
  readonly defects: Defects;
  /** All replicas of an index hold the same lists, so the simulator stores their elements only once. */
  readonly shared: SharedLists;
  books: GrowMap<LogBookId, BookIndex>;
  /** For each position, the engine whose shard holds the record. */
  engineOf: IntList;
  /** Index data that has been received but not yet indexed, by position. */
  received: InFlight<LogRecord>;
  /** Index data has been received for every record before this position. */
  dataPosition: number;
  /** Every record before this position is indexed. */
  indexedSeqnum: number;
  /** Every metalog entry before this position is indexed. */
  indexedMetalog: number;
  /** Metalog entries that are applied but not yet indexed, in order. */
  cuts: MetalogEntry[];
  /** The trim bounds of each LogBook. */
  trims: Trims;
  /** Reads whose progress is ahead of the index, by the metalog position that they wait for. */
  waiting: Map<number, ReadQuery[]>;
  /** Queries from newer views, which wait until this index is complete. */
  continuations: ReadQuery[];
  /** Blocking reads without a match, in order of arrival. */
  blocked: BlockedRead[];
  /** The log's final position and tail, once the view is finalized. */
  end: FinalLog | undefined;
  /** Whether all entries up to the final position are indexed. */
  complete: boolean;
  /** The applied and indexed positions at the previous repair tick. */
  atLastRepair: { readonly metalogPosition: number; readonly indexedMetalog: number };
}

export function createIndex(
  logspace: LogspaceId,
  engine: NodeId,
  shared: SharedLists,
  mutation: number,
  defects: Defects,
): IndexState {
  return {
    applier: createApplier(logspace, "full", [], mutation),
    engine,
    defects,
    shared,
    books: growMap(),
    engineOf: shared.handle(join(logspace, 0), ENGINE_OF),
    received: createInFlight(),
    dataPosition: 0,
    indexedSeqnum: 0,
    indexedMetalog: 0,
    cuts: [],
    trims: new Map(),
    waiting: new Map(),
    continuations: [],
    blocked: [],
    end: undefined,
    complete: false,
    atLastRepair: { metalogPosition: -1, indexedMetalog: -1 },
  };
}

/** The pseudo-tag under which `engineOf` is stored in `SharedLists`. */
const ENGINE_OF = -1;

/** Whether the index can no longer change, so that queries from newer views may search it. */
export function acceptsContinuations({ complete, end, defects }: IndexState): boolean {
  let ended = complete;
  if (defects.releasesUnfinishedAtFinalize && end !== undefined) ended = true;
  if (defects.finalizedNeverEntered) ended = false;
  return ended;
}
