/**
 * Trims what a queue on the log does not need any more (queue.ts): what was taken, and who took it.
 *
 * A vacuum writes the queue's state into a record of the queue. The next one trims what lies before that state: readers find the record instead. It does so
 * only then, because a consumer may have appended its pop before the record and still be looking for what it took. One that takes longer than the time
 * between two vacuums notices (`expectUntrimmed`), because the records of vacuums are trimmed first.
 *
 * Trims by tag hide records from readers. The disks of storage nodes are freed by a trim of the whole LogBook, so a queue that is to stay small has
 * one to itself.
 */

import { type Nanos, SECOND } from "../../../sim/units.ts";
import { append, now, readPrev, trim } from "../../boki/client/log-api.ts";
import { SEQNUM_MAX, type Seqnum, TAG_ALL } from "../../boki/protocol/identifiers.ts";
import { userCodeError } from "../../system/user-code-error.ts";
import { RULES, UNSEEN } from "./queue.ts";
import { catchUp, leftIn, type QueueRules, type QueueState, type QueueTags, type Steps } from "./replay.ts";

/** Slips that checkers must find (docs/guides/queues.md, "What always holds"). */
export type VacuumMutation =
  /** Q10: messages that nobody has taken are trimmed. */
  | "trimsToTail"
  /** Q10: nothing is left behind that would say what the queue was. */
  | "leavesNothing"
  /** Q10: what this vacuum leaves behind is trimmed to at once. */
  | "trimsAtOnce";

/** How a vacuum goes about it. */
export interface VacuumOptions {
  /** A vacuum so soon after another one does nothing, so that pops have at least that long. */
  readonly restNanos?: Nanos;
  readonly mutation?: VacuumMutation;
}

/** What lies below is needed by nobody who uses the queue; 0: nothing was trimmed. */
export function* vacuum(tags: QueueTags, options?: VacuumOptions): Steps<Seqnum> {
  return yield* vacuumBy(RULES, UNSEEN, (state) => state.consumed, tags, options);
}

/** `neededFrom`: the first push that somebody may still ask for. */
export function* vacuumBy<State extends QueueState>(
  rules: QueueRules<State>,
  unseen: State & { readonly next: Seqnum },
  neededFrom: (state: State) => Seqnum,
  tags: QueueTags,
  { restNanos = 10 * SECOND, mutation }: VacuumOptions = {},
): Steps<Seqnum> {
  const { queue, pushes, vacuums } = tags;
  if (vacuums === undefined)
    throw userCodeError("a queue that is vacuumed needs a tag for what vacuums leave behind");
  const at = yield* now();
  const last = yield* readPrev(vacuums, SEQNUM_MAX);
  const left = last && (leftIn<State>(tags, last) as Left<State>);
  if (left !== undefined && at - left.atNanos < restNanos) return 0;
  // The first one says that nothing was trimmed before it, which consumers can rely on from then on.
  const state =
    left === undefined && mutation === undefined ? unseen : yield* catchUp(rules, tags, unseen, SEQNUM_MAX);
  const written: Left<State> = { ...state, atNanos: at };
  const trimTo = mutation === "trimsAtOnce" || mutation === "leavesNothing" ? written : left;
  const bound = trimTo === undefined ? 0 : Math.min(neededFrom(trimTo), trimTo.next);
  if (trimTo !== undefined && bound > 0) {
    if (last !== undefined) yield* trim(vacuums, last.seqnum);
    yield* trim(queue, trimTo.next);
    yield* trim(pushes, mutation === "trimsToTail" ? trimTo.tail : neededFrom(trimTo));
  }
  if (mutation !== "leavesNothing") yield* append([queue, vacuums], LEFT_BYTES, written);
  return bound;
}

type Left<State> = State & { readonly next: Seqnum; readonly atNanos: Nanos };
const LEFT_BYTES = 100;

/** Gives up the LogBook below this, for a queue that has it to itself. */
export function* trimBook(bound: Seqnum): Steps<void> {
  if (bound > 0) yield* trim(TAG_ALL, bound);
}
