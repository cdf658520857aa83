/** The state of a storage node, and the helpers that its files share (docs/models/boki.md, "Storage"). */

import type { Effects } from "../../../sim/machine.ts";
import type { Lru } from "../../../sim/structures/lru.ts";
import type { Bytes, Nanos } from "../../../sim/units.ts";
import { designOf } from "../../system/design/designs.ts";
import { armBatch, type BatchTimer } from "../protocol/batch-timer.ts";
import {
  type LogBookId,
  type LogspaceId,
  type Seqnum,
  type ViewId,
  viewOf,
} from "../protocol/identifiers.ts";
import type { AuxData, BokiMessage, FinalLog, NodeConfig } from "../protocol/messages.ts";
import type { CutDelays } from "../protocol/timer-start.ts";
import type { View } from "../protocol/view.ts";
import { belongsTo, type ViewGate } from "../protocol/view-gate.ts";
import { createLogStorage, type LogStorageState, orderedCount } from "./shards.ts";

export interface StorageConfig extends NodeConfig, CutDelays {
  readonly localCutNanos: Nanos;
  readonly flushIntervalNanos: Nanos;
  /** Whether the node syncs its database once a finalized log is completely flushed. */
  readonly syncAtViewEnd: boolean;
  readonly maxLiveRecords: number;
  readonly auxCacheBytes: Bytes;
  readonly cacheEntriesMax: number;
  readonly databaseCacheBytes: Bytes;
  readonly pageCacheBytes: Bytes;
  /** Auxiliary data is omitted from a read result if the result would exceed this size. */
  readonly resultBytesMax: Bytes;
  /** Whether a record counts toward progress only once it is durable. */
  readonly journal: boolean;
  /** The node withholds progress reports when more than this many records are unflushed. */
  readonly unflushedRecordsMax: number;
  /** The node resumes progress reports when at most this many records are unflushed. */
  readonly unflushedRecordsTarget: number;
}

export interface StorageState extends ViewGate, BatchTimer {
  readonly config: StorageConfig;
  readonly flushPhaseNanos: Nanos;
  /** By logspace. A log is created at its first message, or when its view is finalized. */
  logs: Map<LogspaceId, LogStorageState>;
  /** The logs with unreported progress, in the order in which they became dirty. */
  dirtyLogs: LogspaceId[];
  /** The logs that have unflushed records or are ready to be retired. */
  unflushedLogs: LogspaceId[];
  /** The newest view whose database tables exist, or -1. */
  tablesOf: ViewId;
  /** Whether progress reports are withheld because too many records are unflushed. */
  withholds: boolean;
  /** The logs whose journal records wait for the next sync, and the logs that the current sync covers. */
  unsyncedLogs: LogspaceId[];
  syncingLogs: LogspaceId[] | undefined;
  /** The logs of an earlier incarnation that are being recovered from the journal. */
  recoveries: Map<LogspaceId, Recovery>;
  /** The finalized logs of earlier incarnations. Only garbage collection uses them. */
  inherited?: LogStorageState[];
  /** The trim bound of each LogBook that still has records to collect. */
  trims: Map<LogBookId, Seqnum>;
  /** Whether the repair timer is set (repair.ts). */
  repairArmed: boolean;
  /** The round-robin position for choosing a sequencer to fetch missing entries from. */
  turn: number;
  /** Auxiliary data, keyed by `keyOf(seqnum)`. */
  aux: Lru<number, AuxData>;
}

/** A log's recovery from the journal. Entries before `next` have been recovered. */
export interface Recovery {
  readonly end: FinalLog;
  next: number;
}

export type StorageEffects = Effects<BokiMessage>;

/**
 * Timer names. The local cut and the repair tick run on an I/O thread; flush and garbage collection run on
 * the flush thread.
 */
export const LOCAL_CUT = "localCut";
export const FLUSH = "flush";
export const COLLECT = "collect";
export const REPAIR = "repair";

/**
 * Returns the node's state for a log, creating it on first use. Returns undefined if this incarnation is not
 * a member of the log's view.
 */
export function logOf(state: StorageState, logspace: LogspaceId): LogStorageState | undefined {
  const known = state.logs.get(logspace);
  if (known !== undefined) return known;
  const view = state.views.get(viewOf(logspace));
  if (view === undefined || !view.logspaces.includes(logspace)) return undefined;
  if (!belongsTo(state, "storages", view)) return undefined;
  state.logs.set(logspace, emptyLog(state, view, logspace));
  return state.logs.get(logspace);
}

export const emptyLog = (state: StorageState, view: View, logspace: LogspaceId): LogStorageState =>
  createLogStorage(view, logspace, state.config.id, { ...state.config, journal: isJournalled(state) });

export function isJournalled({ config }: StorageState): boolean {
  if (config.defects.acknowledgesFromMemory) return false;
  return config.journal;
}

/** Schedules a log's progress report for the next local cut. */
export function markDirty(state: StorageState, logspace: LogspaceId, out: StorageEffects): void {
  if (!state.dirtyLogs.includes(logspace)) state.dirtyLogs.push(logspace);
  const intervalNanos = state.config.localCutNanos;
  const { reportDelay } = designOf(state.config);
  if (reportDelay === undefined)
    return void out.setTimerAtTick(LOCAL_CUT, intervalNanos, state.cutPhaseNanos);
  const records = state.logs.get(logspace)!.unordered.count;
  armBatch(state, { timer: LOCAL_CUT, intervalNanos, records }, reportDelay, out);
}

/** Schedules a log for the next flush. */
export function markUnflushed(state: StorageState, logspace: LogspaceId, out: StorageEffects): void {
  if (!state.unflushedLogs.includes(logspace)) state.unflushedLogs.push(logspace);
  out.setTimerAtTick(FLUSH, state.config.flushIntervalNanos, state.flushPhaseNanos);
}

/** Sets the repair timer unless it is already set. */
export function armRepair(state: StorageState, out: StorageEffects): void {
  if (state.repairArmed) return;
  if (state.config.defects.noRetransmission) return;
  state.repairArmed = true;
  out.setTimer(REPAIR, state.config.repairIntervalNanos);
}

/** Returns the number of ordered records that are not yet in the database. */
export function unflushedRecords(state: StorageState): number {
  let records = 0;
  for (const logspace of state.unflushedLogs) {
    const log = state.logs.get(logspace)!;
    records += orderedCount(log) - log.flushed;
  }
  return records;
}
