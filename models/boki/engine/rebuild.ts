/**
 * Rebuilds the index of a finalized log from its storage nodes (docs/models/boki-recovery.md, "Rebuilding an
 * index"). An engine does this when a query needs the log and no index replica has it any more.
 *
 * The rebuild does not use the metalog, which the sequencers may have lost too. The storage nodes know the
 * position of every record, and the `finalize` event in ZooKeeper has the log's length and its trims. Queries
 * wait until the index is complete, so none sees a part of the log.
 *
 * On a first reading, skip the conditions on `mutation`, which inject bugs.
 */

import { addScannedRecords, completeRebuilt, recordCountOf } from "../index/log-index.ts";
import { createIndex, type IndexState } from "../index/state.ts";
import { type LogspaceId, viewOf } from "../protocol/identifiers.ts";
import type { LogRecord, ReadQuery } from "../protocol/messages.ts";
import { Mutation } from "../protocol/mutations.ts";
import type { Observation } from "../protocol/observations.ts";
import { thresholdsOf } from "../protocol/thresholds.ts";
import { directoryOf } from "../protocol/view-gate.ts";
import { armRepair, type EngineEffects, type EngineState, type Rebuild } from "./state.ts";

/** A finished rebuild, with the queries that waited for it. */
export interface Rebuilt {
  readonly index: IndexState;
  readonly queries: readonly ReadQuery[];
}

/**
 * Starts rebuilding a log's index, unless the log is still open or the engine cannot rebuild. The index of an
 * empty log is complete on return.
 */
export function startRebuild(state: EngineState, logspace: LogspaceId, out: EngineEffects): void {
  const { id, sharedLists, mutation, defects, indexRebuild } = state.config;
  const end = state.finalLogs.get(logspace);
  if (end === undefined) return;
  out.observe?.({ kind: "indexMissing", engine: id, logspace } satisfies Observation);
  if (!indexRebuild || defects.noRetransmission) return;
  if (mutation === Mutation.indexNeverRebuilt) return;
  const index = createIndex(logspace, id, sharedLists, mutation, defects);
  state.rebuilds.set(logspace, { index, end, requestedEnd: 0, atLastRepair: -1, queries: new Map() });
  continueRebuild(state, logspace, [], [], out);
}

/** Holds a query if its log's index is being rebuilt. Returns whether it did. */
export function holdForRebuild(state: EngineState, query: ReadQuery): boolean {
  const rebuild = state.rebuilds.get(query.logspace);
  // A retry of a read replaces its earlier query.
  rebuild?.queries.set(`${query.origin} ${query.op}`, query);
  return rebuild !== undefined;
}

/** Adds index data to a rebuild, and requests the next batch once the current one is complete. */
export function continueRebuild(
  state: EngineState,
  logspace: LogspaceId,
  positions: readonly number[],
  records: readonly LogRecord[],
  out: EngineEffects,
): Rebuilt | undefined {
  const rebuild = state.rebuilds.get(logspace)!;
  const { index, end, queries } = rebuild;
  addScannedRecords(index, positions, records);
  if (index.indexedSeqnum < recordCountOf(end)) {
    if (index.indexedSeqnum >= rebuild.requestedEnd) requestBatch(state, rebuild, out);
    return undefined;
  }
  completeRebuilt(index, end, out);
  out.count("index.rebuilt");
  out.count("index.recordsRebuilt", index.indexedSeqnum);
  state.rebuilds.delete(logspace);
  state.indexes.set(logspace, index);
  return { index, queries: [...queries.values()] };
}

/** Repeats the request of each rebuild that has not advanced since the previous repair tick. */
export function repairRebuilds(state: EngineState, out: EngineEffects): void {
  for (const rebuild of state.rebuilds.values()) {
    if (rebuild.atLastRepair === rebuild.index.indexedSeqnum) requestBatch(state, rebuild, out);
    rebuild.atLastRepair = rebuild.index.indexedSeqnum;
  }
}

/** Without the metalog, the engine does not know the shard of a position, so it asks every storage node. */
function requestBatch(state: EngineState, rebuild: Rebuild, out: EngineEffects): void {
  const { logspace } = rebuild.end;
  const from = rebuild.index.indexedSeqnum;
  const end = Math.min(from + thresholdsOf(state.config).scan, recordCountOf(rebuild.end));
  rebuild.requestedEnd = end;
  for (const node of state.views.get(viewOf(logspace))!.storages) {
    const address = directoryOf(state)?.storage[node];
    if (address !== undefined) out.send(address, { kind: "indexScan", logspace, from, end });
  }
  armRepair(state, out);
}
