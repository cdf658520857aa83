/**
 * One node's Raft log and persistent state. Entries are served from memory, and reloaded from disk after a
 * restart.
 */

import { damageOf } from "../../../sim/faults/damage.ts";
import type { Effects } from "../../../sim/machine.ts";
import { append, at, type List, list, shorten, slice } from "../../../sim/structures/list.ts";
import { type Bytes, SECOND } from "../../../sim/units.ts";
import type { Base, Entry } from "./messages.ts";

export interface Log {
  base: Base;
  /** The index of `entries[0]`. Entries that are trimmed later stay in the list but are never read. */
  from: number;
  entries: List<Entry>;
}

/**
 * The paper's `currentTerm` and `votedFor`, which must survive a restart so that a node votes only once per
 * term.
 */
export interface Ballot {
  readonly term: number;
  readonly votedFor: number | undefined;
}

/** The node's disk, or undefined if `durable` is off. */
export type LogDisk = Pick<Effects, "put" | "get" | "crash"> | undefined;

const ENTRIES = "entries";
/**
 * The disk table for the node's metadata. Related fields share one key, so that a power loss cannot tear them
 * apart.
 */
const NODE = "node";
const [BALLOT, EXTENT] = [0, 1];
const NUMBER_BYTES: Bytes = 8;
/**
 * The number of trimmed record IDs that a snapshot keeps for deduplication. A retry of an older append gets a
 * second position.
 */
const TAKEN_MAX = 1_000;
/** A node crashes if a disk write fails, as real implementations do, and restarts after this delay. */
const RESTART_NANOS = SECOND;

interface Extent {
  readonly base: Base;
  readonly last: number;
}

export const emptyLog = (): Log => ({ base: { below: 0, term: 0, taken: [] }, from: 0, entries: list() });

/** Initial contents of a node's disk. If they are missing at boot, the disk was lost. */
export const ON_DISK = [
  [NODE, BALLOT, { term: 0, votedFor: undefined } satisfies Ballot],
  [NODE, EXTENT, { base: emptyLog().base, last: -1 } satisfies Extent],
] as const;

export const lastOf = ({ from, entries }: Log): number => from + entries.length - 1;

export function termAt({ base, from, entries }: Log, index: number): number {
  return index < base.below ? base.term : at(entries, index - from).term;
}

export const entryAt = ({ from, entries }: Log, index: number): Entry => at(entries, index - from);

export const entriesOf = ({ from, entries }: Log, first: number, end: number): Entry[] =>
  slice(entries, first - from, end - from);

export function add(log: Log, added: readonly Entry[], entryBytes: (entry: Entry) => Bytes, disk: LogDisk) {
  for (const entry of added) {
    append(log.entries, entry);
    write(disk, ENTRIES, lastOf(log), entry, entryBytes(entry));
  }
  writeExtent(log, disk);
}

/** Deletes the entry at `index` and all later ones. */
export function dropFrom(log: Log, index: number, disk: LogDisk): void {
  shorten(log.entries, index - log.from);
  writeExtent(log, disk);
}

/** Log compaction: replaces the entries below `below` with a snapshot that keeps their most recent IDs. */
export function trim(log: Log, below: number, disk: LogDisk): void {
  const { base } = log;
  if (below <= base.below) return;
  const first = Math.max(base.below, below - TAKEN_MAX);
  const taken = entriesOf(log, first, below).flatMap(({ id }, i) =>
    id === undefined ? [] : [[id, first + i] as const],
  );
  log.base = { below, term: termAt(log, below - 1), taken: [...base.taken, ...taken].slice(-TAKEN_MAX) };
  writeExtent(log, disk, snapshotBytes(log.base));
}

/** Discards the whole log and restarts it from a snapshot. */
export function replace(log: Log, base: Base, disk: LogDisk): void {
  log.base = base;
  log.from = base.below;
  log.entries = list();
  writeExtent(log, disk, snapshotBytes(base));
}

export function writeBallot(ballot: Ballot, disk: LogDisk): void {
  write(disk, NODE, BALLOT, ballot, 2 * NUMBER_BYTES);
}

/** Reads the log and the hard state after a restart. Returns undefined if any of it is lost or damaged. */
export function load(disk: Pick<Effects, "get">): { readonly log: Log; readonly ballot: Ballot } | undefined {
  const [ballot, extent] = [disk.get(NODE, BALLOT), disk.get(NODE, EXTENT)];
  if (isLost(ballot) || isLost(extent)) return undefined;
  const { base, last } = extent as Extent;
  const entries = list<Entry>();
  for (let index = base.below; index <= last; index++) {
    const entry = disk.get(ENTRIES, index);
    if (isLost(entry)) return undefined;
    append(entries, entry as Entry);
  }
  return { log: { base, from: base.below, entries }, ballot: ballot as Ballot };
}

export const snapshotBytes = ({ taken }: Base): Bytes => NUMBER_BYTES * (2 + 2 * taken.length);

const isLost = (value: unknown): boolean => value === undefined || damageOf(value) !== undefined;

/**
 * Persists the log's bounds. Call it after writing new entries, or a restart could find entries missing.
 * After a truncation, call it before overwriting the deleted entries.
 */
function writeExtent(log: Log, disk: LogDisk, bytes = NUMBER_BYTES): void {
  write(disk, NODE, EXTENT, { base: log.base, last: lastOf(log) } satisfies Extent, bytes);
}

function write(disk: LogDisk, table: string, key: number, value: unknown, bytes: Bytes): void {
  if (disk !== undefined && !disk.put(table, key, value, bytes)) disk.crash(RESTART_NANOS);
}
