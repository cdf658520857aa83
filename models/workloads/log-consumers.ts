/**
 * Producers and consumers of BokiQueue that are calls of their own, each as long as the load lasts, as the published experiment has them.
 *
 * What they measure is `push`, `pop` where it took something, `delivery` from the beginning of a push until its message is taken, and `done` until a consumer
 * that works on messages has finished with it. With leases only one of those that have had a message measures that.
 */

import type { Nanos } from "../../sim/units.ts";
import { measured, now, sleep } from "../boki/client/log-api.ts";
import { again } from "../functions/functions.ts";
import type { FunctionSteps } from "../functions/requests.ts";
import { confirm, type LeasedView, NOTHING_LEASED, takeLeased } from "../libraries/queue/leases.ts";
import type { QueueView } from "../libraries/queue/queue.ts";
import { firstTurn, nextTurn, type ShardTurn, shardOf } from "../libraries/queue/shards.ts";
import { sleepOutOfStep, sleepUntil } from "./queue-clients.ts";
import { popMessage, pushMessage, vacuumedTags } from "./queues.ts";

export interface LogProducer {
  readonly shards: number;
  readonly size: number;
  readonly interval: Nanos;
  /** It ends after so many; 0: it does not. */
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
  /** Which consumer this is, from 0: it empties the shard of this number, or one that it shares. */
  readonly consumer: number;
  readonly shards: number;
  /** After it has found nothing it looks again so long after it has begun to look. */
  readonly interval: Nanos;
  /** How long it works on a message. */
  readonly work: Nanos;
  /** How long it has for that before somebody else gets the message; 0: whoever takes a message has it for good. */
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
