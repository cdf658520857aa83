/** Counts the values of a YAML text without parsing it, which takes gigabytes and minutes where there are millions: counting ends where there are enough. */

import { CST, Lexer } from "yaml";

/** Lines that say nothing, of which the lexer takes a second for a million. One with a quote may be the end of a text. */
const IDLE_LINES = /^(?:[ \t]*(?:#[^\n"']*|\r)?\n){2,1000}/gm;

const IDLE: ReadonlySet<unknown> = new Set(["space", "newline", "comment"]);
/** What the lexer adds, and the text does not have. */
const MARKS: ReadonlySet<string> = new Set([CST.DOCUMENT, CST.FLOW_END, CST.SCALAR]);

/**
 * Where the text has come to so many values, or to more of anything than they would need, as what is no YAML does. Undefined: it has fewer. An alias counts
 * as one.
 */
export function offsetOfValue(text: string, count: number): number | undefined {
  if (text.length < count) return undefined;
  const tokens = new Map<string | null, number>();
  /** For each bracket that is open, whether it is that of a list. */
  const isList: boolean[] = [];
  let values = 0;
  let offset = 0;
  let before: string | null = null;
  let isText = false;
  for (const token of new Lexer().lex(text.replaceAll(IDLE_LINES, blank))) {
    const start = offset;
    if (isText || !MARKS.has(token)) offset += token.length;
    // After its mark a plain text may look like anything.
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
    // A value and its key may have one each.
    if (values >= count || same > 2 * count) return start;
  }
  return undefined;
}

/** As long, so that what follows stays where it is. */
const blank = (lines: string): string => `${" ".repeat(lines.length - 1)}\n`;
