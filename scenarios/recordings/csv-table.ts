/** Reads delimited text as a `Table`: finds the header and the separator, then streams rows through Papa Parse. */

import type { ParseResult } from "papaparse";
import { shown } from "../format/problems.ts";
import { isAccessLog, openAccessLog } from "./access-log.ts";
import { foreignFormat } from "./foreign-formats.ts";
import libraries from "./libraries.cjs";
import { type Metric, reject, type Table, textAt, warn, warnOfCutRow } from "./table.ts";
import { lineChunks, openText, ROW_LENGTH_MAX, type TextFile } from "./text-chunks.ts";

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
  readonly metrics?: readonly Metric[];
}

/** If no row has a positive score, the widest of the first rows becomes the header, for the caller to reject. */
export function openCsv(file: string, score: HeaderScore, warnings: Set<string>): Table {
  const text = openText(file, warnings);
  const lines = firstLines(text);
  if (isAccessLog(lines)) return openAccessLog(text);
  const foreign = foreignFormat(lines);
  if (foreign !== undefined) reject(file, undefined, foreign);
  const layout = cloudWatchLayout(lines, score) ?? findLayout(file, lines, score);
  const table: Table = {
    file,
    header: layout.header,
    separator: layout.separator,
    metrics: layout.metrics,
    warnings,
    skipped: new Map(),
    scan: (_columns, visit) => scanRows(table, text, layout, visit),
  };
  return table;
}

function firstLines(text: TextFile): string[] {
  let lines: string[] = [];
  for (const { lines: chunk } of lineChunks(text)) {
    lines = lines.concat(chunk.slice(0, -1).split("\n", HEADER_LINES_MAX - lines.length));
    if (lines.length >= HEADER_LINES_MAX) break;
  }
  return lines;
}

function parse(text: string, separator: string, keepOpenRow: boolean): ParseResult<string[]> {
  const { Parser } = libraries.csv();
  return new Parser({ delimiter: separator, newline: "\n" }).parse(text, 0, keepOpenRow);
}

/**
 * CloudWatch's console describes each metric in several rows. The row "Label" names them, above the times. A
 * spreadsheet may have changed the separator and the quotes, and its user may have deleted the other rows.
 */
function cloudWatchLayout(lines: readonly string[], score: HeaderScore): Layout | undefined {
  const index = lines.findIndex((line) => /^"?Label"?[\t,;]/.test(line));
  if (index < 0) return undefined;
  const separator = /[\t,;]/.exec(lines[index]!)![0];
  const rowOf = (title: string): string[] => {
    const rows = lines.slice(0, index + 1).map((line) => parse(line, separator, false).data[0] ?? []);
    const cells = rows.find((row) => textAt(row, 0) === title) ?? [];
    return cells.map((_, column) => textAt(cells, column));
  };
  const [labels, fullLabels, statuses] = [rowOf("Label"), rowOf("Full label"), rowOf("StatusCode")];
  const startsWithDate = /^"?\d+[/.-]\d+[/.-]\d+/.test(lines[index + 1] ?? "");
  if (statuses.length + fullLabels.length === 0 && (!startsWithDate || score(labels) > 0)) return undefined;
  const metrics = labels
    .map((label, column) => ({
      column,
      label,
      fullLabel: fullLabels[column] ?? "",
      status: statuses[column] ?? "",
    }))
    .slice(1);
  return { header: ["time", ...labels.slice(1)], separator, headerLine: index + 1, metrics };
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
  source: TextFile,
  layout: Layout,
  visit: (cells: readonly string[], line: number) => unknown,
): void {
  const { header, separator, headerLine } = layout;
  let line = 1;
  let rest = "";
  let wasComplete = true;
  let commentedRow: number | undefined;
  let quotedRow: { readonly quoteLine: number; readonly line: number } | undefined;
  const skipped = new Map<string, number>(headerLine > 1 ? [["title line", headerLine - 1]] : []);
  for (let { lines: chunk, isUnterminated } of lineChunks(source)) {
    // Lines up to the header are cut off as text, because a title may contain an unmatched quote.
    for (; line <= headerLine && chunk !== ""; line++) chunk = chunk.slice(chunk.indexOf("\n") + 1);
    const text = rest + chunk;
    const quoted = text.includes('"');
    const { data, errors, meta } = parse(text, separator, true);
    for (const [index, cells] of data.entries()) {
      if (errors[0]?.row === index) rejectQuote(table, line);
      const kind = kindOfRow(cells, header);
      if (kind === "comment" && looksLikeData(cells, header)) commentedRow ??= line;
      const isCut = isUnterminated && wasComplete && cells.length < header.length;
      if (isCut && (kind === "data" || startsWithValue(cells, header))) warnOfCutRow(table, line);
      else if (kind !== "data") skipped.set(kind, (skipped.get(kind) ?? 0) + 1);
      else {
        wasComplete = cells.length >= header.length;
        if (cells.length > header.length && cells.slice(header.length).some((cell) => cell.trim() !== "")) {
          const counts = `the row has ${cells.length} cells, but the header has ${header.length}`;
          reject(table.file, line, `${counts}. Put quotes around values that contain ${shown(separator)}.`);
        }
        if (visit(cells, line) === true) return;
      }
      if (quoted && cells.some((cell) => cell.includes("\n"))) {
        const lines = cells.join(separator).split("\n");
        const index = indexOfQuotedRow(lines, layout);
        if (index > 0) quotedRow ??= { quoteLine: line, line: line + index };
        line += lines.length;
      } else line++;
    }
    rest = text.slice(meta.cursor);
    if (rest.length > ROW_LENGTH_MAX) break;
  }
  if (rest !== "") rejectQuote(table, line);
  for (const [kind, count] of skipped) table.skipped.set(kind, count);
  if (quotedRow !== undefined) {
    warn(
      table,
      `a quote on line ${quotedRow.quoteLine} closes on a later line, so line ${quotedRow.line} was read as part of a cell and not as a row. If the quote is a stray one, remove it.`,
    );
  }
  if (commentedRow !== undefined) {
    warn(
      table,
      `complete rows that start with # were skipped as comments, first on line ${commentedRow}. Remove the # if they are data.`,
    );
  }
}

/**
 * Two stray quotes make a valid cell of all the rows between them. Given the lines of one row, returns the index of
 * the first later line that looks like a row, or -1. Every row has a time, so it has a digit where the first line does.
 */
function indexOfQuotedRow(lines: readonly string[], { header, separator }: Layout): number {
  const rows = lines.map((line) => line.split(separator));
  const hasNumber = (cell: string): boolean => /^\W*([a-z]{3,9},? )?\d/i.test(cell);
  // The row's own time may follow a cell of several lines. A comment has no time.
  const isComment = lines[0]!.startsWith("#");
  const own = isComment ? 0 : rows.findIndex((cells) => cells.some(hasNumber));
  if (own < 0) return -1;
  const width = Math.min(header.length, rows[own]!.length);
  const isNumeric = (column: number): boolean => isComment || own > 0 || hasNumber(rows[0]![column] ?? "");
  return rows.findIndex(
    (cells, index) =>
      index > own &&
      cells.length >= width &&
      cells.some((cell, column) => hasNumber(cell) && isNumeric(column)),
  );
}

function rejectQuote(table: Table, line: number): never {
  reject(table.file, line, 'a quoted cell is not closed properly. Write a quote inside a cell as "".');
}

const looksLikeData = (cells: readonly string[], header: readonly string[]): boolean =>
  cells.length === header.length && cells.some((cell) => /^#?\s*\d/.test(cell));

/** Whether a first cell with a # could be a name such as "#general", or an id such as "#1b2c". */
function startsWithValue(cells: readonly string[], header: readonly string[]): boolean {
  const first = cells[0]!.trim();
  return /^#[a-z]/i.test(first) || (/^#\w+$/.test(first) && /(^|[^a-z])id$/i.test(header[0]!));
}

/** Concatenated files repeat their header. */
function kindOfRow(
  cells: readonly string[],
  header: readonly string[],
): "data" | "empty row" | "comment" | "repeated header" {
  const first = cells[0]!.trim();
  if (first === "") return cells.some((cell) => cell.trim() !== "") ? "data" : "empty row";
  if (first[0] === "#")
    return startsWithValue(cells, header) && looksLikeData(cells, header) ? "data" : "comment";
  const isHeader = first === header[0] && header.every((name, column) => name === textAt(cells, column));
  return isHeader ? "repeated header" : "data";
}
