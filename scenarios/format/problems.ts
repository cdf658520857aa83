/** What is wrong with a scenario, for the person who wrote it. */

import { closest, distance } from "fastest-levenshtein";
import { InputError } from "./input-error.ts";

/** One mistake. */
export interface Problem {
  /** The file, or the setting of the command line that is wrong: `--set boki.localCut=1`. */
  readonly where: string;
  /** From 1; undefined for a setting of the command line. */
  readonly line?: number;
  readonly column?: number;
  /** The text of that line, and how many of its characters are meant. */
  readonly source?: string;
  readonly length?: number;
  /** The field: `workload.0.recordSize`; empty for the file as a whole. */
  readonly path: string;
  /** What was found and what would be right. */
  readonly message: string;
}

/** The only error that reading a scenario throws; it has every mistake that was found. */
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

/** Who made more mistakes made one many times. */
const PROBLEMS_SHOWN = 25;

function formatProblem({ where, line, column, source, length, path, message }: Problem): string {
  const place = line === undefined ? where : `${where}:${line}:${column}`;
  const head = `${place}  ${path === "" ? "" : `${path}: `}${message}`;
  if (line === undefined || column === undefined || source === undefined) return head;
  const number = String(line);
  const gutter = " ".repeat(number.length);
  // Of a file that a program has written on one line only what is around the place.
  const from = source.length <= LINE_LENGTH_MAX ? 0 : Math.max(0, column - 1 - LINE_LENGTH_MAX / 2);
  const part = source.slice(from, from + LINE_LENGTH_MAX);
  const before = from > 0 ? "..." : "";
  const text = `${before}${part}${from + part.length < source.length ? "..." : ""}`;
  // Tabs stay tabs, so that the caret stands where it should whatever their width.
  const indent = (before + source.slice(from, column - 1)).replaceAll(/[^\t]/g, " ");
  const meant = Math.min(Math.max(1, length ?? 1), Math.max(1, text.length - indent.length));
  return `${head}\n  ${number} | ${text}\n  ${gutter} | ${indent}${"^".repeat(meant)}`;
}

/** No line that somebody writes is as long. */
const LINE_LENGTH_MAX = 400;

/** `; did you mean "x"?` when a name is near enough to be a typo, else the names there are. */
export function suggestion(found: string, names: readonly string[], noun = "allowed here"): string {
  const name = guess(found, names);
  if (name !== "") return name;
  if (names.length === 0) return "";
  const more = names.length > NAMES_MAX ? ` and ${names.length - NAMES_MAX} more` : "";
  return `; ${noun}: ${names.slice(0, NAMES_MAX).map(apart).join(", ")}${more}`;
}

/** More than any mapping has fields; processes and functions may be thousands. */
const NAMES_MAX = 60;

/** `; did you mean "x"?` behind a text that has all the names already, or nothing. */
export function guess(found: string, names: readonly string[]): string {
  const name = nearest(found, names);
  return name === undefined ? "" : `; did you mean "${name}"?`;
}

/** A name that has a comma itself would look like two. */
const apart = (name: string): string => (name.includes(",") ? JSON.stringify(name) : name);

function nearest(found: string, names: readonly string[]): string | undefined {
  if (names.length === 0 || found.length > 60) return undefined;
  const lower = found.toLowerCase();
  const same = names.find((name) => name.toLowerCase() === lower);
  if (same !== undefined) return same;
  // Two letters in the wrong order are one typo, but two steps of the distance. In digits they make another number.
  const swapped = [...found.matchAll(/(?=(\p{L})(\p{L}))/gu)]
    .map(({ index, 1: a, 2: b }) => `${found.slice(0, index)}${b}${a}${found.slice(index + 2)}`)
    .find((each) => names.includes(each));
  if (swapped !== undefined) return swapped;
  const best = closest(found, names);
  // Of a name of two letters one is too much to be a typo: P21 is not P1.
  return distance(found, best) <= Math.min(found.length, best.length) / 3 ? best : undefined;
}

/** Shows a value as it may stand in a message. */
export function shown(value: unknown): string {
  if (Array.isArray(value)) return "a list";
  if (typeof value === "object" && value !== null) return "a mapping";
  if (value === null || value === undefined) return "nothing";
  const text = typeof value === "string" ? JSON.stringify(value) : String(value);
  return text.length > 60 ? `${text.slice(0, 57)}...` : text;
}
