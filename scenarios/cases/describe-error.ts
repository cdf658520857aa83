import { inspect } from "node:util";
import { oneLine } from "../../models/system/user-code-error.ts";

/** What was thrown, in words: programs of users may throw anything. */
export function wordsOf(thrown: unknown): string {
  if (thrown instanceof Error) return thrown.message;
  return typeof thrown === "string"
    ? JSON.stringify(thrown)
    : inspect(thrown, { breakLength: Number.POSITIVE_INFINITY });
}

/** What was thrown and where; without folders, which differ from machine to machine. */
export function describeError(error: unknown): string {
  if (!(error instanceof Error)) return oneLine(wordsOf(error));
  const [, place] = /\(?(?:file:\/\/)?[^\s(]*\/([\w.-]+\.[cm]?[jt]s:\d+)/.exec(error.stack ?? "") ?? [];
  const message = oneLine(error.message);
  return place === undefined ? message : `${message} (${place})`;
}
