/**
 * Metalog entries, which the primary sequencer creates and all other roles apply (docs/models/boki.md, "The
 * metalog").
 *
 * A cut states how many further records of each shard are ordered. Within a cut, records are ordered by their
 * shard's position in the view's engine list, and then by localid. A few numbers therefore order any number
 * of records, and every node derives the same seqnums without coordination.
 */

import {
  join,
  type LogBookId,
  type LogspaceId,
  type NodeId,
  type Seqnum,
  type Tag,
} from "../protocol/identifiers.ts";

/**
 * A progress vector: one value per shard, by position in the engine list. It is stored in chunks, so that an
 * updated copy shares the unchanged ones. Read it with `vectorAt`.
 */
export type ShardVector = readonly (readonly number[])[];

export interface CutEntry {
  readonly kind: "newLogs";
  readonly logspace: LogspaceId;
  /** The entry's position in the metalog, starting at 0. */
  readonly position: number;
  /** The seqnum position of the first record that the entry orders. */
  readonly startSeqnum: number;
  /**
   * The number of each shard's records that earlier entries ordered. This lets lite appliers skip entries.
   */
  readonly starts: ShardVector;
  /** The shards that have new records, in ascending order. */
  readonly shards: readonly number[];
  /** The number of new records of each shard in `shards`. */
  readonly deltas: readonly number[];
  /** The seqnum position of the first new record of each shard in `shards`. */
  readonly firsts: readonly number[];
  /** The sum of the deltas. It is positive unless the entry is a trim. */
  readonly total: number;
  /**
   * The number of shards in the view. It determines the size on the wire, because the real entry carries
   * every start and delta.
   */
  readonly shardCount: number;
  /** Set if the entry is a trim, which orders no records. */
  readonly trim: Trim | undefined;
}

/**
 * Trims a LogBook below `seqnum`. Tag 0 trims all records; any other tag hides them only from reads of that
 * tag.
 */
export interface Trim {
  readonly engine: NodeId;
  readonly op: number;
  readonly logBook: LogBookId;
  readonly tag: Tag;
  readonly seqnum: Seqnum;
}

export type MetalogEntry = CutEntry;

/** Returns the seqnum below which a trim entry removes records. It never removes those ordered after it. */
export function trimBoundOf({ trim, logspace, startSeqnum }: MetalogEntry): Seqnum {
  return Math.min(trim!.seqnum, join(logspace, startSeqnum));
}

const CHUNK_BITS = 6;
const CHUNK = 1 << CHUNK_BITS;

export function vectorOfZeros(length: number): ShardVector {
  const zeros: readonly number[] = new Array<number>(Math.min(length, CHUNK)).fill(0);
  return Array.from({ length: Math.ceil(length / CHUNK) }, () => zeros);
}

export function vectorAt(vector: ShardVector, shard: number): number {
  return vector[shard >> CHUNK_BITS]![shard & (CHUNK - 1)]!;
}

/** Returns the vector with `deltas` added at `shards`. Only the affected chunks are copied. */
export function vectorPlus(
  vector: ShardVector,
  shards: readonly number[],
  deltas: readonly number[],
): ShardVector {
  const next = [...vector];
  let copied = -1;
  shards.forEach((shard, i) => {
    const chunk = shard >> CHUNK_BITS;
    if (chunk !== copied) {
      next[chunk] = [...next[chunk]!];
      copied = chunk;
    }
    (next[chunk] as number[])[shard & (CHUNK - 1)]! += deltas[i]!;
  });
  return next;
}

/** Returns the index of a shard in `entry.shards`, or -1 (binary search). */
export function indexInEntry(entry: CutEntry, shard: number): number {
  const { shards } = entry;
  let low = 0;
  let high = shards.length;
  // Every node runs this for every cut, and `firstWhere` takes at least twice as long.
  while (low < high) {
    const middle = (low + high) >> 1;
    if (shards[middle]! < shard) low = middle + 1;
    else high = middle;
  }
  return shards[low] === shard ? low : -1;
}

/**
 * Builds the entry that orders the next `deltas[i]` records of each `shards[i]`. `shards` must be ascending.
 */
export function cutEntry(
  logspace: LogspaceId,
  position: number,
  startSeqnum: number,
  starts: ShardVector,
  shards: readonly number[],
  deltas: readonly number[],
  shardCount: number,
): CutEntry {
  const firsts: number[] = [];
  let running = startSeqnum;
  for (const delta of deltas) {
    firsts.push(running);
    running += delta;
  }
  const total = running - startSeqnum;
  return {
    kind: "newLogs",
    logspace,
    position,
    startSeqnum,
    starts,
    shards,
    deltas,
    firsts,
    total,
    shardCount,
    trim: undefined,
  };
}

/**
 * Returns an entry's size on the wire: a fixed part, plus a 4-byte start and a 1-byte delta (varints) per
 * shard. This follows the released code's serialization (docs/models/boki.md, "Sizes").
 */
export function entryBytes(entry: MetalogEntry): number {
  return 20 + 5 * entry.shardCount;
}
