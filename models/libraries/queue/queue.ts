/**
 * A message queue on the shared log (BokiQueue; the paper's section 5.3): a queue is the log's records with its tag, and what is in it
 * follows from them, so whoever reads the same log sees the same queue.
 *
 * A push is a record with the queue's tag and that of its pushes, and nothing else. A pop is a record as well: it takes the first push
 * that no pop before it has taken. To know which, a consumer reads back to a record whose state somebody has worked out and attached as
 * aux data, and goes on from there. Each push so goes to one pop, in the order of the log, whoever consumes.
 *
 * A consumer that thinks its queue is empty looks first and appends nothing if it is. It thinks so only once a pop has come back with
 * nothing: that pop is wasted, one each time the queue runs dry.
 */

import { type Nanos, SECOND } from "../../../sim/units.ts";
import {
  append,
  type LogEntry,
  now,
  RequestError,
  readNext,
  readNextBlock,
  readPrev,
} from "../../boki/client/log-api.ts";
import { SEQNUM_MAX, type Seqnum, TAG_ALL } from "../../boki/protocol/identifiers.ts";
import type { AuxData } from "../../boki/protocol/messages.ts";
import {
  catchUp,
  decode,
  leftIn,
  type QueueRules,
  type QueueState,
  type QueueTags,
  type Steps,
  type View,
} from "./replay.ts";

/** What a consumer knows: the queue's state before `next`. */
export type QueueView = View<QueueState>;

/** Of a consumer that has read nothing yet. */
export const UNSEEN: QueueView = { consumed: 0, tail: 0, next: 0 };

/** Slips that checkers must find (docs/guides/queues.md, "What always holds"). */
export type QueueMutation =
  /** Q1: a pop takes two messages, if the second one comes right behind the first. */
  | "takesTwo"
  /** Q2, Q3: a consumer answers from what it knew before its pop. */
  | "answersFromCache"
  /** Q4: the newest message is taken. */
  | "newestFirst"
  /** Q4: the state that is attached to a record is the one before it. */
  | "attachesBefore"
  /** Q5: a pop sees its own effect. */
  | "seesItself"
  /** Q6: any record is taken for a message. */
  | "takesAny"
  /** Q8: a consumer that waits misses what came while it looked. */
  | "waitsFromTail"
  /** Q10: a consumer trusts what is left of a log that was trimmed behind its back. */
  | "trustsTrimmed";

const POP_BYTES = 60;
const AUX_BYTES = 50;

/** Gives a message to the queue. */
export function* push({ queue, pushes }: QueueTags, dataBytes: number, value: unknown): Steps<Seqnum> {
  return yield* append([queue, pushes], dataBytes, value);
}

/** What a consumer knows after a pop, and the push that it took; undefined: the queue was empty. */
export interface Popped {
  readonly view: QueueView;
  readonly popped: LogEntry | undefined;
}

/** Takes the oldest push of the queue, if there is one. */
export function* pop(tags: QueueTags, known: QueueView, mutation?: QueueMutation): Steps<Popped> {
  const rules = rulesOf(mutation);
  const view = isEmpty(known) ? yield* catchUp(rules, tags, known, SEQNUM_MAX) : known;
  if (isEmpty(view)) return { view, popped: undefined };
  const own = yield* append([tags.queue], POP_BYTES);
  const last = mutation === "seesItself" ? own : own - 1;
  const before = mutation === "answersFromCache" ? view : yield* catchUp(rules, tags, view, last);
  const popped = yield* first(tags, before, mutation);
  if (tags.vacuums !== undefined && mutation !== "trustsTrimmed") yield* expectUntrimmed(tags, own);
  return { view: before, popped };
}

/**
 * The same, and waits while the queue is empty. It comes back with nothing when so much time has passed; it may be late by as long as a read of the log
 * blocks, which is a second.
 */
export function* popWaiting(
  tags: QueueTags,
  known: QueueView,
  waitNanos: Nanos = SECOND,
  mutation?: QueueMutation,
): Steps<Popped> {
  const until = (yield* now()) + waitNanos;
  for (let view = known; ; ) {
    const result = yield* pop(tags, view, mutation);
    ({ view } = result);
    if (result.popped !== undefined) return result;
    // Somebody else was faster: this one has still to see that the queue is empty.
    if (!isEmpty(view)) continue;
    if ((yield* now()) >= until) return result;
    const newest = mutation === "waitsFromTail" ? yield* readPrev(tags.pushes, SEQNUM_MAX) : undefined;
    yield* readNextBlock(tags.pushes, newest === undefined ? view.next : newest.seqnum + 1);
  }
}

/**
 * Whoever takes so long for a pop that the queue has been vacuumed twice meanwhile cannot know any more what it took: the message is lost, as with a
 * consumer that dies. Records are looked for after all others were read, because a vacuum gives up its own first.
 */
export function* expectUntrimmed(tags: QueueTags, own: Seqnum): Steps<void> {
  const oldest = yield* readNext(tags.vacuums!, 0);
  if (oldest !== undefined && leftIn(tags, oldest)!.next > own)
    throw new RequestError("a pop took so long that its records were given up");
}

export function isEmpty({ consumed, tail }: QueueState): boolean {
  return consumed >= tail;
}

/** The first push that nobody has taken. */
export function* first(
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
  const taken = yield* first(tags, state, mutation);
  if (taken === undefined) return { ...state, consumed: seqnum };
  return { ...state, consumed: taken.seqnum + (mutation === "takesTwo" ? 2 : 1) };
}

/** Aux data is one number here: how far behind the record's end the two places of the state lie, 26 bits each. */
const FAR = 2 ** 26 - 1;

function auxOf({ consumed, tail }: QueueState, seqnum: Seqnum): AuxData | undefined {
  const far = [consumed, tail].some((place) => place > 0 && seqnum + 1 - place >= FAR);
  if (far) return undefined;
  const behind = (place: Seqnum) => (place === 0 ? FAR : seqnum + 1 - place);
  return { data: behind(consumed) * (FAR + 1) + behind(tail), sizeBytes: AUX_BYTES };
}

function stateOf({ data }: AuxData, seqnum: Seqnum): QueueState {
  const place = (behind: number) => (behind === FAR ? 0 : seqnum + 1 - behind);
  return { consumed: place(Math.floor(data / (FAR + 1))), tail: place(data % (FAR + 1)) };
}
