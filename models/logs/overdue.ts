/**
 * Limits the retries of a client that has many overdue operations.
 *
 * Under open-loop load, thousands of operations wait for the same election or reconfiguration. If each polled for
 * its outcome, the polls would saturate the nodes that have to complete it. If all were then resent together, they
 * would time out in the servers' queues. The operations therefore share their polls, and are resent through a
 * window.
 */

import type { Nanos } from "../../sim/units.ts";
import { now, remember, type Step, sleep } from "../system/requests.ts";

/**
 * Up to this many overdue operations retry independently, because they cannot swamp a node. The window has the
 * same size.
 */
const RETRIES_MAX = 100;

export interface Retries {
  /** The operations that have been trying for at least a request timeout. */
  readonly overdue: number;
  /** The operations that occupy the window. */
  readonly resent: number;
  /** The earliest time of the next poll. Undefined if the client is not polling. */
  readonly nextPollNanos?: Nanos | undefined;
}

/** The part of a client's memory that this module uses. */
export interface WithRetries {
  readonly retries?: Retries | undefined;
}

interface Timing {
  readonly requestTimeoutNanos: Nanos;
  readonly retryWaitNanos: Nanos;
}

/** One operation's part in its client's `Retries`. It is local to the operation's generator. */
export interface Attempts {
  readonly timing: Timing;
  /** Returns the client's complete memory. */
  readonly memory: () => Step<WithRetries>;
  readonly beganNanos: Nanos;
  isOverdue: boolean;
  isInWindow: boolean;
}

export const createAttempts = <Topology extends Timing>(
  topology: Topology,
  memoryOf: (topology: Topology) => Step<WithRetries>,
  beganNanos: Nanos,
): Attempts => ({
  timing: topology,
  memory: () => memoryOf(topology),
  beganNanos,
  isOverdue: false,
  isInWindow: false,
});

const isLate = ({ beganNanos, timing }: Attempts, nowNanos: Nanos): boolean =>
  nowNanos >= beganNanos + timing.requestTimeoutNanos;

/** If this is false, `limitsOn` would do nothing and return undefined, so hot code can skip its requests. */
export const mayBeLimited = (attempts: Attempts, { retries }: WithRetries, nowNanos: Nanos): boolean =>
  retries !== undefined || isLate(attempts, nowNanos);

/** Counts the operation if it has become overdue. Returns the client's retries if they are limited. */
export function* limitsOn(attempts: Attempts, nowNanos: Nanos): Step<Retries | undefined> {
  if (!attempts.isOverdue && isLate(attempts, nowNanos)) {
    attempts.isOverdue = true;
    yield* updateRetries(attempts, ({ overdue }) => ({ overdue: overdue + 1 }));
  }
  const { retries } = yield* attempts.memory();
  return retries !== undefined && retries.overdue > RETRIES_MAX ? retries : undefined;
}

/** Returns whether the operation may poll now. If so, the client's other operations must wait. */
export function* mayPoll(attempts: Attempts): Step<boolean> {
  const nowNanos = yield* now();
  const limits = yield* limitsOn(attempts, nowNanos);
  if (limits === undefined) return true;
  if (nowNanos < (limits.nextPollNanos ?? nowNanos)) return false;
  yield* updateRetries(attempts, () => ({ nextPollNanos: nowNanos + attempts.timing.retryWaitNanos }));
  return true;
}

/** Returns whether the window had room for the operation. */
export function* enterWindow(attempts: Attempts, { resent }: Retries): Step<boolean> {
  if (resent >= RETRIES_MAX) return false;
  attempts.isInWindow = true;
  yield* updateRetries(attempts, () => ({ resent: resent + 1 }));
  return true;
}

export function* leaveWindow(attempts: Attempts): Step<void> {
  if (!attempts.isInWindow) return;
  attempts.isInWindow = false;
  yield* updateRetries(attempts, ({ resent }) => ({ resent: resent - 1 }));
}

/**
 * Waits until the operation may be resent, or until the deadline. New operations bypass the window. Otherwise it
 * would cap the throughput, and might never let the client catch up.
 */
export function* awaitWindow(attempts: Attempts, deadline: Nanos): Step<void> {
  const { retryWaitNanos, requestTimeoutNanos } = attempts.timing;
  for (let waitNanos = retryWaitNanos; ; waitNanos = Math.min(2 * waitNanos, requestTimeoutNanos)) {
    const nowNanos = yield* now();
    const limits = yield* limitsOn(attempts, nowNanos);
    if (limits === undefined || nowNanos >= deadline || (yield* enterWindow(attempts, limits))) return;
    yield* sleep(waitNanos);
  }
}

/** Call it when the operation stops trying, with any outcome. */
export function* endAttempts(attempts: Attempts): Step<void> {
  if (attempts.isInWindow) yield* leaveWindow(attempts);
  if (attempts.isOverdue) yield* updateRetries(attempts, ({ overdue }) => ({ overdue: overdue - 1 }));
}

export function* updateRetries(
  { memory }: Attempts,
  change: (retries: Retries) => Partial<Retries>,
): Step<void> {
  const { retries: before = { overdue: 0, resent: 0 }, ...others } = yield* memory();
  const retries = { ...before, ...change(before) };
  // A client without retries has the same state as one that never had any, so that exploration merges them.
  yield* remember(retries.overdue + retries.resent === 0 ? others : { ...others, retries });
}
