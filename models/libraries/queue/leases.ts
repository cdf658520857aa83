/**
 * An at-least-once queue on the shared log, using leases. The released BokiQueue delivers at most once: if a
 * consumer crashes after a pop, the message is lost. Here a consumer leases a message and confirms it after
 * processing. If the lease expires first, the message returns to the queue.
 *
 * Takes, confirmations and returns are all log records. The next consumer to take a message appends the
 * returns for expired leases. Log order decides races: a confirmation succeeds unless a return precedes it.
 * So a message may be processed more than once, but exactly one consumer's confirmation succeeds, however
 * slow the others are.
 *
 * On a first reading, skip the conditions on `mutation`, which inject bugs.
 */

import { type Nanos, SECOND } from "../../../sim/units.ts";
import { append, type LogEntry, now, readNext } from "../../boki/client/log-api.ts";
import { SEQNUM_MAX, type Seqnum } from "../../boki/protocol/identifiers.ts";
import type { AuxData } from "../../boki/protocol/messages.ts";
import { warnOfUnknownOptions } from "../../system/user-code/option-names.ts";
import { expectUntrimmed, isEmpty, peek } from "./queue.ts";
import {
  catchUp,
  type QueueRules,
  type QueueState,
  type QueueTags,
  type Steps,
  type View,
} from "./replay.ts";
import { type VacuumOptions, vacuumBy } from "./vacuum.ts";

/** A message that has been taken but not yet confirmed or returned. */
interface Lease {
  /** The seqnum of the take record, which identifies the lease. */
  readonly take: Seqnum;
  readonly push: Seqnum;
  readonly sinceNanos: Nanos;
}

interface LeasedState extends QueueState {
  readonly leases: readonly Lease[];
  /** Messages whose leases expired, oldest first. */
  readonly returned: readonly Seqnum[];
}

/** A consumer's cached state of a leased queue, after all records below seqnum `next`. */
export type LeasedView = View<LeasedState>;

/** The initial view of a consumer that has not read the leased queue yet. */
export const NOTHING_LEASED: LeasedView = { consumed: 0, tail: 0, leases: [], returned: [], next: 0 };

/** Bugs that can be injected to test the checker (docs/guides/queues.md). */
export type LeaseMutation =
  /** L1: never returns a message whose lease has expired. */
  | "neverReturns"
  /** L2: assumes that a confirmation succeeded without replaying the log. */
  | "trustsConfirmation"
  /** L2: a confirmation succeeds although the message was already returned. */
  | "confirmsReturned"
  /** L1: a vacuum trims messages that are still leased. */
  | "trimsLeased";

type Written =
  | { readonly queue: "take"; readonly atNanos: Nanos }
  | { readonly queue: "confirm" | "return"; readonly take: Seqnum };

const RECORD_BYTES = 60;
/** Larger aux data would not fit in one read reply together with a 1 KB message. */
const ATTACHED_BYTES_MAX = 1_400;

/**
 * The result of `takeLeased`: the consumer's updated view, and the message with the `take` seqnum to pass to
 * `confirm`.
 */
export interface Taken {
  readonly view: LeasedView;
  /** Undefined if the queue was empty. */
  readonly taken: { readonly entry: LogEntry; readonly take: Seqnum } | undefined;
}

/** Leases the oldest available message for at least `leaseNanos`. */
export function* takeLeased(
  tags: QueueTags,
  known: LeasedView,
  leaseNanos: Nanos = 30 * SECOND,
  mutation?: LeaseMutation,
): Steps<Taken> {
  let view = hasMessage(known) ? known : yield* catchUp(RULES, tags, known, SEQNUM_MAX);
  const atNanos = yield* now();
  const expired = view.leases.filter(({ sinceNanos }) => atNanos - sinceNanos > leaseNanos);
  if (expired.length > 0 && mutation !== "neverReturns") {
    for (const { take } of expired) yield* write(tags, { queue: "return", take });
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

/**
 * Confirms that a leased message has been processed. Returns false if the message was returned to the queue
 * first, in which case another consumer gets it.
 */
export function* confirm(
  tags: QueueTags,
  known: LeasedView,
  take: Seqnum,
  mutation?: LeaseMutation,
): Steps<boolean> {
  const own = yield* write(tags, { queue: "confirm", take });
  if (mutation === "trustsConfirmation") return true;
  const before = yield* catchUp(RULES, tags, known, own - 1);
  if (tags.vacuums !== undefined) yield* expectUntrimmed(tags, own);
  return before.leases.some((lease) => lease.take === take) || mutation === "confirmsReturned";
}

/** Like `vacuum`, for a queue with leases. Leased and returned messages are not trimmed. */
export function* vacuumLeased(
  tags: QueueTags,
  options?: VacuumOptions,
  mutation?: LeaseMutation,
): Steps<Seqnum> {
  warnOfUnknownOptions("vacuumLeased", options, { restNanos: true, mutation: true });
  const neededFrom = ({ consumed, leases, returned }: LeasedState) =>
    mutation === "trimsLeased"
      ? consumed
      : Math.min(consumed, ...leases.map(({ push }) => push), ...returned);
  return yield* vacuumBy(RULES, NOTHING_LEASED, neededFrom, tags, options);
}

/** Returns the pushes that are not confirmed: those from `consumed` on, and the earlier ones in `held`. @internal */
export function* unconfirmed(tags: QueueTags): Steps<{ consumed: Seqnum; held: readonly Seqnum[] }> {
  const { consumed, leases, returned } = yield* catchUp(RULES, tags, NOTHING_LEASED, SEQNUM_MAX);
  return { consumed, held: [...leases.map(({ push }) => push), ...returned] };
}

function* write({ queue }: QueueTags, written: Written): Steps<Seqnum> {
  return yield* append([queue], RECORD_BYTES, written);
}

const hasMessage = (state: LeasedState): boolean => state.returned.length > 0 || !isEmpty(state);

/** Returns the seqnum of the message that the next take will get. */
function* nextPush(tags: QueueTags, state: LeasedState): Steps<Seqnum | undefined> {
  const [returned] = state.returned;
  return returned ?? (yield* peek(tags, state))?.seqnum;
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
