/**
 * The prefix of errors that a user's system or function code caused, as opposed to bugs in bokisim. They are
 * recognised by this prefix because an error loses its class when it crosses threads.
 */

import type { Distribution } from "../../sim/random/distribution.ts";
import { compile } from "../../sim/random/sampling.ts";

export const USER_CODE_ERROR = "Error in user code: ";

export const userCodeError = (message: string): Error => new Error(`${USER_CODE_ERROR}${message}`);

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
    throw userCodeError(
      `${who} is async, but simulated code cannot await promises; write "*run() { ... }" without async`,
    );
  throw userCodeError(`${who} did not return a generator; write "*run() { ... }", with a star`);
}

/** Returns the error for code that yields a value other than a request. */
export const notARequest = (who: string): Error =>
  userCodeError(`${who} yielded a value that is not a request; write "yield* ask(...)", with a star`);
