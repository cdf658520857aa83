/**
 * The reference model: the correct contents of the log, against which the checkers compare every node. It is
 * derived from the appends that engines issue, the cuts that primaries make and the final positions that the
 * controller publishes. It implements the paper's rules independently of the roles' code.
 *
 * A record is added when an engine issues it, and gets its position when the primary makes the cut that
 * orders it (by shard in engine-list order, then by localid). When a view is finalized, everything at or
 * after a log's final position is rolled back. For each physical log, the model keeps the records by
 * position, the end of each metalog entry, and the positions of each LogBook and tag. A LogBook is the
 * concatenation of its physical logs across views, so the model can answer any read at any metalog progress.
 *
 * The model keeps every record of the run, so it stores only a pointer and a few numbers for each.
 */

import { firstWhere } from "../../../sim/structures/binary-search.ts";
import { append, at, type IntList, intList, lowerBound } from "../../../sim/structures/int-list.ts";
import { type CutEntry, type Trim, vectorAt } from "../metalog/entry.ts";
import {
  highOf,
  join,
  type LogBookId,
  type LogspaceId,
  type MetalogProgress,
  type NodeId,
  positionOf,
  type Seqnum,
  TAG_ALL,
  type Tag,
  type ViewId,
  viewOf,
  viewOfJoined,
} from "../protocol/identifiers.ts";
import type { FinalLog, LogRecord, ReadDirection } from "../protocol/messages.ts";
import { logspaceOfLogBook, type View } from "../protocol/view.ts";

/** A record that has been issued but not yet ordered. */
export interface Issued {
  readonly record: LogRecord;
  /** The record's index in the order in which its shard's records were issued. */
  readonly number: number;
  /** The highest seqnum acknowledged in the record's LogBook when it was issued, or -1. */
  readonly floor: Seqnum;
}

export interface ShardReference {
  readonly engine: NodeId;
  readonly unordered: Map<number, Issued>;
  /** Each record's position in the log, by the counter in its localid. */
  readonly positions: (number | undefined)[];
  issued: number;
  /** The number of records that cuts have ordered. `lastNumber` is the issue number of the latest one. */
  ordered: number;
  lastNumber: number;
}

export interface BookReference {
  readonly all: IntList;
  readonly byTag: Map<Tag, IntList>;
}

export interface LogReference {
  readonly logspace: LogspaceId;
  readonly shards: Map<NodeId, ShardReference>;
  readonly books: Map<LogBookId, BookReference>;
  /** The records by position. An element is undefined if a cut ordered a record that was never issued. */
  readonly records: (LogRecord | undefined)[];
  /** By position: 1 if the record's append has been acknowledged. */
  readonly acknowledged: number[];
  /** For each metalog entry, the position after its last record. */
  readonly ends: number[];
  /** The final metalog position, once the view is finalized. */
  final: number | undefined;
}

/** A trim of a LogBook or of one of its tags. */
export interface TrimReference {
  /** The progress after the trim's entry. A read at or beyond it returns nothing below `bound`. */
  readonly progress: MetalogProgress;
  readonly tag: Tag;
  readonly bound: Seqnum;
}

export interface Reference {
  readonly logs: Map<LogspaceId, LogReference>;
  readonly views: ReadonlyMap<ViewId, View>;
  /** Returns the newest view that any node has installed. */
  view(): View | undefined;
  learnView(view: View): void;
  log(logspace: LogspaceId): LogReference;
  shard(log: LogReference, engine: NodeId): ShardReference;
  recordAt(seqnum: Seqnum): LogRecord | undefined;
  issue(logspace: LogspaceId, record: LogRecord): Issued;
  /** Applies an entry, and calls `each` for every record that it orders, in order. */
  order(entry: CutEntry, view: View, each: EachOrdered): void;
  /**
   * Finalizes a log: rolls back the entries from the final position on, and calls `each` for every record
   * that they ordered.
   */
  end(final: FinalLog, each: (record: LogRecord) => void): void;
  /** Returns the highest seqnum acknowledged in a LogBook, or -1. */
  acknowledgedIn(logBook: LogBookId): Seqnum;
  acknowledge(seqnum: Seqnum): void;
  trims(logBook: LogBookId): readonly TrimReference[];
}

/**
 * A callback for an ordered record. `issued` is undefined if no engine issued it. `before` is its earlier
 * position, if it was already ordered.
 */
export type EachOrdered = (
  log: LogReference,
  shard: ShardReference,
  counter: number,
  position: number,
  issued: Issued | undefined,
  before: number | undefined,
) => void;

const NO_TRIMS: readonly TrimReference[] = [];

export function createReference(): Reference {
  const logs = new Map<LogspaceId, LogReference>();
  const views = new Map<ViewId, View>();
  const acknowledged = new Map<LogBookId, Seqnum>();
  const trims = new Map<LogBookId, TrimReference[]>();
  let newest: View | undefined;

  function log(logspace: LogspaceId): LogReference {
    let known = logs.get(logspace);
    if (known === undefined) {
      known = {
        logspace,
        shards: new Map(),
        books: new Map(),
        records: [],
        acknowledged: [],
        ends: [],
        final: undefined,
      };
      logs.set(logspace, known);
    }
    return known;
  }

  function shard(of: LogReference, engine: NodeId): ShardReference {
    let known = of.shards.get(engine);
    if (known === undefined) {
      known = { engine, unordered: new Map(), positions: [], issued: 0, ordered: 0, lastNumber: -1 };
      of.shards.set(engine, known);
    }
    return known;
  }

  function book(of: LogReference, logBook: LogBookId): BookReference {
    let known = of.books.get(logBook);
    if (known === undefined) {
      known = { all: intList(), byTag: new Map() };
      of.books.set(logBook, known);
    }
    return known;
  }

  function index(of: LogReference, record: LogRecord, position: number): void {
    const { all, byTag } = book(of, record.logBook);
    append(all, position);
    for (const tag of record.tags) {
      let positions = byTag.get(tag);
      if (positions === undefined) {
        positions = intList();
        byTag.set(tag, positions);
      }
      append(positions, position);
    }
  }

  /** Rolls back the newest record of a log. */
  function rollBack(of: LogReference, each: (record: LogRecord) => void): void {
    const position = of.records.length - 1;
    const record = of.records.pop();
    of.acknowledged.pop();
    if (record === undefined) return;
    const { all, byTag } = book(of, record.logBook);
    all.length--;
    for (const tag of record.tags) byTag.get(tag)!.length--;
    const from = shard(of, highOf(record.localid));
    const counter = positionOf(record.localid);
    if (from.positions[counter] === position) from.positions[counter] = undefined;
    from.ordered = Math.min(from.ordered, counter);
    each(record);
  }

  function addTrim(of: LogReference, entry: CutEntry, trim: Trim): void {
    // A trim never removes records that are ordered after it, whatever bound it requests.
    const shown = join(of.logspace, of.records.length);
    const trimmed = trims.get(trim.logBook) ?? [];
    trims.set(trim.logBook, trimmed);
    const progress = join(of.logspace, entry.position + 1);
    trimmed.push({ progress, tag: trim.tag, bound: Math.min(trim.seqnum, shown) });
  }

  return {
    logs,
    views,
    view: () => newest,
    learnView(view) {
      if (views.has(view.viewId)) return;
      views.set(view.viewId, view);
      if (newest === undefined || view.viewId > newest.viewId) newest = view;
    },
    log,
    shard,
    recordAt: (seqnum) => logs.get(highOf(seqnum))?.records[positionOf(seqnum)],

    issue(logspace, record) {
      const of = log(logspace);
      const into = shard(of, highOf(record.localid));
      const floor = acknowledged.get(record.logBook) ?? -1;
      const issued: Issued = { record, number: into.issued++, floor };
      into.unordered.set(positionOf(record.localid), issued);
      return issued;
    },

    order(entry, view, each) {
      const of = log(entry.logspace);
      for (let i = 0; i < entry.shards.length; i++) {
        const at = entry.shards[i]!;
        const from = shard(of, view.engines[at]!);
        const start = vectorAt(entry.starts, at);
        const delta = entry.deltas[i]!;
        for (let counter = start; counter < start + delta; counter++) {
          const position = of.records.length;
          const issued = from.unordered.get(counter);
          const before = from.positions[counter];
          of.records.push(issued?.record);
          of.acknowledged.push(0);
          if (before === undefined) from.positions[counter] = position;
          if (issued !== undefined) {
            from.unordered.delete(counter);
            index(of, issued.record, position);
          }
          each(of, from, counter, position, issued, before);
          if (issued !== undefined) from.lastNumber = issued.number;
        }
        from.ordered = Math.max(from.ordered, start + delta);
      }
      of.ends.push(of.records.length);
      if (entry.trim !== undefined) addTrim(of, entry, entry.trim);
    },

    end({ logspace, final }, each) {
      const of = log(logspace);
      if (of.final !== undefined) return;
      of.final = final;
      of.ends.length = Math.min(of.ends.length, final);
      const records = of.ends[of.ends.length - 1] ?? 0;
      while (of.records.length > records) rollBack(of, each);
      const behind = join(logspace, final);
      for (const [logBook, trimmed] of trims) {
        const kept = trimmed.filter(({ progress }) => highOf(progress) !== logspace || progress <= behind);
        trims.set(logBook, kept);
      }
    },

    acknowledgedIn: (logBook) => acknowledged.get(logBook) ?? -1,
    acknowledge(seqnum) {
      const of = log(highOf(seqnum));
      const position = positionOf(seqnum);
      of.acknowledged[position] = 1;
      const { logBook } = of.records[position]!;
      acknowledged.set(logBook, Math.max(acknowledged.get(logBook) ?? -1, seqnum));
    },

    trims: (logBook) => trims.get(logBook) ?? NO_TRIMS,
  };
}

/** Returns the number of records that the entries before a metalog position order. */
export function endBefore(log: LogReference, metalogPosition: number): number {
  if (metalogPosition <= 0) return 0;
  return log.ends[Math.min(metalogPosition, log.ends.length) - 1] ?? 0;
}

/** Returns the metalog position of the entry that ordered the record at `position` (binary search). */
export function entryOf(log: LogReference, position: number): number {
  const { ends } = log;
  return firstWhere(0, ends.length, (i) => ends[i]! > position);
}

/** The parameters of a read that determine its result. */
export interface ReadParameters {
  readonly direction: ReadDirection;
  readonly logBook: LogBookId;
  readonly tag: Tag;
  readonly seqnum: Seqnum;
}

/**
 * Evaluates a read on the first `end` records of one physical log. Returns the matching seqnum, or undefined.
 */
function answerIn(log: LogReference, question: ReadParameters, end: number): Seqnum | undefined {
  const { direction, logBook, tag, seqnum } = question;
  const book = log.books.get(logBook);
  const positions = tag === TAG_ALL ? book?.all : book?.byTag.get(tag);
  if (positions === undefined || end === 0) return undefined;
  const from = seqnum - join(log.logspace, 0);
  if (direction !== "prev") {
    const first = lowerBound(positions, Math.min(Math.max(from, 0), end));
    if (first === positions.length) return undefined;
    const position = at(positions, first);
    return position < end && position >= from ? join(log.logspace, position) : undefined;
  }
  if (from < 0) return undefined;
  const behind = lowerBound(positions, Math.min(from + 1, end));
  return behind === 0 ? undefined : join(log.logspace, at(positions, behind - 1));
}

/**
 * Returns the correct result of a read at a metalog progress, or undefined if no record matches. It searches
 * the LogBook's complete logs of earlier views and the current view's log up to `progress`, excluding trimmed
 * records.
 */
export function answerOf(
  reference: Reference,
  question: ReadParameters,
  progress: MetalogProgress,
): Seqnum | undefined {
  const { direction, seqnum } = question;
  const current = viewOfJoined(progress);
  const bound = boundAt(reference, question, progress);
  const asked = direction === "prev" ? question : { ...question, seqnum: Math.max(seqnum, bound) };
  const first = viewOfJoined(asked.seqnum);
  if (direction === "prev") {
    for (let view = Math.min(first, current); view >= 0; view--) {
      const found = answerInView(reference, asked, view, current, progress);
      if (found !== undefined) return found >= bound ? found : undefined;
    }
    return undefined;
  }
  for (let view = first; view <= current; view++) {
    const found = answerInView(reference, asked, view, current, progress);
    if (found !== undefined) return found;
  }
  return undefined;
}

function answerInView(
  reference: Reference,
  question: ReadParameters,
  viewId: ViewId,
  current: ViewId,
  progress: MetalogProgress,
): Seqnum | undefined {
  const view = reference.views.get(viewId);
  const log = view && reference.logs.get(logspaceOfLogBook(view, question.logBook));
  if (log === undefined) return undefined;
  const end = viewId === current ? endBefore(log, positionOf(progress)) : log.records.length;
  return answerIn(log, question, end);
}

/** Returns the trim bound that applies to a read at a metalog progress. */
export function boundAt(
  reference: Reference,
  { logBook, tag }: ReadParameters,
  progress: MetalogProgress,
): Seqnum {
  let bound = 0;
  for (const trim of reference.trims(logBook)) {
    if (trim.progress <= progress && (trim.tag === TAG_ALL || trim.tag === tag)) {
      bound = Math.max(bound, trim.bound);
    }
  }
  return bound;
}

/** Whether a trim of the whole LogBook covers the record, so that storage nodes may have deleted it. */
export function isTrimmed(reference: Reference, logBook: LogBookId, seqnum: Seqnum): boolean {
  return reference.trims(logBook).some(({ tag, bound }) => tag === TAG_ALL && seqnum < bound);
}

/** Returns the physical log of a LogBook in a view, or undefined if the view is not known yet. */
export function logspaceIn(reference: Reference, viewId: ViewId, logBook: LogBookId): LogspaceId | undefined {
  const view = reference.views.get(viewId);
  return view && logspaceOfLogBook(view, logBook);
}

/** Returns a log's view, which is always known before the first append to the log. */
export function viewOfLog(reference: Reference, logspace: LogspaceId): View | undefined {
  return reference.views.get(viewOf(logspace));
}

/** Whether two records have the same localid and the same application-visible fields. */
export function sameRecord(a: LogRecord | undefined, b: LogRecord | undefined): boolean {
  if (a === b) return true;
  if (a === undefined || b === undefined) return false;
  return (
    a.localid === b.localid &&
    a.logBook === b.logBook &&
    a.data === b.data &&
    a.dataBytes === b.dataBytes &&
    a.tags.length === b.tags.length &&
    a.tags.every((tag, i) => tag === b.tags[i])
  );
}

export function describeRecord(record: LogRecord | undefined): string {
  if (record === undefined) return "no record";
  const { localid, logBook, tags, data } = record;
  return `record ${positionOf(localid)} of engine ${highOf(localid)} (LogBook ${logBook}, tags [${tags.join(", ")}], data ${data})`;
}

/** Formats a time for messages, as in "1.200300 s". */
export function seconds(timeNanos: number): string {
  return `${(timeNanos / 1e9).toFixed(6)} s`;
}

/** Returns the records of a LogBook in the order of the log, including those that are trimmed. */
export function recordsOf(
  { logs }: Reference,
  logBook: LogBookId,
): (LogRecord & { readonly seqnum: Seqnum })[] {
  return [...logs.values()]
    .sort((a, b) => a.logspace - b.logspace)
    .flatMap(({ logspace, records }) =>
      records.flatMap((record, position) =>
        record?.logBook === logBook ? [{ ...record, seqnum: join(logspace, position) }] : [],
      ),
    );
}
