import { inspect } from "node:util";
import { oneLine } from "../../models/system/user-code-error.ts";

/** Returns a message for a thrown value. User code can throw values that are not errors. */
export function messageOfThrown(thrown: unknown): string {
  if (thrown instanceof Error) return thrown.message;
  return typeof thrown === "string"
    ? JSON.stringify(thrown)
    : inspect(thrown, { breakLength: Number.POSITIVE_INFINITY });
}

/**
 * Returns a one-line message with the file and line. Directories are omitted, because they differ between
 * machines.
 */
export function describeError(error: unknown): string {
  if (!(error instanceof Error)) return oneLine(messageOfThrown(error));
  const [, place] = /\(?(?:file:\/\/)?[^\s(]*\/([\w.-]+\.[cm]?[jt]s:\d+)/.exec(error.stack ?? "") ?? [];
  const message = oneLine(error.message);
  return place === undefined ? message : `${message} (${place})`;
}
