/**
 * A storage node: stores the records of its shards, reports its progress to the primaries, and serves reads
 * by seqnum (docs/models/boki.md, "Storage"). This file routes messages, sends progress reports and handles
 * view changes. The state of one physical log is in shards.ts, flushing in flush.ts, the journal in
 * journal.ts, and trims in trims.ts.
 *
 * A storage node ignores the freeze, and keeps storing and reporting until the view is finalized. It then
 * applies the sealed tail, discards the records that remain unordered, and answers the parked reads. If the
 * tail does not reach back far enough, the node fetches the missing entries from the log's sequencers, even
 * after it has moved to a later view (docs/models/boki-recovery.md).
 *
 * On a first reading, skip the conditions on `mutation`, which inject bugs.
 */

import { jitter } from "../../../sim/explore/abstraction.ts";
import type { Machine } from "../../../sim/machine.ts";
import { removeAll } from "../../../sim/structures/in-flight.ts";
import { lru, lruPut } from "../../../sim/structures/lru.ts";
import { MILLISECOND, type Nanos } from "../../../sim/units.ts";
import type { MetalogEntry } from "../metalog/entry.ts";
import { endBatch } from "../protocol/batch-timer.ts";
import {
  keyOf,
  type LogspaceId,
  logspaceId,
  sequencerOf,
  viewOf,
  viewOfJoined,
} from "../protocol/identifiers.ts";
import type { BokiMessage, FinalLog, LogRecord } from "../protocol/messages.ts";
import { Mutation } from "../protocol/mutations.ts";
import type { Observation } from "../protocol/observations.ts";
import { cutDelayNanos } from "../protocol/timer-start.ts";
import type { View } from "../protocol/view.ts";
import {
  abort,
  beforeAnyView,
  directoryOf,
  followZooKeeper,
  holdIfFutureView,
  keepSession,
  releaseHeld,
} from "../protocol/view-gate.ts";
import { PING } from "../protocol/zookeeper-session.ts";
import { evict } from "./database.ts";
import { createTables, flushLogs, handleTablesTimer, retireWhenFlushed, withholdsProgress } from "./flush.ts";
import { JOURNAL, journalLog, journalSynced, recover, recoverFrom } from "./journal.ts";
import { fetchEntries, isWaiting, repair } from "./repair.ts";
import { answer, answerIndexFetch, answerRead, sendIndexData } from "./responses.ts";
import { releaseMisdirected, releaseParked } from "./shard-reads.ts";
import {
  holdRecord,
  type LogStorageState,
  type Ordered,
  orderRecords,
  orderTail,
  progressVector,
} from "./shards.ts";
import {
  armRepair,
  COLLECT,
  FLUSH,
  LOCAL_CUT,
  logOf,
  markDirty,
  markUnflushed,
  REPAIR,
  type StorageConfig,
  type StorageEffects,
  type StorageState,
} from "./state.ts";
import { collectTrimmed, inheritLog, noteTrim } from "./trims.ts";

/** The flush thread first wakes this long after the node's start, or with the first cut if that is sooner. */
const FIRST_FLUSH_NANOS: Nanos = 100 * MILLISECOND;

export const storage: Machine<StorageConfig, StorageState, BokiMessage> = {
  start(config, out) {
    const delayNanos = cutDelayNanos(out.now, config);
    return {
      ...beforeAnyView("storage", config, out),
      config,
      cutPhaseNanos: out.now + delayNanos + jitter(out, config.localCutNanos),
      flushPhaseNanos:
        out.now + Math.min(FIRST_FLUSH_NANOS, delayNanos) + jitter(out, config.flushIntervalNanos),
      logs: new Map(),
      dirtyLogs: [],
      unflushedLogs: [],
      tablesOf: -1,
      withholds: false,
      unsyncedLogs: [],
      syncingLogs: undefined,
      recoveries: new Map(),
      trims: new Map(),
      repairArmed: false,
      turn: 0,
      aux: lru(config.auxCacheBytes, config.cacheEntriesMax),
    };
  },

  receive(state, from, message, out) {
    if (state.aborted !== undefined) return;
    const { mutation } = state.config;
    switch (message.kind) {
      case "zkNotified":
      case "zkListed":
      case "zkEvents":
      case "zkCreated":
      case "zkPong":
      case "zkExpired":
        followZooKeeper(
          state,
          message,
          {
            install: (view) => installView(state, view, out),
            freeze: () => {},
            finalize: (_view, { logs }) => finalizeView(state, logs, out),
          },
          out,
        );
        return;

      case "replicate":
        if (holdIfFutureView(state, viewOf(message.logspace), from, message, mutation)) return;
        hold(state, message.logspace, message.record, out);
        return;

      case "metalogs": {
        const { entry } = message;
        if (holdIfFutureView(state, viewOf(entry.logspace), from, message, mutation)) return;
        if (viewOf(entry.logspace) === state.view!.viewId) applyEntry(state, entry, out);
        return;
      }
      case "metalogFetched":
        handleFetched(state, message.logspace, message.entries, out);
        return;

      case "readAt":
        if (holdIfFutureView(state, viewOfJoined(message.seqnum), from, message, mutation)) return;
        answerRead(state, message, out);
        return;

      case "indexFetch":
      case "indexScan":
        answerIndexFetch(state, from, message, out);
        return;

      case "storeAux":
        // Auxiliary data is unordered, so the last value to arrive wins.
        lruPut(state.aux, keyOf(message.seqnum), message.aux, message.aux.sizeBytes);
        return;

      default:
        throw new Error(`a storage node received an unexpected message: ${message.kind}`);
    }
  },

  timeout(state, timer, out) {
    if (state.aborted !== undefined || handleTablesTimer(state, timer)) return;
    switch (timer) {
      case PING:
        keepSession(state, out);
        return;
      case LOCAL_CUT:
        endBatch(state);
        reportProgress(state, out);
        return;
      case FLUSH:
        flushLogs(state, out);
        return;
      case JOURNAL:
        journalSynced(state, out);
        return;
      case COLLECT:
        collectTrimmed(state, out);
        return;
      case REPAIR:
        repair(state, out);
        return;
    }
  },
};

// ---- Records and entries ----------------------------------------------------------------------------------

function hold(state: StorageState, logspace: LogspaceId, record: LogRecord, out: StorageEffects): void {
  const { viewId } = state.view!;
  const { mutation } = state.config;
  if (mutation === Mutation.oldReplicateAccepted) logspace = logspaceId(viewId, sequencerOf(logspace));
  // The log of an earlier view is sealed, so a record that arrives late for it is dropped.
  if (viewOf(logspace) < viewId) return;
  const log = logOf(state, logspace);
  if (log === undefined || log.end !== undefined || !holdRecord(log, record, out)) return;
  if (log.journal === undefined) markDirty(state, logspace, out);
  else journalLog(state, logspace, out);
  armRepair(state, out);
}

/** Applies a committed metalog entry. */
function applyEntry(state: StorageState, entry: MetalogEntry, out: StorageEffects): void {
  const log = logOf(state, entry.logspace);
  if (log === undefined || log.complete) return;
  if (entry.trim !== undefined) noteTrim(state, entry, out);
  handleOrdered(state, log, orderRecords(log, entry, out), out);
  if (log.applier.early.size > 0) armRepair(state, out);
}

/**
 * Handles newly ordered records: sends their index data, answers the reads parked on them, and schedules a
 * flush.
 */
function handleOrdered(
  state: StorageState,
  log: LogStorageState,
  ordered: Ordered,
  out: StorageEffects,
): void {
  const { logspace } = log.applier;
  sendIndexData(state, logspace, ordered, out);
  for (const { read, record } of releaseParked(log, ordered))
    answer(state, read, { kind: "found", record }, out);
  for (const read of releaseMisdirected(log)) answer(state, read, { kind: "lost" }, out);
  evict(log, state.config.maxLiveRecords, out);
  if (ordered.positions.length > 0) markUnflushed(state, logspace, out);
}

/** Applies fetched entries, and immediately fetches the next batch if more are needed. */
function handleFetched(
  state: StorageState,
  logspace: LogspaceId,
  entries: readonly MetalogEntry[],
  out: StorageEffects,
): void {
  if (recoverFrom(state, logspace, entries, out)) {
    const recovery = state.recoveries.get(logspace);
    if (recovery !== undefined) fetchEntries(state, logspace, recovery.next, out);
    return;
  }
  const log = logOf(state, logspace);
  if (log === undefined || log.complete) return;
  const before = log.applier.metalogPosition;
  for (const entry of entries) {
    if (log.end === undefined || entry.position < log.end.final) applyEntry(state, entry, out);
  }
  const { metalogPosition } = log.applier;
  if (log.end !== undefined && metalogPosition === log.end.final) completeLog(state, log, log.end, out);
  else if (metalogPosition > before && (log.end !== undefined || isWaiting(log)))
    fetchEntries(state, logspace, metalogPosition, out);
}

/** The local cut: sends the progress vector of each dirty log to the log's primary. */
function reportProgress(state: StorageState, out: StorageEffects): void {
  if (withholdsProgress(state, out)) return;
  const { config, dirtyLogs } = state;
  const directory = directoryOf(state);
  state.dirtyLogs = [];
  for (const logspace of dirtyLogs) {
    const log = state.logs.get(logspace)!;
    const address = directory?.sequencer[sequencerOf(logspace)];
    if (log.end !== undefined || address === undefined) continue;
    if (config.mutation === Mutation.dirtyClearedUnsent) continue;
    const counts = progressVector(log);
    out.observe?.({
      kind: "progressSent",
      storage: config.id,
      logspace,
      engines: log.sourceIds,
      counts,
    } satisfies Observation);
    out.send(address, { kind: "shardProgress", logspace, storage: config.id, counts });
  }
}

// ---- Views ------------------------------------------------------------------------------------------------

function installView(state: StorageState, view: View, out: StorageEffects): void {
  createTables(view.viewId, out);
  for (const { from, message } of releaseHeld(state, view.viewId, out))
    storage.receive(state, from, message, out);
}

function finalizeView(state: StorageState, logs: readonly FinalLog[], out: StorageEffects): void {
  for (const end of logs) {
    const log = logOf(state, end.logspace);
    if (log === undefined) recoverLog(state, end, out);
    else finalizeLog(state, log, end, out);
    if (state.aborted !== undefined) return;
  }
}

/** Recovers a finalized log in whose view this incarnation is not a member. */
function recoverLog(state: StorageState, end: FinalLog, out: StorageEffects): void {
  inheritLog(state, end);
  const next = recover(state, end, out);
  if (next === undefined) return;
  fetchEntries(state, end.logspace, next, out);
  armRepair(state, out);
}

function finalizeLog(state: StorageState, log: LogStorageState, end: FinalLog, out: StorageEffects): void {
  const { mutation, defects } = state.config;
  const { applier } = log;
  if (mutation === Mutation.finalizeSkippedWhenThere && applier.metalogPosition === end.final) return;
  for (const entry of end.tail) {
    if (entry.trim !== undefined && entry.position < end.final) noteTrim(state, entry, out);
  }
  const { standing, ordered } = orderTail(log, end, out);
  handleOrdered(state, log, ordered, out);
  let canCatchUp = standing === "behind";
  if (defects.noFetchAtFinalize) canCatchUp = false;
  if (standing === "there" || standing === "reached") {
    completeLog(state, log, end, out);
  } else if (canCatchUp) {
    fetchEntries(state, applier.logspace, applier.metalogPosition, out);
    armRepair(state, out);
  } else {
    const { logspace, metalogPosition } = applier;
    abort(
      state,
      `the storage node is at position ${metalogPosition} of log ${logspace}, but the final position is ${end.final}`,
      out,
    );
  }
}

/**
 * Completes a log that has reached its final position. Records that are still unordered will never be ordered
 * and are discarded.
 */
function completeLog(state: StorageState, log: LogStorageState, end: FinalLog, out: StorageEffects): void {
  log.complete = true;
  removeAll(log.unordered);
  log.applier.early.clear();
  for (const read of releaseMisdirected(log)) answer(state, read, { kind: "lost" }, out);
  const { id } = state.config;
  const position = log.applier.metalogPosition;
  out.observe?.({ kind: "ended", role: "storage", node: id, log: end, position } satisfies Observation);
  retireWhenFlushed(state, log, out);
}
