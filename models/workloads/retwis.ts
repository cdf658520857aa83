/**
 * Retwis, a small Twitter clone, on BokiStore, as in the paper's comparison with MongoDB. It has these
 * objects:
 *
 * - `username:N` holds the user's ID.
 * - `userid:N` holds the profile, the followers, the followees, and the post IDs of the user's timeline.
 * - `post:N` holds a post.
 * - `timeline` holds the IDs of the newest posts of all users.
 */

import { choose, measured, now } from "../boki/client/log-api.ts";
import type { FunctionSteps } from "../functions/requests.ts";
import { openObjects } from "../libraries/objects/objects.ts";
import type { ObjectsOptions } from "../libraries/objects/replay.ts";
import type { Document } from "../stores/documents.ts";

/**
 * Numbers of posts: shown in a list, kept per user, and kept globally. `NOTIFIED` followers receive each
 * post.
 */
export const SHOWN = 8;
export const KEPT = 24;
const KEPT_OF_ALL = 96;
export const NOTIFIED = 4;

/**
 * User u follows u + d for each offset d, so every user has equally many followers. The values are arbitrary.
 */
const FOLLOWED = [17, 271, 828, 1_828, 3_141, 4_669, 5_772, 8_314];

/** New posts get IDs above those of the initial data. */
const FIRST_NEW = 2 ** 40;

export const userHex = (user: number): string => user.toString(16).padStart(8, "0");
export const postHex = (post: number): string => post.toString(16).padStart(16, "0");
const userId = (user: number): string => `userid:${userHex(user)}`;

export function* login(user: number, options: ObjectsOptions): FunctionSteps<boolean> {
  const objects = yield* openObjects(options).snapshot();
  const id = yield* objects.get(`username:${user}`, "id");
  if (id === undefined) return false;
  return (yield* objects.get(`userid:${id}`, "password")) === `password_${user}`;
}

export function* profile(user: number, options: ObjectsOptions): FunctionSteps<unknown> {
  const { username, followers, followees, posts } = yield* openObjects(options).get(userId(user));
  const [followed, follows, received] = [followers, followees, posts].map(
    (each) => Object.keys(each ?? {}).length,
  );
  return { username, followed, follows, received };
}

/** Returns the newest posts of a user's timeline, or of the global timeline if `user` is undefined. */
export function* list(user: number | undefined, options: ObjectsOptions): FunctionSteps<readonly Document[]> {
  const objects = yield* openObjects(options).snapshot();
  const ids = yield* objects.get(user === undefined ? "timeline" : userId(user), "posts");
  const posts: Document[] = [];
  for (const id of ((ids ?? []) as readonly string[]).slice(-SHOWN).reverse())
    posts.push(yield* objects.get(`post:${id}`));
  return posts;
}

/** Returns false if the transaction aborted because another one wrote to the same timeline. */
export function* post(
  user: number,
  number: number,
  bytes: number,
  options: ObjectsOptions,
): FunctionSteps<boolean> {
  const begun = yield* now();
  const objects = openObjects(options);
  const transaction = yield* objects.begin();
  const author = yield* transaction.get(userId(user));
  const document = newPost(user, number, bytes, author);
  const id = document.id!;
  for (const [path, value] of Object.entries(document))
    transaction.write(`post:${id}`, { change: "set", path, value });
  const followers = Object.keys(author.followers ?? {});
  for (let i = 0; i < NOTIFIED && followers.length > 0; i++) {
    const [follower] = followers.splice(yield* choose(followers.length), 1);
    transaction.write(`userid:${follower}`, { change: "push", path: "posts", value: id, limit: KEPT });
  }
  if (!(yield* transaction.commit())) {
    yield* measured("conflict", begun);
    return false;
  }
  yield* objects.write("timeline", { change: "push", path: "posts", value: id, limit: KEPT_OF_ALL });
  return true;
}

export const newPost = (user: number, number: number, bytes: number, author: Document): Document => ({
  id: postHex(FIRST_NEW + number),
  userId: userHex(user),
  userName: author.username ?? "",
  body: "x".repeat(bytes),
});

/** The size of the initial data. */
export interface Population {
  readonly users: number;
  readonly posts: number;
  /** The maximum number of posts in a user's initial timeline. */
  readonly received: number;
}

/**
 * Loads the initial data. The work is split among `parts` calls, which get their indexes from a shared
 * counter.
 */
export function* fill(population: Population, parts: number): FunctionSteps<void> {
  const { users, posts } = population;
  const objects = openObjects();
  const part = (yield* objects.write("parts", { change: "add", path: "begun", by: 1 }))[0] as number;
  const documents: Record<string, Document> = {};
  for (let user = part; user < users; user += parts) {
    documents[userId(user)] = userOf(user, population);
    documents[`username:${user}`] = { id: userHex(user) };
  }
  for (let id = part; id < posts; id += parts) documents[`post:${postHex(id)}`] = postOf(id, users);
  if (part === 0) documents.timeline = { posts: newest(posts, KEPT_OF_ALL, 0) };
  yield* objects.load(documents);
}

/**
 * Returns a user's initial document. Timelines hold from 0 to `received` posts. The paper's runs start
 * without posts, so this matches their average over time.
 */
export function userOf(user: number, { users, posts, received }: Population): Document {
  return {
    username: `testuser_${user}`,
    password: `password_${user}`,
    auth: postHex(user * 7_919),
    followers: neighbours(user, users, -1),
    followees: neighbours(user, users, 1),
    posts: newest(posts, Math.min(KEPT, Math.floor(((user % 25) * (received + 1)) / 25)), user),
  };
}

/** Returns the set of a user's followers (`sign` -1) or followees (`sign` 1), with their IDs as field names. */
function neighbours(user: number, users: number, sign: number): Document {
  // V8 stores an object that starts without a prototype as a hash table. An ordinary object would need a new
  // hidden class for each field, because no two users have the same set.
  const ids: Record<string, true> = Object.create(null);
  for (const far of FOLLOWED) ids[userHex((user + sign * (far % users) + users) % users)] = true;
  return Object.setPrototypeOf(ids, Object.prototype);
}

export const postOf = (id: number, users: number): Document => ({
  id: postHex(id),
  userId: userHex(id % users),
  userName: `testuser_${id % users}`,
  body: "x".repeat(64),
});

/** Returns `count` post IDs, which differ from user to user. */
function newest(posts: number, count: number, user: number): readonly string[] {
  return Array.from({ length: Math.min(count, posts) }, (_, i) =>
    postHex((user * 7_919 + i * 104_729) % posts),
  );
}
