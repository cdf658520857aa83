/** Lets the programs of a fuzz case watch the requests of library code, and report to the checkers. */

import type { Observed } from "../../sim/machine.ts";
import type { LogResult, RequestResult } from "../boki/client/log-api.ts";
import type { Seqnum } from "../boki/protocol/identifiers.ts";
import type { FunctionRequest, FunctionSteps } from "./requests.ts";

/** It is not part of `FunctionRequest`, because users' programs have no checkers of their own. */
export interface ObserveRequest {
  readonly op: "observe";
  readonly observation: Observed;
}

/** Passes an observation to the run's observers. The worker does so once, even if the program is replayed. */
export function* observe<Observation extends Observed>(observation: Observation): FunctionSteps<void> {
  yield { op: "observe", observation } satisfies ObserveRequest as unknown as FunctionRequest;
}

/** Runs `steps`, and calls `note` with each of their requests and its result. */
export function* passOn<Result>(
  steps: FunctionSteps<Result>,
  note: (request: FunctionRequest, result: RequestResult) => void,
): FunctionSteps<Result> {
  let step = steps.next();
  while (step.done !== true) {
    const result = yield step.value;
    note(step.value, result);
    step = steps.next(result);
  }
  return step.value;
}

/** Runs `steps`, and returns their result with the seqnum of the last record that they appended, or 0. */
export function* appending<Result>(
  steps: FunctionSteps<Result>,
): FunctionSteps<{ readonly result: Result; readonly seqnum: Seqnum }> {
  let seqnum = 0;
  const result = yield* passOn(steps, (request, answer) => {
    if (request.op === "append") ({ seqnum } = answer as LogResult);
  });
  return { result, seqnum };
}
