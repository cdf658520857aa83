/**
 * Counts the values of a YAML text with the lexer alone, stopping at a limit. Parsing millions of values
 * would take minutes and gigabytes.
 */

import { CST, Lexer } from "yaml";

/**
 * Blank and comment lines, which cost the lexer a second per million. Comments with a quote are excluded,
 * because they may end a multi-line string.
 */
const IDLE_LINES = /^(?:[ \t]*(?:#[^\n"']*|\r)?\n){2,1000}/gm;

const IDLE: ReadonlySet<unknown> = new Set(["space", "newline", "comment"]);
/** Marker tokens that the lexer inserts. They take up no space in the text. */
const MARKS: ReadonlySet<string> = new Set([CST.DOCUMENT, CST.FLOW_END, CST.SCALAR]);

/**
 * Returns the offset at which the text reaches `count` values, or undefined if it has fewer. An alias counts
 * as one value. Text that is not YAML reaches the limit by having too many tokens of one type.
 */
export function offsetOfValue(text: string, count: number): number | undefined {
  if (text.length < count) return undefined;
  const tokens = new Map<string | null, number>();
  /** For each open bracket, whether it opens a list. */
  const isList: boolean[] = [];
  let values = 0;
  let offset = 0;
  let before: string | null = null;
  let isText = false;
  for (const token of new Lexer().lex(text.replaceAll(IDLE_LINES, blank))) {
    const start = offset;
    if (isText || !MARKS.has(token)) offset += token.length;
    // The token after a scalar marker is plain text, whatever it looks like.
    const type: string | null = isText ? "text" : CST.tokenType(token);
    isText = type === "scalar";
    if (IDLE.has(type)) continue;
    const endsItem =
      type === "comma" || (type === "flow-seq-end" && before !== "flow-seq-start" && before !== "comma");
    if (type === "seq-item-ind" || type === "map-value-ind" || (endsItem && isList.at(-1) === true)) values++;
    if (type === "flow-seq-start" || type === "flow-map-start") isList.push(type === "flow-seq-start");
    else if (type === "flow-seq-end" || type === "flow-map-end") isList.pop();
    before = type;
    const same = (tokens.get(type) ?? 0) + 1;
    tokens.set(type, same);
    // Each value and its key can account for one token of a type.
    if (values >= count || same > 2 * count) return start;
  }
  return undefined;
}

/** Replaces lines with spaces of the same length, to preserve offsets. */
const blank = (lines: string): string => `${" ".repeat(lines.length - 1)}\n`;
