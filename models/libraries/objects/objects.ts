/**
 * BokiStore: durable objects on the shared log (Boki paper, section 5.2). An object is a JSON document, and
 * its changes are the log records with its tag.
 *
 * A write appends one record. A read scans backwards to a record whose aux data caches a view of the object,
 * and replays the log forwards from there.
 *
 * A transaction appends a begin record and reads objects as of that record. It buffers its writes and appends
 * them as one commit record. The outcome follows from the log alone: the transaction commits unless another
 * write to its write set lies between the two records (first committer wins). Any reader can compute the
 * outcome, so a client that crashes during a commit blocks no one.
 *
 * This gives snapshot isolation. Write skew is possible: two transactions that read the same objects and
 * write different ones both commit.
 *
 * On a first reading, skip the conditions on `mutation`, which inject bugs.
 */

import { append, checkTail, LogError, OperationError, work } from "../../boki/client/log-api.ts";
import { SEQNUM_MAX, type Seqnum, TAG_ALL } from "../../boki/protocol/identifiers.ts";
import { currentCollection } from "../../functions/collection-settings.ts";
import type { FunctionSteps as Steps } from "../../functions/requests.ts";
import {
  applyChange,
  type Change,
  type Document,
  expectChange,
  type Value,
  valueAt,
} from "../../stores/documents.ts";
import { warnOfUnknownOptions } from "../../system/user-code/option-names.ts";
import { expectKey } from "../../system/user-code/stored.ts";
import { oneLine, userCodeError } from "../../system/user-code/user-code-error.ts";
import { warnOnce } from "../../system/user-code/warn-once.ts";
import {
  type EncodedRecord,
  encoded,
  justAppended,
  NOTHING_CACHED,
  type ObjectWrite,
  packed,
  textBytes,
  type WritingRecord,
} from "./records.ts";
import { attach, catchUp, decide, type ObjectsOptions, type ObjectView, UNREAD } from "./replay.ts";

/**
 * A read-only view of objects. Each object is read from the log once, and later reads return an equal
 * document.
 */
export interface Snapshot {
  /**
   * Returns an object's document, or the value at `path` in it. An object that was never written is an empty
   * document.
   */
  get(object: string): Steps<Document>;
  get(object: string, path: string): Steps<Value | undefined>;
}

/** The durable objects of a LogBook, as seen by one function call. */
export interface Objects extends Snapshot {
  /** Reads the object's latest state from the log, replacing the cached one. */
  refresh(object: string): Steps<Document>;
  /** Changes an object immediately, outside any transaction. Returns the result of each change, in order. */
  write(object: string, ...changes: readonly Change[]): Steps<readonly (Value | undefined)[]>;
  /** Bulk-loads initial data: writes whole documents and caches their views as aux data. */
  load(documents: Readonly<Record<string, Document>>): Steps<void>;
  /** Starts a read-only transaction: a consistent snapshot of all objects at the log's current tail. */
  snapshot(): Steps<Snapshot>;
  /** Starts a read-write transaction with snapshot isolation. */
  begin(): Steps<Transaction>;
}

/** A transaction. It reads objects as of its start, and its writes take effect atomically. */
export interface Transaction extends Snapshot {
  /** Buffers changes until the commit. The transaction's own reads do not see them. */
  write(object: string, ...changes: readonly Change[]): void;
  /**
   * Returns false, and changes nothing, if another client has written an object in the write set since the
   * transaction started.
   */
  commit(): Steps<boolean>;
  abort(): Steps<void>;
}

/**
 * Opens the LogBook's objects for the current call. Cached views last only as long as the returned handle.
 */
export function openObjects(options: ObjectsOptions = {}): Objects {
  warnOfUnknownOptions("openObjects", options, { defects: true, mutation: true });
  if (options.defects !== undefined && currentCollection()?.objects)
    warnOnce(
      "collected defects",
      () =>
        "BokiStore's collectors replay objects without the defects of the released library, so a checkpoint can undo their effects. Use either the defects or collection.objects.",
    );
  const views: Views = new Map();
  return {
    get: getter(views, SEQNUM_MAX, options),
    refresh: (object) => refresh(views, object, options),
    write: (object, ...changes) => write(views, object, changes, options),
    load: (documents) => load(documents, options),
    snapshot: () => snapshot(options),
    begin: () => begin(options),
  };
}

// The generator functions are declared at module level, not in the handles. Every instance of a generator
// function has a separate prototype, so one instance per handle would defeat V8's inline caches at each
// `yield*`.

/** The objects that a handle has read, by name. */
type Views = Map<string, ObjectView>;

function* refresh(views: Views, object: string, options: ObjectsOptions): Steps<Document> {
  return (yield* read(views, object, SEQNUM_MAX, options)).document;
}

function* write(
  views: Views,
  object: string,
  changes: readonly Change[],
  options: ObjectsOptions,
): Steps<readonly (Value | undefined)[]> {
  const writes = writesOf(object, changes);
  const seqnum = yield* appendRecord(encoded({ store: "write", writes }));
  let { document } =
    options.mutation === "staleResult"
      ? (views.get(object) ?? UNREAD)
      : yield* read(views, object, seqnum, options);
  const results = changes.map((change) => {
    const changed = applyChange(document, change, options.defects);
    ({ document } = changed);
    return changed.result;
  });
  views.set(object, { document, next: seqnum + 1 });
  return results;
}

function* load(documents: Readonly<Record<string, Document>>, options: ObjectsOptions): Steps<void> {
  for (const object of Object.keys(documents)) {
    const document: unknown = documents[object];
    if (typeof document !== "object" || document === null)
      throw userCodeError(
        `load needs an object as the document of ${oneLine(object)}, but got ${oneLine(document)}`,
      );
  }
  for (const record of packed(documents)) {
    const seqnum = yield* appendRecord(record);
    const cached = { committed: undefined, views: record.views };
    yield* attach(justAppended(seqnum, record, cached), undefined, options);
  }
}

function* snapshot(options: ObjectsOptions): Steps<Snapshot> {
  if (options.mutation === "snapshotPerObject") return { get: getter(new Map(), SEQNUM_MAX, options) };
  const newest = yield* checkTail(TAG_ALL);
  if (newest === undefined && options.defects?.emptySnapshotFails === true) return UNREADABLE;
  return { get: getter(new Map(), newest === undefined ? 0 : newest.seqnum + 1, options) };
}

const UNREADABLE: Snapshot = {
  // biome-ignore lint/correctness/useYield: it throws before its first request.
  *get() {
    throw new OperationError(
      "a snapshot of an empty log cannot be read (defect emptySnapshotFails of the released library)",
    );
  },
};

interface TransactionState {
  readonly begun: Seqnum;
  readonly writes: ObjectWrite[];
  isOver: boolean;
}

function* begin(options: ObjectsOptions): Steps<Transaction> {
  const begun = yield* appendRecord(encoded({ store: "begin" }));
  const transaction: TransactionState = { begun, writes: [], isOver: false };
  return {
    get: getter(new Map(), options.mutation === "readsNewest" ? SEQNUM_MAX : begun, options),
    write(object, ...changes) {
      expectOpen(transaction);
      transaction.writes.push(...writesOf(object, changes));
    },
    commit: () => commit(transaction, options),
    abort: () => abort(transaction),
  };
}

function* commit(transaction: TransactionState, options: ObjectsOptions): Steps<boolean> {
  expectOpen(transaction);
  transaction.isOver = true;
  const { begun, writes } = transaction;
  if (writes.length === 0) return true;
  const record = encoded<WritingRecord>({ store: "commit", begun, writes });
  const seqnum = yield* appendRecord(record);
  return yield* decide(justAppended(seqnum, record, NOTHING_CACHED), begun, options);
}

function* abort(transaction: TransactionState): Steps<void> {
  expectOpen(transaction);
  transaction.isOver = true;
  yield* appendRecord(encoded({ store: "abort", begun: transaction.begun }));
}

function expectOpen({ isOver }: TransactionState): void {
  if (isOver)
    throw userCodeError(
      "this BokiStore transaction has already committed or aborted; call begin() to start a new one",
    );
}

function writesOf(object: string, changes: readonly Change[]): readonly ObjectWrite[] {
  expectKey(object, "an object write");
  for (const change of changes) expectChange(object, change);
  return changes.map((change) => ({ object, change }));
}

/** Returns a `get` for the objects as of just before seqnum `end`. It reads each object once. */
function getter(views: Views, end: Seqnum, options: ObjectsOptions): Snapshot["get"] {
  return ((object: string, path?: string) => get(views, object, path, end, options)) as Snapshot["get"];
}

function* get(
  views: Views,
  object: string,
  path: string | undefined,
  end: Seqnum,
  options: ObjectsOptions,
): Steps<Value | undefined> {
  const { document } = views.get(object) ?? (yield* read(views, object, end, options));
  return path === undefined ? document : valueAt(document, path);
}

function* read(views: Views, object: string, end: Seqnum, options: ObjectsOptions): Steps<ObjectView> {
  expectKey(object, "an object read");
  const view = yield* catchUp(object, views.get(object) ?? UNREAD, end, options);
  views.set(object, view);
  return view;
}

function* appendRecord({ record, tags, dataBytes: bytes }: EncodedRecord): Steps<Seqnum> {
  yield* work("json", textBytes(bytes));
  try {
    return yield* append(tags, bytes, record);
  } catch (error) {
    if (!(error instanceof LogError) || error.outcome !== "badArguments") throw error;
    throw userCodeError(
      `the object changes need ${bytes} bytes and ${tags.length} tags, which is more than one log record holds; write less at a time`,
    );
  }
}
