/** Function code as generator functions, by the names that applications have for it: `run: transfer` (docs/guides/functions.md). */

import type { Programs } from "../../sim/machine.ts";
import { WORKFLOW_DEFAULTS } from "../libraries/workflows/settings.ts";
import { expectSteps } from "../system/user-code-error.ts";
import type { CallOf } from "./call.ts";
import type { FunctionSteps } from "./requests.ts";

/** Arguments with their defaults; an application file may give others, which may depend on the request. */
export type Arguments = Readonly<Record<string, number>>;

/** What a program returns that goes on with another round (`again`). @internal */
export class Again {
  readonly value: unknown;

  constructor(value: unknown) {
    this.value = value;
  }
}

/**
 * Returned by a program: its call goes on with another run of it, which is given this as its `value`. What a program is given is kept until it ends, so
 * one that loops for as long as its call lasts ends each round like this and hands on what it knows.
 */
export const again = (value: unknown): unknown => new Again(value);

/** Code of a function, with what applications are told of it. */
export interface FunctionProgram<Given extends Arguments = Arguments> {
  /** A description in one sentence. Required. */
  readonly description?: string;
  /** @deprecated Use `description`. */
  readonly says?: string;
  readonly arguments?: Given;
  /** Operations that it measures itself (`measured`), for scenarios to expect something of. */
  readonly measures?: readonly string[];
  /** It runs on what the scenario has for workflows; made by `workflow`. */
  readonly isWorkflow?: boolean;
  /**
   * What it returns is what a program gets that calls the method. It is run again from its beginning where its generator is not at hand, so it must
   * follow from its arguments and from what it was given: it reads no clock, draws no numbers and keeps nothing outside itself but by requests.
   */
  run(given: Given, call: CallOf): FunctionSteps<unknown>;
}

export type Functions = Readonly<Record<string, FunctionProgram>>;

/** Programs for functions. A file that is named with `--load` has them as its default export. */
export const defineFunctions = <Given extends Readonly<Record<string, unknown>>>(
  functions: {
    readonly [Name in keyof Given]: FunctionProgram<Given[Name] extends Arguments ? Given[Name] : Arguments>;
  },
): { readonly functions: Functions } => ({ functions: functions as unknown as Functions });

/** What a run of a program is started with. */
export interface RunArguments extends Pick<CallOf, "value" | "request" | "variables" | "method"> {
  readonly given: Arguments;
}

/** What all programs of an application are told. */
export type Surroundings = Pick<CallOf, "workflows" | "store">;

const ALONE: Surroundings = { workflows: WORKFLOW_DEFAULTS, store: undefined };

/** As processes are given them. */
export const programsOf = (functions: Functions, surroundings = ALONE): Programs =>
  Object.fromEntries(
    Object.entries(functions).map(([name, each]) => [
      name,
      ({ given, ...call }: RunArguments) => expectSteps(each.run(given, { ...call, ...surroundings }), name),
    ]),
  );
