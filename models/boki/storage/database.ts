/**
 * The database side of one physical log at a storage node: flushing records, evicting them from memory,
 * reading them back, and retiring a finalized log from memory (docs/models/boki.md, "The database").
 *
 * If a disk write fails, the record stays in memory and the next flush retries it. A record never counts as
 * persisted unless its write succeeded.
 *
 * On a first reading, skip the conditions on `mutation`, which inject bugs.
 */

import { damageOf } from "../../../sim/faults/damage.ts";
import type { Effects } from "../../../sim/machine.ts";
import { DISK_READ } from "../../../sim/processes/effects.ts";
import { get, growMap, remove } from "../../../sim/structures/grow-map.ts";
import { at, intList, lowerBound, slice } from "../../../sim/structures/int-list.ts";
import type { Bytes } from "../../../sim/units.ts";
import { join, type LogspaceId } from "../protocol/identifiers.ts";
import type { BokiMessage, LogRecord } from "../protocol/messages.ts";
import { Mutation } from "../protocol/mutations.ts";
import { type Observation, recordBytes } from "../protocol/observations.ts";
import { thresholdsOf } from "../protocol/thresholds.ts";
import { type LogStorageState, orderedCount, type Tombstone } from "./shards.ts";

/** The database's contents at one position. */
export type Row =
  | { readonly kind: "record"; readonly record: LogRecord }
  | { readonly kind: "collected"; readonly collected: Tombstone }
  /** The stored value fails its checksum, or the read has failed and may succeed later. */
  | { readonly kind: "damaged"; readonly isTransient?: true }
  | { readonly kind: "nothing" };

export function tableOf(logspace: LogspaceId, mutation: number): string {
  let table = `log ${logspace}`;
  if (mutation === Mutation.databaseKeyWithoutLogspace) table = "log";
  return table;
}

export function rowAt(table: string, position: number, out: Effects<BokiMessage>): Row {
  const value = out.get(table, position);
  if (value === undefined) return { kind: "nothing" };
  if (damageOf(value) === "unreadable") return { kind: "damaged", isTransient: true };
  if (damageOf(value) !== undefined) return { kind: "damaged" };
  const collected = value as Tombstone;
  return collected.kind === "collected"
    ? { kind: "collected", collected }
    : { kind: "record", record: value as LogRecord };
}

/** Evicts the oldest persisted records until at most `maxLiveRecords` are in memory. */
export function evict(state: LogStorageState, maxLiveRecords: number, out: Effects<BokiMessage>): void {
  if (state.live.size <= maxLiveRecords) return;
  const end = orderedCount(state);
  let evictableBelow = state.persistedPosition;
  if (state.mutation === Mutation.evictsUnflushed) evictableBelow = Number.POSITIVE_INFINITY;
  while (state.live.size > maxLiveRecords && state.evicted < end) {
    const position = at(state.ordered, state.evicted - state.forgotten);
    if (position >= evictableBelow) break;
    state.evicted++;
    if (!remove(state.live, position)) continue;
    const seqnum = join(state.applier.logspace, position);
    out.observe?.({ kind: "evicted", storage: state.storage, seqnum } satisfies Observation);
  }
  forgetPositions(state);
}

/** Drops the positions of records that have been both flushed and evicted. */
export function forgetPositions(state: LogStorageState): void {
  const done = Math.min(state.evicted, state.flushed) - state.forgotten;
  if (done < thresholdsOf(state).compaction || 2 * done < state.ordered.length) return;
  state.ordered = intList(slice(state.ordered, done));
  state.forgotten += done;
}

/**
 * Writes every live record that is not yet in the database, and returns their number. `hasTable` is false
 * while the log's table is being created. The released code drops the writes during that time (defect P7).
 */
export function flush(state: LogStorageState, hasTable: boolean, out: Effects<BokiMessage>): number {
  let end = orderedCount(state);
  if (state.mutation === Mutation.persistedPastWritten) end--;
  const table = tableOf(state.applier.logspace, state.mutation);
  let records = 0;
  for (; state.flushed < end; state.flushed++) {
    const position = at(state.ordered, state.flushed - state.forgotten);
    const record = get(state.live, position);
    if (record === undefined) continue;
    const sizeBytes = recordBytes(record);
    if (!hasTable) {
      out.count("storage.writeDropped");
    } else if (!out.put(table, position, record, sizeBytes)) {
      out.count("storage.writeRefused");
      break;
    }
    state.flushedBytes += sizeBytes;
    records++;
  }
  if (state.mutation === Mutation.persistedPastWritten) state.flushed = orderedCount(state);
  if (state.flushed > state.forgotten) {
    state.persistedPosition = at(state.ordered, state.flushed - 1 - state.forgotten) + 1;
  }
  return records;
}

/** Frees the memory of a finalized log whose records are all in the database. */
export function retire(state: LogStorageState, out: Effects<BokiMessage>): void {
  evict(state, 0, out);
  state.live = growMap();
  state.forgotten = orderedCount(state);
  // Records removed by a trim were never evicted, so `evicted` may lag.
  state.evicted = state.forgotten;
  state.flushed = state.forgotten;
  state.ordered = intList();
  state.persistedPosition = state.applier.seqnumPosition;
  state.retired = true;
}

/** The memory available for caching one log's database. */
export interface DatabaseMemory {
  /** The size of the database's block cache. */
  readonly databaseCacheBytes: Bytes;
  /** The log's share of the operating system's page cache. */
  readonly pageCacheBytes: Bytes;
}

/**
 * Reads a row from the database, and charges the cost of the block cache, page cache or disk that serves it.
 */
export function readDatabase(
  state: LogStorageState,
  position: number,
  { databaseCacheBytes, pageCacheBytes }: DatabaseMemory,
  out: Effects<BokiMessage>,
): Row {
  const row = rowAt(tableOf(state.applier.logspace, state.mutation), position, out);
  out.work("databaseRead", 1);
  if (row.kind !== "record") return row;
  // Each cache is assumed to hold the most recently flushed records (docs/models/boki.md, "The database").
  const meanBytes = state.flushedBytes / state.flushed;
  const newerBytes = (orderedCount(state) - rankOf(state, position)) * meanBytes;
  if (newerBytes <= databaseCacheBytes) {
    out.count("databaseCache.hit");
    return row;
  }
  out.count("databaseCache.miss");
  out.work("pageCacheRead", 1);
  const isInMemory = newerBytes <= pageCacheBytes;
  out.count(isInMemory ? "pageCache.hit" : "pageCache.miss");
  if (!isInMemory) out.work(DISK_READ, Math.max(4_096, recordBytes(row.record)));
  return row;
}

/**
 * Returns how many of this node's records precede a position. Forgotten positions are assumed to be evenly
 * spaced.
 */
function rankOf({ ordered, forgotten, applier }: LogStorageState, position: number): number {
  const firstKept = ordered.length > 0 ? at(ordered, 0) : applier.seqnumPosition;
  if (position >= firstKept) return forgotten + lowerBound(ordered, position);
  return Math.floor((position * forgotten) / firstKept);
}

/** Returns the record at a position, from memory or else from the database. */
export function recordAt(state: LogStorageState, position: number, out: Effects<BokiMessage>): Row {
  const live = get(state.live, position);
  if (live !== undefined) return { kind: "record", record: live };
  return rowAt(tableOf(state.applier.logspace, state.mutation), position, out);
}
