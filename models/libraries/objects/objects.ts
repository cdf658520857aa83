/**
 * Durable objects on the shared log (BokiStore; the paper's section 5.2): an object is a document, and its changes are the log's records with its tag.
 * Whoever reads the same log sees the same objects.
 *
 * A write is one record. What it does is worked out by reading the object: back to a record behind which somebody has worked it out before and attached
 * it as aux data, and forth again.
 *
 * A transaction begins with a record, and reads objects as they were just before that. It keeps its writes to itself until one record has all of them. Whether
 * that record counts is not decided by anybody, but follows from the log: it does if none of its objects was written in between. The transaction
 * itself asks at once, and every reader that comes across the record can find out for itself, so who dies in between holds up nobody.
 *
 * This is snapshot isolation: two transactions that have read the same and write different objects both commit.
 */

import { append, checkTail, LogError, RequestError, work } from "../../boki/client/log-api.ts";
import { SEQNUM_MAX, type Seqnum, TAG_ALL } from "../../boki/protocol/identifiers.ts";
import type { FunctionSteps as Steps } from "../../functions/requests.ts";
import { expectKey } from "../../system/stored.ts";
import { userCodeError } from "../../system/user-code-error.ts";
import { applyChange, type Change, type Document, expectChange, type Value, valueAt } from "./documents.ts";
import {
  justAppended,
  NOTHING_ATTACHED,
  type ObjectsRecord,
  objectsOf,
  packed,
  storedBytes,
  tagsOf,
  textBytes,
  type Write,
  type WritingRecord,
} from "./records.ts";
import { attach, catchUp, decide, type ObjectsOptions, UNREAD, type View } from "./replay.ts";

/** Objects to be read: each is read once, and stays as it was then. */
export interface Snapshot {
  /** An object's document, or what stands in it at a path. An object that nobody has written is an empty document. */
  get(object: string): Steps<Document>;
  get(object: string, path: string): Steps<Value | undefined>;
}

/** The durable objects of a LogBook, as one call sees them. */
export interface Objects extends Snapshot {
  /** Reads an object anew. */
  refresh(object: string): Steps<Document>;
  /** Changes an object, now and whatever transactions are under way. The results are those of the changes, in their order. */
  write(object: string, ...changes: readonly Change[]): Steps<readonly (Value | undefined)[]>;
  /** Writes whole documents, each at once with what a reader would attach: what is there before anybody comes. */
  load(documents: Readonly<Record<string, Document>>): Steps<void>;
  /** All objects as they are now, to be read and not written. */
  snapshot(): Steps<Snapshot>;
  /** Begins a transaction, which sees objects as they are now. */
  begin(): Steps<Transaction>;
}

/** Objects as they were when it began, and changes that take effect together or not at all. */
export interface Transaction extends Snapshot {
  /** To be done when it commits; what it reads does not change by that. */
  write(object: string, ...changes: readonly Change[]): void;
  /** False: somebody else has written one of its objects since it began, and nothing has happened. */
  commit(): Steps<boolean>;
  abort(): Steps<void>;
}

/** The objects of the log, for the call that asks: what it learns of them is forgotten with it. */
export function openObjects(options: ObjectsOptions = {}): Objects {
  const views = new Map<string, View>();

  return {
    ...reader(views, SEQNUM_MAX, options),

    *refresh(object) {
      return (yield* read(views, object, SEQNUM_MAX, options)).document;
    },

    *write(object, ...changes) {
      const writes = writesOf(object, changes);
      const seqnum = yield* appendRecord({ store: "write", writes });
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
    },

    *load(documents) {
      for (const record of packed(documents)) {
        const objects = objectsOf(record);
        const seqnum = yield* appendRecord(record);
        const views = Object.fromEntries(objects.map((object) => [object, documents[object]!]));
        yield* attach(justAppended(seqnum, record, { views }), undefined, options);
      }
    },

    *snapshot() {
      if (options.mutation === "snapshotPerObject") return reader(new Map(), SEQNUM_MAX, options);
      const newest = yield* checkTail(TAG_ALL);
      const objects = reader(new Map(), newest === undefined ? 0 : newest.seqnum + 1, options);
      return newest === undefined && options.defects?.emptySnapshotFails === true ? UNREADABLE : objects;
    },

    *begin() {
      return beginAt(yield* appendRecord({ store: "begin" }), options);
    },
  };
}

const UNREADABLE: Snapshot = {
  // biome-ignore lint/correctness/useYield: it fails before it asks for anything.
  *get() {
    throw new RequestError("a snapshot of an empty log has no views");
  },
};

function beginAt(begun: Seqnum, options: ObjectsOptions): Transaction {
  const end = options.mutation === "readsNewest" ? SEQNUM_MAX : begun;
  const writes: Write[] = [];
  let isOver = false;
  const expectOpen = (): void => {
    if (isOver)
      throw userCodeError(
        "a transaction on objects is used again that has committed or aborted; begin another",
      );
  };
  return {
    ...reader(new Map(), end, options),

    write(object, ...changes) {
      expectOpen();
      writes.push(...writesOf(object, changes));
    },

    *commit() {
      expectOpen();
      isOver = true;
      if (writes.length === 0) return true;
      const record: WritingRecord = { store: "commit", begun, writes };
      const seqnum = yield* appendRecord(record);
      return yield* decide(justAppended(seqnum, record, NOTHING_ATTACHED), begun, options);
    },

    *abort() {
      expectOpen();
      isOver = true;
      yield* appendRecord({ store: "abort", begun });
    },
  };
}

function writesOf(object: string, changes: readonly Change[]): readonly Write[] {
  expectKey(object, "a write of an object");
  for (const change of changes) expectChange(object, change);
  return changes.map((change) => ({ object, change }));
}

/** Reads objects as they are before `end`, each once. */
function reader(views: Map<string, View>, end: Seqnum, options: ObjectsOptions): Snapshot {
  function get(object: string): Steps<Document>;
  function get(object: string, path: string): Steps<Value | undefined>;
  function* get(object: string, path?: string): Steps<Value | undefined> {
    const { document } = views.get(object) ?? (yield* read(views, object, end, options));
    return path === undefined ? document : valueAt(document, path);
  }
  return { get };
}

function* read(views: Map<string, View>, object: string, end: Seqnum, options: ObjectsOptions): Steps<View> {
  expectKey(object, "a read of an object");
  const view = yield* catchUp(object, views.get(object) ?? UNREAD, end, options);
  views.set(object, view);
  return view;
}

function* appendRecord(record: ObjectsRecord): Steps<Seqnum> {
  const tags = tagsOf(record);
  const bytes = storedBytes(record);
  yield* work("json", textBytes(bytes));
  try {
    return yield* append(tags, bytes, record);
  } catch (error) {
    if (!(error instanceof LogError) || error.outcome !== "badArguments") throw error;
    throw userCodeError(
      `changes of objects take ${bytes} bytes and ${tags.length} tags, more than a record of the log holds`,
    );
  }
}
