/**
 * Function code: generator functions that an application calls by name, as in `run: transfer`
 * (docs/guides/functions.md).
 */

import type { Programs } from "../../sim/machine.ts";
import type { Says } from "../system/user-code/says.ts";
import { expectSteps } from "../system/user-code/user-code-error.ts";
import type { CallOf } from "./call.ts";
import { type CollectionSettings, withCollection } from "./collection-settings.ts";
import type { FunctionSteps } from "./requests.ts";
import { WORKFLOW_DEFAULTS } from "./workflow-settings.ts";

/** A program's numeric arguments, with their defaults. An application file can override them per request. */
export type Arguments = Readonly<Record<string, number>>;

/** The return value of `again`. @internal */
export class Again {
  readonly value: unknown;

  constructor(value: unknown) {
    this.value = value;
  }
}

/**
 * Return this from a program to run it again within the same call, with `value` as the next round's
 * `call.value`. The simulator keeps every result that a program has received until the program ends. A
 * long-running loop should therefore end each round with `again`, which keeps its state small.
 */
export const again = (value: unknown): unknown => new Again(value);

/** The code of a function, with the metadata that applications and scenarios need. */
export interface FunctionProgram<Given extends Arguments = Arguments> extends Says {
  /** A description in one sentence. Required. */
  readonly description?: string;
  readonly arguments?: Given;
  /** The operations that the program records with `measured`. Scenarios can use them in `expect`. */
  readonly measures?: readonly string[];
  /** Set by `workflow`: the program runs on the scenario's workflow library. */
  readonly isWorkflow?: boolean;
  /** The program runs an async function, which accepts any arguments. @internal */
  readonly isAsync?: boolean;
  /**
   * The code. Its return value goes to the caller of the method. The simulator may replay it from the start,
   * so it must be deterministic: it reads the time, samples random numbers and stores data only through
   * requests.
   */
  run(given: Given, call: CallOf): FunctionSteps<unknown>;
}

export const PROGRAM_FIELDS: readonly (keyof FunctionProgram)[] = [
  "description",
  "says",
  "arguments",
  "measures",
  "isWorkflow",
  "isAsync",
  "run",
];

export type Functions = Readonly<Record<string, FunctionProgram>>;

/** The arguments of one execution of a program. */
export interface RunArguments extends Pick<CallOf, "value" | "request" | "variables" | "method"> {
  readonly given: Arguments;
}

/** The part of `CallOf` that is the same for all programs of an application. */
export type ProgramEnvironment = Pick<CallOf, "workflows" | "store" | "seed">;

const ALONE: ProgramEnvironment = { workflows: WORKFLOW_DEFAULTS, store: undefined };

/** Converts function code to the `Programs` table that the kernel's processes take. */
export const programsOf = (
  functions: Functions,
  surroundings = ALONE,
  collection?: CollectionSettings,
): Programs =>
  Object.fromEntries(
    Object.entries(functions).map(([name, each]) => [
      name,
      ({ given, ...call }: RunArguments) =>
        withCollection(collection, expectSteps(each.run(given, { ...call, ...surroundings }), name)),
    ]),
  );
