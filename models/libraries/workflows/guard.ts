/**
 * Keeps a workflow's `catch` blocks from breaking the guarantees (docs/guides/workflows.md, "Errors").
 *
 * A step that fails because of a crash or a timeout has an unknown outcome, and only a re-execution completes
 * it. If the body caught that failure and returned, the instance would end and never be re-executed. The
 * failure therefore ends the execution as a crash does, and the body never sees it.
 *
 * The body may catch the abort of a transaction, but the transaction stays aborted.
 */

import { now, type RequestResult } from "../../boki/client/log-api.ts";
import type { FunctionSteps } from "../../functions/requests.ts";
import { tracedCall } from "../../system/operations/trace.ts";
import { userCodeError } from "../../system/user-code/user-code-error.ts";
import type { Body, LibraryWorkflow, Workflow } from "./api.ts";
import { NESTED_STEP } from "./code-step.ts";
import { CalleeError, isOutcome, TransactionAborted } from "./invocation.ts";

/** Returns a body that can catch only the errors that every execution of its instance gets. */
export const guarded =
  (body: Body): Body =>
  (flow, input) =>
    runGuarded(body, flow, input);

function* runGuarded(body: Body, flow: Workflow, input: unknown): FunctionSteps<unknown> {
  let fatal: { readonly error: unknown } | undefined;
  let isAborted = false;
  const traced = tracedCall();
  let depth = 0;
  let isInCode = false;

  /** Runs one operation. `isCatchable` selects the errors, other than an abort, that the body gets. */
  function* guard<Value>(
    steps: FunctionSteps<Value>,
    isCatchable: (error: unknown) => boolean = (error) => error instanceof CalleeError,
  ): FunctionSteps<Value> {
    if (isInCode) throw userCodeError(NESTED_STEP);
    if (isAborted) {
      // The request lets the worker stop a body that retries forever.
      yield* now();
      throw new TransactionAborted();
    }
    // A transaction counts as one step, because two executions may abort it at different points.
    if (depth++ === 0 && traced?.steps !== undefined) traced.steps++;
    try {
      return yield* steps;
    } catch (error) {
      if (error instanceof TransactionAborted) isAborted = true;
      else if (!isCatchable(error)) {
        fatal ??= { error };
        // Suspends the body. The loop below neither issues this request nor resumes the body.
        yield* now();
      }
      throw error;
    } finally {
      depth--;
    }
  }

  function* alone(step: FunctionSteps<unknown>): FunctionSteps<unknown> {
    isInCode = true;
    try {
      return yield* step;
    } finally {
      isInCode = false;
    }
  }

  /** Throws `TransactionAborted` in place of the outcome of code that has caught an abort. */
  function* unlessAborted<Value>(steps: FunctionSteps<Value>): FunctionSteps<Value> {
    try {
      const value = yield* steps;
      if (!isAborted) return value;
    } catch (error) {
      if (!isAborted || !isOutcome(error)) throw error;
    }
    throw new TransactionAborted();
  }

  function* transaction<Value>(inner: () => FunctionSteps<Value>): FunctionSteps<Value | undefined> {
    let thrown: unknown;
    const steps = flow.transaction(function* () {
      try {
        return yield* unlessAborted(inner());
      } catch (error) {
        thrown = error;
        throw error;
      }
    });
    const value = yield* guard(steps, (error) => error === thrown && isOutcome(error));
    // Only the outermost transaction returns after an abort.
    isAborted = false;
    return value;
  }

  const guardedFlow: LibraryWorkflow = {
    id: flow.id,
    read: (table, key) => guard(flow.read(table, key)),
    scan: (table) => guard(flow.scan(table)),
    write: (table, key, value, onlyIf) => guard(flow.write(table, key, value, onlyIf)),
    change: (table, key, change) => guard(flow.change(table, key, change)),
    discard: (table, key) => guard(flow.discard(table, key)),
    call: (method, given) => guard(flow.call(method, given)),
    callAsync: (method, given) => guard(flow.callAsync(method, given)),
    callAll: (calls) => guard(flow.callAll(calls)),
    step: (code) => guard(alone(flow.step(code))),
    transaction,
  };
  const steps = unlessAborted(body(guardedFlow, input));
  for (let result: RequestResult | undefined; ;) {
    // A generator ignores the argument of its first `next`.
    const step = steps.next(result!);
    if (fatal !== undefined) throw fatal.error;
    if (step.done === true) return step.value;
    result = yield step.value;
  }
}
