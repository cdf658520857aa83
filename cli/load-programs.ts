/** The `--load` option, and error messages that point to the loaded modules. */

import type { Command } from "@commander-js/extra-typings";
import { messageOfThrown } from "../scenarios/cases/describe-error.ts";
import { InputError } from "../scenarios/format/input-error.ts";
import { guardAgainstPrograms, placeInProgram } from "../scenarios/programs/program-guards.ts";
import { stepOf } from "../sim/processes/step-errors.ts";

/** For `check`, `--load` loads consistency models rather than systems (see load-models.ts). */
const MODELS_COMMAND = "check";
const COMMANDS = [
  "run",
  "play",
  "validate",
  "fuzz",
  "explore",
  "compare",
  "sweep",
  "capacity",
  "work",
  "explain",
  "spacetime",
  "replay",
  "schema",
];

/** The files as given on the command line. */
let given: readonly string[] = [];

export const programFiles = (): readonly string[] => given;

export function addLoadOption(program: Command): void {
  const collect = (file: string, before: readonly string[] = []): readonly string[] => [...before, file];
  for (const command of program.commands) {
    const isOfModels = command.name() === MODELS_COMMAND;
    if (!isOfModels && !COMMANDS.includes(command.name())) continue;
    const what = isOfModels ? "models" : "systems, functions or designs";
    command.option("--load <file>", `module that defines custom ${what}; can be repeated`, collect);
  }
  program.hook("preAction", async (_, command) => {
    const { load = [], watch } = command.opts() as {
      readonly load?: readonly string[];
      readonly watch?: true;
    };
    given = load;
    if (load.length === 0) return;
    // Each run loads the programs in its own process.
    if (watch) return;
    guardAgainstPrograms();
    if (command.name() === MODELS_COMMAND) return;
    const { loadSystems } = await import("../scenarios/systems/load-systems.ts");
    await loadSystems(load);
  });
}

/**
 * Describes an error that a loaded program caused, or returns undefined if it cannot be attributed to one. A
 * thrown value that is not an Error has no stack, but bokisim never throws such values.
 */
export function describeProgramError(error: unknown): string | undefined {
  if (given.length === 0) return undefined;
  const names = given.join(" or ");
  if (!(error instanceof Error))
    return `${names} threw ${messageOfThrown(error)}. Throw an Error instead to get a stack trace.`;
  const place = placeInProgram(error);
  if (place !== undefined) {
    const step = stepOf(error);
    return `uncaught error in ${place} or in code that it calls${step === undefined ? "" : ` (in ${step})`}:\n${error.stack}`;
  }
  if ("code" in error && error.code === "ERR_UNHANDLED_REJECTION") {
    const [, reason = ""] = /with the reason (.*)\.$/s.exec(error.message) ?? [];
    return `${names} caused an unhandled promise rejection: ${reason}`;
  }
  // Infinite recursion in the program itself has a stack frame there and was handled above.
  return error instanceof RangeError && error.message.startsWith("Maximum call stack")
    ? `${names} returned a value that is circular or nested too deeply`
    : undefined;
}

/** The error for a promise that can never settle. Without a loaded program, that is a bug in bokisim. */
export const unsettledPromiseError = (): Error =>
  given.length === 0
    ? new Error("the command is waiting for a promise that can never settle")
    : new InputError(
        `${given.join(" or ")} is waiting for a promise that can never settle. Check its \`await\` expressions.`,
      );
