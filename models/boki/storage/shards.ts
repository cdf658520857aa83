/**
 * A storage node's shards of one physical log: holds each record from its arrival until a cut orders it
 * (docs/models/boki.md, "Storage"). Flushing and eviction are in database.ts, and reads are in
 * shard-reads.ts.
 *
 * A record arrives unordered and is stored under its localid. The node reports the length of each shard's
 * gap-free prefix, because only that prefix can be ordered. Once a cut orders a record, the record is live
 * under its seqnum and its index data goes to the index replicas. The flush thread then writes it to the
 * database, after which it may be evicted, oldest first. Records that are still unordered when the view is
 * finalized are discarded (docs/models/boki-recovery.md, "Phases of a view").
 *
 * On a first reading, skip the conditions on `mutation`, which inject bugs.
 */

import type { Effects } from "../../../sim/machine.ts";
import { type GrowMap, get, growMap, set } from "../../../sim/structures/grow-map.ts";
import { add, createInFlight, has, type InFlight, remove } from "../../../sim/structures/in-flight.ts";
import { append, type IntList, intList } from "../../../sim/structures/int-list.ts";
import type { Bytes } from "../../../sim/units.ts";
import {
  type ApplierState,
  createApplier,
  type FinalizeStatus,
  finish,
  firstPosition,
  provide,
} from "../metalog/applier.ts";
import { indexInEntry, type MetalogEntry, vectorAt } from "../metalog/entry.ts";
import { type Backoff, createBackoff } from "../protocol/backoff.ts";
import type { Defects } from "../protocol/defects.ts";
import {
  highOf,
  join,
  type LogBookId,
  type LogspaceId,
  type NodeId,
  positionOf,
  type Seqnum,
  type Tag,
} from "../protocol/identifiers.ts";
import type { BokiMessage, FinalLog, LogRecord } from "../protocol/messages.ts";
import { Mutation } from "../protocol/mutations.ts";
import { type Observation, recordBytes } from "../protocol/observations.ts";
import type { Thresholds } from "../protocol/thresholds.ts";
import type { View } from "../protocol/view.ts";

/** A read that waits for its record to be ordered. */
export interface ParkedRead {
  readonly seqnum: Seqnum;
  readonly origin: NodeId;
  readonly op: number;
  readonly progress: number;
}

/** The extra state of a journalled log, whose records count only once they are durable. */
export interface JournalState {
  /**
   * For each of the log's `sources`, the length of the gap-free prefix written to the journal, whether or not
   * it is synced.
   */
  held: number[];
  /** The value of `held` when the current sync began. */
  syncing: number[];
}

/** The positions of one LogBook's records, for garbage collection. */
export interface BookPositions {
  /** In ascending order. */
  positions: IntList;
  /** The length of the prefix of `positions` that has been collected. */
  collected: number;
  /** Tombstones for reuse, keyed by engine and tags. */
  marks: Map<string, Tombstone>;
}

/** The tombstone of a trimmed record. It keeps the record's index data. */
export interface Tombstone {
  readonly kind: "collected";
  readonly logBook: LogBookId;
  readonly engine: NodeId;
  readonly tags: readonly Tag[];
}

export interface LogStorageState {
  readonly applier: ApplierState;
  readonly storage: NodeId;
  readonly mutation: number;
  readonly thresholds?: Thresholds;
  /** The shards stored here, as ascending positions in the engine list. Progress vectors use this order. */
  readonly sources: readonly number[];
  /** The engine id of each of `sources`. */
  readonly sourceIds: readonly NodeId[];
  /** The progress vector: for each of `sources`, the length of the gap-free prefix that the node reports. */
  counts: number[];
  /** Undefined if the journal is disabled, in which case a record counts as soon as it is in memory. */
  journal: JournalState | undefined;
  /** Records that are stored but not yet ordered, by localid. */
  unordered: InFlight<LogRecord>;
  /** Ordered records that are in memory, by position. */
  live: GrowMap<number, LogRecord>;
  /**
   * The positions of the records ordered here, without the oldest `forgotten` ones. `evicted` and `flushed`
   * count from the log's first record, including forgotten ones: that many records have left memory and
   * reached the database, respectively.
   */
  ordered: IntList;
  forgotten: number;
  evicted: number;
  flushed: number;
  /** Every ordered record below this position is in the database. */
  persistedPosition: number;
  /** The total bytes flushed, used to estimate which records are still cached. */
  flushedBytes: Bytes;
  /** The part of `flushedBytes` that trims have freed. */
  reclaimedBytes?: Bytes;
  parked: Map<number, ParkedRead[]>;
  /** The record positions of each LogBook. Built when a trim first has records to collect. */
  books: GrowMap<LogBookId, BookPositions> | undefined;
  /** The log's final position and tail, once the view is finalized. */
  end: FinalLog | undefined;
  /** Whether all entries up to the final position are applied. */
  complete: boolean;
  /** Whether the log is complete, fully flushed and removed from memory. */
  retired: boolean;
  /** The log's state at the previous repair tick. */
  atLastRepair: RepairSnapshot;
  readonly backoff: Backoff;
}

export interface RepairSnapshot {
  /** The progress vector. */
  readonly counts: readonly number[];
  readonly metalogPosition: number;
  /** Whether reads or out-of-order entries were waiting for a missing entry. */
  readonly waited: boolean;
}

/** The storage settings that a log needs. */
export interface LogStorageOptions {
  readonly mutation: number;
  readonly defects: Defects;
  readonly journal: boolean;
  readonly thresholds?: Thresholds;
}

export function createLogStorage(
  view: View,
  logspace: LogspaceId,
  storage: NodeId,
  { mutation, defects, journal, thresholds }: LogStorageOptions,
): LogStorageState {
  const sources = view.sourceEngines[view.storagePositions.get(storage)!]!;
  const none = () => sources.map(() => 0);
  return {
    applier: createApplier(logspace, "lite", sources, mutation, defects.liteIgnoresTrim),
    storage,
    mutation,
    ...(thresholds && { thresholds }),
    sources,
    sourceIds: sources.map((position) => view.engines[position]!),
    counts: none(),
    journal: journal ? { held: none(), syncing: none() } : undefined,
    unordered: createInFlight(),
    live: growMap(),
    ordered: intList(),
    forgotten: 0,
    evicted: 0,
    flushed: 0,
    persistedPosition: 0,
    flushedBytes: 0,
    parked: new Map(),
    books: undefined,
    end: undefined,
    complete: false,
    retired: false,
    atLastRepair: { counts: none(), metalogPosition: 0, waited: false },
    backoff: createBackoff(),
  };
}

/** Returns the number of records that this node has ordered in the log. */
export function orderedCount({ forgotten, ordered }: LogStorageState): number {
  return forgotten + ordered.length;
}

/**
 * Stores a record from an engine. Returns whether the shard's gap-free prefix grew, so that a sync or a
 * progress report is due.
 */
export function holdRecord(state: LogStorageState, record: LogRecord, out: Effects<BokiMessage>): boolean {
  const engine = highOf(record.localid);
  const source = state.sourceIds.indexOf(engine);
  if (source < 0) return false;
  const counter = positionOf(record.localid);
  const prefixes = state.journal === undefined ? state.counts : state.journal.held;
  const before = prefixes[source]!;
  if (counter < before) return false;
  if (state.journal !== undefined) {
    if (has(state.unordered, record.localid)) return false;
    // If the journal write fails, the node drops the record, and the engine retransmits it.
    if (!out.put(journalTable(state.applier.logspace), record.localid, record, recordBytes(record))) {
      out.count("storage.journalRefused");
      return false;
    }
  }
  add(state.unordered, record.localid, record);
  let count = before;
  while (has(state.unordered, join(engine, count))) count++;
  if (state.mutation === Mutation.reportsHighest) count = Math.max(count, counter + 1);
  if (count === before) return false;
  prefixes[source] = count;
  if (state.journal === undefined) observeStored(state, source, count, out);
  return true;
}

export function observeStored(
  { storage, applier, sources, sourceIds }: LogStorageState,
  source: number,
  count: number,
  out: Effects<BokiMessage>,
): void {
  out.observe?.({
    kind: "stored",
    storage,
    logspace: applier.logspace,
    shard: sources[source]!,
    engine: sourceIds[source]!,
    count,
  } satisfies Observation);
}

export function journalTable(logspace: LogspaceId): string {
  return `journal ${logspace}`;
}

/** Returns the progress vector to report to the primary. */
export function progressVector(state: LogStorageState): number[] {
  const counts = [...state.counts];
  if (state.mutation === Mutation.progressReversed) counts.reverse();
  return counts;
}

/** Newly ordered records and their positions, as parallel arrays. */
export interface Ordered {
  readonly positions: number[];
  readonly records: LogRecord[];
}

/**
 * Applies an entry and any buffered entries that it unblocks. Returns this node's records that they order.
 */
export function orderRecords(
  state: LogStorageState,
  entry: MetalogEntry,
  out: Effects<BokiMessage>,
): Ordered {
  const ordered: Ordered = { positions: [], records: [] };
  provide(state.applier, entry, (applied) => place(state, applied, ordered, out));
  addToLive(state, ordered);
  return ordered;
}

/**
 * Applies the sealed tail. Returns whether the log reached the final position, and the records that the tail
 * orders.
 */
export function orderTail(
  state: LogStorageState,
  end: FinalLog,
  out: Effects<BokiMessage>,
): { readonly standing: FinalizeStatus; readonly ordered: Ordered } {
  const ordered: Ordered = { positions: [], records: [] };
  state.end = end;
  const standing = finish(state.applier, end, (applied) => place(state, applied, ordered, out));
  addToLive(state, ordered);
  return { standing, ordered };
}

function place(
  state: LogStorageState,
  entry: MetalogEntry,
  { positions, records }: Ordered,
  out: Effects<BokiMessage>,
): void {
  const { storage, applier } = state;
  out.observe?.({ kind: "applied", role: "storage", node: storage, entry } satisfies Observation);
  for (let i = 0; i < state.sources.length; i++) {
    const shard = state.sources[i]!;
    const index = indexInEntry(entry, shard);
    if (index < 0) continue;
    const start = vectorAt(entry.starts, shard);
    const first = firstOf(state, entry, index);
    for (let j = 0; j < entry.deltas[index]!; j++) {
      const localid = join(state.sourceIds[i]!, start + j);
      const record = remove(state.unordered, localid);
      if (record === undefined) {
        // The cut orders a record that this node lacks. The released code aborts; the model continues so that
        // the checkers can report it.
        out.count("storage.orderedButMissing");
        continue;
      }
      positions.push(first + j);
      records.push(record);
      const seqnum = join(applier.logspace, first + j);
      out.observe?.({
        kind: "ordered",
        role: "storage",
        node: storage,
        localid,
        seqnum,
      } satisfies Observation);
    }
  }
}

function firstOf(state: LogStorageState, entry: MetalogEntry, index: number): number {
  let first = firstPosition(state.applier, entry, index);
  if (state.mutation === Mutation.sortedShardOrder && state.storage === 1) first = reversed(entry, index);
  return first;
}

function addToLive(state: LogStorageState, { positions, records }: Ordered): void {
  for (let i = 0; i < positions.length; i++) {
    append(state.ordered, positions[i]!);
    set(state.live, positions[i]!, records[i]!);
  }
  if (state.books === undefined) return;
  for (let i = 0; i < positions.length; i++) fileUnderBook(state.books, records[i]!.logBook, positions[i]!);
}

/** Adds a position to a LogBook's list. Positions must be added in ascending order. */
export function fileUnderBook(
  books: GrowMap<LogBookId, BookPositions>,
  logBook: LogBookId,
  position: number,
): void {
  let book = get(books, logBook);
  if (book === undefined) {
    set(books, logBook, { positions: intList(), collected: 0, marks: new Map() });
    book = get(books, logBook)!;
  }
  append(book.positions, position);
}

// ---- Injected bugs ----------------------------------------------------------------------------------------

/**
 * Returns the first position of a shard's records if the cut is numbered from its last shard to its first.
 */
function reversed(entry: MetalogEntry, index: number): number {
  let running = entry.startSeqnum;
  for (let k = entry.shards.length - 1; k > index; k--) running += entry.deltas[k]!;
  return running;
}
