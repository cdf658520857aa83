/**
 * A slip in a program that somebody has written, a system's or a function's, and not in what runs it: it does not do what is asked of such. Told by
 * its words, because errors that come from other threads have no class.
 */

import type { Distribution } from "../../sim/random/distribution.ts";
import { compile } from "../../sim/random/sampling.ts";

export const SLIP = "In a program: ";

export const userCodeError = (message: string): Error => new Error(`${SLIP}${message}`);

/** An error as if it had been thrown where another one was made. */
export function errorAt(error: Error, place: Error | undefined): Error {
  const [, ...frames] = place?.stack?.split("\n") ?? [];
  if (frames.length > 0) error.stack = [`${error.name}: ${error.message}`, ...frames].join("\n");
  return error;
}

/** What a program says, on one line: it goes into tables, pages and files as it is. */
export const oneLine = (text: unknown): string => String(text).replaceAll(/\p{Cc}+/gu, " ");

/** Each on one line: people break long sentences in their programs. */
export const onOneLine = (sentences: Readonly<Record<string, string>> = {}): Record<string, string> =>
  Object.fromEntries(Object.entries(sentences).map(([name, description]) => [name, oneLine(description)]));

/** Fields of requests that measure or count. */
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

/** Whoever misspells an argument has undefined, and what is reckoned with it is no number: times and results would follow from nothing. */
export function expectNumbers(request: object, who: string): void {
  for (const field in request) {
    const value = (request as Record<string, unknown>)[field];
    if (field === "distribution") expectDistribution(value as Distribution, who);
    else if (
      field === "tags" ? !(value as unknown[]).every(isNumber) : NUMBERS.has(field) && !isNumber(value)
    ) {
      if (field === "withinNanos" && value === undefined) continue;
      throw userCodeError(
        `${who} asks for something with ${field} ${wordOf(value)}; a number from 0 on is wanted`,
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
    throw userCodeError(`${who} draws from what is no distribution: ${(error as Error).message}`);
  }
}

/** `steps`: what the code of `who` has returned. */
export function expectSteps<Steps extends Generator>(steps: Steps, who: string): Steps {
  if (typeof steps?.next === "function" && Symbol.iterator in steps) return steps;
  if (typeof steps === "object" && steps !== null && ("then" in steps || Symbol.asyncIterator in steps))
    throw userCodeError(
      `${who} is async, and nothing here waits for promises: it is "*run() { ... }", without async`,
    );
  throw userCodeError(`${who} returns no steps; is it "*run() { ... }" that was meant, with a star?`);
}

/** `who` yields something else than what `ask` and the others make. */
export const notARequest = (who: string): Error =>
  userCodeError(`${who} yields what is no request; is it "yield* ask(...)" that was meant, with a star?`);
