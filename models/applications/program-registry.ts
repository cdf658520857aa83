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

const WORD = /^[A-Za-z][\w-]*$/;

let known: Functions = LIBRARY;

export const knownFunctions = (): Functions => known;

/** Returns all registered programs as the table that the kernel's processes take. */
export const functionPrograms = (surroundings: ProgramEnvironment): Programs =>
  programsOf(known, surroundings);

export const hasWorkflows = ({ methods }: Application): boolean =>
  methods.some(({ code }) => code.some((step) => step.op === "program" && known[step.program]?.isWorkflow));

/** Registers a user's programs. Throws `TypeError` if one is invalid. */
export function useFunctions(functions: Functions): void {
  for (const [name, each] of Object.entries(functions)) {
    if (!WORD.test(name))
      throw new TypeError(`invalid function name "${name}"; use letters, digits, dashes and underscores`);
    if (typeof each?.description !== "string")
      throw new TypeError(`${name} needs a description: one sentence about what it does`);
    if (typeof each.run !== "function")
      throw new TypeError(`${name} needs a generator method *run() with its code`);
    const odd = Object.entries(each.arguments ?? {}).find(([, value]) => !Number.isFinite(value));
    if (odd !== undefined)
      throw new TypeError(`${name}: the argument ${odd[0]} needs a number as its default, not ${odd[1]}`);
  }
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
