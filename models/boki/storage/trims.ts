/**
 * Trims at a storage node (docs/models/boki-recovery.md, "Trim"). A trim entry determines its own bound, so
 * the node records it on arrival, even out of order. Garbage collection runs every 100 ms while there are
 * records to collect. A trim of a single tag frees nothing, because the records stay readable through other
 * tags.
 */

import { recordCountOf } from "../index/log-index.ts";
import { type MetalogEntry, trimBoundOf } from "../metalog/entry.ts";
import { TAG_ALL, viewOf } from "../protocol/identifiers.ts";
import type { FinalLog } from "../protocol/messages.ts";
import { thresholdsOf } from "../protocol/thresholds.ts";
import { logspaceOfLogBook } from "../protocol/view.ts";
import { type Collection, collect } from "./garbage-collection.ts";
import { COLLECT, emptyLog, type StorageEffects, type StorageState } from "./state.ts";

export function noteTrim(state: StorageState, entry: MetalogEntry, out: StorageEffects): void {
  if (entry.trim?.tag !== TAG_ALL) return;
  const { logBook } = entry.trim;
  state.trims.set(logBook, Math.max(trimBoundOf(entry), state.trims.get(logBook) ?? 0));
  armCollection(state, out);
}

/** Lets later trims free the records that an earlier incarnation has left on the disk. */
export function inheritLog(state: StorageState, end: FinalLog): void {
  const view = state.views.get(viewOf(end.logspace))!;
  if (!view.storagePositions.has(state.config.id)) return;
  const log = emptyLog(state, view, end.logspace);
  const records = recordCountOf(end);
  log.applier.seqnumPosition = records;
  const onDisk = { forgotten: records, evicted: records, flushed: records, persistedPosition: records };
  state.inherited = [...(state.inherited ?? []), { ...log, ...onDisk, end, complete: true, retired: true }];
}

function armCollection(state: StorageState, out: StorageEffects): void {
  out.setTimerAtTick(COLLECT, thresholdsOf(state.config).collectNanos, state.flushPhaseNanos);
}

export function collectTrimmed(state: StorageState, out: StorageEffects): void {
  const total: Collection = { records: 0, bytes: 0 };
  for (const [logBook, bound] of [...state.trims]) {
    let isDone = true;
    for (const log of [...(state.inherited ?? []), ...state.logs.values()]) {
      const { logspace } = log.applier;
      if (logspaceOfLogBook(state.views.get(viewOf(logspace))!, logBook) !== logspace) continue;
      if (state.recoveries.has(logspace) || !collect(log, logBook, bound, total, out)) isDone = false;
    }
    if (isDone) state.trims.delete(logBook);
  }
  if (total.records > 0) {
    out.count("storage.recordsReclaimed", total.records);
    out.count("storage.bytesReclaimed", total.bytes);
    out.work("flushRecord", total.records);
  }
  if (state.trims.size > 0) armCollection(state, out);
}
