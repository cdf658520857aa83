/** Renders table descriptions and paragraphs for the terminal. */

import Grid from "cli-table3";
import pc from "picocolors";
import { onOneLine } from "./format.ts";
import { type Cell, styled, type Table, type TableColumn } from "./table-description.ts";

export type Colours = ReturnType<typeof pc.createColors>;

const COLUMNS_MAX = 110;
const INDENT = "  ";

/** Renders a table and its notes. Returns an empty string for a table that is left out. */
export function textTable({ columns, rows, notes = [], whenEmpty }: Table, colours: Colours): string {
  if (rows.length === 0) return whenEmpty === undefined ? "" : colours.yellow(paragraph(whenEmpty));
  const render = (layout: readonly TableColumn[], paint: Colours): string =>
    aligned(
      layout,
      rows.map((row) => row.map((cell, i) => cellText(cell, layout[i]!, paint))),
      paint,
    );
  const isTooWide = render(columns, pc.createColors(false))
    .split("\n")
    .some((line) => line.length > COLUMNS_MAX);
  // A table that is too wide puts its confidence intervals on a second line.
  const layout = isTooWide
    ? columns.map((column): TableColumn => ({ interval: "below", ...column }))
    : columns;
  return [render(layout, colours), ...notes.map((note) => colours.dim(paragraph(note)))].join("\n");
}

const TONE_COLOURS = { good: "green", warning: "yellow", bad: "red", quiet: "dim" } as const;

function cellText(cell: Cell, column: TableColumn, colours: Colours): string {
  const { text, interval = null, detail, tone } = styled(cell);
  let shown = text;
  if (column.shortenTo !== undefined) shown = shortened(shown, column.shortenTo);
  if (column.wrapAt !== undefined) shown = wrapped(shown, column.wrapAt);
  if (column.interval === undefined) shown = onOneLine({ mean: shown, interval });
  if (tone !== undefined) shown = colours[TONE_COLOURS[tone]](shown);
  if (detail !== undefined) shown += ` ${colours.dim(detail)}`;
  if (column.interval === "below" && interval !== null) shown += `\n${colours.dim(interval)}`;
  return shown;
}

/** Aligns the columns two spaces apart, without rules. A cell may have several lines and colours. */
function aligned(
  columns: readonly TableColumn[],
  rows: readonly (readonly string[])[],
  colours: Colours,
): string {
  const none = { top: "", bottom: "", left: "", right: "", mid: "" };
  const table = new Grid({
    head: columns.map(({ title, wrapAt }) =>
      colours.bold(wrapAt === undefined ? title : wrapped(title, wrapAt)),
    ),
    colAligns: columns.map(({ kind }) => (kind === "number" ? "right" : "left")),
    chars: {
      ...none,
      "top-mid": "",
      "top-left": "",
      "top-right": "",
      "bottom-mid": "",
      "bottom-left": "",
      "bottom-right": "",
      "left-mid": "",
      "mid-mid": "",
      "right-mid": "",
      left: INDENT,
      middle: INDENT,
    },
    style: { "padding-left": 0, "padding-right": 0, head: [], border: [] },
  });
  // A tab in a name would misalign the following columns.
  for (const row of rows) table.push(row.map((cell) => cell.replaceAll("\t", " ")));
  return table
    .toString()
    .split("\n")
    .map((line) => line.trimEnd())
    .join("\n");
}

/** Matches whitespace at which a line may break, which excludes the space between a number and its unit. */
const BREAK = /(?<!\d)\s+|\s+(?!(?:[num]?s|[kMG]?\/s|%|[KMGT]?i?B)(?:\W|$))/;

/** Wraps a paragraph into indented lines. */
export function paragraph(text: string, indent = INDENT, columns = COLUMNS_MAX): string {
  const lines: string[] = [];
  let line = "";
  for (const word of text.split(BREAK)) {
    if (line !== "" && indent.length + line.length + 1 + word.length > columns) {
      lines.push(indent + line);
      line = "";
    }
    line += line === "" ? word : ` ${word}`;
  }
  return [...lines, indent + line].join("\n");
}

/** Shortens a name by removing its middle, because related names can share either a prefix or a suffix. */
export function shortened(name: string, lengthMax: number): string {
  if (name.length <= lengthMax) return name;
  const kept = lengthMax - 1;
  return `${name.slice(0, Math.floor(kept / 2))}…${name.slice(name.length - Math.ceil(kept / 2))}`;
}

/** Wraps a name instead of shortening it, so that different names never look the same. */
function wrapped(name: string, lengthMax: number): string {
  const lines: string[] = [];
  let line = "";
  // A short quantity in parentheses, such as `(1 s to 2 s)`, stays on one line.
  for (const word of name.split(/(?<!\([~\d][^)]{0,20}) /)) {
    const joined = line === "" ? word : `${line} ${word}`;
    if (joined.length <= lengthMax) {
      line = joined;
      continue;
    }
    if (line !== "") lines.push(line);
    line = word;
    for (; line.length > lengthMax; line = line.slice(lengthMax)) lines.push(line.slice(0, lengthMax));
  }
  return [...lines, line].join("\n");
}
