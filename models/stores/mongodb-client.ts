/** The MongoDB client for function code, modelled on MongoDB's drivers. */

import { type Nanos, SECOND } from "../../sim/units.ts";
import { now, OperationError } from "../boki/client/log-api.ts";
import { ask, type FunctionSteps, type StoreRequest } from "../functions/requests.ts";
import { expectKey, expectStored } from "../system/user-code/stored.ts";
import { type Change, type Document, expectChange } from "./documents.ts";
import type { MongodbAnswer, MongodbArguments, MongodbCommand, Where } from "./mongodb-data.ts";

/**
 * Thrown if another client has written a document since the transaction began. The transaction is aborted.
 */
export class WriteConflict extends OperationError {
  override readonly name = "WriteConflict";
}

/** Thrown if a document with the same `_id` or unique field value already exists. */
export class DuplicateKey extends OperationError {
  override readonly name = "DuplicateKey";
}

/** The commands of one database. Each takes a round trip to the primary. */
export interface MongodbSession {
  find(collection: string, where: Where): FunctionSteps<Document | undefined>;
  /** Returns the `count` most recently inserted documents, newest first. */
  newest(collection: string, count: number): FunctionSteps<readonly Document[]>;
  /** Inserts documents. `unique` lists the fields other than `_id` that get a unique index. */
  insert(collection: string, documents: readonly Document[], unique?: readonly string[]): FunctionSteps<void>;
  /** Applies the changes to a document, and returns the document as it was before. */
  update(
    collection: string,
    where: Where,
    ...changes: readonly Change[]
  ): FunctionSteps<Document | undefined>;
}

/** Opens a session with the store that has this name in the application. */
export const openMongodb = (store: string): MongodbSession => session(store, {});

/** How long the drivers' `withTransaction` keeps retrying. They do not let users change it. */
const RETRY_NANOS: Nanos = 120 * SECOND;

/**
 * Runs `steps` as one transaction with snapshot isolation. After a write conflict it retries immediately, and
 * throws the `WriteConflict` once 120 s have passed. `name` must be unique among transactions; the request's
 * number is a good choice.
 */
export function* mongodbTransaction<Value>(
  store: string,
  name: string | number,
  steps: (transaction: MongodbSession) => FunctionSteps<Value>,
): FunctionSteps<Value> {
  const deadline = (yield* now()) + RETRY_NANOS;
  for (let attempt = 1; ; attempt++) {
    const transaction = `${name}.${attempt}`;
    try {
      const value = yield* steps(session(store, { transaction }));
      yield* command(store, "commit", { transaction });
      return value;
    } catch (error) {
      if (!(error instanceof WriteConflict) || (yield* now()) >= deadline) throw error;
    }
  }
}

/** The request and reply sizes of a command on one document. */
const DOCUMENT: StoreRequest = { requestBytes: 150, replyBytes: 500 };

function session(
  store: string,
  within: { readonly transaction?: string; hasBegun?: boolean },
): MongodbSession {
  function* send<Command extends MongodbCommand>(
    name: Command,
    question: MongodbArguments[Command],
    sizes: StoreRequest,
  ): FunctionSteps<unknown> {
    const value = yield* command(store, name, question, sizes);
    if (within.transaction !== undefined) within.hasBegun = true;
    return value;
  }
  return {
    *find(collection, where) {
      expectWhere(collection, where);
      return (yield* send("find", { ...within, collection, where }, DOCUMENT)) as Document | undefined;
    },
    *newest(collection, count) {
      const sizes = { ...DOCUMENT, units: count, replyBytes: 200 * count };
      return (yield* send("find", { ...within, collection, newest: count }, sizes)) as Document[];
    },
    *insert(collection, documents, unique = []) {
      for (const document of documents) {
        expectKey(document._id, `the _id of a document for ${collection}`);
        expectStored(document, `${collection} of ${store}`, true);
      }
      const sizes = { units: documents.length, requestBytes: 250 * documents.length };
      yield* send("insert", { ...within, collection, documents, unique }, sizes);
    },
    *update(collection, where, ...changes) {
      expectWhere(collection, where);
      for (const change of changes) expectChange(`a document of ${collection}`, change);
      const question = { ...within, collection, where, changes };
      return (yield* send("findAndModify", question, DOCUMENT)) as Document | undefined;
    },
  };
}

function expectWhere(collection: string, where: Where): void {
  for (const [field, value] of Object.entries(where))
    expectKey(value, `a search for ${field} in ${collection}`);
}

function* command<Command extends MongodbCommand>(
  store: string,
  name: Command,
  question: MongodbArguments[Command],
  sizes?: StoreRequest,
): FunctionSteps<unknown> {
  const answer = (yield* ask(store, name, question, sizes)) as MongodbAnswer;
  if ("value" in answer) return answer.value;
  if (answer.refused === "conflict")
    throw new WriteConflict(`${name} on ${store} conflicts with another transaction`);
  if (answer.refused === "duplicate") throw new DuplicateKey(`${store} already has a document with this key`);
  throw new OperationError(`the transaction is no longer open on ${store}`);
}
