/** Tables for other programs: the same columns as CSV and as Parquet. */

import { isAscii } from "node:buffer";
import { ByteWriter, ParquetWriter, schemaFromColumnData } from "hyparquet-writer";

export interface Column {
  readonly name: string;
  readonly type: "STRING" | "INT64" | "DOUBLE";
  /** A row each; null where there is no value. */
  readonly values: readonly (string | number | null)[];
}

/** Rows by so many at a time, made when it is their turn: those of half a million runs do not fit into memory together. */
export type Blocks = readonly (() => readonly Column[])[];

/**
 * RFC 4180: titles first, then a line a row. Spreadsheets take a file for one of an older encoding unless a byte-order mark says otherwise; a few programs
 * take that for a letter, so it is there only where it matters.
 */
export const csvOf = (columns: readonly Column[]): string => [...csvParts([() => columns])].join("");

export function* csvParts(blocks: Blocks): Generator<string> {
  if (!blocks.every((block) => block().every(isPlain))) yield "\ufeff";
  for (const [i, block] of blocks.entries()) {
    const columns = block();
    const titles = columns.map(({ name }) => quoted(name)).join(",");
    const lines = (columns[0]?.values ?? []).map((_, row) =>
      columns.map(({ values }) => quoted(values[row] ?? "")).join(","),
    );
    yield [...(i === 0 ? [titles] : []), ...lines, ""].join("\r\n");
  }
}

const isPlain = ({ name, type, values }: Column): boolean =>
  isAscii(Buffer.from(name)) &&
  (type !== "STRING" || values.every((value) => value === null || isAscii(Buffer.from(String(value)))));

/**
 * A spreadsheet takes text that begins like a formula for one, and runs it: an apostrophe before it says that it is text. Some take the wide signs of
 * East Asian keyboards as well, and some trim spaces first.
 */
function quoted(value: string | number): string {
  const text =
    typeof value === "string" && /^[\t\r\n]|^\s*[=+\-@\uff1d\uff0b\uff0d\uff20]/.test(value)
      ? `'${value}`
      : String(value);
  return /[",\r\n]/.test(text) ? `"${text.replaceAll('"', '""')}"` : text;
}

export function parquetOf(blocks: Blocks): Uint8Array {
  const bytes = new ByteWriter();
  let writer: ParquetWriter | undefined;
  for (const block of blocks) {
    const columnData = block().map(({ name, type, values }) => ({
      name,
      type,
      nullable: blocks.length > 1 || values.includes(null),
      data: type === "INT64" ? values.map((value) => (value === null ? null : BigInt(value))) : [...values],
    }));
    writer ??= new ParquetWriter({ writer: bytes, schema: schemaFromColumnData({ columnData }) });
    writer.write({ columnData });
  }
  writer?.finish();
  return bytes.getBytes();
}
