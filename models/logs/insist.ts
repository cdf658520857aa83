/** How those who look after a log ask its nodes: a message that is lost is no failure. */

import type { Address } from "../../sim/machine.ts";
import type { Nanos } from "../../sim/units.ts";
import { askAll, type RpcRequest, type Step } from "../system/requests.ts";

/** Questions are asked so often within the time after which somebody has failed. */
export const ATTEMPTS = 3;

export const questions = (to: readonly Address[], message: RpcRequest["message"]): RpcRequest[] =>
  to.map((each) => ({ to: each, message }));

/** Asks those again who do not answer. */
export function* insist<Answer extends RpcRequest["message"]>(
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
