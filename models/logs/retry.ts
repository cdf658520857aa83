/**
 * Requests with retries, so that a manager or controller does not mistake one lost message for a failed node.
 */

import type { Address } from "../../sim/machine.ts";
import type { Nanos } from "../../sim/units.ts";
import { askAll, type RpcRequest, type Step } from "../system/requests.ts";
import { count, type Setting } from "../system/settings.ts";

export const DETECTION_ATTEMPTS: Setting<number> = count(
  3,
  "How many times a probe or a seal request is sent within `detection`. The attempts share that time equally.",
  { min: 1, max: 1_000 },
);

export interface FailureDetection {
  /** A node that does not reply for this long is considered failed. */
  readonly detectionNanos: Nanos;
  readonly detectionAttempts: number;
}

export const requestsTo = (to: readonly Address[], message: RpcRequest["message"]): RpcRequest[] =>
  to.map((each) => ({ to: each, message }));

/**
 * Sends the requests in parallel and retries those that time out. A request with no reply within
 * `detectionNanos` yields undefined.
 */
export function* askWithRetries<Answer extends RpcRequest["message"]>(
  asked: readonly RpcRequest[],
  { detectionNanos, detectionAttempts }: FailureDetection,
): Step<(Answer | undefined)[]> {
  const answers: (Answer | undefined)[] = asked.map(() => undefined);
  for (let attempt = 0; attempt < detectionAttempts && answers.includes(undefined); attempt++) {
    const open = asked.flatMap((_, i) => (answers[i] === undefined ? [i] : []));
    const replies = yield* askAll<Answer>(
      open.map((i) => asked[i]!),
      detectionNanos / detectionAttempts,
    );
    for (const [i, reply] of replies.entries()) answers[open[i]!] = reply;
  }
  return answers;
}
