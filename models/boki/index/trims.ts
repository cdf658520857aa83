/**
 * An index's trim bounds: the seqnums below which a LogBook, or one of its tags, is hidden from reads
 * (docs/models/boki-recovery.md, "Trim").
 */

import type { Trim } from "../metalog/entry.ts";
import { type LogBookId, type Seqnum, TAG_ALL, type Tag } from "../protocol/identifiers.ts";

/** The trim bounds of one LogBook. */
export interface TrimBounds {
  all: Seqnum;
  byTag: Map<Tag, Seqnum>;
}

export type Trims = Map<LogBookId, TrimBounds>;

/**
 * Applies a trim. The bound is capped at `indexedEnd`, so a trim never hides records that are ordered after
 * it.
 */
export function applyTrim(trims: Trims, { logBook, tag, seqnum }: Trim, indexedEnd: Seqnum): void {
  if (!trims.has(logBook)) trims.set(logBook, { all: 0, byTag: new Map() });
  const bounds = trims.get(logBook)!;
  const bound = Math.min(seqnum, indexedEnd);
  if (tag === TAG_ALL) bounds.all = Math.max(bounds.all, bound);
  else bounds.byTag.set(tag, Math.max(bounds.byTag.get(tag) ?? 0, bound));
}

/** Returns the seqnum below which reads of this LogBook and tag find nothing. */
export function boundOf(trims: Trims, logBook: LogBookId, tag: Tag): Seqnum {
  const bounds = trims.get(logBook);
  if (bounds === undefined) return 0;
  return tag === TAG_ALL ? bounds.all : Math.max(bounds.all, bounds.byTag.get(tag) ?? 0);
}
