/** What functions ask MongoDB for, as its drivers have it. */

import { RequestError } from "../boki/client/log-api.ts";
import { ask, type FunctionSteps, type StoreRequest } from "../functions/requests.ts";
import { type Change, type Document, expectChange } from "../libraries/objects/documents.ts";
import { expectKey, expectStored } from "../system/stored.ts";
import type { MongodbAnswer, MongodbCommand, MongodbQuestions, Where } from "./mongodb-data.ts";

/** Somebody else has written a document since the transaction began. Nothing of it has happened. */
export class WriteConflict extends RequestError {
  override readonly name = "WriteConflict";
}

/** There is a document already that is found by the same value. */
export class DuplicateKey extends RequestError {
  override readonly name = "DuplicateKey";
}

/** Commands to one database, each a round trip to its primary. */
export interface MongodbSession {
  find(collection: string, where: Where): FunctionSteps<Document | undefined>;
  /** The documents that were inserted last, the newest first. */
  newest(collection: string, count: number): FunctionSteps<readonly Document[]>;
  /** `unique`: fields beside `_id` that documents are found by. */
  insert(collection: string, documents: readonly Document[], unique?: readonly string[]): FunctionSteps<void>;
  /** Returns the document as it was before. */
  update(
    collection: string,
    where: Where,
    ...changes: readonly Change[]
  ): FunctionSteps<Document | undefined>;
}

/** `store`: the application's name for it. */
export const openMongodb = (store: string): MongodbSession => session(store, {});

/** So often a driver tries a transaction that others are in the way of. */
const ATTEMPTS = 10;

/**
 * Runs steps as one transaction, with snapshot isolation, and runs them again if it meets a conflict. `name`: unlike that of any other transaction, such as the
 * number of the request.
 */
export function* mongodbTransaction<Value>(
  store: string,
  name: string | number,
  steps: (transaction: MongodbSession) => FunctionSteps<Value>,
): FunctionSteps<Value> {
  for (let attempt = 1; ; attempt++) {
    const transaction = `${name}.${attempt}`;
    try {
      const value = yield* steps(session(store, { transaction }));
      yield* command(store, "commit", { transaction });
      return value;
    } catch (error) {
      if (!(error instanceof WriteConflict) || attempt === ATTEMPTS) throw error;
    }
  }
}

/** What is sent of a document, and what costs the server for each of its items. */
const DOCUMENT: StoreRequest = { requestBytes: 150, replyBytes: 500 };

function session(store: string, within: { readonly transaction?: string }): MongodbSession {
  return {
    *find(collection, where) {
      expectWhere(collection, where);
      return (yield* command(store, "find", { ...within, collection, where }, DOCUMENT)) as
        | Document
        | undefined;
    },
    *newest(collection, count) {
      const sizes = { ...DOCUMENT, units: count, replyBytes: 200 * count };
      return (yield* command(store, "find", { ...within, collection, newest: count }, sizes)) as Document[];
    },
    *insert(collection, documents, unique = []) {
      for (const document of documents) {
        expectKey(document._id, `the _id of a document for ${collection}`);
        expectStored(document, `${collection} of ${store}`, true);
      }
      const sizes = { units: documents.length, requestBytes: 250 * documents.length };
      yield* command(store, "insert", { ...within, collection, documents, unique }, sizes);
    },
    *update(collection, where, ...changes) {
      expectWhere(collection, where);
      for (const change of changes) expectChange(`a document of ${collection}`, change);
      const question = { ...within, collection, where, changes };
      return (yield* command(store, "findAndModify", question, DOCUMENT)) as Document | undefined;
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
  question: MongodbQuestions[Command],
  sizes?: StoreRequest,
): FunctionSteps<unknown> {
  const answer = (yield* ask(store, name, question, sizes)) as MongodbAnswer;
  if ("value" in answer) return answer.value;
  if (answer.refused === "conflict") throw new WriteConflict(`${name} of ${store} meets another transaction`);
  if (answer.refused === "duplicate") throw new DuplicateKey(`${store} has such a document already`);
  throw new RequestError(`${store} does not know the transaction any more`);
}
