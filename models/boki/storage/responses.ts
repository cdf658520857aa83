/**
 * A storage node's messages to engines: index data for index replicas, and records for readers.
 *
 * On a first reading, skip the conditions on `mutation`, which inject bugs.
 */

import { lruGet } from "../../../sim/structures/lru.ts";
import {
  highOf,
  join,
  keyOf,
  type LogspaceId,
  positionOf,
  sequencerOf,
  viewOf,
} from "../protocol/identifiers.ts";
import type { BokiMessage, LogRecord } from "../protocol/messages.ts";
import { Mutation } from "../protocol/mutations.ts";
import { recordBytes } from "../protocol/observations.ts";
import { directoryOf } from "../protocol/view-gate.ts";
import { recordAt, rowAt, tableOf } from "./database.ts";
import { noteDamage, type ReadOutcome, readAt } from "./shard-reads.ts";
import type { Ordered, ParkedRead, Tombstone } from "./shards.ts";
import { armRepair, logOf, type StorageEffects, type StorageState } from "./state.ts";

/**
 * Sends the index data (position, LogBook and tags) of newly ordered records to every index replica of their
 * log.
 */
export function sendIndexData(
  state: StorageState,
  logspace: LogspaceId,
  ordered: Ordered,
  out: StorageEffects,
): void {
  if (state.config.mutation === Mutation.oneReplicaAnnounces) ordered = ledRecords(state, logspace, ordered);
  const { positions, records } = ordered;
  if (positions.length === 0) return;
  const view = state.views.get(viewOf(logspace))!;
  const indexSet = view.indexSets[view.sequencerPositions.get(sequencerOf(logspace))!]!;
  const message = { kind: "indexData", logspace, positions, records, tagCount: countTags(records) } as const;
  for (const engine of indexSet) {
    const address = directoryOf(state)?.engine[engine];
    if (address !== undefined) out.send(address, message);
  }
}

function countTags(records: readonly LogRecord[]): number {
  let count = 0;
  for (const record of records) count += record.tags.length;
  return count;
}

/** Sends the requested index data, for the positions that this node stores and has ordered. */
export function answerIndexFetch(
  state: StorageState,
  from: number,
  { kind, logspace, from: first, end }: Extract<BokiMessage, { kind: "indexFetch" | "indexScan" }>,
  out: StorageEffects,
): void {
  const log = logOf(state, logspace);
  const table = tableOf(logspace, state.config.mutation);
  const ordered: Ordered = { positions: [], records: [] };
  for (let position = first; position < end; position++) {
    const row = log === undefined ? rowAt(table, position, out) : recordAt(log, position, out);
    if (row.kind !== "record" && row.kind !== "collected") continue;
    ordered.positions.push(position);
    ordered.records.push(row.kind === "record" ? row.record : indexDataOf(row.collected));
  }
  const { positions, records } = ordered;
  if (positions.length === 0) return;
  if (kind === "indexScan") out.work("scanRecord", positions.length);
  else out.count("storage.announcedAgain", positions.length);
  out.send(from, { kind: "indexData", logspace, positions, records, tagCount: countTags(records) });
}

/**
 * Rebuilds a trimmed record's index data from its tombstone. The index needs it to advance to the trim's
 * entry.
 */
function indexDataOf({ logBook, engine, tags }: Tombstone): LogRecord {
  return { localid: join(engine, 0), logBook, tags, dataBytes: 0, data: 0 };
}

/** Handles a read by seqnum. A read of a record that is not yet ordered here is parked and answered later. */
export function answerRead(
  state: StorageState,
  read: Extract<BokiMessage, { kind: "readAt" }>,
  out: StorageEffects,
): void {
  const log = logOf(state, highOf(read.seqnum));
  const outcome =
    log === undefined ? readAsNonMember(state, read, out) : readAt(log, read, state.config, out);
  if (outcome.kind === "parked") armRepair(state, out);
  else answer(state, read, outcome, out);
}

/** Reads from a log in whose view this incarnation is not a member. The disk may still hold the record. */
function readAsNonMember(state: StorageState, read: ParkedRead, out: StorageEffects): ReadOutcome {
  const { seqnum } = read;
  const row = rowAt(tableOf(highOf(seqnum), state.config.mutation), positionOf(seqnum), out);
  out.work("databaseRead", 1);
  if (row.kind === "record") return { kind: "found", record: row.record };
  if (row.kind === "damaged") noteDamage(state.config.id, read, out);
  return { kind: row.kind === "collected" ? "trimmed" : "notHere" };
}

/** Sends a read's result to the origin engine. */
export function answer(
  state: StorageState,
  read: ParkedRead,
  outcome: Exclude<ReadOutcome, { kind: "parked" }>,
  out: StorageEffects,
): void {
  const address = directoryOf(state)?.engine[read.origin];
  if (address === undefined) return;
  const { op, seqnum, progress } = read;
  if (outcome.kind !== "found") {
    const why = outcome.kind === "lost" ? "dataLost" : outcome.kind;
    const [record, aux] = [undefined, undefined];
    out.send(address, { kind: "readResult", op, outcome: why, seqnum, record, aux, progress });
    return;
  }
  const { record } = outcome;
  const cached = lruGet(state.aux, keyOf(seqnum));
  out.count(cached === undefined ? "storageAuxCache.miss" : "storageAuxCache.hit");
  const fits = cached !== undefined && recordBytes(record) + cached.sizeBytes <= state.config.resultBytesMax;
  const aux = fits ? cached : undefined;
  out.send(address, { kind: "readResult", op, outcome: "ok", seqnum, record, aux, progress });
}

// ---- Injected bugs ----------------------------------------------------------------------------------------

/** Keeps the records for whose shard this node is the first replica. */
function ledRecords(state: StorageState, logspace: LogspaceId, { positions, records }: Ordered): Ordered {
  const view = state.views.get(viewOf(logspace))!;
  const isFirst = records.map(
    ({ localid }) => view.storageSets[view.enginePositions.get(highOf(localid))!]![0] === state.config.id,
  );
  return { positions: positions.filter((_, i) => isFirst[i]), records: records.filter((_, i) => isFirst[i]) };
}
