/**
 * BokiQueue's log replay. A queue's state at a log position depends only on the earlier records. A reader
 * scans backwards to a state that is cached in aux data or checkpointed by a vacuum (vacuum.ts), and replays
 * from there.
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

/** The tags of a queue's records. Different queues must use different tags. */
export interface QueueTags {
  /** The tag on all of the queue's records. */
  readonly queue: Tag;
  readonly pushes: Tag;
  /** The tag of the checkpoints that vacuums append. Omit it if the queue is never vacuumed. */
  readonly vacuums?: Tag;
}

/** A queue's state at some log position. The queue is empty if `consumed >= tail`. */
export interface QueueState {
  /** All pushes below this seqnum have been consumed. */
  readonly consumed: Seqnum;
  /** The seqnum after the last push. */
  readonly tail: Seqnum;
}

/** A queue's state after all records below seqnum `next`. */
export type View<State extends QueueState> = State & { readonly next: Seqnum };

/** The state machine of one kind of queue: how to apply a record, and how to encode the state as aux data. */
export interface QueueRules<State extends QueueState> {
  apply(tags: QueueTags, state: State, entry: LogEntry): Steps<State>;
  /** Returns undefined if the state is too large to cache. Readers then replay further back. */
  auxOf(state: State, seqnum: Seqnum): AuxData | undefined;
  stateOf(aux: AuxData, seqnum: Seqnum): State;
  /** Injects a bug: caches the state before a record instead of after it. */
  readonly attachesBefore?: boolean;
}

/**
 * Advances `view` through seqnum `last`. Scans backwards to a known state, then replays forwards and caches
 * each new state as aux data.
 *
 * A vacuum can trim the records of a slow replay, which then computes wrong states. It leaves them in its view,
 * and in the aux data of records before that vacuum's checkpoint. A checkpoint therefore overrides both.
 */
export function* catchUp<State extends QueueState>(
  rules: QueueRules<State>,
  tags: QueueTags,
  view: View<State>,
  last: Seqnum,
): Steps<View<State>> {
  let state: State = view;
  /** `state` includes all records below this seqnum. */
  let from = view.next;
  let { next } = view;
  let isBehindCheckpoint = false;
  const missing: LogEntry[] = [];
  for (let at = last; ;) {
    const entry = yield* readPrev(tags.queue, at);
    if (entry === undefined || entry.seqnum < from) break;
    yield* decode(entry);
    next = Math.max(next, entry.seqnum + 1);
    const attached = isBehindCheckpoint ? undefined : entry.aux && rules.stateOf(entry.aux, entry.seqnum);
    if (attached !== undefined) {
      state = attached;
      break;
    }
    const checkpoint = checkpointIn<State>(tags, entry);
    if (checkpoint === undefined) missing.push(entry);
    else if (checkpoint.next > (isBehindCheckpoint ? from : 0)) {
      isBehindCheckpoint = true;
      state = checkpoint;
      from = checkpoint.next;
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

/**
 * Charges the CPU time for parsing an entry. The library parses the whole JSON record and its aux data on
 * every read.
 */
export function decode({ record, aux }: LogEntry): Steps<void> {
  return work("json", record.dataBytes + (aux?.sizeBytes ?? 0));
}

/** Returns the state in a vacuum's checkpoint record, or undefined for any other record. */
export function checkpointIn<State extends QueueState>(
  { vacuums }: QueueTags,
  { record }: LogEntry,
): View<State> | undefined {
  return vacuums !== undefined && record.tags.includes(vacuums) ? (record.value as View<State>) : undefined;
}
