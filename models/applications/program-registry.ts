/**
 * The function programs that applications can name: the built-in ones, and those that this thread loaded with
 * `--load`.
 */

import type { Programs } from "../../sim/machine.ts";
import { serializedCopy } from "../functions/by-value.ts";
import type { CollectionSettings } from "../functions/collection-settings.ts";
import type { FunctionProgram, Functions, ProgramEnvironment } from "../functions/functions.ts";
import { programsOf } from "../functions/functions.ts";
import { checkYields } from "../system/user-code/missing-yield.ts";
import { LIBRARY } from "../workloads/built-in-programs.ts";
import type { Application } from "./application.ts";

let known: Functions = LIBRARY;

export const knownFunctions = (): Functions => known;

/** Returns all registered programs as the table that the kernel's processes take. */
export const functionPrograms = (
  surroundings: ProgramEnvironment,
  collection?: CollectionSettings,
): Programs => programsOf(known, surroundings, collection);

const runsAny = ({ methods }: Application, kind: "isWorkflow" | "isAsync"): boolean =>
  methods.some(({ code }) => code.some((step) => step.op === "program" && known[step.program]?.[kind]));

export const hasWorkflows = (application: Application): boolean => runsAny(application, "isWorkflow");
export const hasAsyncFunctions = (application: Application): boolean => runsAny(application, "isAsync");

/** Registers a user's programs, which `standardFunctions` has checked. */
export function useFunctions(functions: Functions): void {
  const watched = Object.entries(functions).map(([name, each]) => [name, asUserCode(name, each)]);
  known = { ...known, ...Object.fromEntries(watched) };
}

/** Registers programs only while `code` runs, so that a test leaves nothing behind. */
export function withFunctions<Value>(functions: Functions, code: () => Value): Value {
  const before = known;
  useFunctions(functions);
  try {
    return code();
  } finally {
    known = before;
  }
}

/**
 * Every start and replay of a user's program gets its own copy of the inputs. The result needs no copy here,
 * because the program has ended and its receiver makes one.
 */
const asUserCode = (name: string, program: FunctionProgram): FunctionProgram => ({
  ...program,
  run: (given, call) =>
    checkYields(
      name,
      () =>
        program.run(
          { ...given },
          {
            ...call,
            program: name,
            value: serializedCopy(call.value),
            variables: serializedCopy(call.variables),
          },
        ),
      program.isAsync,
    ),
});
