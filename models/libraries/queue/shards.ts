/**
 * A queue of several shards on the shared log: each is a queue of its own (queue.ts), so that they can be emptied at the same time. Whoever uses it takes them
 * in turn, in an order of its own: messages keep their order within a shard, and those of a producer that go to the same shard, and have none beyond.
 */

import type { Bytes } from "../../../sim/units.ts";
import { choose, type LogEntry } from "../../boki/client/log-api.ts";
import { hashLogBook, type Tag } from "../../boki/protocol/identifiers.ts";
import { userCodeError } from "../../system/user-code-error.ts";
import { pop, push, type QueueView, UNSEEN } from "./queue.ts";
import type { QueueTags, Steps } from "./replay.ts";

/** A way through the shards of a queue: an order of one's own, in which they are taken in turn. */
export interface ShardTurn {
  /** Which order: drawn when the queue is opened. */
  readonly order: number;
  /** How often a shard has been taken. */
  readonly taken: number;
}

const ORDERS = 2 ** 31;

export function* firstTurn(): Steps<ShardTurn> {
  return { order: yield* choose(ORDERS), taken: 0 };
}

export const nextTurn = ({ order, taken }: ShardTurn): ShardTurn => ({ order, taken: taken + 1 });

/** The shard whose turn it is. */
export function shardOf({ order, taken }: ShardTurn, shards: number): number {
  return shards < 2 ? 0 : shuffledAt(taken % shards, shards, order);
}

const ROUNDS = 4;

/**
 * What stands at a place of the numbers below `count` once they are shuffled, worked out without a list of them: a Feistel network takes each
 * number of so many bits to another one, and again if that is none of these.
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

/** A queue as one of its users knows it: plain data, which a program can hand on to its next round. */
export interface ShardedQueue {
  /** The first of the tags of its records: each shard has three. */
  readonly tag: Tag;
  readonly turn: ShardTurn;
  /** What is known of each shard. */
  readonly views: readonly QueueView[];
}

const TAGS_PER_SHARD = 3;

/** The tags of a shard. */
export const shardTags = (tag: Tag, shard: number): QueueTags => ({
  queue: tag + shard * TAGS_PER_SHARD,
  pushes: tag + shard * TAGS_PER_SHARD + 1,
  vacuums: tag + shard * TAGS_PER_SHARD + 2,
});

/** Opens a queue, which is there without being made. Its records have tags from this one on, three for each shard. */
export function* openQueue(tag: Tag, shards = 1): Steps<ShardedQueue> {
  if (!Number.isInteger(shards) || shards < 1)
    throw userCodeError(`a queue has ${shards} shards; 1 at least are wanted`);
  return { tag, turn: yield* firstTurn(), views: new Array<QueueView>(shards).fill(UNSEEN) };
}

/** Gives a message to the shard whose turn it is, and returns the queue as it is known then. */
export function* pushTo(queue: ShardedQueue, dataBytes: Bytes, value?: unknown): Steps<ShardedQueue> {
  const { tag, turn, views } = queue;
  yield* push(shardTags(tag, shardOf(turn, views.length)), dataBytes, value);
  return { ...queue, turn: nextTurn(turn) };
}

/** A queue as it is known after a pop, and what that took. */
export interface PoppedFrom {
  readonly queue: ShardedQueue;
  /** Undefined: no shard had any. */
  readonly popped: LogEntry | undefined;
}

/** Takes the oldest message of the next shard that has any. */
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
