/**
 * BokiStore's log replay: computes an object's document at a log position, and the outcome of a commit. Both
 * depend only on the records. Aux data is a cache that shortens the replay.
 *
 * On a first reading, skip the conditions on `mutation`, which inject bugs.
 */

import { append, type LogEntry, readPrev, setAuxData, work } from "../../boki/client/log-api.ts";
import { SEQNUM_MAX, type Seqnum } from "../../boki/protocol/identifiers.ts";
import type { FunctionSteps as Steps } from "../../functions/requests.ts";
import { applyChange, type Document, type DocumentDefects, EMPTY } from "../../stores/documents.ts";
import { expectComplete, Overtaken, readLive, scanFromTail, type TrimMarker } from "../collected-log.ts";
import { injected } from "../collection-mutations.ts";
import {
  auxOf,
  cachedView,
  type DecodedRecord,
  decodedOf,
  encoded,
  type ObjectCheckpoint,
  objectTag,
  textBytes,
  viewOf,
  withView,
} from "./records.ts";

/** An object's document after all records below seqnum `next`. */
export interface ObjectView {
  readonly document: Document;
  readonly next: Seqnum;
}

export const UNREAD: ObjectView = { document: EMPTY, next: 0 };

/** Defects of the released library, which can be enabled individually (docs/guides/objects.md). */
export interface ObjectsDefects extends DocumentDefects {
  /** A snapshot of an empty log cannot be read. */
  readonly emptySnapshotFails?: boolean;
  /**
   * Views are cached regardless of size. A view larger than a message fails the call, and a view that
   * does not fit in one message with its record is never returned.
   */
  readonly largeViewsFail?: boolean;
}

/** Enables all defects of the released library. */
export const RELEASED_DEFECTS: ObjectsDefects = {
  fullArrayLosesPush: true,
  deleteMisses: true,
  emptySnapshotFails: true,
  largeViewsFail: true,
};

/**
 * Bugs that can be injected to test the checker. Each comment names the invariant that the bug violates
 * (checks.ts).
 */
export type ObjectsMutation =
  /** S1: caches a view on the newest record that was read, instead of the record that produced it. */
  | "viewOfNewest"
  /** S2: treats a commit record with no cached outcome as committed. */
  | "missingOutcomeCommits"
  /** S3: a transaction reads the latest documents instead of those at its start. */
  | "readsNewest"
  /** S4: checks only the first object of a commit for conflicts. */
  | "firstObjectOnly"
  /** S5: ignores conflicts with non-transactional writes. */
  | "writesIgnored"
  /** S6: treats aborted transactions as conflicts. */
  | "abortedConflicts"
  /** S7: the committing client caches a successful outcome without checking for conflicts. */
  | "outcomeGuessed"
  /** S8: a reader checks a commit's outcome only if it is reading the commit's first object. */
  | "secondUnchecked"
  /** S9: computes a write's result from the writer's cached document. */
  | "staleResult"
  /** S10: takes a new snapshot for each object. */
  | "snapshotPerObject";

export interface ObjectsOptions {
  readonly defects?: ObjectsDefects;
  readonly mutation?: ObjectsMutation;
}

/**
 * Decodes an entry, and charges the CPU time for parsing its JSON. Aux data is charged double, because it
 * consists of short values that become maps and structs, which cost Go 15 to 32 ns per byte. Returns
 * undefined for a record that changes no objects.
 */
function* decodeEntry(entry: LogEntry): Steps<DecodedRecord | undefined> {
  yield* work("json", textBytes(entry.record.dataBytes + 2 * (entry.aux?.sizeBytes ?? 0)));
  return decodedOf(entry);
}

/**
 * Advances the view `known` to just before seqnum `end`. Scans backwards to a record with a cached view or to the
 * position of a checkpoint, then replays forwards and caches each new view.
 */
export const catchUp = (
  object: string,
  known: ObjectView,
  end: Seqnum,
  options: ObjectsOptions,
): Steps<ObjectView> =>
  end === SEQNUM_MAX
    ? scanFromTail((reached) => replay(object, known, end, reached, options))
    : replay(object, known, end, end, options);

/** The scan starts at `reached` or later. */
function* replay(
  object: string,
  known: ObjectView,
  end: Seqnum,
  reached: Seqnum,
  options: ObjectsOptions,
): Steps<ObjectView> {
  const { defects = {}, mutation } = options;
  const tag = objectTag(object);
  const missing: DecodedRecord[] = [];
  const outcomes: Outcomes = new Map();
  let { document, next } = known;
  let floor = known.next;
  for (let at = end; at > floor;) {
    const entry = yield* readLive(readPrev, tag, at === SEQNUM_MAX ? at : at - 1);
    if (entry === undefined && at !== SEQNUM_MAX) yield* expectComplete(floor, Math.max(reached, next));
    if (entry === undefined || entry.seqnum < floor) break;
    at = entry.seqnum;
    next = Math.max(next, at + 1);
    const read = yield* decodeEntry(entry);
    if (read === undefined) continue;
    const place = read.objects.indexOf(object);
    if (place === -1) continue;
    const unchecked = mutation === "secondUnchecked" && place !== 0;
    if (!unchecked && !(yield* hasCommitted(read, outcomes, options))) continue;
    const cached = viewOf(read.attached, object);
    if (cached !== undefined) {
      ({ document } = cached);
      break;
    }
    missing.push(read);
    if (read.record.store !== "checkpoint" || read.record.reflects <= floor) continue;
    ({ document, reflects: floor } = read.record);
    if (injected("skipsBeforeCheckpoint")) break;
  }
  const newest = missing[0];
  for (const read of missing.reverse()) {
    for (const { object: changed, change } of "writes" in read.record ? read.record.writes : [])
      if (changed === object) ({ document } = applyChange(document, change, defects));
    const target = mutation === "viewOfNewest" ? newest! : read;
    target.attached = withView(target.attached, cachedView(object, document));
    yield* attach(target, object, options);
  }
  return { document, next: end === SEQNUM_MAX ? next : end };
}

/**
 * The outcomes that one read or commit has computed, by seqnum. An outcome depends on those of all concurrent
 * commits, and aux data may be lost at any time, so without this the number of reads could grow exponentially.
 */
type Outcomes = Map<Seqnum, boolean>;

/**
 * Returns whether a record took effect. A plain write always does. A commit does unless an effective write to
 * its write set lies between the transaction's begin record and the commit record (first committer wins). The
 * result depends only on earlier records, so all readers agree.
 */
function* hasCommitted(read: DecodedRecord, outcomes: Outcomes, options: ObjectsOptions): Steps<boolean> {
  const { record, attached } = read;
  if (record.store !== "commit") return true;
  if (attached.committed !== undefined) return attached.committed;
  if (options.mutation === "missingOutcomeCommits") return true;
  const committed = outcomes.get(read.seqnum) ?? !(yield* hasConflict(read, record.begun, outcomes, options));
  outcomes.set(read.seqnum, committed);
  return yield* attachOutcome(read, committed, options);
}

/** Computes and caches the outcome of a commit record that this client has just appended. */
export function* decide(read: DecodedRecord, begun: Seqnum, options: ObjectsOptions): Steps<boolean> {
  const guesses = options.mutation === "outcomeGuessed";
  return yield* attachOutcome(
    read,
    guesses || !(yield* hasConflict(read, begun, new Map(), options)),
    options,
  );
}

function* attachOutcome(read: DecodedRecord, committed: boolean, options: ObjectsOptions): Steps<boolean> {
  read.attached = { committed, views: read.attached.views };
  yield* attach(read, undefined, options);
  return committed;
}

function* hasConflict(
  { seqnum, objects }: DecodedRecord,
  begun: Seqnum,
  outcomes: Outcomes,
  options: ObjectsOptions,
): Steps<boolean> {
  const checked = options.mutation === "firstObjectOnly" ? objects.slice(0, 1) : objects;
  try {
    for (const object of checked)
      if ((yield* lastWrite(object, begun, seqnum, outcomes, options)) > begun) return true;
    return false;
  } catch (error) {
    if (!(error instanceof Overtaken && crosses({ begun, seqnum }, error.trim))) throw error;
    return error.trim.aborted.includes(seqnum);
  }
}

/** The seqnums of a transaction's begin record and commit record. */
export interface TransactionSpan {
  readonly begun: Seqnum;
  readonly seqnum: Seqnum;
}

/** Whether a commit record survives a trim, while neither the remaining records nor the checkpoints decide it. */
export const crosses = (
  { begun, seqnum }: TransactionSpan,
  { bound, horizon }: Omit<TrimMarker, "aborted">,
): boolean => begun < bound && bound <= seqnum && seqnum < horizon;

/** Returns the seqnum of an object's last effective write between `after` and `end`, or `after` if there is none. */
function* lastWrite(
  object: string,
  after: Seqnum,
  end: Seqnum,
  outcomes: Outcomes,
  options: ObjectsOptions,
): Steps<Seqnum> {
  const { mutation } = options;
  let floor = after + 1;
  let written = after;
  for (let at = end; ;) {
    const entry = yield* readLive(readPrev, objectTag(object), at - 1);
    if (entry === undefined) yield* expectComplete(floor, end);
    if (entry === undefined || entry.seqnum < floor) return written;
    at = entry.seqnum;
    const other = yield* decodeEntry(entry);
    if (other === undefined || !other.objects.includes(object)) continue;
    if (mutation === "writesIgnored" && other.record.store === "write") continue;
    if (other.record.store === "checkpoint") {
      floor = Math.max(floor, other.record.reflects);
      if (injected("checkpointHidesWrite")) continue;
      written = Math.max(written, other.record.written);
    } else if (mutation === "abortedConflicts" || (yield* hasCommitted(other, outcomes, options))) return at;
  }
}

/** Returns the seqnums of those commit records whose transactions aborted. */
export function* abortedAmong(commits: readonly LogEntry[]): Steps<Seqnum[]> {
  const outcomes: Outcomes = new Map();
  const aborted: Seqnum[] = [];
  for (const entry of commits)
    if (!(yield* hasCommitted(decodedOf(entry)!, outcomes, {}))) aborted.push(entry.seqnum);
  return aborted;
}

export function* checkpointObject(object: string, reflects: Seqnum): Steps<void> {
  const { document } = yield* catchUp(object, UNREAD, reflects, {});
  const written = yield* lastWrite(object, -1, reflects, new Map(), {});
  const { record, tags, dataBytes } = encoded<ObjectCheckpoint>({
    store: "checkpoint",
    object,
    document,
    reflects,
    written,
  });
  yield* work("json", textBytes(dataBytes));
  yield* append(tags, dataBytes, record);
}

/** Writes a record's aux data: its commit outcome and, if `object` is given, that object's view. */
export function* attach(
  read: DecodedRecord,
  object: string | undefined,
  { defects = {} }: ObjectsOptions,
): Steps<void> {
  const fitting = auxOf(read, object, defects.largeViewsFail === true);
  if (fitting === undefined) return;
  read.attached = fitting.attached;
  yield* work("json", textBytes(fitting.aux.sizeBytes));
  yield* setAuxData(read.seqnum, fitting.aux);
}
