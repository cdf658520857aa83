/** Turns async functions into programs (docs/guides/functions.md). */

import { RequestError } from "../boki/client/log-api.ts";
import type { CallOf } from "../functions/call.ts";
import type { Arguments, FunctionProgram } from "../functions/functions.ts";
import type { FunctionSteps } from "../functions/requests.ts";
import type { Workflow } from "../libraries/workflows/api.ts";
import { invocationIn, TransactionAborted } from "../libraries/workflows/invocation.ts";
import { workflow } from "../libraries/workflows/workflow.ts";
import { showValue } from "../system/operations/show-value.ts";
import {
  detailsMember,
  innermostBug,
  isBug,
  isError,
  withDetails,
} from "../system/user-code/error-details.ts";
import { isClass } from "../system/user-code/members.ts";
import { isSteps } from "../system/user-code/missing-yield.ts";
import { atSite, sourceLineOf } from "../system/user-code/source-line.ts";
import { isMisuse, userCodeError } from "../system/user-code/user-code-error.ts";
import { activate, awaiting } from "./activation.ts";
import { type Context, contextOf, type Data } from "./context.ts";
import { type Flow, type FlowWithStep, runFlow } from "./flow.ts";
import { warnOfMissingAwait } from "./missing-await.ts";
import type { Scope } from "./scope.ts";

/** An async function. It takes and returns plain data. */
export type Handler<Input = Data, Output = unknown> = (context: Context, input: Input) => Promise<Output>;

/** The body of an async workflow. Operations on `context` are repeated when the workflow is re-executed. */
export type WorkflowHandler<Input = Data, Output = unknown, Steps = Flow> = (
  flow: Steps,
  input: Input,
  context: Context,
) => Promise<Output>;

/** The result of `workflow(async ...)`. */
export interface AsyncWorkflow<Input = Data, Output = unknown> extends FunctionProgram {
  /** Carries the types of the input and the result. It does not exist at run time. */
  readonly signature?: (input: Input) => Output;
}

/** Whether a definition is meant as a `Handler`. A bare generator function and a class are mistakes, which get their own errors. */
export const isHandler = (definition: unknown): definition is Handler =>
  typeof definition === "function" &&
  !isClass(definition) &&
  !/Generator/.test(Object.prototype.toString.call(definition));

export const asyncProgram = (handler: Handler): FunctionProgram => ({
  description: "An async function.",
  isAsync: true,
  ...measuresOf(handler),
  run(given, call) {
    if (invocationIn(call.value) !== undefined)
      throw userCodeError(
        `${nameOf(call)} is not a workflow, so flow.call(...) cannot call it; wrap it in workflow(...), or use the call of the context`,
      );
    return activate(nameOf(call), call.seed!, (activation) =>
      runHandler(activation.scope, () => handler(contextOf(activation), inputOf(call.value, given))),
    );
  },
});

export function asyncWorkflow(handler: WorkflowHandler<Data, unknown, FlowWithStep>): FunctionProgram {
  const description = "An async workflow.";
  function* run(given: Arguments, call: CallOf): FunctionSteps<unknown> {
    let scope: Scope | undefined;
    const body = (steps: Workflow, _: Arguments, input: unknown): FunctionSteps<unknown> =>
      activate(nameOf(call), call.seed!, (activation) => {
        ({ scope } = activation);
        return runFlow(activation, steps, (flow) =>
          runHandler(activation.scope, () => handler(flow, inputOf(input, given), contextOf(activation))),
        );
      });
    try {
      return yield* workflow({ description, run: body }).run(given, call);
    } catch (error) {
      // The failure of a step bypasses the body (guard.ts), so the error has no line of the user's code.
      const isBare = isMisuse(error) && sourceLineOf(error) === undefined;
      throw isBare && scope !== undefined ? atSite(error as Error, scope.latest) : error;
    }
  }
  return { description, isAsync: true, isWorkflow: true, ...measuresOf(handler), run };
}

/** An async function declares the operations that it measures as a property: `pay.measures = ["payment"]`. */
const measuresOf = (handler: object): Pick<FunctionProgram, "measures"> =>
  "measures" in handler ? { measures: handler.measures as readonly string[] } : {};

const nameOf = ({ program }: CallOf): string => program ?? "a function";

/** A client of a scenario passes no value, so the function gets the numbers of its step's `with`. */
const inputOf = (value: unknown, given: Arguments): unknown =>
  value === undefined && Object.keys(given).length > 0 ? { ...given } : value;

function* runHandler(scope: Scope, code: () => Promise<unknown>): FunctionSteps<unknown> {
  let value: unknown;
  try {
    value = yield* awaiting(code);
  } catch (error) {
    if (error instanceof RequestError || error instanceof TransactionAborted || isBug(error))
      throw innermostBug(error);
    scope.noteUncaught(error);
    const failure = isError(error)
      ? atSite(new RequestError(error.message), error)
      : new RequestError(showValue(error));
    throw withDetails(failure, detailsMember(error).details);
  }
  if (isSteps(value))
    throw userCodeError(`${scope.who} returned a generator; use the methods of its context`);
  scope.expectAwaited("function");
  warnOfMissingAwait(scope);
  return value;
}
