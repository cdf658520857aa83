/**
 * Workflows: functions whose effects happen exactly once, however often they are re-executed
 * (docs/guides/workflows.md).
 *
 * A workflow's body is written once, against the `Workflow` interface. The scenario selects the
 * implementation: BokiFlow, Beldi or the unsafe baseline.
 *
 * On a first reading, skip the conditions on `bug`, which inject mutations.
 */

import { byValue, serializedCopy } from "../../functions/by-value.ts";
import type { CallOf } from "../../functions/call.ts";
import { type Arguments, type FunctionProgram, PROGRAM_FIELDS } from "../../functions/functions.ts";
import type { FunctionSteps } from "../../functions/requests.ts";
import { tracedCall } from "../../system/operations/trace.ts";
import { withYieldCheck } from "../../system/user-code/missing-yield.ts";
import { warnOfMisspeltFields } from "../../system/user-code/option-names.ts";
import { expectSteps, userCodeError } from "../../system/user-code/user-code-error.ts";
import type { Body, Library, Workflow } from "./api.ts";
import { runOnBeldi } from "./beldi.ts";
import { runOnBokiFlow } from "./bokiflow.ts";
import { guarded } from "./guard.ts";
import { openEnvelope, TransactionAborted } from "./invocation.ts";
import { runUnsafe } from "./unsafe.ts";
import { withValidation } from "./validate-arguments.ts";

const LIBRARIES: Readonly<Record<CallOf["workflows"]["library"], Library>> = {
  bokiflow: runOnBokiFlow,
  beldi: runOnBeldi,
  unsafe: runUnsafe,
};

/** The definition of a workflow, a program whose effects happen exactly once. */
export interface WorkflowProgram<Given extends Arguments>
  extends Pick<FunctionProgram<Given>, "description" | "says" | "arguments" | "measures"> {
  /**
   * The workflow's body. It may be re-executed from the start at any later time, so it must be deterministic:
   * it may depend only on its arguments, its input and the results of its steps, and must not use random
   * numbers.
   */
  run(workflow: Workflow, given: Given, input: unknown): FunctionSteps<unknown>;
}

/** Turns a workflow into a program for `defineFunctions`. */
export function workflow<const Given extends Arguments>(
  program: WorkflowProgram<Given>,
): FunctionProgram<Given> {
  warnOfMisspeltFields("a workflow", program, PROGRAM_FIELDS);
  const { run, ...about } = program;
  return {
    ...about,
    isWorkflow: true,
    *run(given, call) {
      const invocation = yield* openEnvelope(call.value);
      const traced = tracedCall();
      if (traced !== undefined) traced.instance = invocation.instance;
      if (traced !== undefined && invocation.part === undefined) traced.steps = 0;
      const library = LIBRARIES[call.workflows.library];
      try {
        const body: Body = (flow, input) => {
          const checked = withYieldCheck(withValidation(byValue(flow)), "flow.");
          // The library keeps the input for a re-execution.
          return expectSteps(run(checked, given, serializedCopy(input)), call.method);
        };
        const isGuarded = library !== runUnsafe && call.workflows.bug !== "catchesFailures";
        return yield* library(isGuarded ? guarded(body) : body, invocation, call);
      } catch (error) {
        if (!(error instanceof TransactionAborted)) throw error;
        throw userCodeError(
          `${call.method} threw TransactionAborted outside a transaction; throw it only inside flow.transaction(...)`,
        );
      }
    },
  };
}
