/**
 * Splits a file of measurements into rows. People type notes into such files, and a CSV parser lets one stray quote
 * swallow the lines after it. Here a stray quote never reaches into a line that looks like a row.
 */

import { fileAccess } from "#file-access";
import type { CsvCells } from "../files/file-access.ts";
import { hasMetricName } from "./names.ts";

export interface CsvRow {
  /** Without padding. */
  readonly cells: readonly string[];
  /** The line on which the row starts. */
  readonly line: number;
  readonly hasStrayQuote: boolean;
  /** The first line that looks like a row, but lies within a correctly quoted cell of this row. */
  readonly quotedRowLine?: number;
}

/** A quote that is still open after this many rows is a stray one. The limit keeps the time linear. */
const QUOTED_ROWS_MAX = 100;

export const isHeader = (cells: readonly string[]): boolean =>
  cells.some((cell) => cell.toLowerCase() === "metric");

export const looksLikeMeasurement = (cells: readonly string[]): boolean =>
  cells.some(hasMetricName) && cells.some((cell) => /^\.?\d/.test(cell));

export function csvRows(text: string, delimiter: string): CsvRow[] {
  const lines = text.replace(/^\ufeff/, "").split(/\r\n?|\n/);
  const rows: CsvRow[] = [];
  let hasHeader = false;
  for (let first = 0; first < lines.length;) {
    const alone = fileAccess.csvCells(lines[first]!, delimiter);
    const continued = alone.isOpen ? continuedRow(lines, first, delimiter, hasHeader) : undefined;
    const { cells, isOpen, isMalformed } = continued ?? alone;
    rows.push({
      cells: cells.map((cell) => cell.trim()),
      line: first + 1,
      hasStrayQuote: isOpen || isMalformed,
      ...(continued?.quotedRowLine !== undefined && { quotedRowLine: continued.quotedRowLine }),
    });
    hasHeader ||= isHeader(rows.at(-1)!.cells);
    first = (continued?.last ?? first) + 1;
  }
  return rows;
}

/** Reads a row whose first line ends within quotes. Returns undefined if that quote is a stray one. */
function continuedRow(
  lines: readonly string[],
  first: number,
  delimiter: string,
  hasHeader: boolean,
): (CsvCells & { readonly last: number; readonly quotedRowLine: number | undefined }) | undefined {
  const cellsOf = (index: number): string[] =>
    lines[index]!.split(delimiter).map((cell) => cell.replaceAll('"', "").trim());
  // A row's own metric may follow a cell of several lines.
  let lacksMetric = hasHeader && !lines[first]!.startsWith("#") && !cellsOf(first).some(hasMetricName);
  const rowLines: number[] = [];
  for (let last = first + 1; last < lines.length && rowLines.length <= QUOTED_ROWS_MAX; last++) {
    const cells = cellsOf(last);
    // A quote in a title must not swallow the header.
    const isNextHeader = !hasHeader && isHeader(cells) && cells.some((cell) => /^value$/i.test(cell));
    // The header's own first cell may have several lines, and then the quote closes before `metric`.
    if (isNextHeader && !/^[^"]*"(?:[,;\t]|$)/.test(lines[last]!)) return undefined;
    if (!lacksMetric && looksLikeMeasurement(cells)) rowLines.push(last + 1);
    lacksMetric &&= !cells.some(hasMetricName);
    if (!lines[last]!.includes('"')) continue;
    const row = fileAccess.csvCells(lines.slice(first, last + 1).join("\n"), delimiter);
    if (row.isMalformed && rowLines.length > 0) return undefined;
    if (!row.isOpen) return { ...row, last, quotedRowLine: rowLines[0] };
  }
  return undefined;
}
