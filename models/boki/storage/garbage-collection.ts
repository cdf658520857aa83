/**
 * Garbage-collects the trimmed records of one physical log at a storage node (docs/models/boki-recovery.md,
 * "Trim"). Each record is removed from memory, the journal and the database, and a tombstone replaces it in
 * the database. The tombstone lets the node answer a read with `trimmed`, and holds the index data that a
 * lagging index replica needs to advance.
 */

import type { Effects } from "../../../sim/machine.ts";
import { get, growMap, remove } from "../../../sim/structures/grow-map.ts";
import { at, intList, slice } from "../../../sim/structures/int-list.ts";
import type { Bytes } from "../../../sim/units.ts";
import { highOf, join, type LogBookId, positionOf, type Seqnum } from "../protocol/identifiers.ts";
import type { BokiMessage, LogRecord } from "../protocol/messages.ts";
import { recordBytes } from "../protocol/observations.ts";
import { thresholdsOf } from "../protocol/thresholds.ts";
import { forgetPositions, type Row, recordAt, tableOf } from "./database.ts";
import {
  type BookPositions,
  fileUnderBook,
  journalTable,
  type LogStorageState,
  orderedCount,
  type Tombstone,
} from "./shards.ts";

/** The size of the write for a deletion: a key without a value. */
const KEY_BYTES: Bytes = 16;
/** The maximum number of tombstones per LogBook that are cached for reuse. */
const TOMBSTONES_MAX = 256;

export interface Collection {
  records: number;
  bytes: Bytes;
}

/**
 * Collects a LogBook's persisted records below `bound` and adds them to `total`. Returns true if this log
 * will never have more records to collect below that bound.
 */
export function collect(
  state: LogStorageState,
  logBook: LogBookId,
  bound: Seqnum,
  total: Collection,
  out: Effects<BokiMessage>,
): boolean {
  const { logspace, seqnumPosition } = state.applier;
  if (join(logspace, 0) >= bound) return true;
  const coversEntireLog = logspace !== highOf(bound);
  const end = coversEntireLog ? Number.POSITIVE_INFINITY : positionOf(bound);
  // Entries that order records below the bound may not have reached this node yet.
  const mayCome = coversEntireLog ? !state.complete : seqnumPosition < end;
  state.books ??= booksOf(state, out);
  if (state.books === undefined) return false;
  const book = get(state.books, logBook);
  if (book === undefined) return !mayCome;
  const { positions } = book;
  while (book.collected < positions.length) {
    const position = at(positions, book.collected);
    if (position >= end) break;
    if (position >= state.persistedPosition || !collectRecord(state, book, position, total, out))
      return false;
    book.collected++;
  }
  if (book.collected >= thresholdsOf(state).compaction && 2 * book.collected >= positions.length) {
    book.positions = intList(slice(positions, book.collected));
    book.collected = 0;
  }
  skipCollected(state);
  return !mayCome;
}

/** Replaces a record with a tombstone. Returns false if a disk read or write fails. */
function collectRecord(
  state: LogStorageState,
  { marks }: BookPositions,
  position: number,
  total: Collection,
  out: Effects<BokiMessage>,
): boolean {
  const row = recordAt(state, position, out);
  if (isFailedRead(row)) return false;
  // A damaged or missing record cannot be returned to readers, so it needs no tombstone.
  if (row.kind !== "record") return true;
  const { record } = row;
  const { logspace } = state.applier;
  const tombstone = tombstoneOf(marks, record);
  // The journal's copy goes first, because the tombstone does not have its key.
  if (state.journal !== undefined && !out.put(journalTable(logspace), record.localid, undefined, KEY_BYTES))
    return false;
  if (!out.put(tableOf(logspace, state.mutation), position, tombstone, KEY_BYTES)) return false;
  remove(state.live, position);
  state.reclaimedBytes = (state.reclaimedBytes ?? 0) + recordBytes(record);
  total.records++;
  total.bytes += recordBytes(record);
  return true;
}

/**
 * Returns the tombstone for a record. Records with the same engine and tags share one object, to save memory.
 */
function tombstoneOf(marks: BookPositions["marks"], { localid, logBook, tags }: LogRecord): Tombstone {
  const engine = highOf(localid);
  const name = `${engine}: ${tags.join(" ")}`;
  const known = marks.get(name);
  if (known !== undefined) return known;
  // Bound the cache: if most records have distinct tags, sharing saves little.
  if (marks.size === TOMBSTONES_MAX) marks.clear();
  const tombstone: Tombstone = { kind: "collected", logBook, engine, tags };
  marks.set(name, tombstone);
  return tombstone;
}

/** Advances `evicted` past the oldest records that garbage collection has already removed from memory. */
function skipCollected(state: LogStorageState): void {
  const { live, ordered, forgotten } = state;
  while (state.evicted < state.flushed && get(live, at(ordered, state.evicted - forgotten)) === undefined)
    state.evicted++;
  forgetPositions(state);
}

const isFailedRead = (row: Row): boolean => row.kind === "damaged" && row.isTransient === true;

/** Lists the record positions of each LogBook by scanning memory and the database. Returns undefined if a read fails. */
function booksOf(state: LogStorageState, out: Effects<BokiMessage>): LogStorageState["books"] {
  const books: NonNullable<LogStorageState["books"]> = growMap();
  const { ordered, forgotten, applier } = state;
  let isComplete = true;
  const note = (position: number) => {
    const row = recordAt(state, position, out);
    if (isFailedRead(row)) isComplete = false;
    if (row.kind === "record") fileUnderBook(books, row.record.logBook, position);
  };
  const firstKept = ordered.length > 0 ? at(ordered, 0) : applier.seqnumPosition;
  // Positions that were dropped from `ordered` can be found only by scanning the database.
  if (forgotten > 0) for (let position = 0; position < firstKept; position++) note(position);
  for (let i = forgotten; i < orderedCount(state); i++) note(at(ordered, i - forgotten));
  return isComplete ? books : undefined;
}
