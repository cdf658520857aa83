/** Formats validation errors for the user. */

import type { Problem } from "./input-error.ts";
import { InputError } from "./input-error.ts";

/** The only error that loading a scenario throws. It lists every problem found. */
export class ScenarioError extends InputError {
  override readonly name = "ScenarioError";

  constructor(problems: readonly Problem[]) {
    super(formatProblems(problems), problems);
  }
}

/**
 * Prints problems as a compiler does, in the order of the file:
 *
 *     quickstart.yaml:12:3  boki.localCutt: unknown field; did you mean "localCut"?
 *       12 |   localCutt: 300us
 *          |   ^^^^^^^^^
 */
export function formatProblems(problems: readonly Problem[], prefix = ""): string {
  const inOrder = [...problems].sort(
    (a, b) => (a.line ?? 0) - (b.line ?? 0) || (a.column ?? 0) - (b.column ?? 0),
  );
  const more = inOrder.length - PROBLEMS_SHOWN;
  const shown = inOrder.slice(0, PROBLEMS_SHOWN).map((problem) => `${prefix}${formatProblem(problem)}`);
  return [...shown, ...(more > 0 ? [`... and ${more} more`] : [])].join("\n");
}

/** A longer list is usually one error repeated many times. */
const PROBLEMS_SHOWN = 25;

function formatProblem({ where, line, column, source, length, path, message }: Problem): string {
  const place = line === undefined ? where : `${where}:${line}${column === undefined ? "" : `:${column}`}`;
  const head = `${place}  ${path === "" ? "" : `${path}: `}${message}`;
  if (line === undefined || column === undefined || source === undefined) return head;
  const number = String(line);
  const gutter = " ".repeat(number.length);
  // For a very long line, such as minified JSON, show only the part around the error.
  const from = source.length <= LINE_LENGTH_MAX ? 0 : Math.max(0, column - 1 - LINE_LENGTH_MAX / 2);
  const part = source.slice(from, from + LINE_LENGTH_MAX);
  const before = from > 0 ? "..." : "";
  const text = `${before}${part}${from + part.length < source.length ? "..." : ""}`;
  // Keep tabs, so that the caret lines up whatever the tab width.
  const indent = (before + source.slice(from, column - 1)).replaceAll(/[^\t]/g, " ");
  const meant = Math.min(Math.max(1, length ?? 1), Math.max(1, text.length - indent.length));
  return `${head}\n  ${number} | ${text}\n  ${gutter} | ${indent}${"^".repeat(meant)}`;
}

/** Longer than any hand-written line. */
const LINE_LENGTH_MAX = 400;

export { guess, suggestion } from "../../models/system/user-code/suggestion.ts";

/** Formats a value for an error message, truncating long ones. */
export function shown(value: unknown): string {
  if (Array.isArray(value)) return "a list";
  if (typeof value === "object" && value !== null) return "a mapping";
  if (value === null || value === undefined) return "nothing";
  const text = typeof value === "string" ? JSON.stringify(value) : String(value);
  return text.length > 60 ? `${text.slice(0, 57)}...` : text;
}

const NAMES_SHOWN_MAX = 3;

/** Lists the first few names and counts the others, as in `a, b, c and 4 more`. */
export function abridged(names: readonly string[]): string {
  const first = names.slice(0, NAMES_SHOWN_MAX).join(", ");
  return names.length > NAMES_SHOWN_MAX ? `${first} and ${names.length - NAMES_SHOWN_MAX} more` : first;
}
