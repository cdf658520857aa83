/**
 * What a log says of a queue (queue.ts): its state at a place of the log follows from the records before it. Who needs it reads back to a record whose
 * state somebody has worked out and attached, or that a vacuum has left behind (queue-vacuum.ts), and goes on from there.
 */

import {
  type LogEntry,
  type LogRequest,
  type RequestResult,
  readPrev,
  setAuxData,
  work,
} from "../../boki/client/log-api.ts";
import type { Seqnum, Tag } from "../../boki/protocol/identifiers.ts";
import type { AuxData } from "../../boki/protocol/messages.ts";

export type Steps<Result> = Generator<LogRequest, Result, RequestResult>;

/** The tags that a queue's records have; those of two queues share none. */
export interface QueueTags {
  /** Of all its records. */
  readonly queue: Tag;
  readonly pushes: Tag;
  /** Of what a vacuum leaves behind. Absent: nobody vacuums the queue. */
  readonly vacuums?: Tag;
}

/** The queue up to some place of the log. It is empty if nothing lies between the two. */
export interface QueueState {
  /** Every push below this has been taken, */
  readonly consumed: Seqnum;
  /** and there is none from here on. */
  readonly tail: Seqnum;
}

/** A state, and that it is the one before `next`. */
export type View<State extends QueueState> = State & { readonly next: Seqnum };

/** A kind of queue: what its records do, and how a state is attached to one. */
export interface QueueRules<State extends QueueState> {
  apply(tags: QueueTags, state: State, entry: LogEntry): Steps<State>;
  /** Undefined: the state does not fit, and is worked out by whoever needs it. */
  auxOf(state: State, seqnum: Seqnum): AuxData | undefined;
  stateOf(aux: AuxData, seqnum: Seqnum): State;
  /** A slip that checkers must find: what is attached is the state before the record. */
  readonly attachesBefore?: boolean;
}

/** The state after all records of the queue up to `last`: back to one whose state is known, and forth again. */
export function* catchUp<State extends QueueState>(
  rules: QueueRules<State>,
  tags: QueueTags,
  view: View<State>,
  last: Seqnum,
): Steps<View<State>> {
  let state: State = view;
  /** What lies before is in `state`. */
  let from = view.next;
  let { next } = view;
  const missing: LogEntry[] = [];
  for (let at = last; ; ) {
    const entry = yield* readPrev(tags.queue, at);
    if (entry === undefined || entry.seqnum < from) break;
    yield* decode(entry);
    next = Math.max(next, entry.seqnum + 1);
    const attached = entry.aux && rules.stateOf(entry.aux, entry.seqnum);
    if (attached !== undefined) {
      state = attached;
      break;
    }
    const left = leftIn<State>(tags, entry);
    if (left === undefined) missing.push(entry);
    else if (left.next > from) {
      state = left;
      from = left.next;
    }
    at = entry.seqnum - 1;
  }
  for (const entry of missing.reverse()) {
    const before = state;
    state = yield* rules.apply(tags, state, entry);
    const aux = rules.auxOf(rules.attachesBefore === true ? before : state, entry.seqnum);
    if (aux !== undefined) yield* setAuxData(entry.seqnum, aux);
  }
  return { ...state, next };
}

/** Records and what is attached to them are JSON, and the library takes all of it apart whenever it looks at one. */
export function decode({ record, aux }: LogEntry): Steps<void> {
  return work("json", record.dataBytes + (aux?.sizeBytes ?? 0));
}

/** What a vacuum has written down in a record; undefined: this is another one. */
export function leftIn<State extends QueueState>(
  { vacuums }: QueueTags,
  { record }: LogEntry,
): View<State> | undefined {
  return vacuums !== undefined && record.tags.includes(vacuums) ? (record.value as View<State>) : undefined;
}
