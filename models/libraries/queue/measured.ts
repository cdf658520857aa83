/**
 * Measured BokiQueue operations, defined as in the paper: `push`, non-empty `pop`, and `delivery`, which
 * lasts from the start of a push to the end of the pop that returns the message.
 */

import type { Nanos } from "../../../sim/units.ts";
import { type LogRequest, measured, now, type RequestResult } from "../../boki/client/log-api.ts";
import type { Seqnum } from "../../boki/protocol/identifiers.ts";
import { type Popped, pop, push, type QueueView, UNSEEN } from "./queue.ts";
import type { QueueTags } from "./replay.ts";

type Steps<Result> = Generator<LogRequest, Result, RequestResult>;

/** Queue tags lie above those of a workload's appends, which would otherwise be mistaken for messages. */
const FIRST_TAG = 2 ** 28;

/** The tags of vacuum records lie above the queue tags. */
const FIRST_VACUUM_TAG = 2 ** 29;

function tagsOf(shard: number): QueueTags {
  return { queue: FIRST_TAG + 2 * shard, pushes: FIRST_TAG + 2 * shard + 1 };
}

/** Returns the tags of a shard that is vacuumed. */
export const vacuumedTags = (shard: number): QueueTags => ({
  ...tagsOf(shard),
  vacuums: FIRST_VACUUM_TAG + shard,
});

export function* pushMessage(shard: number, sizeBytes: number): Steps<Seqnum> {
  const begun = yield* now();
  const seqnum = yield* push(tagsOf(shard), sizeBytes, begun);
  yield* measured("push", begun);
  return seqnum;
}

/** Pops a message from a shard, if there is one. Also returns the consumer's updated view of the shard. */
export function* popMessage(
  shard: number,
  known: QueueView = UNSEEN,
  take: (tags: QueueTags, known: QueueView) => Steps<Popped> = pop,
): Steps<Popped> {
  const begun = yield* now();
  const result = yield* take(tagsOf(shard), known);
  const { popped } = result;
  if (popped !== undefined) {
    yield* measured("pop", begun);
    yield* measured("delivery", popped.record.value as Nanos);
  }
  return result;
}
