/** Finds the header and the rows in the text of a `measuredFile`, and reports each line that may be a lost row. */

import { plural } from "../../../sim/counts.ts";
import { wrong } from "../fields.ts";
import type { Parsed } from "../quantity.ts";
import { COLUMNS, type Column, misspeltColumn, otherColumnWarnings } from "./columns.ts";
import { type CsvRow, csvRows, isHeader, looksLikeMeasurement } from "./csv-rows.ts";

export type Row = Readonly<Record<Column, string>> & { readonly line: number };

export interface FileRows {
  readonly rows: readonly Row[];
  /** Each continues the file's name. */
  readonly warnings: readonly string[];
}

/** Matches the delimiter next to the `metric` column header. Auto-detection can be misled by lines above the header. */
const SEPARATOR = /^(?!#).*?(?:\bmetric"? *([,;\t])|([,;\t]) *"?metric"? *$)/im;
/** A spreadsheet's error, such as `#N/A`, is not a comment. */
const COMMENT = /^#(?![A-Z/0]+[!?]?$)/;
const QUOTE_ADVICE = 'put the whole cell in quotes, and write a quote within it as ""';
const LINES_SHOWN = 5;

const isComment = ({ cells }: CsvRow): boolean => COMMENT.test(cells[0]!);

/** The reason continues the file's name. */
export function readRows(text: string): Parsed<FileRows> {
  const [, after, before] = SEPARATOR.exec(text) ?? [];
  const delimiter = after ?? before ?? ",";
  const all = csvRows(text, delimiter);
  const filled = all.filter((row) => row.cells.some((cell) => cell !== "") && !isComment(row));
  const start = filled.findIndex(({ cells }) => isHeader(cells));
  const [header, ...rest] = filled.slice(Math.max(0, start));
  const titles = header?.cells.map((cell) => cell.toLowerCase()) ?? [];
  const missing = COLUMNS.slice(0, 2).find((column) => !titles.includes(column));
  if (header === undefined || missing !== undefined) {
    const quote = all.find(({ hasStrayQuote, quotedRowLine }) => hasStrayQuote || quotedRowLine);
    const hint = quote === undefined ? "" : `; check the quotes in line ${quote.line}`;
    return wrong(`has no column "${missing}"; a row must name the columns, as in "load,metric,value"${hint}`);
  }
  const misspelt = misspeltColumn(titles);
  if (misspelt !== undefined) return wrong(misspelt);
  const merged = rest.find((row) => hasMergedCells(row, titles, delimiter));
  if (merged !== undefined) return wrong(`has a stray quote in line ${merged.line}; ${QUOTE_ADVICE}`);
  const warnings = lostRowWarnings(all, header, titles);
  if (rest.length === 0) return wrong(["has no values", ...warnings].join("; it "));
  const wide = rest.find(({ cells }) => cells.slice(titles.length).some((cell) => cell !== ""));
  if (wide !== undefined)
    return wrong(`has more cells than columns in line ${wide.line}; quote a cell that contains a separator`);
  const rowOf = ({ cells, line }: CsvRow): Row => ({
    ...(Object.fromEntries(COLUMNS.map((column) => [column, cells[titles.indexOf(column)] ?? ""])) as Omit<
      Row,
      "line"
    >),
    line,
  });
  const body = rest.map(({ cells }) => cells);
  return {
    ok: true,
    value: { rows: rest.map(rowOf), warnings: [...warnings, ...otherColumnWarnings(titles, body)] },
  };
}

/** Whether a stray quote may have pulled the cell of a column that bokisim reads into another cell. */
function hasMergedCells(row: CsvRow, titles: readonly string[], delimiter: string): boolean {
  if (!row.hasStrayQuote || row.cells.length >= titles.length) return false;
  const merged = row.cells.findIndex((cell) => cell.split(delimiter).slice(1).join("").trim() !== "");
  return merged >= 0 && COLUMNS.some((column) => titles.indexOf(column) >= merged);
}

function lostRowWarnings(all: readonly CsvRow[], header: CsvRow, titles: readonly string[]): string[] {
  const body = all.filter(({ line }) => line >= header.line);
  const stray = body.filter((row) => row.hasStrayQuote && !isComment(row));
  const quoted = all.filter(({ quotedRowLine }) => quotedRowLine !== undefined);
  const above = all.filter(
    (row) => row.line < header.line && !isComment(row) && looksLikeMeasurement(row.cells),
  );
  // A name or a note may start with #, as in "#2". Before a metric or a number, it can only disable the row.
  const startsWithText = !COLUMNS.some((column) => column !== "variant" && column === titles[0]);
  const commented = body.filter(
    (row) =>
      startsWithText && isComment(row) && /^#\S/.test(row.cells[0]!) && looksLikeMeasurement(row.cells),
  );
  const warningOf = (rows: readonly CsvRow[], describe: (lines: string) => string): string[] =>
    rows.length === 0 ? [] : [describe(linesOf(rows))];
  return [
    ...warningOf(stray, (lines) => `has a stray quote in ${lines}; ${QUOTE_ADVICE}`),
    ...warningOf(
      quoted,
      (lines) =>
        `has a quote in ${lines} that closes in a later line, so line ${quoted[0]!.quotedRowLine} was read as part of a cell and not as a row; ${QUOTE_ADVICE}`,
    ),
    ...warningOf(
      above,
      (lines) =>
        `has measurements above its header, in ${lines}, which are ignored; move the header to the top`,
    ),
    ...warningOf(
      commented,
      (lines) =>
        `has measurements that start with #, in ${lines}, which are ignored as comments; remove the #, or add a space after it`,
    ),
  ];
}

function linesOf(rows: readonly CsvRow[]): string {
  const shown = rows.slice(0, LINES_SHOWN).map(({ line }) => line);
  const more = rows.length > shown.length ? ` and ${rows.length - shown.length} more` : "";
  return `${plural(rows.length, "line")} ${shown.join(", ")}${more}`;
}
