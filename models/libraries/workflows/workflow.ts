/**
 * Workflows: functions whose effects happen once, however often they are run (docs/guides/workflows.md).
 *
 * A function's body is written once. What it asks for is carried out by BokiFlow, by Beldi or without any guarantee, as the scenario says: each is
 * a `Workflow` of its own.
 */

import type { CallOf } from "../../functions/call.ts";
import type { Arguments, FunctionProgram } from "../../functions/functions.ts";
import type { FunctionSteps } from "../../functions/requests.ts";
import { starred } from "../../system/missing-yield.ts";
import { expectSteps, userCodeError } from "../../system/user-code-error.ts";
import type { Body, Library, Workflow } from "./api.ts";
import { runOnBeldi } from "./beldi.ts";
import { runOnBokiFlow } from "./bokiflow.ts";
import { careful } from "./careful.ts";
import { openEnvelope, TransactionAborted } from "./invocation.ts";
import { runUnsafe } from "./unsafe.ts";

const LIBRARIES: Readonly<Record<CallOf["workflows"]["library"], Library>> = {
  bokiflow: runOnBokiFlow,
  beldi: runOnBeldi,
  unsafe: runUnsafe,
};

/** A program whose effects happen once. */
export interface WorkflowProgram<Given extends Arguments>
  extends Pick<FunctionProgram<Given>, "description" | "says" | "arguments" | "measures"> {
  /**
   * It may be run again from its beginning, also long after, and must then ask for the same: it follows from its arguments, its input and what it was
   * given, and draws nothing.
   */
  run(workflow: Workflow, given: Given, input: unknown): FunctionSteps<unknown>;
}

/** Makes a program of a workflow, for `defineFunctions`. */
export function workflow<const Given extends Arguments>({
  run,
  ...about
}: WorkflowProgram<Given>): FunctionProgram<Given> {
  return {
    ...about,
    isWorkflow: true,
    *run(given, call) {
      const invocation = yield* openEnvelope(call.value);
      const library = LIBRARIES[call.workflows.library];
      try {
        const body: Body = (flow, input) =>
          expectSteps(run(starred(careful(flow), "flow."), given, input), call.method);
        return yield* library(body, invocation, call);
      } catch (error) {
        if (!(error instanceof TransactionAborted)) throw error;
        throw userCodeError(
          `${call.method} has thrown TransactionAborted, and there is no transaction around it`,
        );
      }
    },
  };
}
