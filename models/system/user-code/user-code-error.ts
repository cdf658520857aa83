/** Errors that a user's system or function code caused, as opposed to bugs in bokisim. */

import { ContractError, StallError, USER_CODE_ERROR } from "../../../sim/processes/step-errors.ts";
import type { Distribution } from "../../../sim/random/distribution.ts";
import { compile } from "../../../sim/random/sampling.ts";
import type { Simulation } from "../../../sim/simulation.ts";
import { findValue } from "../../../sim/structures/find-value.ts";

export { USER_CODE_ERROR };

export const userCodeError = (message: string): Error => new Error(`${USER_CODE_ERROR}${message}`);

/** Whether an error reports a mistake in a user's code. */
export const isMisuse = (error: unknown): error is Error =>
  error instanceof Error && String(error.message).startsWith(USER_CODE_ERROR);

/** Gives `error` the stack frames of `place`, so that it points at the user's code. */
export function errorAt(error: Error, place: Error | undefined): Error {
  const [, ...frames] = place?.stack?.split("\n") ?? [];
  if (frames.length > 0) error.stack = [`${error.name}: ${error.message}`, ...frames].join("\n");
  return error;
}

/**
 * Replaces line breaks and other control characters, because users' text goes into tables, pages and files.
 */
export const oneLine = (text: unknown): string => String(text).replaceAll(/\p{Cc}+/gu, " ");

/** Applies `oneLine` to each description. */
export const onOneLine = (sentences: Readonly<Record<string, string>> = {}): Record<string, string> =>
  Object.fromEntries(Object.entries(sentences).map(([name, description]) => [name, oneLine(description)]));

/** The fields of a request that must be non-negative numbers. */
const NUMBERS: ReadonlySet<string> = new Set([
  "nanos",
  "withinNanos",
  "sinceNanos",
  "amount",
  "units",
  "options",
  "tag",
  "seqnum",
  "bytes",
  "dataBytes",
  "inputBytes",
  "requestBytes",
  "replyBytes",
]);

/**
 * Validates the numeric fields of a request. A misspelt argument yields undefined or NaN, which would
 * silently corrupt times and results.
 */
export function expectNumbers(request: object, who: string): void {
  for (const field in request) {
    const value = (request as Record<string, unknown>)[field];
    if (field === "distribution") expectDistribution(value as Distribution, who);
    else if (
      field === "tags" ? !(value as unknown[]).every(isNumber) : NUMBERS.has(field) && !isNumber(value)
    ) {
      if (field === "withinNanos" && value === undefined) continue;
      throw userCodeError(
        `${who} made a request whose ${field} is ${wordOf(value)}; it must be a non-negative number`,
      );
    }
  }
}

const isNumber = (value: unknown): boolean => typeof value === "number" && value >= 0;
const wordOf = (value: unknown): string => oneLine(typeof value === "string" ? `"${value}"` : value);

function expectDistribution(distribution: Distribution, who: string): void {
  try {
    compile(distribution);
  } catch (error) {
    throw userCodeError(`${who} samples an invalid distribution: ${(error as Error).message}`);
  }
}

/** Throws unless `steps`, the value that the user's code returned, is a synchronous generator. */
export function expectSteps<Steps extends Generator>(steps: Steps, who: string): Steps {
  if (typeof steps?.next === "function" && Symbol.iterator in steps) return steps;
  if (typeof steps === "object" && steps !== null && ("then" in steps || Symbol.asyncIterator in steps))
    throw new ContractError(
      `${who} is async, but simulated code cannot await promises; write "*run() { ... }" without async`,
    );
  throw new ContractError(`${who} did not return a generator; write "*run() { ... }", with a star`);
}

/** A program that makes more requests than this in one step is taken to loop forever. */
export const REQUESTS_PER_STEP_MAX = 1_000_000;

export const neverWaits = (who: string): Error =>
  new StallError(
    `${who} makes more than ${REQUESTS_PER_STEP_MAX} requests without waiting for a reply or a timer, so simulated time is not advancing`,
  );

/** Limits the search of each state, which the fuzzer repeats for every case. */
const VALUES_SEARCHED_MAX = 2_000;

/**
 * Throws if a state holds a `Date`, which almost always comes from the real clock. Other class instances
 * work in fast mode, so they are allowed.
 */
export function expectNoDates(simulation: Simulation): void {
  for (const { name, address } of simulation.processes) {
    const found = findValue(
      simulation.stateOf(address),
      (value) => value instanceof Date,
      VALUES_SEARCHED_MAX,
    );
    if (found !== undefined)
      throw new ContractError(
        `a state must be plain data, but in ${name}, ${found}; store a time as a number, such as out.now`,
      );
  }
}

/** Returns the error for code that yields a value other than a request. */
export const notARequest = (who: string): Error =>
  userCodeError(`${who} yielded a value that is not a request; write "yield* ask(...)", with a star`);
