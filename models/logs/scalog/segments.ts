/**
 * A storage server's log segments: its own, for which it is the primary, and a backup of each peer's.
 *
 * Replication is FIFO. A backup is always a prefix of the primary's segment, so a count describes it fully. A
 * backup that detects a gap asks the primary to resend from there.
 */

import { damageOf } from "../../../sim/faults/damage.ts";
import type { Address, Effects } from "../../../sim/machine.ts";
import { append, list, slice } from "../../../sim/structures/list.ts";
import type { Bytes } from "../../../sim/units.ts";
import { whenSynced } from "../group-commit.ts";
import { idOf, type LogRecord } from "../records.ts";
import type { Message } from "./messages.ts";
import {
  lengths,
  type Out,
  reportSoon,
  type Segment,
  type StorageConfig,
  type StorageState,
  segmentOf,
} from "./server.ts";

const SERVER = "server";
/** Initial contents of a server's disk. If they are missing at boot, the disk was lost. */
export const ON_DISK = [[SERVER, 0, true]] as const;
const tableOf = (place: number): string => `segment ${place}`;
/** The most that a primary resends at a time to close a backup's gap. */
const REPAIR_BYTES: Bytes = 1 << 20;

/**
 * Returns the segments that a server boots with, or undefined if it has lost records that it had reported.
 */
export function load(
  config: StorageConfig,
  isNew: boolean,
  disk: Pick<Effects, "get">,
): Segment[] | undefined {
  if (isNew) return config.members.map(emptySegment);
  if (!config.durable || disk.get(SERVER, 0) !== true) return undefined;
  const segments = config.members.map((_, place) => loadSegment(place, disk));
  return segments.includes(undefined) ? undefined : (segments as Segment[]);
}

function loadSegment(place: number, disk: Pick<Effects, "get">): Segment | undefined {
  const ids = list<LogRecord>();
  for (let id = disk.get(tableOf(place), 0); id !== undefined; id = disk.get(tableOf(place), ids.length)) {
    if (damageOf(id) !== undefined) return undefined;
    append(ids, id as LogRecord);
  }
  return { ...emptySegment(), ids };
}

const emptySegment = (): Segment => ({ ids: list(), durable: 0, missing: -1, life: 0 });

/** Appends records to a segment. Returns false if a disk write failed. */
export function store(state: StorageState, place: number, ids: readonly LogRecord[], out: Out): boolean {
  const { config, segments } = state;
  const segment = segments[place]!;
  for (const id of ids) {
    if (config.durable && !out.put(tableOf(place), segment.ids.length, id, config.recordBytes)) return false;
    const index = segment.ids.length;
    out.observe?.({ kind: "has", segment: segmentOf(config, place), index, id: idOf(id) });
    append(segment.ids, id);
  }
  const counts = lengths(state);
  if (config.durable) whenSynced(state, counts, out);
  else settle(state, counts, out);
  if (config.mutation === "reportsBeforeSync") reportSoon(state, out);
  return true;
}

/** Records that each segment is durable up to `counts`, and schedules a report. */
export function settle(state: StorageState, counts: readonly number[], out: Out): void {
  for (const [place, count] of counts.entries()) {
    const segment = state.segments[place]!;
    if (count <= segment.durable) continue;
    segment.durable = count;
    out.observe?.({ kind: "kept", segment: segmentOf(state.config, place), count });
    reportSoon(state, out);
  }
}

export function replicate(
  { config, life }: StorageState,
  to: readonly Address[],
  first: number,
  ids: readonly LogRecord[],
  out: Out,
): void {
  const { place, recordBytes } = config;
  for (const each of to) {
    out.send(each, { kind: "replicate", place, life, first, ids, bytes: ids.length * recordBytes });
  }
}

export function replicateFrom(state: StorageState, to: Address, first: number, out: Out): void {
  const { place, recordBytes } = state.config;
  const end = first + Math.max(1, Math.floor(REPAIR_BYTES / recordBytes));
  replicate(state, [to], first, slice(state.segments[place]!.ids, first, end), out);
}

export function copy(state: StorageState, from: Address, message: Message<"replicate">, out: Out): void {
  const { place, life, first, ids } = message;
  const segment = state.segments[place]!;
  if (life < segment.life) return;
  segment.life = life;
  const { length } = segment.ids;
  if (first > length && state.config.mutation !== "countsArrivals") {
    // Report each gap only once. Every record that arrives before the resend reveals the same gap.
    if (segment.missing === length && ids.length > 0) return;
    segment.missing = length;
    out.send(from, { kind: "lacks", place, from: length });
    return;
  }
  const fresh = ids.slice(Math.max(0, length - first));
  if (fresh.length > 0) store(state, place, fresh, out);
}

/**
 * Requests this server's own segment from the peers that have not yet replied. Waiting for all of them costs
 * nothing, because the shard cannot order records without them.
 */
export function recover(state: StorageState, out: Out): void {
  const { config, segments, asked, life } = state;
  const { members, place } = config;
  const others = members.filter((each) => each !== out.self && !asked.includes(each));
  for (const to of others) out.send(to, { kind: "recover", place, life, from: segments[place]!.ids.length });
  if (others.length === 0) state.status = "serving";
}

export function giveBack(state: StorageState, to: Address, message: Message<"recover">, out: Out): void {
  const { place, life, from } = message;
  const segment = state.segments[place]!;
  // Ignore any delayed records from the primary's previous incarnation.
  segment.life = Math.max(segment.life, life);
  const ids = slice(segment.ids, from);
  out.send(to, { kind: "rest", first: from, ids, bytes: ids.length * state.config.recordBytes });
}

export function takeBack(
  state: StorageState,
  from: Address,
  { first, ids }: Message<"rest">,
  out: Out,
): void {
  const { config, segments, asked } = state;
  if (state.status !== "asking" || asked.includes(from)) return;
  const { length } = segments[config.place]!.ids;
  if (ids.length > length - first && !store(state, config.place, ids.slice(length - first), out)) return;
  asked.push(from);
  if (asked.length === config.members.length - 1) state.status = "serving";
}
