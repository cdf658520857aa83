/** Programs for functions that applications may name: those that ship, and those that this thread was given (`--load`). */

import type { Programs } from "../../sim/machine.ts";
import type { Application } from "../applications/application.ts";
import { expectStars } from "../system/missing-yield.ts";
import type { Functions, Surroundings } from "./functions.ts";
import { programsOf } from "./functions.ts";
import { LIBRARY } from "./library.ts";

const WORD = /^[A-Za-z][\w-]*$/;

let known: Functions = LIBRARY;

export const knownFunctions = (): Functions => known;

/** As processes are given them. */
export const functionPrograms = (surroundings: Surroundings): Programs => programsOf(known, surroundings);

/** Whether an application has workflows. */
export const hasWorkflows = ({ methods }: Application): boolean =>
  methods.some(({ code }) => code.some((step) => step.op === "program" && known[step.program]?.isWorkflow));

/** From now on applications may name these. What is missing or wrong in one is an `Error` that says so. */
export function useFunctions(functions: Functions): void {
  for (const [name, each] of Object.entries(functions)) {
    if (!WORD.test(name))
      throw new TypeError(`"${name}" is not a name of letters, digits, dashes and underscores`);
    if (typeof each?.description !== "string")
      throw new TypeError(`${name} needs a description: one sentence about what it does`);
    if (typeof each.run !== "function") throw new TypeError(`${name} needs *run(): what it does`);
    const odd = Object.entries(each.arguments ?? {}).find(([, value]) => !Number.isFinite(value));
    if (odd !== undefined)
      throw new TypeError(`${name}: the argument ${odd[0]} needs a number as its default, not ${odd[1]}`);
  }
  const watched = Object.entries(functions).map(([name, each]) => [
    name,
    { ...each, run: (...given: Parameters<typeof each.run>) => expectStars(name, () => each.run(...given)) },
  ]);
  known = { ...known, ...Object.fromEntries(watched) };
}
