/**
 * A queue on the shared log that loses no message with its consumer. BokiQueue as published delivers at most once: who dies with a message has lost it.
 * Here a consumer takes a message for a time and says when it is done with it. If it does not, the message goes back, and the next one takes it.
 *
 * All of this is records of the queue: takes, confirmations, and returns, which whoever takes next appends for those whose time is over. Which of them
 * counts follows from their order in the log: a confirmation does unless the message was returned before it. So of all who have taken a message exactly one is
 * told that it was the one, however slow the others were.
 */

import { type Nanos, SECOND } from "../../../sim/units.ts";
import { append, type LogEntry, now, readNext } from "../../boki/client/log-api.ts";
import { SEQNUM_MAX, type Seqnum } from "../../boki/protocol/identifiers.ts";
import type { AuxData } from "../../boki/protocol/messages.ts";
import { expectUntrimmed, first, isEmpty } from "./queue.ts";
import {
  catchUp,
  type QueueRules,
  type QueueState,
  type QueueTags,
  type Steps,
  type View,
} from "./replay.ts";
import { type VacuumOptions, vacuumBy } from "./vacuum.ts";

/** A message that somebody has taken and not confirmed. */
interface Lease {
  /** The record that took it. */
  readonly take: Seqnum;
  readonly push: Seqnum;
  readonly sinceNanos: Nanos;
}

interface LeasedState extends QueueState {
  readonly leases: readonly Lease[];
  /** Messages that were returned, the oldest first. */
  readonly returned: readonly Seqnum[];
}

/** What a consumer knows: the queue's state before `next`. */
export type LeasedView = View<LeasedState>;

/** Of a consumer that has read nothing yet. */
export const NOTHING_LEASED: LeasedView = { consumed: 0, tail: 0, leases: [], returned: [], next: 0 };

/** Slips that checkers must find (docs/guides/queues.md, "What always holds"). */
export type LeaseMutation =
  /** L1: a message whose consumer is gone stays with it. */
  | "neverReturns"
  /** L2: a confirmation is taken to count without looking. */
  | "trustsConfirmation"
  /** L2: a confirmation counts although the message was returned before it. */
  | "confirmsReturned"
  /** L1: a vacuum gives up messages that somebody has taken and not confirmed. */
  | "trimsLeased";

type Written =
  | { readonly queue: "take"; readonly atNanos: Nanos }
  | { readonly queue: "confirm" | "return"; readonly take: Seqnum };

const RECORD_BYTES = 60;
/** What is larger has no room beside a message of a kilobyte when that is read. */
const ATTACHED_BYTES_MAX = 1_400;

/** What a consumer knows after it has asked for a message, and that message with what it is confirmed by. */
export interface Taken {
  readonly view: LeasedView;
  /** Undefined: there was no message. */
  readonly taken: { readonly entry: LogEntry; readonly take: Seqnum } | undefined;
}

/** Takes the oldest message that nobody has, for so long at least. */
export function* takeLeased(
  tags: QueueTags,
  known: LeasedView,
  leaseNanos: Nanos = 30 * SECOND,
  mutation?: LeaseMutation,
): Steps<Taken> {
  let view = hasMessage(known) ? known : yield* catchUp(RULES, tags, known, SEQNUM_MAX);
  const atNanos = yield* now();
  const over = view.leases.filter(({ sinceNanos }) => atNanos - sinceNanos > leaseNanos);
  if (over.length > 0 && mutation !== "neverReturns") {
    for (const { take } of over) yield* write(tags, { queue: "return", take });
    view = yield* catchUp(RULES, tags, view, SEQNUM_MAX);
  }
  if (!hasMessage(view)) return { view, taken: undefined };
  const take = yield* write(tags, { queue: "take", atNanos });
  const before = yield* catchUp(RULES, tags, view, take - 1);
  const push = yield* nextPush(tags, before);
  const entry = push === undefined ? undefined : yield* readNext(tags.pushes, push);
  if (tags.vacuums !== undefined) yield* expectUntrimmed(tags, take);
  return { view: before, taken: entry && { entry, take } };
}

/** Says that a message is done with. False: it was returned before that, and somebody else has it or will have it. */
export function* confirm(
  tags: QueueTags,
  known: LeasedView,
  take: Seqnum,
  mutation?: LeaseMutation,
): Steps<boolean> {
  const own = yield* write(tags, { queue: "confirm", take });
  if (mutation === "trustsConfirmation") return true;
  const before = yield* catchUp(RULES, tags, known, own - 1);
  return before.leases.some((lease) => lease.take === take) || mutation === "confirmsReturned";
}

/** As `vacuum` does for a queue without leases. */
export function* vacuumLeased(
  tags: QueueTags,
  options?: VacuumOptions,
  mutation?: LeaseMutation,
): Steps<Seqnum> {
  const neededFrom = ({ consumed, leases, returned }: LeasedState) =>
    mutation === "trimsLeased"
      ? consumed
      : Math.min(consumed, ...leases.map(({ push }) => push), ...returned);
  return yield* vacuumBy(RULES, NOTHING_LEASED, neededFrom, tags, options);
}

function* write({ queue }: QueueTags, written: Written): Steps<Seqnum> {
  return yield* append([queue], RECORD_BYTES, written);
}

const hasMessage = (state: LeasedState): boolean => state.returned.length > 0 || !isEmpty(state);

/** The push that the next take gets. */
function* nextPush(tags: QueueTags, state: LeasedState): Steps<Seqnum | undefined> {
  const [returned] = state.returned;
  return returned ?? (yield* first(tags, state))?.seqnum;
}

const RULES: QueueRules<LeasedState> = {
  *apply(tags, state, entry) {
    const { seqnum, record } = entry;
    if (record.tags.includes(tags.pushes)) return { ...state, tail: seqnum + 1 };
    const written = record.value as Written;
    if (written.queue === "take") {
      const push = yield* nextPush(tags, state);
      if (push === undefined) return state;
      const lease: Lease = { take: seqnum, push, sinceNanos: written.atNanos };
      const leases = [...state.leases, lease];
      if (state.returned.length > 0) return { ...state, leases, returned: state.returned.slice(1) };
      return { ...state, leases, consumed: push + 1 };
    }
    const ended = state.leases.find(({ take }) => take === written.take);
    if (ended === undefined) return state;
    const leases = state.leases.filter((lease) => lease !== ended);
    if (written.queue === "confirm") return { ...state, leases };
    return { ...state, leases, returned: [...state.returned, ended.push].sort((a, b) => a - b) };
  },

  auxOf({ consumed, tail, leases, returned }): AuxData | undefined {
    const sizeBytes = 50 + 40 * leases.length + 12 * returned.length;
    if (sizeBytes > ATTACHED_BYTES_MAX) return undefined;
    return { data: 0, sizeBytes, value: { consumed, tail, leases, returned } satisfies LeasedState };
  },

  stateOf: ({ value }) => value as LeasedState,
};
