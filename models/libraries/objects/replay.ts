/**
 * What a log says of BokiStore's objects (objects.ts): the document of an object at a place of the log, and whether a transaction has committed. Both
 * follow from the records alone. What somebody has worked out before and attached to a record saves reading further back, and nothing else.
 */

import { type LogEntry, readPrev, setAuxData, work } from "../../boki/client/log-api.ts";
import { SEQNUM_MAX, type Seqnum } from "../../boki/protocol/identifiers.ts";
import type { FunctionSteps as Steps } from "../../functions/requests.ts";
import { applyChange, type Document, type DocumentDefects, EMPTY } from "./documents.ts";
import { auxOf, objectsOf, objectTag, type Read, readOf, textBytes } from "./records.ts";

/** An object as it is before `next`, as far as its reader knows. */
export interface View {
  readonly document: Document;
  readonly next: Seqnum;
}

export const UNREAD: View = { document: EMPTY, next: 0 };

/** Defects of the released library, each a switch (docs/guides/objects.md, "The released library"). */
export interface ObjectsDefects extends DocumentDefects {
  /** REF-12: a snapshot of an empty log cannot be read. */
  readonly emptySnapshotFails?: boolean;
  /** REF-13: views are attached whatever their size. One that is too large for a message ends the call; one that has no room beside its record is lost. */
  readonly largeViewsFail?: boolean;
}

/** All that the released library has. */
export const RELEASED_DEFECTS: ObjectsDefects = {
  fullArrayLosesPush: true,
  deleteMisses: true,
  emptySnapshotFails: true,
  largeViewsFail: true,
};

/** Slips that checkers must find (docs/guides/objects.md, "What it promises"). */
export type ObjectsMutation =
  /** S1: a view is attached to the newest record that was read instead of the one that it is behind. */
  | "viewOfNewest"
  /** S2: a commit whose outcome nobody has attached is taken for committed. */
  | "missingOutcomeCommits"
  /** S3: a transaction reads the newest documents instead of those at its beginning. */
  | "readsNewest"
  /** S4: only the first object of a commit is checked for conflicts. */
  | "firstObjectOnly"
  /** S5: writes outside transactions are no conflicts. */
  | "writesIgnored"
  /** S6: commits that were aborted are conflicts. */
  | "abortedConflicts"
  /** S7: who commits attaches that it has, without having looked. */
  | "outcomeGuessed"
  /** S8: a reader asks for the outcome of a commit only where its object is the first of it. */
  | "secondUnchecked"
  /** S9: the result of a write comes from the document that its writer knew. */
  | "staleResult"
  /** S10: a snapshot is taken anew for each object. */
  | "snapshotPerObject";

export interface ObjectsOptions {
  readonly defects?: ObjectsDefects;
  readonly mutation?: ObjectsMutation;
}

/**
 * Takes the text of a record apart, and that of what is attached. That counts twice: both are short values that become maps and structures, which
 * take Go 15 to 32 ns a byte. Undefined: the record is not about objects.
 */
function* understand(entry: LogEntry): Steps<Read | undefined> {
  yield* work("json", textBytes(entry.record.dataBytes + 2 * (entry.aux?.sizeBytes ?? 0)));
  return readOf(entry);
}

/** The object before `end`, from what is known of it: back to a record with its view attached, and forth again. */
export function* catchUp(object: string, known: View, end: Seqnum, options: ObjectsOptions): Steps<View> {
  const { defects = {}, mutation } = options;
  const missing: Read[] = [];
  let { document, next } = known;
  for (let at = end; at > known.next; ) {
    const entry = yield* readPrev(objectTag(object), at === SEQNUM_MAX ? at : at - 1);
    if (entry === undefined || entry.seqnum < known.next) break;
    at = entry.seqnum;
    next = Math.max(next, at + 1);
    const read = yield* understand(entry);
    if (read === undefined) continue;
    const objects = objectsOf(read.record);
    if (!objects.includes(object)) continue;
    const unchecked = mutation === "secondUnchecked" && objects[0] !== object;
    if (!unchecked && !(yield* hasCommitted(read, options))) continue;
    if (Object.hasOwn(read.attached.views, object)) {
      document = read.attached.views[object]!;
      break;
    }
    missing.push(read);
  }
  const newest = missing[0];
  for (const read of missing.reverse()) {
    for (const { object: changed, change } of read.record.writes)
      if (changed === object) ({ document } = applyChange(document, change, defects));
    const behind = mutation === "viewOfNewest" ? newest! : read;
    behind.attached = {
      ...behind.attached,
      views: { ...behind.attached.views, [object]: document },
    };
    yield* attach(behind, object, options);
  }
  return { document, next: end === SEQNUM_MAX ? next : end };
}

/**
 * Whether what a record says counts. A commit does unless another write of one of its objects, which counts, lies between the beginning of its
 * transaction and itself: the first to commit wins. Who asks this looks at nothing behind the record, so all come to the same.
 */
export function* hasCommitted(read: Read, options: ObjectsOptions): Steps<boolean> {
  const { record, attached } = read;
  if (record.store === "write") return true;
  if (attached.committed !== undefined) return attached.committed;
  if (options.mutation === "missingOutcomeCommits") return true;
  return yield* attachOutcome(read, !(yield* hasConflict(read, record.begun, options)), options);
}

/** The same for a commit that has just been appended. */
export function* decide(read: Read, begun: Seqnum, options: ObjectsOptions): Steps<boolean> {
  const guesses = options.mutation === "outcomeGuessed";
  return yield* attachOutcome(read, guesses || !(yield* hasConflict(read, begun, options)), options);
}

function* attachOutcome(read: Read, committed: boolean, options: ObjectsOptions): Steps<boolean> {
  read.attached = { ...read.attached, committed };
  yield* attach(read, undefined, options);
  return committed;
}

function* hasConflict({ seqnum, record }: Read, begun: Seqnum, options: ObjectsOptions): Steps<boolean> {
  const { mutation } = options;
  const objects = objectsOf(record);
  const checked = mutation === "firstObjectOnly" ? objects.slice(0, 1) : objects;
  for (const object of checked) {
    for (let at = seqnum; ; ) {
      const entry = yield* readPrev(objectTag(object), at - 1);
      if (entry === undefined || entry.seqnum <= begun) break;
      at = entry.seqnum;
      const other = yield* understand(entry);
      if (other === undefined || !objectsOf(other.record).some((each) => checked.includes(each))) continue;
      if (mutation === "writesIgnored" && other.record.store === "write") continue;
      if (mutation === "abortedConflicts" || (yield* hasCommitted(other, options))) return true;
    }
  }
  return false;
}

/** Keeps what is worked out of a record beside it: its outcome, or with `object` a view. */
export function* attach(
  read: Read,
  object: string | undefined,
  { defects = {} }: ObjectsOptions,
): Steps<void> {
  const fitting = auxOf(read, object, defects.largeViewsFail === true);
  if (fitting === undefined) return;
  read.attached = fitting.attached;
  yield* work("json", textBytes(fitting.aux.sizeBytes));
  yield* setAuxData(read.seqnum, fitting.aux);
}
