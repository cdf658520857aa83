/** Renders the state of a process and its changes for the terminal. */

import pc from "picocolors";
import type { StateChange, States } from "../../../experiments/explain/states.ts";
import { showable } from "../../../scenarios/format/characters.ts";
import type { Patch, Plain } from "../../../scenarios/tracing/plain-state.ts";
import { formatCount } from "../../render/format.ts";

/** Longer lists and maps are truncated to their first and last few entries. */
const SHOWN_MAX = 12;
const FIRST = 6;
const LAST = 3;
const VALUE_LETTERS_MAX = 90;
const LINE_LETTERS_MAX = 108;

/** With `changesOnly`, the state itself is omitted. */
export function renderStates(
  { node, scenario, variant, seed, atNanos, up, state, changes, ...rest }: States,
  colour: boolean,
  changesOnly = false,
): string {
  const colours = pc.createColors(colour);
  const run = [scenario, ...(variant === "base" ? [] : [variant]), `seed ${seed}`].join(", ");
  const heading = `${colours.bold(`${node} at ${moment(atNanos)}`)} ${colours.dim(`(${run}${up ? "" : ", down"})`)}`;
  const lines = changesOnly ? [heading, ""] : [heading, "", ...stateText(state), ""];
  if (rest.untilNanos === null) return `${lines.join("\n")}\n`;
  lines.push(
    colours.bold(
      `${formatCount(changes.length)} steps ${changesOnly ? "with changes " : ""}up to ${moment(rest.untilNanos)}`,
    ),
    "",
    ...changes.flatMap((change) => [
      ...changeLines(change).map((line, i) => (i === 0 ? colours.bold(line) : line)),
    ]),
  );
  return `${lines.join("\n")}\n`;
}

/** Returns a line with the time and input of a step, followed by one line per change. */
export function changeLines({ atNanos, inputs, patches }: StateChange): string[] {
  const what = inputs.map(({ kind, name, from }) =>
    from === null ? `${kind} ${name}` : `${name} from ${from}`,
  );
  return [
    `${moment(atNanos)}  ${what.length === 0 ? "restarted" : what.join(", ")}`,
    ...(patches.length === 0 ? ["    no change"] : patches.map((patch) => `    ${patchText(patch)}`)),
  ].map(showable);
}

/** Formats a patch, such as `live.17: + {…}` or `tail: 3 → 4`. */
export function patchText({ op, path, value, was }: Patch): string {
  const at = path.length === 0 ? "the state" : path.join(".");
  const text = (each: Plain | undefined): string => (each === undefined ? "" : valueText(each));
  switch (op) {
    case "add":
      return `${at}: + ${text(value)}`;
    case "remove":
      return `${at}: − ${text(was)}`;
    case "replace":
      return `${at}: ${text(was)} → ${text(value)}`;
  }
}

/** Formats a whole state as indented lines. */
export const stateText = (state: Plain): string[] => stateLines(shortened(state), "  ").map(showable);

/** Formats a value on one line of limited length. */
export const valueText = (value: Plain): string => clipped(inline(value));

const clipped = (text: string): string =>
  text.length <= VALUE_LETTERS_MAX ? text : `${text.slice(0, VALUE_LETTERS_MAX - 1)}…`;

/** Formats a time in seconds with nanosecond precision, in a form that `--at` accepts. */
export const moment = (nanos: number): string => `${(nanos / 1e9).toFixed(9).replace(/0{1,6}$/, "")}s`;

/** Formats a value. An entry that does not fit on one line gets an indented line per field or element. */
function stateLines(value: Plain, margin: string): string[] {
  if (typeof value !== "object" || value === null) return [`${margin}${inline(value)}`];
  return Object.entries(value).flatMap(([key, each]) => {
    const name = Array.isArray(value) ? "-" : `${key}:`;
    const line = `${margin}${name} ${inline(each)}`;
    if (line.length <= LINE_LETTERS_MAX || typeof each !== "object" || each === null) return [line];
    return [`${margin}${name}`, ...stateLines(each, `${margin}  `)];
  });
}

/** Formats a value like JSON, but without quotes. */
function inline(value: Plain): string {
  if (typeof value !== "object" || value === null) return String(value);
  if (Array.isArray(value)) return `[${value.map(inline).join(", ")}]`;
  const pairs = Object.entries(value).map(([key, each]) => `${key}: ${inline(each)}`);
  return pairs.length === 0 ? "{}" : `{ ${pairs.join(", ")} }`;
}

function shortened(value: Plain): Plain {
  if (Array.isArray(value)) {
    const list = value as readonly Plain[];
    if (list.length <= SHOWN_MAX) return list.map(shortened);
    const hidden = `… ${formatCount(list.length - FIRST - LAST)} more`;
    return [...list.slice(0, FIRST).map(shortened), hidden, ...list.slice(-LAST).map(shortened)];
  }
  if (typeof value !== "object" || value === null) return value;
  const pairs = Object.entries(value);
  // Keys that are not identifiers indicate a map, which can have thousands of entries. Named fields are all
  // kept.
  const isMap = pairs.length > SHOWN_MAX && pairs.every(([key]) => !/^[a-zA-Z]\w*$/.test(key));
  if (!isMap) return Object.fromEntries(pairs.map(([key, each]) => [key, shortened(each)]));
  return Object.fromEntries([
    ...pairs.slice(0, FIRST).map(([key, each]) => [key, shortened(each)] as const),
    ["…", `${formatCount(pairs.length - FIRST - LAST)} more`] as const,
    ...pairs.slice(-LAST).map(([key, each]) => [key, shortened(each)] as const),
  ]);
}
