/**
 * Reads a Parquet file as a `Table`, one row group at a time and only the columns in use. hyparquet's main
 * functions are asynchronous, so this module does the I/O itself and calls the synchronous decoders below them.
 */

import { statSync } from "node:fs";
import { brotliDecompressSync, crc32, gunzipSync } from "node:zlib";
import type { Compressors, FileMetaData, RowGroup, SchemaElement, SchemaTree } from "hyparquet";
import { unzstd } from "../format/files/compression.ts";
import { oldGenerationBytes } from "../format/files/heap.ts";
import { readableCount } from "../format/quantity.ts";
import { durationUnits } from "./arrow-schema.ts";
import libraries from "./libraries.cjs";
import { requireRowCount } from "./rows.ts";
import { reject, type Table } from "./table.ts";
import { readBytes } from "./text-chunks.ts";

const MAGIC = "PAR1";
/** The file ends with the length of its metadata and the magic number. */
const TRAILER_BYTES = 8;
/** An upper estimate of the heap that one decoded value takes. */
const VALUE_BYTES = 100;

/** The copies give each page a buffer of its own, because the decoder makes aligned views of it. */
const COMPRESSORS: Compressors = {
  GZIP: (input) => new Uint8Array(gunzipSync(input)),
  BROTLI: (input) => new Uint8Array(brotliDecompressSync(input)),
  ZSTD: (input) => new Uint8Array(unzstd(input)),
};

/** Timestamps become numbers with a unit, because a `Date` would round them to milliseconds. */
const TIME_PARSERS = {
  timestampFromMilliseconds: (count: bigint) => `${count}ms`,
  timestampFromMicroseconds: (count: bigint) => `${count}us`,
  timestampFromNanoseconds: (count: bigint) => `${count}ns`,
  dateFromDays: (days: number) => new Date(days * 86_400_000).toISOString().slice(0, 10),
};

export function isParquet(file: string): boolean {
  return readBytes(file, 0, MAGIC.length).toString("latin1") === MAGIC;
}

export function openParquet(file: string, warnings: Set<string>): Table {
  const metadata = decoding(file, () => readMetadata(file));
  const root = decoding(file, () => libraries.parquetMetadata().parquetSchema(metadata));
  const fields = root.children.filter(
    ({ children, element }) => children.length === 0 && element.repetition_type !== "REPEATED",
  );
  requireRowCount(file, Number(metadata.num_rows));
  const units = durationUnits(metadata.key_value_metadata?.find(({ key }) => key === "ARROW:schema")?.value);
  return {
    file,
    header: fields.map(({ element }) => element.name),
    separator: undefined,
    warnings,
    skipped: new Map(),
    scan(columns, visit) {
      const cells = fields.map(() => "");
      const used = columns.filter((column) => column >= 0);
      const formatters = used.map((column) => formatterOf(fields[column]!.element, units));
      let emptyRows = 0;
      let line = 1;
      for (const group of metadata.row_groups) {
        requireHeap(file, Number(group.num_rows), used.length);
        const values = used.map((column) =>
          decoding(file, () => readValues(file, group, root, fields[column]!)),
        );
        for (let row = 0, rows = Number(group.num_rows); row < rows; row++, line++) {
          let empty = true;
          for (let index = 0; index < used.length; index++) {
            const value = values[index]![row];
            const text = value === null || value === undefined ? "" : formatters[index]!(value);
            cells[used[index]!] = text;
            if (text !== "") empty = false;
          }
          if (empty) emptyRows++;
          else if (visit(cells, line) === true) return;
        }
      }
      if (emptyRows > 0) this.skipped.set("empty row", emptyRows);
    },
  };
}

/** A row group is decoded whole, and V8 cannot recover from a full heap. */
function requireHeap(file: string, rows: number, columns: number): void {
  const rowsMax = oldGenerationBytes() / (VALUE_BYTES * columns);
  if (rows <= rowsMax) return;
  reject(
    file,
    undefined,
    `a row group has ${readableCount(rows)} rows, but at most ${readableCount(rowsMax)} fit in memory. Write smaller row groups, or raise the limit with NODE_OPTIONS=--max-old-space-size=MEGABYTES.`,
  );
}

/** Verifies the checksums of a column's pages. Writers may omit them. */
function checkPages(bytes: Buffer): void {
  const reader = { view: new DataView(bytes.buffer, 0, bytes.length), offset: 0 };
  while (reader.offset < bytes.length - 1) {
    const { crc, compressed_page_size: size } = libraries.parquetColumn().parquetHeader(reader);
    if (!(size >= 0)) throw new Error("a page header is damaged");
    const page = bytes.subarray(reader.offset, (reader.offset += size));
    // Writers that omit one checksum omit all.
    if (crc === undefined) return;
    // Parquet stores the checksum as a signed number.
    if (crc32(page) !== crc >>> 0) throw new Error("a page has an incorrect checksum");
  }
}

function decoding<T>(file: string, decode: () => T): T {
  try {
    return decode();
  } catch (error) {
    const advice =
      "Check that it is complete, and uncompressed or compressed with Snappy, Zstandard, gzip or Brotli.";
    return reject(
      file,
      undefined,
      `the Parquet file cannot be read (${(error as Error).message}). ${advice}`,
    );
  }
}

function readMetadata(file: string): FileMetaData {
  const { size } = statSync(file);
  const trailer = readBytes(file, Math.max(0, size - TRAILER_BYTES), TRAILER_BYTES);
  if (trailer.toString("latin1", 4) !== MAGIC) throw new Error("its footer is missing");
  const length = Math.min(size, trailer.readUInt32LE(0) + TRAILER_BYTES);
  return libraries
    .parquetMetadata()
    .parquetMetadata(new Uint8Array(readBytes(file, size - length, length)).buffer);
}

function readValues(file: string, group: RowGroup, root: SchemaTree, field: SchemaTree): unknown[] {
  const { element } = field;
  const chunk = group.columns.find(
    ({ meta_data }) => meta_data?.path_in_schema[0] === element.name,
  )?.meta_data;
  if (chunk === undefined) throw new Error(`a row group lacks the column ${element.name}`);
  const start = Number(chunk.dictionary_page_offset || chunk.data_page_offset);
  const bytes = readBytes(file, start, Number(chunk.total_compressed_size));
  checkPages(bytes);
  const rows = Number(group.num_rows);
  const { data } = libraries.parquetColumn().readColumn(
    { view: new DataView(bytes.buffer, 0, bytes.length), offset: 0 },
    { groupStart: 0, groupRows: rows, selectStart: 0, selectEnd: rows },
    {
      pathInSchema: chunk.path_in_schema,
      type: chunk.type,
      codec: chunk.codec,
      element,
      schemaPath: [root, field],
      parsers: { ...libraries.parquetConvert().DEFAULT_PARSERS, ...TIME_PARSERS },
      compressors: COMPRESSORS,
    },
  );
  const values: unknown[] = [];
  for (const page of data) for (const value of page) values.push(value);
  if (values.length < rows) throw new Error(`the column ${element.name} is incomplete`);
  return values;
}

/** Returns the function that writes a column's values as the text that a CSV file would hold. */
function formatterOf(
  { name, type, converted_type, logical_type }: SchemaElement,
  durationUnits: ReadonlyMap<string, string>,
): (value: unknown) => string {
  if (durationUnits.has(name)) return (value) => `${value}${durationUnits.get(name)}`;
  // A 32-bit float holds 15.2 as 15.199999809.
  if (type === "FLOAT") return (value) => String(Number((value as number).toPrecision(7)));
  const unit =
    logical_type?.type === "TIME" ? logical_type.unit : /^TIME_(.*)/.exec(converted_type ?? "")?.[1];
  if (unit === undefined) return String;
  const digits = unit === "MILLIS" ? 3 : unit === "MICROS" ? 6 : 9;
  return (value) => {
    const seconds = Math.floor(Number(value) / 10 ** digits);
    const fraction = String(Number(value) % 10 ** digits).padStart(digits, "0");
    return `${new Date(seconds * 1000).toISOString().slice(11, 19)}.${fraction}`;
  };
}
