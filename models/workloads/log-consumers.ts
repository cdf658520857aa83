/**
 * BokiQueue producers and consumers. As in the paper's experiment, each is one function call that lasts as
 * long as the workload.
 *
 * They measure `push`, non-empty `pop`s, `delivery` (from the start of a push until the message is popped)
 * and `done` (until a consumer has processed the message). With leases, only the consumer whose confirmation
 * succeeds records `done`.
 */

import type { Nanos } from "../../sim/units.ts";
import { measured, now, sleep } from "../boki/client/log-api.ts";
import { again } from "../functions/functions.ts";
import type { FunctionSteps } from "../functions/requests.ts";
import { confirm, type LeasedView, NOTHING_LEASED, takeLeased } from "../libraries/queue/leases.ts";
import { popMessage, pushMessage, vacuumedTags } from "../libraries/queue/measured.ts";
import type { QueueView } from "../libraries/queue/queue.ts";
import { firstTurn, nextTurn, type ShardTurn, shardOf } from "../libraries/queue/shards.ts";
import { sleepOutOfStep, sleepUntil } from "./queue-clients.ts";

export interface LogProducer {
  readonly shards: number;
  readonly size: number;
  readonly interval: Nanos;
  /** The number of messages to send; 0 means no limit. */
  readonly messages: number;
}

export function* produceToLog(
  { shards, size, interval, messages }: LogProducer,
  known: unknown,
): FunctionSteps<unknown> {
  const turn = (known as ShardTurn | undefined) ?? (yield* firstTurn());
  if (known === undefined) yield* sleepOutOfStep(interval);
  const begun = yield* now();
  yield* pushMessage(shardOf(turn, shards), size);
  if (turn.taken + 1 === Math.floor(messages)) return undefined;
  yield* sleepUntil(begun + interval);
  return again(nextTurn(turn));
}

export interface LogConsumer {
  /** The consumer's index, from 0. It consumes shard `consumer % shards`. */
  readonly consumer: number;
  readonly shards: number;
  /** The polling interval while the shard is empty. */
  readonly interval: Nanos;
  /** The time to process a message. */
  readonly work: Nanos;
  /**
   * The time after which an unconfirmed message is redelivered. With 0, a pop removes the message
   * permanently.
   */
  readonly lease: Nanos;
}

export function* consumeFromLog(given: LogConsumer, known: unknown): FunctionSteps<unknown> {
  const { consumer, shards, interval, work, lease } = given;
  const shard = Math.floor(consumer) % Math.max(1, Math.floor(shards));
  if (lease > 0) return yield* consumeLeased(shard, given, known);
  const begun = yield* now();
  const { view, popped } = yield* popMessage(shard, known as QueueView | undefined);
  if (popped === undefined) yield* sleepUntil(begun + interval);
  else if (work > 0) {
    yield* sleep(work);
    yield* measured("done", popped.record.value as Nanos);
  }
  return again(view);
}

function* consumeLeased(
  shard: number,
  { interval, work, lease }: LogConsumer,
  known: unknown,
): FunctionSteps<unknown> {
  const tags = vacuumedTags(shard);
  const begun = yield* now();
  const { view, taken } = yield* takeLeased(tags, (known as LeasedView | undefined) ?? NOTHING_LEASED, lease);
  if (taken === undefined) {
    yield* sleepUntil(begun + interval);
    return again(view);
  }
  const pushed = taken.entry.record.value as Nanos;
  yield* measured("pop", begun);
  yield* measured("delivery", pushed);
  if (work > 0) yield* sleep(work);
  if (yield* confirm(tags, view, taken.take)) yield* measured("done", pushed);
  return again(view);
}
