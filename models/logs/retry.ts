/**
 * Requests with retries, so that a manager or controller does not mistake one lost message for a failed node.
 */

import type { Address } from "../../sim/machine.ts";
import type { Nanos } from "../../sim/units.ts";
import { askAll, type RpcRequest, type Step } from "../system/requests.ts";

/** Attempts per request within the failure detection timeout. */
export const ATTEMPTS = 3;

export const requestsTo = (to: readonly Address[], message: RpcRequest["message"]): RpcRequest[] =>
  to.map((each) => ({ to: each, message }));

/**
 * Sends the requests in parallel and retries those that time out. A request with no reply within
 * `withinNanos` yields undefined.
 */
export function* askWithRetries<Answer extends RpcRequest["message"]>(
  asked: readonly RpcRequest[],
  withinNanos: Nanos,
): Step<(Answer | undefined)[]> {
  const answers: (Answer | undefined)[] = asked.map(() => undefined);
  for (let attempt = 0; attempt < ATTEMPTS && answers.includes(undefined); attempt++) {
    const open = asked.flatMap((_, i) => (answers[i] === undefined ? [i] : []));
    const replies = yield* askAll<Answer>(
      open.map((i) => asked[i]!),
      withinNanos / ATTEMPTS,
    );
    for (const [i, reply] of replies.entries()) answers[open[i]!] = reply;
  }
  return answers;
}
