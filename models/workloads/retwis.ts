/**
 * Retwis on durable objects (BokiStore): a small Twitter, as the published comparison with MongoDB has it. Users are numbers, and their timelines the
 * numbers of posts.
 *
 * Objects: `username:N` (whose user it is), `userid:N` (the user, whom they follow, who follows them, and the newest posts of whom they follow), `post:N`, and
 * `timeline` (the newest posts of all).
 */

import { choose, measured, now } from "../boki/client/log-api.ts";
import type { FunctionSteps } from "../functions/requests.ts";
import type { Document, Value } from "../libraries/objects/documents.ts";
import { openObjects } from "../libraries/objects/objects.ts";
import type { ObjectsOptions } from "../libraries/objects/replay.ts";

/** Posts that a list shows, that a user's and everybody's timeline keep, and followers who get a post at once. */
export const SHOWN = 8;
export const KEPT = 24;
const KEPT_OF_ALL = 96;
export const NOTIFIED = 4;

/** How far apart users are who follow each other: each follows as many others, and is followed by as many, in no pattern that matters. */
const FOLLOWED = [17, 271, 828, 1_828, 3_141, 4_669, 5_772, 8_314];

/** Above every post that is there before anybody comes. */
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

/** The newest posts of those whom a user follows; undefined: those of all. */
export function* list(user: number | undefined, options: ObjectsOptions): FunctionSteps<readonly Document[]> {
  const objects = yield* openObjects(options).snapshot();
  const ids = yield* objects.get(user === undefined ? "timeline" : userId(user), "posts");
  const posts: Document[] = [];
  for (const id of ((ids ?? []) as readonly string[]).slice(-SHOWN).reverse())
    posts.push(yield* objects.get(`post:${id}`));
  return posts;
}

/** False: somebody else has written to one of the same timelines meanwhile. */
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

/** What there is before anybody comes. */
export interface Population {
  readonly users: number;
  readonly posts: number;
  /** Posts that a user has been given at most. */
  readonly received: number;
}

/** The work is shared by `parts` calls, which number themselves. */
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

/** Users have been given from none to all of `received`: a published run begins without posts, and this is what it has on average. */
export function userOf(user: number, { users, posts, received }: Population): Document {
  const all = (sign: number): Value =>
    Object.fromEntries(FOLLOWED.map((far) => [userHex((user + sign * (far % users) + users) % users), true]));
  return {
    username: `testuser_${user}`,
    password: `password_${user}`,
    auth: postHex(user * 7_919),
    followers: all(-1),
    followees: all(1),
    posts: newest(posts, Math.min(KEPT, Math.floor(((user % 25) * (received + 1)) / 25)), user),
  };
}

export const postOf = (id: number, users: number): Document => ({
  id: postHex(id),
  userId: userHex(id % users),
  userName: `testuser_${id % users}`,
  body: "x".repeat(64),
});

/** So many of the posts, others for each user. */
function newest(posts: number, count: number, user: number): readonly string[] {
  return Array.from({ length: Math.min(count, posts) }, (_, i) =>
    postHex((user * 7_919 + i * 104_729) % posts),
  );
}
