/**
 * MongoDB's storage: collections of multi-version documents, and the open transactions.
 *
 * Transactions use snapshot isolation. A transaction reads the snapshot from when it began, plus its own
 * writes, and locks each document that it writes until it ends. It aborts with a conflict if it writes a
 * document that another transaction has locked, or that has changed since its snapshot.
 */

import { applyChange, type Change, type Document, fieldOf, type Value } from "./documents.ts";

/** Selects one document by the value of `_id` or of another unique field. */
export type Where = Readonly<Record<string, string | number>>;

/**
 * The arguments of each command. `transaction` is a unique name, and the first command that uses the name
 * begins the transaction.
 */
export interface MongodbArguments {
  /** Finds one document, or the newest documents of a collection. */
  readonly find: InTransaction &
    (
      | { readonly where: Where; readonly newest?: never }
      | { readonly newest: number; readonly where?: never }
    );
  /** Each document needs an `_id`. `unique` lists the other fields that get a unique index. */
  readonly insert: InTransaction & {
    readonly documents: readonly Document[];
    readonly unique?: readonly string[];
  };
  /** Returns the document as it was before the changes. */
  readonly findAndModify: InTransaction & { readonly where: Where; readonly changes: readonly Change[] };
  readonly commit: { readonly transaction: string };
  readonly abort: { readonly transaction: string };
}
interface InTransaction {
  readonly collection: string;
  readonly transaction?: string;
  /** An earlier command has begun the transaction, so this one must not begin it again if it has been aborted. */
  readonly hasBegun?: boolean;
}
export type MongodbCommand = keyof MongodbArguments;

/** After `conflict`, the transaction is aborted. `unknown` means that the transaction is no longer open. */
export type MongodbAnswer =
  | { readonly value: Value | readonly Document[] | undefined }
  | { readonly refused: "conflict" | "duplicate" | "unknown" };

interface Version {
  readonly time: number;
  readonly document: Document;
}

interface Collection {
  /** The versions of each document by `_id`, newest last. */
  readonly documents: Map<string, readonly Version[]>;
  /** The unique index, which maps `field=value` to `_id`. */
  readonly index: Map<string, string>;
  /** The `_id`s of the most recently inserted documents, newest last. */
  newest: readonly string[];
}
const NEWEST_MAX = 200;

interface OpenTransaction {
  readonly begun: number;
  /** The uncommitted writes, keyed by collection and `_id`. */
  readonly writes: Map<string, Document>;
}

export interface MongodbData {
  /** A logical clock: the number of changes that have been applied. */
  time: number;
  readonly collections: Map<string, Collection>;
  readonly transactions: Map<string, OpenTransaction>;
  /** The transaction that holds each document's write lock. */
  readonly locks: Map<string, string>;
}

export const noData = (): MongodbData => ({
  time: 0,
  collections: new Map(),
  transactions: new Map(),
  locks: new Map(),
});

/**
 * Executes a command. Returns undefined if the command must wait for a transaction's lock. `until` is the
 * latest change that reads outside transactions may see.
 */
export function executeCommand(
  data: MongodbData,
  command: MongodbCommand,
  question: unknown,
  until: number,
): MongodbAnswer | undefined {
  const asked = question as InTransaction;
  if (command === "commit" || command === "abort") return endTransaction(data, command, asked.transaction!);
  const name = asked.transaction;
  if (name !== undefined && !data.transactions.has(name)) {
    // The drivers retry after this error, as after a conflict.
    if (asked.hasBegun) return { refused: "conflict" };
    data.transactions.set(name, { begun: data.time, writes: new Map() });
  }
  const reader: Reader = {
    transaction: name === undefined ? undefined : data.transactions.get(name)!,
    until: name === undefined ? until : data.transactions.get(name)!.begun,
  };
  switch (command) {
    case "find":
      return { value: find(data, question as MongodbArguments["find"], reader) };
    case "insert":
      return insert(data, question as MongodbArguments["insert"]);
    case "findAndModify":
      return modify(data, question as MongodbArguments["findAndModify"], reader);
  }
}

interface Reader {
  readonly transaction: OpenTransaction | undefined;
  readonly until: number;
}

const lockKeyOf = (collection: string, id: string): string => `${collection}/${id}`;
const idOf = (document: Document): string => String(document._id);

function collectionOf({ collections }: MongodbData, name: string): Collection {
  if (!collections.has(name)) collections.set(name, { documents: new Map(), index: new Map(), newest: [] });
  return collections.get(name)!;
}

/** Returns the `_id` that `where` selects, whether or not the document exists. */
function located({ index }: Collection, where: Where): string | undefined {
  const [field, value] = Object.entries(where)[0]!;
  return field === "_id" ? String(value) : index.get(`${field}=${value}`);
}

function read(
  data: MongodbData,
  name: string,
  id: string,
  { transaction, until }: Reader,
): Document | undefined {
  const written = transaction?.writes.get(lockKeyOf(name, id));
  if (written !== undefined) return written;
  return collectionOf(data, name)
    .documents.get(id)
    ?.findLast(({ time }) => time <= until)?.document;
}

function find(
  data: MongodbData,
  { collection: name, where, newest = 0 }: MongodbArguments["find"],
  reader: Reader,
): Value | readonly Document[] | undefined {
  const collection = collectionOf(data, name);
  if (where !== undefined) {
    const id = located(collection, where);
    return id === undefined ? undefined : read(data, name, id, reader);
  }
  const found: Document[] = [];
  for (let i = collection.newest.length - 1; i >= 0 && found.length < newest; i--) {
    const document = read(data, name, collection.newest[i]!, reader);
    if (document !== undefined) found.push(document);
  }
  return found;
}

function insert(
  data: MongodbData,
  { collection: name, documents, unique = [], transaction }: MongodbArguments["insert"],
): MongodbAnswer | undefined {
  const collection = collectionOf(data, name);
  const keys = (document: Document) => unique.map((field) => `${field}=${fieldOf(document, field)}`);
  for (const document of documents) {
    if (data.locks.has(lockKeyOf(name, idOf(document)))) return onConflict(data, transaction);
    if (collection.documents.has(idOf(document)) || keys(document).some((key) => collection.index.has(key))) {
      if (transaction !== undefined) discardTransaction(data, transaction);
      return { refused: "duplicate" };
    }
  }
  for (const document of documents) {
    for (const key of keys(document)) collection.index.set(key, idOf(document));
    put(data, name, idOf(document), document, transaction);
  }
  const ids = documents.slice(-NEWEST_MAX).map(idOf);
  collection.newest = [...collection.newest.slice(ids.length - NEWEST_MAX), ...ids].slice(-NEWEST_MAX);
  return { value: undefined };
}

function modify(
  data: MongodbData,
  { collection: name, where, changes, transaction }: MongodbArguments["findAndModify"],
  reader: Reader,
): MongodbAnswer | undefined {
  const collection = collectionOf(data, name);
  const id = located(collection, where);
  if (id === undefined) return { value: undefined };
  const lock = data.locks.get(lockKeyOf(name, id));
  const last = collection.documents.get(id)?.at(-1);
  const isNewer = transaction !== undefined && last !== undefined && last.time > reader.until;
  if ((lock !== undefined && lock !== transaction) || isNewer) return onConflict(data, transaction);
  const before = transaction === undefined ? last?.document : read(data, name, id, reader);
  if (before === undefined) return { value: undefined };
  const after = changes.reduce((document, change) => applyChange(document, change).document, before);
  put(data, name, id, after, transaction);
  return { value: before };
}

/**
 * Handles a write conflict. A write outside a transaction waits, and a write inside one aborts the
 * transaction.
 */
function onConflict(data: MongodbData, transaction: string | undefined): MongodbAnswer | undefined {
  if (transaction === undefined) return undefined;
  discardTransaction(data, transaction);
  return { refused: "conflict" };
}

function put(
  data: MongodbData,
  name: string,
  id: string,
  document: Document,
  transaction: string | undefined,
): void {
  if (transaction === undefined) {
    data.time++;
    installVersion(data, name, id, document);
    return;
  }
  const place = lockKeyOf(name, id);
  data.locks.set(place, transaction);
  data.transactions.get(transaction)!.writes.set(place, document);
}

/** Installs a new version of a document. More old versions are retained while transactions are open. */
function installVersion(data: MongodbData, name: string, id: string, document: Document): void {
  const { documents } = collectionOf(data, name);
  const versions = documents.get(id) ?? [];
  const kept = data.transactions.size > 0 ? versions.slice(-VERSIONS_MAX) : versions.slice(-2);
  documents.set(id, [...kept, { time: data.time, document }]);
}
const VERSIONS_MAX = 20;

function endTransaction(data: MongodbData, command: "commit" | "abort", name: string): MongodbAnswer {
  const transaction = data.transactions.get(name);
  if (transaction === undefined) return { refused: "unknown" };
  discardTransaction(data, name);
  if (command === "commit" && transaction.writes.size > 0) {
    data.time++;
    for (const [place, document] of transaction.writes) {
      const slash = place.indexOf("/");
      installVersion(data, place.slice(0, slash), place.slice(slash + 1), document);
    }
  }
  return { value: undefined };
}

/** Discards a transaction and releases its locks. */
export function discardTransaction(data: MongodbData, name: string): void {
  for (const place of data.transactions.get(name)?.writes.keys() ?? []) data.locks.delete(place);
  data.transactions.delete(name);
}
