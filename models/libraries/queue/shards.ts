/**
 * A sharded queue. Each shard is an independent queue (queue.ts), so shards can be consumed in parallel. Each
 * client visits the shards round-robin, in its own random order. Messages are FIFO within a shard, and
 * unordered across shards.
 */

import type { Bytes } from "../../../sim/units.ts";
import { choose, type LogEntry } from "../../boki/client/log-api.ts";
import { hashLogBook, type Tag } from "../../boki/protocol/identifiers.ts";
import { userCodeError } from "../../system/user-code/user-code-error.ts";
import { pop, push, type QueueView, UNSEEN } from "./queue.ts";
import type { QueueTags, Steps } from "./replay.ts";

/** A client's round-robin position among the shards of a queue. */
export interface ShardTurn {
  /** The seed of the client's permutation of the shards, chosen when it opens the queue. */
  readonly order: number;
  /** The number of shards visited so far. */
  readonly taken: number;
}

const ORDERS = 2 ** 31;

export function* firstTurn(): Steps<ShardTurn> {
  return { order: yield* choose(ORDERS), taken: 0 };
}

export const nextTurn = ({ order, taken }: ShardTurn): ShardTurn => ({ order, taken: taken + 1 });

/** Returns the shard to use next. */
export function shardOf({ order, taken }: ShardTurn, shards: number): number {
  return shards < 2 ? 0 : shuffledAt(taken % shards, shards, order);
}

const ROUNDS = 4;

/**
 * Returns element `place` of a pseudorandom permutation of the numbers below `count`, without building the
 * permutation. Uses a Feistel network with cycle walking.
 */
function shuffledAt(place: number, count: number, seed: number): number {
  const halfBits = (33 - Math.clz32(count - 1)) >>> 1;
  const mask = 2 ** halfBits - 1;
  let at = place;
  do {
    let left = at >>> halfBits;
    let right = at & mask;
    for (let round = 0; round < ROUNDS; round++)
      [left, right] = [right, left ^ (hashLogBook(right + round * 2 ** halfBits, seed) & mask)];
    at = (left << halfBits) | right;
  } while (at >= count);
  return at;
}

/** A client's handle to a sharded queue. It is plain data, so a program can pass it on to its next round. */
export interface ShardedQueue {
  /** The queue's first tag. Each shard uses three consecutive tags. */
  readonly tag: Tag;
  readonly turn: ShardTurn;
  /** The cached state of each shard. */
  readonly views: readonly QueueView[];
}

const TAGS_PER_SHARD = 3;

/** Returns the tags of one shard of the queue whose first tag is `tag`. */
export const shardTags = (tag: Tag, shard: number): QueueTags => ({
  queue: tag + shard * TAGS_PER_SHARD,
  pushes: tag + shard * TAGS_PER_SHARD + 1,
  vacuums: tag + shard * TAGS_PER_SHARD + 2,
});

/** Opens a queue, which need not be created first. It uses three tags per shard, starting at `tag`. */
export function* openQueue(tag: Tag, shards = 1): Steps<ShardedQueue> {
  if (!Number.isInteger(shards) || shards < 1)
    throw userCodeError(`a queue needs an integer number of shards, at least 1, but got ${shards}`);
  return { tag, turn: yield* firstTurn(), views: new Array<QueueView>(shards).fill(UNSEEN) };
}

/** Pushes a message to the next shard, and returns the updated handle. */
export function* pushTo(queue: ShardedQueue, dataBytes: Bytes, value?: unknown): Steps<ShardedQueue> {
  const { tag, turn, views } = queue;
  yield* push(shardTags(tag, shardOf(turn, views.length)), dataBytes, value);
  return { ...queue, turn: nextTurn(turn) };
}

/** The result of `popFrom`: the updated handle and the message. */
export interface PoppedFrom {
  readonly queue: ShardedQueue;
  /** Undefined if all shards were empty. */
  readonly popped: LogEntry | undefined;
}

/** Pops the oldest message of the next non-empty shard. */
export function* popFrom(queue: ShardedQueue): Steps<PoppedFrom> {
  const { tag, views } = queue;
  const known = [...views];
  let { turn } = queue;
  for (let looked = 0; looked < views.length; looked++) {
    const shard = shardOf(turn, views.length);
    turn = nextTurn(turn);
    const { view, popped } = yield* pop(shardTags(tag, shard), known[shard]!);
    known[shard] = view;
    if (popped !== undefined) return { queue: { tag, turn, views: known }, popped };
  }
  return { queue: { tag, turn, views: known }, popped: undefined };
}
