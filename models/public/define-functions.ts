/** The exported `defineFunctions` and `workflow`. Both accept async functions as well as generators. */

import type { Data } from "../async/context.ts";
import type { FlowWithStep } from "../async/flow.ts";
import {
  type AsyncWorkflow,
  asyncProgram,
  asyncWorkflow,
  type Handler,
  isHandler,
  type WorkflowHandler,
} from "../async/handlers.ts";
import {
  type Arguments,
  type FunctionProgram,
  type Functions,
  PROGRAM_FIELDS,
} from "../functions/functions.ts";
import * as workflows from "../libraries/workflows/workflow.ts";
import { inheritedNames, isClass, isInstance } from "../system/user-code/members.ts";
import { warnOfMisspeltFields } from "../system/user-code/option-names.ts";
import { NAME } from "./shapes/containers.ts";
import { WORKFLOW } from "./shapes/functions.ts";
import { conform, tagOf } from "./shapes/shape.ts";

/**
 * Declares function code by name: async functions, workflows and generator programs. A module passed to `--load`
 * exports the result as its default.
 */
export const defineFunctions = <Given extends Readonly<Record<string, unknown>>>(
  functions: {
    readonly [Name in keyof Given]:
      | FunctionProgram<Given[Name] extends Arguments ? Given[Name] : Arguments>
      | Handler;
  },
): { readonly functions: Functions } => {
  const hasClass = isClass(functions) || isInstance(functions ?? {});
  const entries = hasClass ? functionsOfClass(functions) : Object.entries<object>(functions ?? {});
  for (const [name, program] of entries)
    warnOfMisspeltFields(`the function "${name}"`, program, PROGRAM_FIELDS);
  // An invalid argument is passed on, so that its validation can describe it.
  if (hasClass ? entries.length === 0 : !entries.some(([, each]) => isHandler(each)))
    return { functions: functions as unknown as Functions };
  return {
    functions: Object.fromEntries(
      entries.map(([name, each]) => [name, isHandler(each) ? asyncProgram(each) : (each as FunctionProgram)]),
    ),
  };
};

/** Returns the programs and the bound functions among the members of an instance. The rest are its data and helpers. */
function functionsOfClass(instance: object): [string, object][] {
  const own = Object.keys(instance);
  return [...own, ...inheritedNames(instance).filter((name) => NAME.test(name))].flatMap<[string, object]>(
    (name) => {
      const member = Reflect.get(instance, name);
      if (!isHandler(member)) return Object(member).run === undefined ? [] : [[name, member]];
      const isHelper = !own.includes(name) && tagOf(member) !== "AsyncFunction";
      return isHelper ? [] : [[name, Object.assign(member.bind(instance), member)]];
    },
  );
}

/** Turns an async function, or an object with a generator, into a workflow whose effects happen exactly once. */
export function workflow<Input = Data, Output = void>(
  handler: WorkflowHandler<Input, Output, FlowWithStep>,
): AsyncWorkflow<Input, Output>;
/** Takes the workflow as an object with a generator. */
export function workflow<const Given extends Arguments>(
  program: workflows.WorkflowProgram<Given>,
): FunctionProgram<Given>;
export function workflow(
  program: WorkflowHandler<Data, unknown, FlowWithStep> | workflows.WorkflowProgram<Arguments>,
): FunctionProgram {
  if (isHandler(program)) return asyncWorkflow(program as WorkflowHandler);
  const given = program as workflows.WorkflowProgram<Arguments>;
  return workflows.workflow(conform(WORKFLOW, given, { owner: "a workflow", path: "" }));
}
