/**
 * The part of `flow.step` that all libraries share. A library records the outcome of the user's code as it records the
 * result of a read. A crash can come between the code and the record, so the code runs at least once.
 */

import { now, OperationError } from "../../boki/client/log-api.ts";
import { serializedCopy } from "../../functions/by-value.ts";
import type { FunctionSteps } from "../../functions/requests.ts";
import { showValue } from "../../system/operations/show-value.ts";
import { detailsMember, isBug, isError, withDetails } from "../../system/user-code/error-details.ts";
import { isSteps } from "../../system/user-code/missing-yield.ts";
import { expectStored } from "../../system/user-code/stored.ts";
import { CalleeError, TransactionAborted, type WorkflowReply } from "./invocation.ts";

export const NESTED_STEP =
  "a workflow uses flow while the code of flow.step(...) runs, but a re-execution skips that code; move the operation after the step";

export type CodeOutcome = Partial<Omit<WorkflowReply, "locked">>;

/** Throws if an operation of the code has failed. Its effect is unknown, so only a re-execution completes the step. */
export function* runCode(code: () => unknown): FunctionSteps<CodeOutcome> {
  let outcome: CodeOutcome;
  try {
    const started = code();
    const value = isSteps(started) ? yield* started as FunctionSteps<unknown> : started;
    expectStored(value, "flow.step(...) records the result of its code, but");
    outcome = { value: serializedCopy(value) };
  } catch (error) {
    if (error instanceof OperationError || isBug(error)) throw error;
    if (error instanceof TransactionAborted) outcome = { aborted: true };
    else outcome = { error: isError(error) ? error.message : showValue(error), ...detailsMember(error) };
  }
  // This separates the library's requests before and after the code, so that a fault search tries a crash between them.
  yield* now();
  return outcome;
}

/** The execution that ran the code gets a copy too, so that all executions continue alike. */
export function resultOfCode({ value, error, details, aborted }: CodeOutcome): unknown {
  if (aborted) throw new TransactionAborted();
  if (error === undefined) return serializedCopy(value);
  throw Object.assign(withDetails(new CalleeError(error), details), { name: details?.name ?? "Error" });
}
