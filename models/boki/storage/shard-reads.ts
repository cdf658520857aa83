/**
 * Reads by seqnum from one physical log of a storage node (docs/models/boki.md, "Storage"). A read is parked
 * until the node has ordered its record, and is then served from memory or from the database.
 *
 * On a first reading, skip the conditions on `mutation`, which inject bugs.
 */

import type { Effects } from "../../../sim/machine.ts";
import { get, has } from "../../../sim/structures/grow-map.ts";
import { type NodeId, positionOf } from "../protocol/identifiers.ts";
import type { BokiMessage, LogRecord } from "../protocol/messages.ts";
import { Mutation } from "../protocol/mutations.ts";
import type { Observation } from "../protocol/observations.ts";
import { type DatabaseMemory, readDatabase } from "./database.ts";
import type { LogStorageState, Ordered, ParkedRead } from "./shards.ts";

export type ReadOutcome =
  | { readonly kind: "found"; readonly record: LogRecord }
  | { readonly kind: "parked" }
  | { readonly kind: "trimmed" }
  /** This node's copy is damaged or unreadable. Another replica may have the record. */
  | { readonly kind: "notHere" }
  | { readonly kind: "lost" };

/** Looks up a record, or parks the read if the node has not ordered that position yet. */
export function readAt(
  state: LogStorageState,
  read: ParkedRead,
  memory: DatabaseMemory,
  out: Effects<BokiMessage>,
): ReadOutcome {
  const position = positionOf(read.seqnum);
  if (position >= state.applier.seqnumPosition) {
    // A complete log orders no further records.
    if (state.complete) return { kind: "lost" };
    if (state.mutation === Mutation.lateReadIsLost) return { kind: "lost" };
    const waiting = state.parked.get(position);
    if (waiting === undefined) state.parked.set(position, [read]);
    else waiting.push(read);
    out.count("storage.readParked");
    return { kind: "parked" };
  }
  const record = get(state.live, position);
  if (record !== undefined) {
    out.count("storageMemory.hit");
    return { kind: "found", record };
  }
  out.count("storageMemory.miss");
  if (position >= state.persistedPosition) return { kind: "lost" };
  const row = readDatabase(state, position, memory, out);
  switch (row.kind) {
    case "record":
      return { kind: "found", record: row.record };
    case "collected":
      return { kind: "trimmed" };
    case "damaged":
      noteDamage(state.storage, read, out);
      return { kind: "notHere" };
    case "nothing":
      return { kind: "lost" };
  }
}

/** Counts a read that found a damaged record, and reports it to observers. */
export function noteDamage(
  storage: NodeId,
  { seqnum, origin, op }: ParkedRead,
  out: Effects<BokiMessage>,
): void {
  out.count("storage.damagedRead");
  out.observe?.({ kind: "damageFound", storage, seqnum, origin, op } satisfies Observation);
}

/** Removes and returns the parked reads for newly ordered records, each with its record. */
export function releaseParked(
  state: LogStorageState,
  { positions, records }: Ordered,
): { read: ParkedRead; record: LogRecord }[] {
  if (state.parked.size === 0) return [];
  const released: { read: ParkedRead; record: LogRecord }[] = [];
  positions.forEach((position, i) => {
    const waiting = state.parked.get(position);
    if (waiting === undefined) return;
    if (state.mutation === Mutation.wakesOneParkedRead) waiting.length = 1;
    for (const read of waiting) released.push({ read, record: records[i]! });
    state.parked.delete(position);
  });
  return released;
}

/**
 * Removes and returns the parked reads that were sent to the wrong node: their position has been ordered, but
 * its record is not stored here. Once the log is complete, this applies to all parked reads.
 */
export function releaseMisdirected(state: LogStorageState): ParkedRead[] {
  if (state.parked.size === 0) return [];
  const misdirected: ParkedRead[] = [];
  for (const [position, waiting] of state.parked) {
    const isOrdered = position < state.applier.seqnumPosition;
    if (!state.complete && (!isOrdered || has(state.live, position))) continue;
    misdirected.push(...waiting);
    state.parked.delete(position);
  }
  return misdirected;
}
