/**
 * Cuts, which define Scalog's total order.
 *
 * Each storage server appends the records that it receives from clients to its own log segment. A cut lists
 * how many records of each segment are ordered. The records between two consecutive cuts are ordered by
 * segment and then by index, so the sequence of cuts determines the position of every record.
 */

import { firstWhere } from "../../../sim/structures/binary-search.ts";
import { at, type List, last } from "../../../sim/structures/list.ts";
import type { Bytes } from "../../../sim/units.ts";

export interface Cut {
  /** Cuts are numbered consecutively from 0. */
  readonly number: number;
  /** The cut assigns the positions from `start` up to, but not including, `end`. */
  readonly start: number;
  readonly end: number;
  /** For each segment, the total number of records ordered so far. */
  readonly counts: readonly number[];
  /** The shards that this cut or an earlier one has finalized. */
  readonly finalized: readonly number[];
  /** Positions below this one are trimmed. */
  readonly trimmedBelow: number;
  readonly bytes: Bytes;
}

/** A record's segment and its index in that segment. */
export interface RecordLocation {
  readonly segment: number;
  readonly index: number;
}

const SEGMENT_BYTES: Bytes = 12;

export function cutAfter(
  before: Cut | undefined,
  counts: readonly number[],
  finalized: readonly number[],
  trimmedBelow = trimmedIn(before),
): Cut {
  const start = before?.end ?? 0;
  const added = counts.reduce((sum, count, segment) => sum + count - (before?.counts[segment] ?? 0), 0);
  const number = (before?.number ?? -1) + 1;
  const bytes = SEGMENT_BYTES * counts.length;
  return { number, start, end: start + added, counts, finalized, trimmedBelow, bytes };
}

export const orderedIn = (cut: Cut | undefined, segment: number): number => cut?.counts[segment] ?? 0;

export const trimmedIn = (cut: Cut | undefined): number => cut?.trimmedBelow ?? 0;

/** Returns the location of the record at `position`, or undefined if no cut covers that position yet. */
export function locationOf(cuts: List<Cut>, position: number): RecordLocation | undefined {
  if (position >= (last(cuts)?.end ?? 0)) return undefined;
  const number = findFirstCut(cuts, (cut) => cut.end > position);
  const cut = at(cuts, number);
  const before = number === 0 ? undefined : at(cuts, number - 1);
  let left = position - cut.start;
  for (let segment = 0; ; segment++) {
    const from = orderedIn(before, segment);
    const added = cut.counts[segment]! - from;
    if (left < added) return { segment, index: from + left };
    left -= added;
  }
}

/** Returns a record's position, or undefined if no cut has ordered it yet. */
export function positionAt(cuts: List<Cut>, { segment, index }: RecordLocation): number | undefined {
  if (index >= orderedIn(last(cuts), segment)) return undefined;
  const number = findFirstCut(cuts, ({ counts }) => counts[segment]! > index);
  return positionOffset(at(cuts, number), number === 0 ? undefined : at(cuts, number - 1), segment) + index;
}

/** Returns the offset that turns an index in `segment` into a position, for the records that `cut` orders. */
export function positionOffset(cut: Cut, before: Cut | undefined, segment: number): number {
  let position = cut.start - orderedIn(before, segment);
  for (let other = 0; other < segment; other++) position += cut.counts[other]! - orderedIn(before, other);
  return position;
}

/**
 * Binary search: returns the index of the first cut for which `has` is true. `has` must be false for all
 * earlier cuts and true for all later ones.
 */
function findFirstCut(cuts: List<Cut>, has: (cut: Cut) => boolean): number {
  return firstWhere(0, cuts.length - 1, (i) => has(at(cuts, i)));
}
