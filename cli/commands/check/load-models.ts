/**
 * Loads custom models and checkers for `bokisim check --load` (docs/guides/histories.md, "Custom models").
 */

import type { Checker } from "../../../histories/checker.ts";
import type { Model } from "../../../histories/model.ts";
import type { ModelOrChecker } from "../../../histories/recognise.ts";
import { ProgramError } from "../../../scenarios/programs/program-error.ts";
import { defaultExport } from "../../../scenarios/programs/programs.ts";

const FORM = '"export default" of a Model or a Checker, or of a list of them';

export async function loadModels(files: readonly string[]): Promise<readonly ModelOrChecker[]> {
  const loaded: ModelOrChecker[] = [];
  for (const path of files) {
    const given = await defaultExport(path, FORM);
    const models = (Array.isArray(given) ? given : [given]) as readonly unknown[];
    for (const each of models) {
      const problem = problemOf(each);
      if (problem !== undefined) throw new ProgramError(`${path}: ${problem}`);
      loaded.push(each as ModelOrChecker);
    }
  }
  return loaded;
}

/** Validates the shape of an export at run time, because the user's module may not have been type-checked. */
function problemOf(given: unknown): string | undefined {
  if (typeof given !== "object" || given === null)
    return `its default export is not a model; it needs ${FORM}`;
  const { name, check, operations, initial, step, identify, isReadOnly } = given as Partial<
    Model<unknown> & Checker
  >;
  if (typeof name !== "string" || name === "") return "a model needs a name";
  if (check !== undefined)
    return typeof check === "function" ? undefined : `${name}: "check" must be a function`;
  if (!Array.isArray(operations)) return `${name}: "operations" must be a list of operation names`;
  const functions = { initial, step, identify, ...(isReadOnly !== undefined && { isReadOnly }) };
  const missing = Object.entries(functions).filter(([, each]) => typeof each !== "function");
  if (missing.length === 0) return undefined;
  return `${name}: a model needs the functions ${Object.keys(functions).join(", ")}; ${missing.map(([each]) => each).join(" and ")} ${missing.length === 1 ? "is" : "are"} missing`;
}
