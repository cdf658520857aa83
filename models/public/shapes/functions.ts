/** The shapes of function code: the programs of `defineFunctions`, and the argument of `workflow`. */

import type { Arguments, FunctionProgram } from "../../functions/functions.ts";
import type { WorkflowProgram } from "../../libraries/workflows/workflow.ts";
import { method } from "./callbacks.ts";
import { listOf, namedTableOf, objectOf, tableOf, withRule } from "./containers.ts";
import { conform, omissible, optional, type Shape, tolerating } from "./shape.ts";
import { anything, describedAs, flag, text } from "./values.ts";

const EXPECTED = "an object with a description and a generator method *run()";
const run = method("a generator method *run() with the code");
const description = optional(describedAs("one sentence about what the function does", text));

const PROGRAM = withRule<FunctionProgram>(
  objectOf<FunctionProgram>(EXPECTED, {
    description,
    says: description,
    arguments: omissible(
      tableOf("an object of defaults by argument", { expected: "a number", matches: Number.isFinite }),
    ),
    measures: optional(
      tolerating(
        listOf(
          "a list of operations",
          tolerating(text, () => true, String),
        ),
        (value) => typeof value === "string" || value instanceof Set,
        (value: string | Set<unknown>) => (typeof value === "string" ? [value] : [...value]),
      ),
    ),
    isWorkflow: flag,
    isAsync: flag,
    run,
  }),
  ({ description, says }) =>
    (says ?? description) === undefined ? "needs a description: one sentence about what it does" : undefined,
);

export const FUNCTIONS: Shape = namedTableOf("an object of functions by name", {
  ...PROGRAM,
  read: (program, at) => conform(PROGRAM, program, { ...at, owner: `the function "${at.path}"`, path: "" }),
});

/** The other fields become those of a program, and are checked with it. */
export const WORKFLOW: Shape = objectOf<WorkflowProgram<Arguments>>(EXPECTED, {
  description: anything,
  says: anything,
  arguments: anything,
  measures: anything,
  run,
});
