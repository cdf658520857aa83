/**
 * The rules that Boki's LogBooks guarantee to function code. Boki's invariants H1 to H3, O3 and T1 apply them
 * during a run (models/boki/invariants/session-checks.ts), and checker.ts applies them to a recorded history.
 *
 * The rules follow from two facts. First, seqnums give each LogBook a total order that agrees with real time.
 * Second, a read reflects a prefix of that order, at least as long as any that its call, its callers or its
 * completed nested calls have seen. The newest record that any of those calls has seen identifies that
 * prefix. A read must therefore not skip a known record that precedes its result, or one that lies within the
 * prefix that its call has seen.
 *
 * If an operation's outcome is unknown, an append may still appear in the log, and a trim may explain missing
 * records.
 *
 * Seqnums, tags, LogBooks and appends are all identified by numbers. The caller reports events in the order of
 * real time, tracks what each call has seen, and puts findings into words.
 */

import { firstWhere } from "../../sim/structures/binary-search.ts";

/** The tag that matches every record of a LogBook. */
export const ANY_TAG = 0;
const NOTHING = -1;

/** The part of a LogBook that a call has seen. It is immutable, so that calls can share it. */
export interface Seen {
  readonly newest: number;
  /** By tag, the bound below which the call knows that records are trimmed. */
  readonly trimBounds: ReadonlyMap<number, number>;
}

export const NOTHING_SEEN: Seen = { newest: NOTHING, trimBounds: new Map() };

/** A read that returned a record or nothing. */
export interface Read {
  readonly logBook: number;
  readonly direction: "next" | "prev" | "exact";
  readonly tag: number;
  /** The seqnum at which the read starts. */
  readonly asked: number;
  readonly found: FoundRecord | undefined;
}

export interface FoundRecord {
  readonly seqnum: number;
  /** The append whose data the record holds. */
  readonly append: number;
  readonly tags: readonly number[];
}

/** A broken rule, with the invariant that it belongs to. */
export type BrokenRule =
  /** The record of the append `other` has this seqnum. */
  | { readonly rule: "H1"; readonly kind: "seqnumTaken"; readonly other: number }
  /** The record was seen at another seqnum. */
  | { readonly rule: "H1"; readonly kind: "secondSeqnum"; readonly earlier: number }
  | { readonly rule: "H1"; readonly kind: "neverAppended" }
  | { readonly rule: "H1"; readonly kind: "wrongLogBook"; readonly logBook: number }
  | { readonly rule: "H1"; readonly kind: "wrongTags"; readonly tags: readonly number[] }
  | { readonly rule: "H1"; readonly kind: "discarded" }
  /** The record at `floor` was seen before the append began, but is not older than its record. */
  | { readonly rule: "O3"; readonly kind: "outOfOrder"; readonly floor: number; readonly logBook: number }
  | { readonly rule: "H3"; readonly kind: "wrongSide" | "lacksTag" }
  | { readonly rule: "T1"; readonly kind: "trimmed"; readonly bound: number };

/** A record that a read should have returned. The rule is H2 if the record is in the prefix that the call had seen. */
export interface Skipped {
  readonly rule: "H2" | "H3";
  readonly seqnum: number;
}

interface Append {
  readonly logBook: number;
  readonly tags: readonly number[];
  /** The newest record of the LogBook that any call had seen when the append began. */
  readonly floor: number;
  /** The record's seqnum, once any call has seen it. */
  seqnum: number;
  discarded: boolean;
  /** Whether several appends have this id, so that a record cannot be attributed to one of them. */
  ambiguous: boolean;
}

/** Everything that is known of one LogBook. */
interface Book {
  /** The newest record that any call has seen. */
  newest: number;
  /** The seqnums of the known records by tag, in ascending order. `ANY_TAG` lists all of them. */
  readonly known: Map<number, number[]>;
  /** By tag, the highest bound of any trim that has begun. Records below it may be missing. */
  readonly possibleTrimBounds: Map<number, number>;
}

const NO_FINDINGS: readonly BrokenRule[] = [];

/** Checks the operations of one run or one history. */
export class LogBookRules {
  private readonly appends = new Map<number, Append>();
  private readonly appendAt = new Map<number, number>();
  private readonly books = new Map<number, Book>();

  /**
   * Registers a record that no read may skip. A caller that knows the whole history registers every record in
   * advance, because a read can skip a record whose append returns only later.
   */
  addRecord(logBook: number, seqnum: number, tags: readonly number[]): void {
    const { known } = this.bookOf(logBook);
    insert(known.get(ANY_TAG)!, seqnum);
    for (const tag of tags) {
      const tagged = known.get(tag);
      if (tagged === undefined) known.set(tag, [seqnum]);
      else insert(tagged, seqnum);
    }
  }

  /** `before` is needed only if the call may have seen a record that has not been reported yet. */
  appendBegun(id: number, logBook: number, tags: readonly number[], before: Seen = NOTHING_SEEN): void {
    const known = this.appends.get(id);
    if (known !== undefined) {
      known.ambiguous = true;
      return;
    }
    const floor = Math.max(this.bookOf(logBook).newest, before.newest);
    this.appends.set(id, { logBook, tags, floor, seqnum: NOTHING, discarded: false, ambiguous: false });
  }

  hasBegun(id: number): boolean {
    return this.appends.has(id);
  }

  /** Records that an append certainly failed. Returns the seqnum of its record if a call has seen one. */
  appendDiscarded(id: number): number | undefined {
    const append = this.appends.get(id)!;
    append.discarded = true;
    return append.seqnum === NOTHING || append.ambiguous ? undefined : append.seqnum;
  }

  /** Records that a call has seen the record of an append at `seqnum`, and checks that against the past. */
  recordSeen(id: number, seqnum: number): BrokenRule | undefined {
    const append = this.appends.get(id)!;
    const { logBook, tags, floor, ambiguous } = append;
    const other = this.appendAt.get(seqnum);
    if (other === id && (append.seqnum === seqnum || ambiguous)) return undefined;
    if (other !== undefined && other !== id) return { rule: "H1", kind: "seqnumTaken", other };
    if (append.seqnum !== NOTHING && !ambiguous)
      return { rule: "H1", kind: "secondSeqnum", earlier: append.seqnum };
    append.seqnum = seqnum;
    this.appendAt.set(seqnum, id);
    const book = this.bookOf(logBook);
    if (seqnum > book.newest) book.newest = seqnum;
    this.addRecord(logBook, seqnum, tags);
    return seqnum <= floor && !ambiguous ? { rule: "O3", kind: "outOfOrder", floor, logBook } : undefined;
  }

  trimBegun(logBook: number, tag: number, bound: number): void {
    const { possibleTrimBounds } = this.bookOf(logBook);
    possibleTrimBounds.set(tag, Math.max(possibleTrimBounds.get(tag) ?? 0, bound));
  }

  mayBeTrimmed(logBook: number): boolean {
    return this.bookOf(logBook).possibleTrimBounds.size > 0;
  }

  /**
   * Checks the record that a read returned against its append and against the read's parameters. `before` is
   * what the call had seen when the read began.
   */
  checkRecord({ logBook, direction, tag, asked, found }: Read, before: Seen): readonly BrokenRule[] {
    if (found === undefined) return NO_FINDINGS;
    const { seqnum, tags } = found;
    const findings: BrokenRule[] = [];
    const origin = this.checkOrigin(logBook, found);
    if (origin !== undefined) findings.push(origin);
    if ((direction !== "prev" && seqnum < asked) || (direction !== "next" && seqnum > asked))
      findings.push({ rule: "H3", kind: "wrongSide" });
    if (tag !== ANY_TAG && !tags.includes(tag)) findings.push({ rule: "H3", kind: "lacksTag" });
    const bound = boundOf(before.trimBounds, tag);
    if (seqnum < bound) findings.push({ rule: "T1", kind: "trimmed", bound });
    return findings;
  }

  /** Returns a known record that the read skipped although no trim covers it. */
  skippedBy({ logBook, direction, tag, asked, found }: Read, { newest }: Seen): Skipped | undefined {
    const book = this.bookOf(logBook);
    const known = book.known.get(tag);
    if (known === undefined) return undefined;
    const gone = boundOf(book.possibleTrimBounds, tag);
    if (direction === "next") {
      const first = known[lowerBound(known, Math.max(asked, gone))];
      // A result reflects all records before it, so a skipped record counts even if this call has not seen
      // it.
      if (first === undefined || first >= (found?.seqnum ?? newest + 1)) return undefined;
      return { rule: first <= newest ? "H2" : "H3", seqnum: first };
    }
    const last = known[lowerBound(known, Math.min(asked, newest) + 1) - 1];
    if (last === undefined || last < gone || last <= (found?.seqnum ?? NOTHING)) return undefined;
    return direction === "prev" || last === asked ? { rule: "H2", seqnum: last } : undefined;
  }

  private checkOrigin(logBook: number, { seqnum, append: id, tags }: FoundRecord): BrokenRule | undefined {
    const append = this.appends.get(id);
    if (append === undefined) return { rule: "H1", kind: "neverAppended" };
    if (append.logBook !== logBook) return { rule: "H1", kind: "wrongLogBook", logBook: append.logBook };
    if (!append.ambiguous && !sameTags(append.tags, tags))
      return { rule: "H1", kind: "wrongTags", tags: append.tags };
    if (append.discarded && !append.ambiguous) return { rule: "H1", kind: "discarded" };
    return this.recordSeen(id, seqnum);
  }

  private bookOf(logBook: number): Book {
    let book = this.books.get(logBook);
    if (book === undefined) {
      book = { newest: NOTHING, known: new Map([[ANY_TAG, []]]), possibleTrimBounds: new Map() };
      this.books.set(logBook, book);
    }
    return book;
  }
}

/** Returns the part of the log that a record at `seqnum` shows to the call that appends or reads it. */
export const seenWithRecord = (seqnum: number): Seen => ({
  newest: seqnum,
  trimBounds: NOTHING_SEEN.trimBounds,
});

/**
 * Returns what a call knows after its trim succeeded. Records appended concurrently may be ordered after the
 * trim, so only those that the call had seen `before` it are certainly trimmed.
 */
export const seenWithTrim = ({ newest }: Seen, tag: number, bound: number): Seen => ({
  newest,
  trimBounds: new Map([[tag, Math.min(bound, newest + 1)]]),
});

export function mergeSeen(one: Seen, other: Seen): Seen {
  const newest = Math.max(one.newest, other.newest);
  if (other.trimBounds.size === 0 || other.trimBounds === one.trimBounds)
    return newest === one.newest ? one : { newest, trimBounds: one.trimBounds };
  const trimBounds = new Map(one.trimBounds);
  for (const [tag, bound] of other.trimBounds) trimBounds.set(tag, Math.max(trimBounds.get(tag) ?? 0, bound));
  return { newest, trimBounds };
}

/** Returns the trim bound for reads of a tag: the higher of the LogBook's bound and the tag's bound. */
function boundOf(bounds: ReadonlyMap<number, number>, tag: number): number {
  return Math.max(bounds.get(ANY_TAG) ?? 0, bounds.get(tag) ?? 0);
}

/** Inserts into a sorted list, unless it has the seqnum. Most records are seen in order. */
function insert(list: number[], seqnum: number): void {
  if (list.length === 0 || list[list.length - 1]! < seqnum) {
    list.push(seqnum);
    return;
  }
  const at = lowerBound(list, seqnum);
  if (list[at] !== seqnum) list.splice(at, 0, seqnum);
}

/** Returns the index of the first element that is at least `bound` (binary search). */
function lowerBound(list: readonly number[], bound: number): number {
  return firstWhere(0, list.length, (i) => list[i]! >= bound);
}

/** Compares tags as sets, because a function may repeat a tag. */
function sameTags(asked: readonly number[], found: readonly number[]): boolean {
  return asked.every((tag) => found.includes(tag)) && found.every((tag) => asked.includes(tag));
}
