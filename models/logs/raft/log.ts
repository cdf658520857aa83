/**
 * One node's Raft log and persistent state. Entries are served from memory, and reloaded from disk after a
 * restart.
 */

import { damageOf } from "../../../sim/faults/damage.ts";
import type { Effects } from "../../../sim/machine.ts";
import { append, at, type List, list, shorten, slice } from "../../../sim/structures/list.ts";
import { type Bytes, SECOND } from "../../../sim/units.ts";
import type { RaftEntry, RaftSnapshot } from "./messages.ts";

export interface RaftLog {
  snapshot: RaftSnapshot;
  /** The index of `entries[0]`. Entries that are trimmed later stay in the list but are never read. */
  from: number;
  entries: List<RaftEntry>;
}

/**
 * The paper's `currentTerm` and `votedFor`, which must survive a restart so that a node votes only once per
 * term.
 */
export interface HardState {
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
const [HARD_STATE, EXTENT] = [0, 1];
const NUMBER_BYTES: Bytes = 8;
/**
 * The number of trimmed record IDs that a snapshot keeps for deduplication. A retry of an older append gets a
 * second position.
 */
const RECENT_IDS_MAX = 1_000;
/** A node crashes if a disk write fails, as real implementations do, and restarts after this delay. */
const RESTART_NANOS = SECOND;

interface Extent {
  readonly snapshot: RaftSnapshot;
  readonly last: number;
}

export const emptyLog = (): RaftLog => ({
  snapshot: { below: 0, term: 0, recentIds: [] },
  from: 0,
  entries: list(),
});

/** Initial contents of a node's disk. If they are missing at boot, the disk was lost. */
export const ON_DISK = [
  [NODE, HARD_STATE, { term: 0, votedFor: undefined } satisfies HardState],
  [NODE, EXTENT, { snapshot: emptyLog().snapshot, last: -1 } satisfies Extent],
] as const;

export const lastIndex = ({ from, entries }: RaftLog): number => from + entries.length - 1;

export function termAt({ snapshot, from, entries }: RaftLog, index: number): number {
  return index < snapshot.below ? snapshot.term : at(entries, index - from).term;
}

export const entryAt = ({ from, entries }: RaftLog, index: number): RaftEntry => at(entries, index - from);

export const entriesOf = ({ from, entries }: RaftLog, first: number, end: number): RaftEntry[] =>
  slice(entries, first - from, end - from);

export function add(
  log: RaftLog,
  added: readonly RaftEntry[],
  entryBytes: (entry: RaftEntry) => Bytes,
  disk: LogDisk,
) {
  for (const entry of added) {
    append(log.entries, entry);
    write(disk, ENTRIES, lastIndex(log), entry, entryBytes(entry));
  }
  writeExtent(log, disk);
}

/** Deletes the entry at `index` and all later ones. */
export function truncateFrom(log: RaftLog, index: number, disk: LogDisk): void {
  shorten(log.entries, index - log.from);
  writeExtent(log, disk);
}

/** Log compaction: replaces the entries below `below` with a snapshot that keeps their most recent IDs. */
export function trim(log: RaftLog, below: number, disk: LogDisk): void {
  const { snapshot } = log;
  if (below <= snapshot.below) return;
  const first = Math.max(snapshot.below, below - RECENT_IDS_MAX);
  const trimmedIds = entriesOf(log, first, below).flatMap(({ id }, i) =>
    id === undefined ? [] : [[id, first + i] as const],
  );
  log.snapshot = {
    below,
    term: termAt(log, below - 1),
    recentIds: [...snapshot.recentIds, ...trimmedIds].slice(-RECENT_IDS_MAX),
  };
  writeExtent(log, disk, snapshotBytes(log.snapshot));
}

/** Discards the whole log and restarts it from a snapshot. */
export function replace(log: RaftLog, snapshot: RaftSnapshot, disk: LogDisk): void {
  log.snapshot = snapshot;
  log.from = snapshot.below;
  log.entries = list();
  writeExtent(log, disk, snapshotBytes(snapshot));
}

export function writeHardState(hardState: HardState, disk: LogDisk): void {
  write(disk, NODE, HARD_STATE, hardState, 2 * NUMBER_BYTES);
}

/** Reads the log and the hard state after a restart. Returns undefined if any of it is lost or damaged. */
export function load(
  disk: Pick<Effects, "get">,
): { readonly log: RaftLog; readonly hardState: HardState } | undefined {
  const [hardState, extent] = [disk.get(NODE, HARD_STATE), disk.get(NODE, EXTENT)];
  if (isLost(hardState) || isLost(extent)) return undefined;
  const { snapshot, last } = extent as Extent;
  const entries = list<RaftEntry>();
  for (let index = snapshot.below; index <= last; index++) {
    const entry = disk.get(ENTRIES, index);
    if (isLost(entry)) return undefined;
    append(entries, entry as RaftEntry);
  }
  return { log: { snapshot, from: snapshot.below, entries }, hardState: hardState as HardState };
}

export const snapshotBytes = ({ recentIds }: RaftSnapshot): Bytes =>
  NUMBER_BYTES * (2 + 2 * recentIds.length);

const isLost = (value: unknown): boolean => value === undefined || damageOf(value) !== undefined;

/**
 * Persists the log's bounds. Call it after writing new entries, or a restart could find entries missing.
 * After a truncation, call it before overwriting the deleted entries.
 */
function writeExtent(log: RaftLog, disk: LogDisk, bytes = NUMBER_BYTES): void {
  write(disk, NODE, EXTENT, { snapshot: log.snapshot, last: lastIndex(log) } satisfies Extent, bytes);
}

function write(disk: LogDisk, table: string, key: number, value: unknown, bytes: Bytes): void {
  if (disk !== undefined && !disk.put(table, key, value, bytes)) disk.crash(RESTART_NANOS);
}
