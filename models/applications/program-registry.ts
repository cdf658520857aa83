/**
 * The function programs that applications can name: the built-in ones, and those that this thread loaded with
 * `--load`.
 */

import type { Programs } from "../../sim/machine.ts";
import { serializedCopy } from "../functions/by-value.ts";
import type { FunctionProgram, Functions, ProgramEnvironment } from "../functions/functions.ts";
import { programsOf } from "../functions/functions.ts";
import { checkYields } from "../system/user-code/missing-yield.ts";
import { LIBRARY } from "../workloads/built-in-programs.ts";
import type { Application } from "./application.ts";

let known: Functions = LIBRARY;

export const knownFunctions = (): Functions => known;

/** Returns all registered programs as the table that the kernel's processes take. */
export const functionPrograms = (surroundings: ProgramEnvironment): Programs =>
  programsOf(known, surroundings);

export const hasWorkflows = ({ methods }: Application): boolean =>
  methods.some(({ code }) => code.some((step) => step.op === "program" && known[step.program]?.isWorkflow));

/** Registers a user's programs, which `standardFunctions` has checked. */
export function useFunctions(functions: Functions): void {
  const watched = Object.entries(functions).map(([name, each]) => [name, asUserCode(name, each)]);
  known = { ...known, ...Object.fromEntries(watched) };
}

/**
 * Every start and replay of a user's program gets its own copy of the inputs. The result needs no copy here,
 * because the program has ended and its receiver makes one.
 */
const asUserCode = (name: string, program: FunctionProgram): FunctionProgram => ({
  ...program,
  run: (given, call) =>
    checkYields(name, () =>
      program.run(
        { ...given },
        { ...call, value: serializedCopy(call.value), variables: serializedCopy(call.variables) },
      ),
    ),
});
