/** Formats the operations of a history as text, with an ASCII timeline. */

import { canonical } from "../../histories/canonical.ts";
import type { Clock, Operation } from "../../histories/history.ts";
import { formatCount, nanosUnit } from "../render/format.ts";

/** Escapes line breaks and tabs, so that a key or a name from a history cannot pose as a line of output. */
export const oneLine = (text: string): string =>
  text.replaceAll(/[\t\n\r]/g, (character) => JSON.stringify(character).slice(1, -1));

export const LINES_MAX = 30;
export const more = (lines: readonly string[]): string[] =>
  lines.length > LINES_MAX ? [`  ... and ${formatCount(lines.length - LINES_MAX)} more`] : [];

/**
 * Optional labels and descriptions for the rows of a table. The defaults are the operation's index and
 * `callText`.
 */
export interface Names {
  readonly labels?: readonly string[] | undefined;
  readonly texts?: readonly string[] | undefined;
}

/**
 * Returns a table with one row per operation and a bar from its invocation to its return. Events are evenly
 * spaced, not drawn to scale.
 */
export function operationsTable(
  operations: readonly Operation[],
  clock: Clock,
  { labels, texts }: Names = {},
): string[] {
  const timeOf = timeFormat(operations, clock);
  const before = Math.max(0, operations.length - LINES_MAX);
  const shown = operations.slice(before);
  const moments = shown.flatMap(({ invoked, returned }) => [invoked, returned]).filter(Number.isFinite);
  const columns = new Map(
    [...new Set(moments)].sort((a, b) => a - b).map((moment, column) => [moment, column]),
  );
  const width = columns.size;
  const rows = shown.map((operation, place) => {
    const { invoked, returned } = operation;
    const from = columns.get(invoked)!;
    const to = columns.get(returned);
    const bar =
      to === undefined
        ? `${" ".repeat(from)}|${"-".repeat(width - from - 1)}>`
        : from === to
          ? `${" ".repeat(from)}|`
          : `${" ".repeat(from)}|${"-".repeat(to - from - 1)}|`;
    const until = to === undefined ? "open" : timeOf(returned);
    return [
      labels?.[before + place] ?? String(operation.index),
      String(operation.process),
      timeOf(invoked),
      until,
      bar,
      texts?.[before + place] ?? callText(operation),
    ];
  });
  const table = aligned([
    ["operation", "process", "invoked", "returned", "", ""],
    ...rows.map((row) => row.map(oneLine)),
  ]);
  return before > 0
    ? [...table.slice(0, 1), `  (${formatCount(before)} earlier operations omitted)`, ...table.slice(1)]
    : table;
}

const RIGHT_ALIGNED = [0, 2, 3];

function aligned(rows: readonly (readonly string[])[]): string[] {
  const widths = rows[0]!.map((_, column) => Math.max(...rows.map((row) => row[column]!.length)));
  return rows.map((row) => {
    const cells = row.map((cell, column) =>
      RIGHT_ALIGNED.includes(column) ? cell.padStart(widths[column]!) : cell.padEnd(widths[column]!),
    );
    return `  ${cells.join("  ").trimEnd()}`;
  });
}

/**
 * Formats an operation: `write 3`, `read -> 3` or `r x [1], append y 2`. An unknown outcome is not mentioned.
 */
export function callText({ name, input, output, outcome }: Operation): string {
  // A transaction's output repeats its steps and adds the values read.
  const steps = outcome === "ok" && isSteps(output) ? output : input;
  if (isSteps(steps)) return steps.map((step) => step.map(wordOf).join(" ")).join(", ");
  const call = input === undefined || input === null ? name : `${name} ${canonical(input)}`;
  return hasOutput({ name, input, output, outcome }) ? `${call} -> ${canonical(output)}` : call;
}

/**
 * Operations for which null is a meaningful result. For other operations, null means that there is no output.
 */
const READING = /^(read|get|check|dequeue|drain|poll|generate)/;

/** Whether the operation has an output worth showing. Some clients only echo the input. */
export function hasOutput({
  name,
  input,
  output,
  outcome,
}: Pick<Operation, "name" | "input" | "output" | "outcome">): boolean {
  if (outcome !== "ok" || output === undefined) return false;
  return output === null ? READING.test(name) : canonical(output) !== canonical(input);
}

/** Whether the value is a list of micro-operations, each starting with the name of its kind. */
const isSteps = (value: unknown): value is readonly (readonly unknown[])[] =>
  Array.isArray(value) &&
  value.length > 0 &&
  value.every((step) => Array.isArray(step) && typeof step[0] === "string" && /^[a-z]+$/.test(step[0]));

const wordOf = (part: unknown, place: number): string =>
  typeof part === "string" && place < 2 ? part : canonical(part);

/** Times between the years 2001 and 2096, counted from 1970, are taken to come from a wall clock. */
const DATE_MIN_NANOS = 1e18;
const DATE_MAX_NANOS = 4e18;

/** Formats a wall-clock time in UTC, to the microsecond. */
function timeOfDay(moment: number): string {
  const micros = Math.round(moment / 1e3);
  const time = new Date(Math.floor(micros / 1e3)).toISOString().slice(11, -1);
  return `${time}${String(micros % 1e3).padStart(3, "0")}`;
}

/** Returns a formatter that prints all times of the operations in one unit, chosen from their time span. */
export function timeFormat(operations: readonly Operation[], clock: Clock): (moment: number) => string {
  if (clock === "events") return (moment) => `event ${moment}`;
  const moments = operations.flatMap(({ invoked, returned }) => [invoked, returned]).filter(Number.isFinite);
  if (moments.length > 0 && moments.every((moment) => moment >= DATE_MIN_NANOS && moment < DATE_MAX_NANOS))
    return timeOfDay;
  const { size, symbol } = nanosUnit(Math.max(...moments) - Math.min(...moments));
  return (moment) => `${(moment / size).toFixed(size === 1 ? 0 : 3)} ${symbol}`;
}
