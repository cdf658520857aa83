/**
 * BokiQueue: a message queue on the shared log (Boki paper, section 5.3). A queue is a replicated state
 * machine whose commands are the log records with its tag.
 *
 * A push appends one record, with the queue tag and the push tag. A pop also appends a record, and takes the
 * oldest push that no earlier pop has taken. To find that push, the consumer scans backwards to a record
 * whose aux data caches the queue's state, and replays from there. Each push thus goes to exactly one pop, in
 * log order.
 *
 * If a consumer's cached state is empty, it syncs first, and appends nothing if the queue is still empty. The
 * cached state becomes empty only after a pop has returned nothing, so one pop record is wasted each time the
 * queue drains.
 *
 * On a first reading, skip the conditions on `mutation`, which inject bugs.
 */

import { type Nanos, SECOND } from "../../../sim/units.ts";
import {
  append,
  type LogEntry,
  now,
  OperationError,
  readNext,
  readNextBlock,
  readPrev,
} from "../../boki/client/log-api.ts";
import { SEQNUM_MAX, type Seqnum, TAG_ALL } from "../../boki/protocol/identifiers.ts";
import type { AuxData } from "../../boki/protocol/messages.ts";
import {
  catchUp,
  checkpointIn,
  decode,
  type QueueRules,
  type QueueState,
  type QueueTags,
  type Steps,
  type View,
} from "./replay.ts";

/** A consumer's cached state of a queue, after all records below seqnum `next`. */
export type QueueView = View<QueueState>;

/** The initial view of a consumer that has not read the queue yet. */
export const UNSEEN: QueueView = { consumed: 0, tail: 0, next: 0 };

/** Bugs that can be injected to test the checker (docs/guides/queues.md). */
export type QueueMutation =
  /** Q1: a pop consumes two messages if they are adjacent in the log. */
  | "takesTwo"
  /** Q2, Q3: computes a pop's result from the cached state, without replaying up to the pop. */
  | "answersFromCache"
  /** Q4: takes the newest message instead of the oldest. */
  | "newestFirst"
  /** Q4: caches the state before a record instead of after it. */
  | "attachesBefore"
  /** Q5: computes a pop's result after applying the pop itself. */
  | "seesItself"
  /** Q6: treats any log record as a message. */
  | "takesAny"
  /** Q8: a blocking pop misses a message that arrives just before it starts to wait. */
  | "waitsFromTail"
  /** Q10: does not check whether a vacuum has trimmed the replayed records. */
  | "trustsTrimmed";

const POP_BYTES = 60;
const AUX_BYTES = 50;

/** Appends a message to the queue and returns its seqnum. */
export function* push({ queue, pushes }: QueueTags, dataBytes: number, value: unknown): Steps<Seqnum> {
  return yield* append([queue, pushes], dataBytes, value);
}

/**
 * The result of a pop: the consumer's updated view, and the message, which is undefined if the queue was
 * empty.
 */
export interface Popped {
  readonly view: QueueView;
  readonly popped: LogEntry | undefined;
}

/** Removes and returns the oldest message, if there is one. */
export function* pop(tags: QueueTags, known: QueueView, mutation?: QueueMutation): Steps<Popped> {
  const rules = rulesOf(mutation);
  const view = isEmpty(known) ? yield* catchUp(rules, tags, known, SEQNUM_MAX) : known;
  if (isEmpty(view)) return { view, popped: undefined };
  const own = yield* append([tags.queue], POP_BYTES);
  const last = mutation === "seesItself" ? own : own - 1;
  const before = mutation === "answersFromCache" ? view : yield* catchUp(rules, tags, view, last);
  const popped = yield* peek(tags, before, mutation);
  if (tags.vacuums !== undefined && mutation !== "trustsTrimmed") yield* expectUntrimmed(tags, own);
  return { view: before, popped };
}

/**
 * A blocking pop: waits up to `waitNanos` for a message. It may overrun by up to 1 s, the timeout of a
 * blocking log read.
 */
export function* popWaiting(
  tags: QueueTags,
  known: QueueView,
  waitNanos: Nanos = SECOND,
  mutation?: QueueMutation,
): Steps<Popped> {
  const until = (yield* now()) + waitNanos;
  for (let view = known; ;) {
    const result = yield* pop(tags, view, mutation);
    ({ view } = result);
    if (result.popped !== undefined) return result;
    // Another consumer took the message. Pop again, to bring the view up to date before blocking.
    if (!isEmpty(view)) continue;
    if ((yield* now()) >= until) return result;
    const newest = mutation === "waitsFromTail" ? yield* readPrev(tags.pushes, SEQNUM_MAX) : undefined;
    yield* readNextBlock(tags.pushes, newest === undefined ? view.next : newest.seqnum + 1);
  }
}

/**
 * Returns whether a replay of the records below `end` may have missed trimmed ones, because the queue was trimmed
 * to a checkpoint that the replay did not reach. Call this after all other reads: a vacuum trims old checkpoints
 * first, so any trim that affected those reads is visible here.
 */
export function* wasOvertaken(tags: QueueTags, end: Seqnum): Steps<boolean> {
  const oldest = yield* readNext(tags.vacuums!, 0);
  return oldest !== undefined && oldest.seqnum >= end && checkpointIn(tags, oldest)!.next > 0;
}

/**
 * Throws if the queue was vacuumed twice since a consumer appended the record `own`. The consumer then does not
 * learn what its record did, as if it had crashed.
 */
export function* expectUntrimmed(tags: QueueTags, own: Seqnum): Steps<void> {
  if (yield* wasOvertaken(tags, own))
    throw new OperationError("a consumer was so slow that a vacuum trimmed the records it needed");
}

export function isEmpty({ consumed, tail }: QueueState): boolean {
  return consumed >= tail;
}

/** Reads the oldest message that has not been consumed in `state`. */
export function* peek(
  { pushes }: QueueTags,
  state: QueueState,
  mutation?: QueueMutation,
): Steps<LogEntry | undefined> {
  if (isEmpty(state)) return undefined;
  if (mutation === "newestFirst") return yield* readPrev(pushes, state.tail - 1);
  const entry = yield* readNext(mutation === "takesAny" ? TAG_ALL : pushes, state.consumed);
  if (entry === undefined || entry.seqnum >= state.tail) return undefined;
  yield* decode(entry);
  return entry;
}

function rulesOf(mutation: QueueMutation | undefined): QueueRules<QueueState> {
  if (mutation === undefined) return RULES;
  const attachesBefore = mutation === "attachesBefore";
  return { ...RULES, attachesBefore, apply: (...given) => apply(...given, mutation) };
}

export const RULES: QueueRules<QueueState> = { apply, auxOf, stateOf };

function* apply(
  tags: QueueTags,
  state: QueueState,
  { seqnum, record }: LogEntry,
  mutation?: QueueMutation,
): Steps<QueueState> {
  if (record.tags.includes(tags.pushes)) return { ...state, tail: seqnum + 1 };
  const taken = yield* peek(tags, state, mutation);
  if (taken === undefined) return { ...state, consumed: seqnum };
  return { ...state, consumed: taken.seqnum + (mutation === "takesTwo" ? 2 : 1) };
}

/**
 * The state is packed into one number: the distances of `consumed` and `tail` from the record, in 26 bits
 * each. This value encodes seqnum 0.
 */
const FAR = 2 ** 26 - 1;

function auxOf({ consumed, tail }: QueueState, seqnum: Seqnum): AuxData | undefined {
  const far = [consumed, tail].some((place) => place > 0 && seqnum + 1 - place >= FAR);
  if (far) return undefined;
  const distance = (place: Seqnum) => (place === 0 ? FAR : seqnum + 1 - place);
  return { data: distance(consumed) * (FAR + 1) + distance(tail), sizeBytes: AUX_BYTES };
}

function stateOf({ data }: AuxData, seqnum: Seqnum): QueueState {
  const place = (distance: number) => (distance === FAR ? 0 : seqnum + 1 - distance);
  return { consumed: place(Math.floor(data / (FAR + 1))), tail: place(data % (FAR + 1)) };
}
