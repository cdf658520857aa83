/**
 * What producers and consumers of a queue do, and how it is measured: `push`, `pop` where it took something, and `delivery`, from the
 * beginning of the push to the end of the pop that took it, as the published experiment has them.
 */

import type { Nanos } from "../../sim/units.ts";
import { type LogRequest, measured, now, type RequestResult } from "../boki/client/log-api.ts";
import type { Seqnum } from "../boki/protocol/identifiers.ts";
import { type Popped, pop, push, type QueueView, UNSEEN } from "../libraries/queue/queue.ts";
import type { QueueTags } from "../libraries/queue/replay.ts";

type Steps<Result> = Generator<LogRequest, Result, RequestResult>;

/** Above every tag that appends of a workload have: of one LogBook, these would be taken for messages. */
const FIRST_TAG = 2 ** 28;

/** Above those, what vacuums leave behind. */
const FIRST_VACUUM_TAG = 2 ** 29;

function tagsOf(shard: number): QueueTags {
  return { queue: FIRST_TAG + 2 * shard, pushes: FIRST_TAG + 2 * shard + 1 };
}

/** Of a shard that somebody vacuums. */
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

/** Takes a message from a shard, if there is one; and what the consumer then knows of the shard. */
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
