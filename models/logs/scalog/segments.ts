/**
 * A storage server's log segments: its own, for which it is the primary, and a backup of each peer's.
 *
 * Replication is FIFO. A backup is always a prefix of the primary's segment, so a count describes it fully. A
 * backup that detects a gap asks the primary to resend from there.
 *
 * On a first reading, skip the conditions on `mutation`, which inject bugs.
 */

import { damageOf } from "../../../sim/faults/damage.ts";
import type { Address, Effects } from "../../../sim/machine.ts";
import { append, list, slice } from "../../../sim/structures/list.ts";
import type { Bytes } from "../../../sim/units.ts";
import { whenSynced } from "../group-commit.ts";
import { idOf, type LogRecord } from "../records.ts";
import type { Message } from "./messages.ts";
import {
  type DataServerConfig,
  type DataServerState,
  lengths,
  type Out,
  reportSoon,
  type Segment,
  segmentOf,
} from "./server.ts";

const SERVER = "server";
/** Initial contents of a server's disk. If they are missing at boot, the disk was lost. */
export const ON_DISK = [[SERVER, 0, true]] as const;
const tableOf = (slot: number): string => `segment ${slot}`;
/** The most that a primary resends at a time to close a backup's gap. */
const REPAIR_BYTES: Bytes = 1 << 20;

/**
 * Returns the segments that a server boots with, or undefined if it has lost records that it had reported.
 */
export function load(
  config: DataServerConfig,
  isNew: boolean,
  disk: Pick<Effects, "get">,
): Segment[] | undefined {
  if (isNew) return config.members.map(emptySegment);
  if (!config.durable || disk.get(SERVER, 0) !== true) return undefined;
  const segments = config.members.map((_, slot) => loadSegment(slot, disk));
  return segments.includes(undefined) ? undefined : (segments as Segment[]);
}

function loadSegment(slot: number, disk: Pick<Effects, "get">): Segment | undefined {
  const ids = list<LogRecord>();
  for (let id = disk.get(tableOf(slot), 0); id !== undefined; id = disk.get(tableOf(slot), ids.length)) {
    if (damageOf(id) !== undefined) return undefined;
    append(ids, id as LogRecord);
  }
  return { ...emptySegment(), ids };
}

const emptySegment = (): Segment => ({ ids: list(), durable: 0, missing: -1, incarnation: 0 });

/** Appends records to a segment. Returns false if a disk write failed. */
export function store(state: DataServerState, slot: number, ids: readonly LogRecord[], out: Out): boolean {
  const { config, segments } = state;
  const segment = segments[slot]!;
  for (const id of ids) {
    if (config.durable && !out.put(tableOf(slot), segment.ids.length, id, config.recordBytes)) return false;
    const index = segment.ids.length;
    out.observe?.({ kind: "has", segment: segmentOf(config, slot), index, id: idOf(id) });
    append(segment.ids, id);
  }
  const counts = lengths(state);
  if (config.durable) whenSynced(state, counts, out);
  else markDurable(state, counts, out);
  if (config.mutation === "reportsBeforeSync") reportSoon(state, out);
  return true;
}

/** Records that each segment is durable up to `counts`, and schedules a report. */
export function markDurable(state: DataServerState, counts: readonly number[], out: Out): void {
  for (const [slot, count] of counts.entries()) {
    const segment = state.segments[slot]!;
    if (count <= segment.durable) continue;
    segment.durable = count;
    out.observe?.({ kind: "segmentDurable", segment: segmentOf(state.config, slot), count });
    reportSoon(state, out);
  }
}

export function replicate(
  { config, incarnation }: DataServerState,
  to: readonly Address[],
  first: number,
  ids: readonly LogRecord[],
  out: Out,
): void {
  const { slot, recordBytes } = config;
  for (const each of to) {
    out.send(each, { kind: "replicate", slot, incarnation, first, ids, bytes: ids.length * recordBytes });
  }
}

export function replicateFrom(state: DataServerState, to: Address, first: number, out: Out): void {
  const { slot, recordBytes } = state.config;
  const end = first + Math.max(1, Math.floor(REPAIR_BYTES / recordBytes));
  replicate(state, [to], first, slice(state.segments[slot]!.ids, first, end), out);
}

export function onReplicate(
  state: DataServerState,
  from: Address,
  message: Message<"replicate">,
  out: Out,
): void {
  const { slot, incarnation, first, ids } = message;
  const segment = state.segments[slot]!;
  if (incarnation < segment.incarnation) return;
  segment.incarnation = incarnation;
  const { length } = segment.ids;
  if (first > length && state.config.mutation !== "countsArrivals") {
    // Report each gap only once. Every record that arrives before the resend reveals the same gap.
    if (segment.missing === length && ids.length > 0) return;
    segment.missing = length;
    out.send(from, { kind: "gap", slot, from: length });
    return;
  }
  const fresh = ids.slice(Math.max(0, length - first));
  if (fresh.length > 0) store(state, slot, fresh, out);
}

/**
 * Requests this server's own segment from the peers that have not yet replied. Waiting for all of them costs
 * nothing, because the shard cannot order records without them.
 */
export function recover(state: DataServerState, out: Out): void {
  const { config, segments, fetchedFrom, incarnation } = state;
  const { members, slot } = config;
  const others = members.filter((each) => each !== out.self && !fetchedFrom.includes(each));
  for (const to of others)
    out.send(to, { kind: "recover", slot, incarnation, from: segments[slot]!.ids.length });
  if (others.length === 0) state.status = "serving";
}

export function onRecover(state: DataServerState, to: Address, message: Message<"recover">, out: Out): void {
  const { slot, incarnation, from } = message;
  const segment = state.segments[slot]!;
  // Ignore any delayed records from the primary's previous incarnation.
  segment.incarnation = Math.max(segment.incarnation, incarnation);
  const ids = slice(segment.ids, from);
  out.send(to, { kind: "recovered", first: from, ids, bytes: ids.length * state.config.recordBytes });
}

export function onRecovered(
  state: DataServerState,
  from: Address,
  { first, ids }: Message<"recovered">,
  out: Out,
): void {
  const { config, segments, fetchedFrom } = state;
  if (state.status !== "fetching" || fetchedFrom.includes(from)) return;
  const { length } = segments[config.slot]!.ids;
  if (ids.length > length - first && !store(state, config.slot, ids.slice(length - first), out)) return;
  fetchedFrom.push(from);
  if (fetchedFrom.length === config.members.length - 1) state.status = "serving";
}
