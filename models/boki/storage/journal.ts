/**
 * A storage node's write-ahead journal (docs/models/boki-recovery.md, "Journal"). With the journal enabled, a
 * record counts toward the node's progress only once it is durable. Records are written on arrival and synced
 * by group commit: those that arrive during a sync wait for the next one.
 *
 * After a restart, the disk holds the journal (keyed by localid), the database (keyed by position), and a
 * checkpoint: the metalog position up to which the database is complete. When a view of an earlier
 * incarnation is finalized, the node fetches the metalog entries from the checkpoint on, and copies the
 * records that they order from the journal to the database.
 */

import { damageOf } from "../../../sim/faults/damage.ts";
import type { Bytes } from "../../../sim/units.ts";
import { precondition } from "../../system/precondition.ts";
import { indexInEntry, type MetalogEntry, vectorAt } from "../metalog/entry.ts";
import { join, type LogspaceId, viewOf } from "../protocol/identifiers.ts";
import type { FinalLog, LogRecord } from "../protocol/messages.ts";
import { recordBytes } from "../protocol/observations.ts";
import { METALOG_VIEWS_KEPT } from "../protocol/view.ts";
import { rowAt, tableOf } from "./database.ts";
import { journalTable, type LogStorageState, observeStored, orderedCount } from "./shards.ts";
import {
  armRepair,
  isJournalled,
  markDirty,
  type Recovery,
  type StorageEffects,
  type StorageState,
} from "./state.ts";

/** The name of the timer that fires when a journal sync completes. */
export const JOURNAL = "journal";

/**
 * The disk table of checkpoints: for each logspace, the metalog position before which all records are in the
 * database.
 */
const CHECKPOINTS = "flushed";
const CHECKPOINT_BYTES: Bytes = 16;

/** Schedules a sync for a log that has new records in the journal. */
export function journalLog(state: StorageState, logspace: LogspaceId, out: StorageEffects): void {
  if (!state.unsyncedLogs.includes(logspace)) state.unsyncedLogs.push(logspace);
  if (state.syncingLogs === undefined) startSync(state, out);
}

function startSync(state: StorageState, out: StorageEffects): void {
  const logs = state.unsyncedLogs;
  for (const logspace of logs) {
    const journal = state.logs.get(logspace)!.journal!;
    journal.syncing = [...journal.held];
  }
  state.syncingLogs = logs;
  state.unsyncedLogs = [];
  out.sync(JOURNAL);
}

/** Handles a completed sync: its records are durable and now count toward the node's progress. */
export function journalSynced(state: StorageState, out: StorageEffects): void {
  for (const logspace of state.syncingLogs!) {
    const log = state.logs.get(logspace)!;
    log.journal!.syncing.forEach((count, source) => {
      if (count <= log.counts[source]!) return;
      log.counts[source] = count;
      observeStored(log, source, count, out);
    });
    if (log.end === undefined) markDirty(state, logspace, out);
  }
  armRepair(state, out);
  state.syncingLogs = undefined;
  if (state.unsyncedLogs.length > 0) startSync(state, out);
}

/** Writes a log's checkpoint. Recovery starts there, and skips the earlier records. */
export function writeCheckpoint(log: LogStorageState, out: StorageEffects): void {
  precondition(log.flushed === orderedCount(log), "every ordered record is in the database");
  const { applier } = log;
  out.put(CHECKPOINTS, applier.logspace, applier.metalogPosition, CHECKPOINT_BYTES);
}

// ---- Recovery after a restart -----------------------------------------------------------------------------

/**
 * Starts recovering a finalized log of an earlier incarnation from the journal. Returns the position from
 * which entries must be fetched, or undefined if nothing remains to recover.
 */
export function recover(state: StorageState, end: FinalLog, out: StorageEffects): number | undefined {
  const { logspace } = end;
  const view = state.views.get(viewOf(logspace))!;
  if (!isJournalled(state) || !view.storagePositions.has(state.config.id)) return undefined;
  const checkpoint = out.get(CHECKPOINTS, logspace);
  const next = typeof checkpoint === "number" ? checkpoint : 0;
  if (next >= end.final) return undefined;
  state.recoveries.set(logspace, { end, next });
  recoverFrom(state, logspace, end.tail, out);
  return state.recoveries.get(logspace)?.next;
}

/**
 * Continues a log's recovery with the consecutive entries that it needs next. Returns whether the recovery
 * advanced.
 */
export function recoverFrom(
  state: StorageState,
  logspace: LogspaceId,
  entries: readonly MetalogEntry[],
  out: StorageEffects,
): boolean {
  const recovery = state.recoveries.get(logspace);
  if (recovery === undefined) return false;
  const before = recovery.next;
  for (const entry of entries) {
    if (entry.position !== recovery.next || entry.position >= recovery.end.final) continue;
    if (!recoverEntry(state, entry, out)) break;
    recovery.next++;
  }
  if (recovery.next === recovery.end.final) {
    out.put(CHECKPOINTS, logspace, recovery.next, CHECKPOINT_BYTES);
    state.recoveries.delete(logspace);
  }
  return recovery.next > before;
}

/**
 * Copies one entry's records from the journal to the database. Returns false if a disk read or write failed,
 * so that the next repair tick retries the entry.
 */
function recoverEntry(state: StorageState, entry: MetalogEntry, out: StorageEffects): boolean {
  const { id, mutation } = state.config;
  const { logspace } = entry;
  const view = state.views.get(viewOf(logspace))!;
  const table = tableOf(logspace, mutation);
  for (const shard of view.sourceEngines[view.storagePositions.get(id)!]!) {
    const index = indexInEntry(entry, shard);
    if (index < 0) continue;
    const start = vectorAt(entry.starts, shard);
    for (let j = 0; j < entry.deltas[index]!; j++) {
      const position = entry.firsts[index]! + j;
      const { kind } = rowAt(table, position, out);
      if (kind === "record" || kind === "collected") continue;
      const localid = join(view.engines[shard]!, start + j);
      const stored = out.get(journalTable(logspace), localid);
      if (damageOf(stored) === "unreadable") return false;
      if (stored === undefined || damageOf(stored) !== undefined) continue;
      const record = stored as LogRecord;
      // A misdirected write is detected because the record's localid differs from its key.
      if (record.localid !== localid) continue;
      if (!out.put(table, position, record, recordBytes(record))) {
        out.count("storage.writeRefused");
        return false;
      }
      out.count("storage.recordRecovered");
      out.work("flushRecord", 1);
    }
  }
  return true;
}

/** Returns the unfinished recoveries, after dropping those whose metalog the sequencers no longer keep. */
export function openRecoveries(state: StorageState): [LogspaceId, Recovery][] {
  for (const logspace of [...state.recoveries.keys()]) {
    if (viewOf(logspace) <= state.view!.viewId - METALOG_VIEWS_KEPT) state.recoveries.delete(logspace);
  }
  return [...state.recoveries];
}
