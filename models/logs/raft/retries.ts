/**
 * Limits the retries of a Raft client that has many overdue operations.
 *
 * Under open-loop load, thousands of operations wait for the same election. If each polled the nodes, the polls
 * would saturate the followers and delay the election. If all were then resent together, they would time out in
 * the new leader's queue. The operations therefore share one search, and are resent through a window.
 */

import type { Nanos } from "../../../sim/units.ts";

/**
 * Up to this many overdue operations retry independently, because they cannot swamp a node. It is also the size
 * of the window.
 */
export const RETRIES_MAX = 100;

export interface Retries {
  /** The operations that have been trying to reach the leader for at least a request timeout. */
  readonly overdue: number;
  /** The requests in flight that occupy the window. */
  readonly resent: number;
  /** The earliest time of the next poll. Undefined if the latest request reached the leader. */
  readonly nextPollNanos?: Nanos | undefined;
}

export const NO_RETRIES: Retries = { overdue: 0, resent: 0 };

export const areLimited = ({ overdue }: Retries): boolean => overdue > RETRIES_MAX;

/** `poll` sends the request as the next step of the search, and `resend` sends it within the window. */
export type Turn = "send" | "poll" | "resend" | "wait";

export function turnOf(retries: Retries, isNew: boolean, nowNanos: Nanos): Turn {
  if (!areLimited(retries)) return "send";
  if (retries.nextPollNanos !== undefined) return nowNanos >= retries.nextPollNanos ? "poll" : "wait";
  // New operations bypass the window. Otherwise it would cap the throughput, and might never let the client
  // catch up.
  if (isNew) return "send";
  return retries.resent < RETRIES_MAX ? "resend" : "wait";
}
