/** Reads delimited text as a `Table`: finds the header and the separator, then streams rows through Papa Parse. */

import type { ParseResult } from "papaparse";
import { shown } from "../format/problems.ts";
import libraries from "./libraries.cjs";
import { reject, type Table, textAt } from "./table.ts";
import { lineChunks, ROW_LENGTH_MAX } from "./text-chunks.ts";

const SEPARATORS = ["\t", ",", ";", "|"];
/** Titles and comments may precede the header, which is looked for in this many lines. */
const HEADER_LINES_MAX = 100;

/** Returns the number of columns that a reader recognizes in a row, or 0 if the row cannot be its header. */
export type HeaderScore = (cells: readonly string[]) => number;

interface Layout {
  readonly header: readonly string[];
  readonly separator: string;
  /** 0 if the file has no header. */
  readonly headerLine: number;
}

/** If no row has a positive score, the widest of the first rows becomes the header, for the caller to reject. */
export function openCsv(file: string, score: HeaderScore, warnings: Set<string>): Table {
  const layout = findLayout(file, firstLines(file, warnings), score);
  const table: Table = {
    file,
    header: layout.header,
    separator: layout.separator,
    warnings,
    scan: (_columns, visit) => scanRows(table, layout, visit),
  };
  return table;
}

function firstLines(file: string, warnings: Set<string>): string[] {
  let lines: string[] = [];
  for (const chunk of lineChunks({ file, warnings })) {
    lines = lines.concat(chunk.slice(0, -1).split("\n", HEADER_LINES_MAX - lines.length));
    if (lines.length >= HEADER_LINES_MAX) break;
  }
  return lines;
}

function parse(text: string, separator: string, keepOpenRow: boolean): ParseResult<string[]> {
  const { Parser } = libraries.csv();
  return new Parser({ delimiter: separator, newline: "\n" }).parse(text, 0, keepOpenRow);
}

function findLayout(file: string, lines: readonly string[], score: HeaderScore): Layout {
  const declared = /^"?sep=(.)/i.exec(lines[0] ?? "")?.[1];
  let best: (Layout & { readonly points: number }) | undefined;
  for (const [index, line] of lines.entries()) {
    if (line.trim() === "" || (index === 0 && declared !== undefined)) continue;
    for (const separator of declared === undefined ? SEPARATORS : [declared]) {
      const cells = parse(line.replace(/^#\s*/, ""), separator, false).data[0] ?? [];
      const header = cells.map((_, column) => textAt(cells, column));
      // Some tools write the header as a comment, but a real header wins over a comment that lists columns.
      const points = score(header) - (line.startsWith("#") ? 0.5 : 0);
      const wider = best !== undefined && header.length > best.header.length;
      const tie = points === best?.points && wider && (points <= 0 || best.headerLine === index + 1);
      if (best === undefined || points > best.points || tie)
        best = { header, separator, headerLine: index + 1, points };
    }
  }
  if (best === undefined) reject(file, undefined, "the file is empty");
  // A bare list of times needs no header.
  if (best.points <= 0 && best.header.length === 1 && /^\d/.test(best.header[0]!)) {
    return { header: ["time"], separator: best.separator, headerLine: 0 };
  }
  return best;
}

function scanRows(
  table: Table,
  layout: Layout,
  visit: (cells: readonly string[], line: number) => unknown,
): void {
  const { header, separator, headerLine } = layout;
  let line = 1;
  let rest = "";
  for (let chunk of lineChunks(table)) {
    // Lines up to the header are cut off as text, because a title may contain an unmatched quote.
    for (; line <= headerLine && chunk !== ""; line++) chunk = chunk.slice(chunk.indexOf("\n") + 1);
    const text = rest + chunk;
    const quoted = text.includes('"');
    const { data, errors, meta } = parse(text, separator, true);
    for (const [index, cells] of data.entries()) {
      if (errors[0]?.row === index) rejectQuote(table, line);
      if (isData(cells, header)) {
        if (cells.length > header.length && cells.slice(header.length).some((cell) => cell.trim() !== "")) {
          const counts = `the row has ${cells.length} cells, but the header has ${header.length}`;
          reject(table.file, line, `${counts}. Put quotes around values that contain ${shown(separator)}.`);
        }
        if (visit(cells, line) === true) return;
      }
      line++;
      if (quoted) for (const cell of cells) if (cell.includes("\n")) line += cell.split("\n").length - 1;
    }
    rest = text.slice(meta.cursor);
    if (rest.length > ROW_LENGTH_MAX) break;
  }
  if (rest !== "") rejectQuote(table, line);
}

function rejectQuote(table: Table, line: number): never {
  reject(table.file, line, 'a quoted cell is not closed properly. Write a quote inside a cell as "".');
}

/** Returns false for empty rows, comments, and the repeated headers of concatenated files. */
function isData(cells: readonly string[], header: readonly string[]): boolean {
  const first = cells[0]!.trim();
  if (first === "") return cells.some((cell) => cell.trim() !== "");
  // A complete row whose first cell is a name such as "#general" is data.
  if (first[0] === "#") {
    return (
      cells.length === header.length && /^#[a-z]/i.test(first) && cells.some((cell) => /^\s*\d/.test(cell))
    );
  }
  return first !== header[0] || header.some((name, column) => name !== textAt(cells, column));
}
