/**
 * Vacuuming: garbage collection of a queue's consumed pushes and of their pops.
 *
 * A vacuum appends a checkpoint of the queue's state. The next vacuum trims the records that this checkpoint
 * covers, and readers start from the checkpoint instead. The trim is delayed by one vacuum because a consumer
 * may have appended its pop before the checkpoint and still be replaying. A pop that outlasts a whole vacuum
 * interval detects the trim (`expectUntrimmed`), because old checkpoints are trimmed first.
 *
 * Trimming by tag only hides records from readers. Storage nodes free disk space only when the whole LogBook
 * is trimmed, so give a queue its own LogBook to bound its size.
 *
 * On a first reading, skip the conditions on `mutation`, which inject bugs.
 */

import { type Nanos, SECOND } from "../../../sim/units.ts";
import { append, now, readPrev, trim } from "../../boki/client/log-api.ts";
import { SEQNUM_MAX, type Seqnum, TAG_ALL } from "../../boki/protocol/identifiers.ts";
import { warnOfUnknownOptions } from "../../system/user-code/option-names.ts";
import { userCodeError } from "../../system/user-code/user-code-error.ts";
import { RULES, UNSEEN, wasOvertaken } from "./queue.ts";
import {
  catchUp,
  checkpointIn,
  type QueueRules,
  type QueueState,
  type QueueTags,
  type Steps,
} from "./replay.ts";

/** Bugs that can be injected to test the checker (docs/guides/queues.md). */
export type VacuumMutation =
  /** Q10: trims messages that have not been consumed. */
  | "trimsToTail"
  /** Q10: trims without appending a checkpoint. */
  | "leavesNothing"
  /** Q10: trims up to the new checkpoint instead of the previous one. */
  | "trimsAtOnce";

/** Options of `vacuum` and `vacuumLeased`. */
export interface VacuumOptions {
  /**
   * The minimum interval between vacuums, and so the time that a pop has to finish. A vacuum that comes
   * sooner does nothing. Default: 10 s.
   */
  readonly restNanos?: Nanos;
  readonly mutation?: VacuumMutation;
}

/**
 * Checkpoints the queue and trims its consumed records. Returns the seqnum below which the queue needs no
 * records, or 0 if nothing was trimmed.
 */
export function* vacuum(tags: QueueTags, options?: VacuumOptions): Steps<Seqnum> {
  warnOfUnknownOptions("vacuum", options, { restNanos: true, mutation: true });
  return yield* vacuumBy(RULES, UNSEEN, (state) => state.consumed, tags, options);
}

/**
 * Vacuums any kind of queue. `neededFrom` returns the seqnum of the oldest push that a consumer may still
 * need.
 */
export function* vacuumBy<State extends QueueState>(
  rules: QueueRules<State>,
  unseen: State & { readonly next: Seqnum },
  neededFrom: (state: State) => Seqnum,
  tags: QueueTags,
  { restNanos = 10 * SECOND, mutation }: VacuumOptions = {},
): Steps<Seqnum> {
  const { queue, pushes, vacuums } = tags;
  if (vacuums === undefined)
    throw userCodeError(
      "this queue cannot be vacuumed, because it has no tag for checkpoints; add `vacuums` to its tags",
    );
  const at = yield* now();
  const last = yield* readPrev(vacuums, SEQNUM_MAX);
  const checkpoint = last && (checkpointIn<State>(tags, last) as Checkpoint<State>);
  if (checkpoint !== undefined && at - checkpoint.atNanos < restNanos) return 0;
  // The first checkpoint holds the initial state, which tells consumers that nothing has been trimmed yet.
  const state =
    checkpoint === undefined && mutation === undefined
      ? unseen
      : yield* catchUp(rules, tags, unseen, SEQNUM_MAX);
  // Other vacuums have done the work, and `state` may be wrong.
  if (state !== unseen && (yield* wasOvertaken(tags, state.next))) return 0;
  const written: Checkpoint<State> = { ...state, atNanos: at };
  const trimTo = mutation === "trimsAtOnce" || mutation === "leavesNothing" ? written : checkpoint;
  const bound = trimTo === undefined ? 0 : Math.min(neededFrom(trimTo), trimTo.next);
  if (trimTo !== undefined && bound > 0) {
    if (last !== undefined) yield* trim(vacuums, last.seqnum);
    yield* trim(queue, trimTo.next);
    yield* trim(pushes, mutation === "trimsToTail" ? trimTo.tail : neededFrom(trimTo));
  }
  if (mutation !== "leavesNothing") yield* append([queue, vacuums], CHECKPOINT_BYTES, written);
  return bound;
}

type Checkpoint<State> = State & { readonly next: Seqnum; readonly atNanos: Nanos };
const CHECKPOINT_BYTES = 100;

/** Trims the whole LogBook below `bound`. Use it only if the queue has the LogBook to itself. */
export function* trimBook(bound: Seqnum): Steps<void> {
  if (bound > 0) yield* trim(TAG_ALL, bound);
}
