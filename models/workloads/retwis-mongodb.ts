/**
 * Retwis on MongoDB, for the paper's comparison with BokiStore (retwis.ts). Each user is one document, which
 * holds the IDs of the newest posts in the user's timeline.
 */

import { choose } from "../boki/client/log-api.ts";
import type { FunctionSteps } from "../functions/requests.ts";
import type { Document } from "../stores/documents.ts";
import { DuplicateKey, mongodbTransaction, openMongodb } from "../stores/mongodb-client.ts";
import {
  KEPT,
  NOTIFIED,
  newPost,
  type Population,
  postHex,
  postOf,
  SHOWN,
  userHex,
  userOf,
} from "./retwis.ts";

const STORE = "database";

export function* login(user: number): FunctionSteps<boolean> {
  const found = yield* openMongodb(STORE).find("users", { username: `testuser_${user}` });
  return found?.password === `password_${user}`;
}

export function* profile(user: number): FunctionSteps<unknown> {
  return (yield* openMongodb(STORE).find("users", { _id: userHex(user) }))?.username;
}

/** Returns the newest posts of a user's timeline, or of the global timeline if `user` is undefined. */
export function* list(user: number | undefined, request: number): FunctionSteps<readonly Document[]> {
  return yield* mongodbTransaction(STORE, request, function* (transaction) {
    if (user === undefined) return yield* transaction.newest("posts", SHOWN);
    const { posts: ids } = (yield* transaction.find("users", { _id: userHex(user) })) ?? {};
    const posts: Document[] = [];
    for (const _id of ((ids ?? []) as readonly string[]).slice(-SHOWN).reverse()) {
      const post = yield* transaction.find("posts", { _id });
      if (post !== undefined) posts.push(post);
    }
    return posts;
  });
}

export function* post(user: number, number: number, bytes: number): FunctionSteps<boolean> {
  return yield* mongodbTransaction(STORE, number, function* (transaction) {
    const author = yield* transaction.find("users", { _id: userHex(user) });
    if (author === undefined) return false;
    const document = newPost(user, number, bytes, author);
    yield* transaction.insert("posts", [{ _id: document.id!, ...document }]);
    const followers = Object.keys(author.followers ?? {});
    for (let i = 0; i < NOTIFIED && followers.length > 0; i++) {
      const [_id] = followers.splice(yield* choose(followers.length), 1);
      const push = { change: "push", path: "posts", value: document.id!, limit: KEPT } as const;
      yield* transaction.update("users", { _id: _id! }, push);
    }
    return true;
  });
}

/** Loads the initial data. If several calls try, the first one loads everything. */
export function* fill(population: Population): FunctionSteps<void> {
  try {
    yield* insertAll(population);
  } catch (error) {
    if (!(error instanceof DuplicateKey)) throw error;
  }
}

function* insertAll(population: Population): FunctionSteps<void> {
  const { users, posts } = population;
  const database = openMongodb(STORE);
  const all = (count: number, documentOf: (number: number) => Document) =>
    Array.from({ length: count }, (_, i) => documentOf(i));
  yield* database.insert(
    "posts",
    all(posts, (id) => ({ _id: postHex(id), ...postOf(id, users) })),
  );
  yield* database.insert(
    "users",
    all(users, (user) => ({ _id: userHex(user), ...userOf(user, population) })),
    ["username"],
  );
}
