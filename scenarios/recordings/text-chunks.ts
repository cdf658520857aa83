/** Streams a file as bytes or as text, in memory that does not depend on the size of the file. */

import { isAscii, isUtf8 } from "node:buffer";
import { closeSync, openSync, readSync } from "node:fs";
import libraries from "./libraries.cjs";
import { reject, type Table, warn } from "./table.ts";

const CHUNK_BYTES = 1 << 16;
/** Compressed input is fed in small pieces, because one piece can expand a thousandfold. */
const GZIP_CHUNK_BYTES = 1 << 12;
/** Limits the text that is held while waiting for the end of a row. */
export const ROW_LENGTH_MAX: number = 1 << 22;

export function readBytes(file: string, position: number, length: number): Buffer {
  const descriptor = openSync(file, "r");
  try {
    const bytes = Buffer.allocUnsafeSlow(length);
    return bytes.subarray(0, readSync(descriptor, bytes, 0, length, position));
  } finally {
    closeSync(descriptor);
  }
}

export function* byteChunks(file: string, size: number = CHUNK_BYTES): Generator<Buffer> {
  const descriptor = openSync(file, "r");
  try {
    for (;;) {
      const bytes = Buffer.allocUnsafe(size);
      const length = readSync(descriptor, bytes);
      if (length === 0) return;
      yield bytes.subarray(0, length);
    }
  } finally {
    closeSync(descriptor);
  }
}

/** Node's zlib cannot stream synchronously, so this uses fflate. */
function* gunzippedChunks(file: string): Generator<Buffer> {
  const output: Buffer[] = [];
  const gunzip = new (libraries.gzip().Gunzip)((bytes) => {
    if (bytes.length > 0) output.push(Buffer.from(bytes));
  });
  const push = (bytes: Uint8Array, last: boolean): Buffer[] => {
    try {
      gunzip.push(bytes, last);
    } catch (error) {
      reject(file, undefined, `the gzip data is damaged or incomplete (${(error as Error).message})`);
    }
    return output.splice(0);
  };
  for (const bytes of byteChunks(file, GZIP_CHUNK_BYTES)) yield* push(bytes, false);
  yield* push(new Uint8Array(0), true);
}

/** Recognizes UTF-16 by its byte-order mark, or by the zero bytes of ASCII characters. */
function utf16Of(start: Buffer): "utf-16le" | "utf-16be" | undefined {
  const [first, second] = start;
  if ((first === 0xff && second === 0xfe) || (first !== 0 && second === 0)) return "utf-16le";
  if ((first === 0xfe && second === 0xff) || (first === 0 && second !== 0)) return "utf-16be";
  return undefined;
}

function* decodedChunks(table: Pick<Table, "file" | "warnings">): Generator<string> {
  const { file } = table;
  const gzipped = readBytes(file, 0, 2).toString("hex") === "1f8b";
  const decodeBytes = (bytes: Buffer): string => {
    if (isAscii(bytes)) return bytes.toString("latin1");
    if (isUtf8(bytes)) return bytes.toString("utf8");
    warn(
      table,
      "the file is not valid UTF-8 and was read as Windows-1252. If names look wrong, save it as UTF-8.",
    );
    // Without `stream`, some versions of Node decode Latin-1 instead.
    return new TextDecoder("windows-1252").decode(bytes, { stream: true });
  };
  let utf16: InstanceType<typeof TextDecoder> | undefined;
  let rest: Buffer | undefined;
  for (const chunk of gzipped ? gunzippedChunks(file) : byteChunks(file)) {
    if (rest === undefined) {
      const encoding = utf16Of(chunk);
      if (encoding !== undefined) utf16 = new TextDecoder(encoding);
      rest = Buffer.alloc(0);
    }
    if (utf16 !== undefined) {
      yield utf16.decode(chunk, { stream: true });
      continue;
    }
    // Cutting after an ASCII byte never splits a UTF-8 character.
    const bytes: Buffer = rest.length === 0 ? chunk : Buffer.concat([rest, chunk]);
    const end = bytes.findLastIndex((byte) => byte < 0x80) + 1 || bytes.length;
    yield decodeBytes(bytes.subarray(0, end));
    rest = bytes.subarray(end);
  }
  if (rest !== undefined) yield decodeBytes(rest);
}

/** Yields the file's text in chunks of whole lines. Every line ends with "\n", and byte-order marks are removed. */
export function* lineChunks(table: Pick<Table, "file" | "warnings">): Generator<string> {
  const normalize = (text: string): string => text.replace(/\r\r\n|\r\n?/g, "\n").replaceAll("\ufeff", "");
  let rest = "";
  for (const chunk of decodedChunks(table)) {
    if (chunk.includes("\0")) {
      reject(
        table.file,
        undefined,
        "this is not a CSV, gzip or Parquet file. Unpack it, or save it as CSV in UTF-8.",
      );
    }
    const text = rest + chunk;
    // A final "\r" may be the first half of "\r\n".
    const end = text.lastIndexOf("\n") + 1 || text.slice(0, -1).lastIndexOf("\r") + 1;
    if (end > 0) yield normalize(text.slice(0, end));
    rest = text.slice(end);
    if (rest.length > ROW_LENGTH_MAX)
      reject(table.file, undefined, "a line is longer than 4 MB, so this is not a CSV file");
  }
  if (rest !== "") yield normalize(`${rest}\n`);
}
