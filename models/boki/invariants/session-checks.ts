/**
 * Black-box checks of the results that function code receives (H1 to H3, O3 and T1).
 *
 * These checks use only the workers' observations: the operations that functions begin and the results that
 * they get. They use no engine state, metalog progress or reference model, so they hold even if the roles
 * misreport their own state.
 *
 * They follow from two facts. First, seqnums give each LogBook a total order that agrees with real time.
 * Second, a read reflects a prefix of that order, at least as long as any that its call, its callers or its
 * completed nested calls have seen. The newest record that any of those calls has seen identifies that
 * prefix. A read must therefore not skip a known record that precedes its result, or one that lies within the
 * prefix that its call has seen.
 *
 * Operations that a function issues concurrently are ordered only after the results that it had before it
 * issued them. If an operation's outcome is unknown, an append may still appear in the log, and a trim may
 * explain missing records.
 */

import type { Nanos } from "../../../sim/units.ts";
import {
  formatSeqnum,
  type LogBookId,
  SEQNUM_MAX,
  type Seqnum,
  TAG_ALL,
  type Tag,
} from "../protocol/identifiers.ts";
import type { CallId } from "../protocol/messages.ts";
import type { Observation } from "../protocol/observations.ts";
import type { CheckContext } from "./context.ts";

type Of<Kind> = Extract<Observation, { kind: Kind }>;

export interface SessionChecks {
  /**
   * Processes the workers' observations (client/worker-observations.ts) and the ends of calls. Other
   * observations are ignored.
   */
  observe(observation: Observation, nowNanos: Nanos): void;
}

/** An append that a function has begun. */
interface Append {
  readonly logBook: LogBookId;
  readonly tags: readonly Tag[];
  /** The newest record of the LogBook that any call had seen when the append began. */
  readonly floor: Seqnum;
  /** The record's seqnum, once any call has seen it. */
  seqnum: Seqnum;
  discarded: boolean;
  /** Whether several appends have this payload id, so that a record cannot be attributed to one of them. */
  ambiguous: boolean;
}

/** Everything that any call has observed of one LogBook. */
interface Book {
  newest: Seqnum;
  /** The seqnums of the observed records by tag, in ascending order. Tag 0 lists all of them. */
  readonly observed: Map<Tag, Seqnum[]>;
  /** By tag, the highest bound of any trim that has begun. Records below it may be missing. */
  readonly possibleTrimBounds: Map<Tag, Seqnum>;
}

/** The part of the log that a call has seen. It is immutable, so that sessions can share it. */
interface Seen {
  readonly newest: Seqnum;
  /** By tag, the bound below which the call knows that records are trimmed. */
  readonly trimBounds: ReadonlyMap<Tag, Seqnum>;
}

/**
 * A running call. All operations of its current request are checked against `before`, which is what it had
 * seen before that request.
 */
interface CallSession {
  readonly call: CallId;
  request: number;
  before: Seen;
  seen: Seen;
}

const NOTHING = -1;
const NOTHING_SEEN: Seen = { newest: NOTHING, trimBounds: new Map() };

export function createSessionChecks({ violations }: Pick<CheckContext, "violations">): SessionChecks {
  const appends = new Map<number, Append>();
  const dataAt = new Map<Seqnum, number>();
  const books = new Map<LogBookId, Book>();
  /** The sessions of the running calls. */
  const sessions = new Map<CallId, CallSession>();
  /** The progress that each nested call has inherited and seen, kept until its caller resumes. */
  const nested = new Map<CallId, Seen>();

  function bookOf(logBook: LogBookId): Book {
    let book = books.get(logBook);
    if (book === undefined) {
      book = { newest: NOTHING, observed: new Map([[TAG_ALL, []]]), possibleTrimBounds: new Map() };
      books.set(logBook, book);
    }
    return book;
  }

  /** Returns a call's session. When a new request begins, all results received so far become its `before`. */
  function sessionOf({ call, request }: { call: CallId; request: number }): CallSession {
    let session = sessions.get(call);
    if (session === undefined) {
      const shown = nested.get(call) ?? NOTHING_SEEN;
      session = { call, request, before: shown, seen: shown };
      sessions.set(call, session);
    }
    if (session.request !== request) {
      session.request = request;
      session.before = session.seen;
    }
    return session;
  }

  function addSeen(session: CallSession, shown: Seen): void {
    const merged = mergedOf(session.seen, shown);
    session.seen = merged;
    if (nested.has(session.call)) nested.set(session.call, merged);
  }

  /**
   * Records that a call has seen an append's record at `seqnum`, and checks that against earlier
   * observations.
   */
  function observeRecord(
    append: Append,
    data: number,
    seqnum: Seqnum,
    nowNanos: Nanos,
    who: () => string,
  ): void {
    const { logBook, tags, floor, ambiguous } = append;
    const other = dataAt.get(seqnum);
    if (other === data && (append.seqnum === seqnum || ambiguous)) return;
    if (other !== undefined && other !== data) {
      violations.report(
        "H1",
        nowNanos,
        `${who()} the record of append ${data} at ${formatSeqnum(seqnum)}, where the record of append ${other} was seen earlier`,
      );
      return;
    }
    if (append.seqnum !== NOTHING && !ambiguous) {
      violations.report(
        "H1",
        nowNanos,
        `${who()} the record of append ${data} at ${formatSeqnum(seqnum)}, but it was seen earlier at ${formatSeqnum(append.seqnum)}`,
      );
      return;
    }
    if (seqnum <= floor && !ambiguous) {
      violations.report(
        "O3",
        nowNanos,
        `${who()} the record of append ${data} at ${formatSeqnum(seqnum)}, but ${formatSeqnum(floor)} of LogBook ${logBook} was seen before that append began`,
      );
    }
    append.seqnum = seqnum;
    dataAt.set(seqnum, data);
    const book = bookOf(logBook);
    if (seqnum > book.newest) book.newest = seqnum;
    insert(book.observed.get(TAG_ALL)!, seqnum);
    for (const tag of tags) {
      const met = book.observed.get(tag);
      if (met === undefined) book.observed.set(tag, [seqnum]);
      else insert(met, seqnum);
    }
  }

  /** Returns a record that the read skipped although some call has seen it and no trim covers it. */
  function skippedRecord(
    { logBook, op, tag, asked }: Of<"readReturned">,
    found: Seqnum | undefined,
    newest: Seqnum,
  ): Seqnum | undefined {
    const book = bookOf(logBook);
    const met = book.observed.get(tag);
    if (met === undefined) return undefined;
    const gone = boundOf(book.possibleTrimBounds, tag);
    if (isForwards(op)) {
      const first = met[lowerBound(met, Math.max(asked, gone))];
      // A result reflects all records before it, so a skipped record counts even if this call has not seen
      // it.
      return first !== undefined && first < (found ?? newest + 1) ? first : undefined;
    }
    const last = met[lowerBound(met, Math.min(asked, newest) + 1) - 1];
    return last !== undefined && last >= gone && (found === undefined || last > found) ? last : undefined;
  }

  /** Checks a returned record against its append and against the read's parameters. */
  function checkRecord(observation: Of<"readReturned">, before: Seen, nowNanos: Nanos): void {
    const { logBook, op, tag, asked, seqnum, record } = observation;
    const who = () => describe(observation);
    if (record === undefined) {
      violations.report("H1", nowNanos, `${who()} ${formatSeqnum(seqnum)} without its record`);
      return;
    }
    const append = appends.get(record.data);
    if (append === undefined || append.logBook !== logBook) {
      const where = append === undefined ? "no function has begun" : `was made in LogBook ${append.logBook}`;
      violations.report(
        "H1",
        nowNanos,
        `${who()} a record with the data of append ${record.data}, which ${where}`,
      );
    } else if (!append.ambiguous && !sameTags(append.tags, record.tags)) {
      violations.report(
        "H1",
        nowNanos,
        `${who()} the record of append ${record.data} with tags [${record.tags.join(", ")}], but it was appended with [${append.tags.join(", ")}]`,
      );
    } else if (append.discarded && !append.ambiguous) {
      violations.report("H1", nowNanos, `${who()} the record of append ${record.data}, which was discarded`);
    } else {
      observeRecord(append, record.data, seqnum, nowNanos, who);
    }
    if (isForwards(op) ? seqnum < asked : seqnum > asked) {
      violations.report(
        "H3",
        nowNanos,
        `${who()} ${formatSeqnum(seqnum)}, which is on the wrong side of the requested seqnum`,
      );
    }
    if (tag !== TAG_ALL && !record.tags.includes(tag)) {
      violations.report("H3", nowNanos, `${who()} ${formatSeqnum(seqnum)}, which lacks the tag`);
    }
    const gone = boundOf(before.trimBounds, tag);
    if (seqnum < gone) {
      violations.report(
        "T1",
        nowNanos,
        `${who()} ${formatSeqnum(seqnum)}, but the call had trimmed everything below ${formatSeqnum(gone)}`,
      );
    }
  }

  function appendBegun({ logBook, data, tags }: Of<"appendBegun">): void {
    const known = appends.get(data);
    if (known !== undefined) {
      known.ambiguous = true;
      return;
    }
    const floor = bookOf(logBook).newest;
    appends.set(data, { logBook, tags, floor, seqnum: NOTHING, discarded: false, ambiguous: false });
  }

  function appendReturned(observation: Of<"appendReturned">, nowNanos: Nanos): void {
    const { data, outcome, seqnum } = observation;
    const append = appends.get(data);
    if (append === undefined) return;
    const session = sessionOf(observation);
    if (outcome === "ok") {
      const { newest } = session.before;
      observeRecord(append, data, seqnum, nowNanos, () => `an append of call ${observation.call} placed`);
      addSeen(session, { newest: Math.max(newest, seqnum), trimBounds: NOTHING_SEEN.trimBounds });
      return;
    }
    if (outcome !== "discarded") return;
    append.discarded = true;
    if (append.seqnum === NOTHING || append.ambiguous) return;
    violations.report(
      "H1",
      nowNanos,
      `append ${data} of call ${observation.call} was discarded, but its record was seen at ${formatSeqnum(append.seqnum)}`,
    );
  }

  function readReturned(observation: Of<"readReturned">, nowNanos: Nanos): void {
    const { outcome, seqnum, logBook } = observation;
    const session = sessionOf(observation);
    const { before } = session;
    if (outcome === "trimmed" && bookOf(logBook).possibleTrimBounds.size === 0) {
      violations.report(
        "T1",
        nowNanos,
        `${describe(observation)} "trimmed", but no call has trimmed the LogBook`,
      );
    }
    if (outcome !== "ok" && outcome !== "empty") return;
    const found = outcome === "ok" ? seqnum : undefined;
    if (found !== undefined) checkRecord(observation, before, nowNanos);
    const missing = skippedRecord(observation, found, before.newest);
    if (missing !== undefined) {
      const wasShown = missing <= before.newest;
      const why = wasShown
        ? `this call had already seen ${formatSeqnum(before.newest)}`
        : "a call had already seen that record";
      violations.report(
        wasShown ? "H2" : "H3",
        nowNanos,
        `${describe(observation)} ${found === undefined ? "nothing" : formatSeqnum(found)} and skipped ${formatSeqnum(missing)}; ${why}`,
      );
    }
    if (found !== undefined && found > session.seen.newest) {
      addSeen(session, { newest: found, trimBounds: NOTHING_SEEN.trimBounds });
    }
  }

  function trimBegun({ logBook, tag, seqnum }: Of<"trimBegun">): void {
    const { possibleTrimBounds: mayBeGone } = bookOf(logBook);
    mayBeGone.set(tag, Math.max(mayBeGone.get(tag) ?? 0, seqnum));
  }

  function trimReturned(observation: Of<"trimReturned">): void {
    const { outcome, tag, seqnum } = observation;
    const session = sessionOf(observation);
    if (outcome !== "ok") return;
    // Records appended concurrently may be ordered after the trim, so only those that the call had seen are
    // certainly trimmed.
    const { newest } = session.before;
    addSeen(session, { newest, trimBounds: new Map([[tag, Math.min(seqnum, newest + 1)]]) });
  }

  function invokeBegun(observation: Of<"invokeBegun">): void {
    nested.set(observation.child, sessionOf(observation).before);
  }

  function invokeReturned(observation: Of<"invokeReturned">): void {
    const { child } = observation;
    const session = sessionOf(observation);
    const shown = nested.get(child);
    nested.delete(child);
    if (shown !== undefined) addSeen(session, shown);
  }
  return {
    observe(observation, nowNanos) {
      switch (observation.kind) {
        case "appendBegun":
          return appendBegun(observation);
        case "appendReturned":
          return appendReturned(observation, nowNanos);
        case "readReturned":
          return readReturned(observation, nowNanos);
        case "trimBegun":
          return trimBegun(observation);
        case "trimReturned":
          return trimReturned(observation);
        case "invokeBegun":
          return invokeBegun(observation);
        case "invokeReturned":
          return invokeReturned(observation);
        case "callEnded":
          sessions.delete(observation.call);
          return;
      }
    },
  };
}

function mergedOf(one: Seen, other: Seen): Seen {
  const newest = Math.max(one.newest, other.newest);
  if (other.trimBounds.size === 0 || other.trimBounds === one.trimBounds)
    return { newest, trimBounds: one.trimBounds };
  const gone = new Map(one.trimBounds);
  for (const [tag, bound] of other.trimBounds) gone.set(tag, Math.max(gone.get(tag) ?? 0, bound));
  return { newest, trimBounds: gone };
}

/** Returns the trim bound for reads of a tag: the higher of the LogBook's bound and the tag's bound. */
function boundOf(bounds: ReadonlyMap<Tag, Seqnum>, tag: Tag): Seqnum {
  return Math.max(bounds.get(TAG_ALL) ?? 0, bounds.get(tag) ?? 0);
}

/** Inserts into a sorted list. It searches from the end, because most records are seen in order. */
function insert(list: Seqnum[], seqnum: Seqnum): void {
  let at = list.length;
  while (at > 0 && list[at - 1]! > seqnum) at--;
  if (at === list.length) list.push(seqnum);
  else if (list[at - 1] !== seqnum) list.splice(at, 0, seqnum);
}

/** Returns the index of the first element that is at least `bound` (binary search). */
function lowerBound(list: readonly Seqnum[], bound: Seqnum): number {
  let [low, high] = [0, list.length];
  while (low < high) {
    const middle = (low + high) >> 1;
    if (list[middle]! < bound) low = middle + 1;
    else high = middle;
  }
  return low;
}

/** Compares tags as sets, because a function may repeat a tag. */
function sameTags(asked: readonly Tag[], found: readonly Tag[]): boolean {
  return asked.every((tag) => found.includes(tag)) && found.every((tag) => asked.includes(tag));
}

function isForwards(op: Of<"readReturned">["op"]): boolean {
  return op === "readNext" || op === "readNextBlock";
}

function describe({ call, logBook, op, tag, asked }: Of<"readReturned">): string {
  const from = asked === SEQNUM_MAX ? "the end" : formatSeqnum(asked);
  const which = tag === TAG_ALL ? "" : ` with tag ${tag}`;
  return `${op} of call ${call} from ${from} in LogBook ${logBook}${which} returned`;
}
