/** Streams a file as bytes or as text. Only a compressed file is held in memory. */

import { isAscii, isUtf8 } from "node:buffer";
import { closeSync, openSync, readFileSync, readSync, statSync } from "node:fs";
import { compressionOf, decompress, unreadArchive } from "../format/files/compression.ts";
import { reject, type Table, warn } from "./table.ts";

const CHUNK_BYTES = 1 << 16;
/** The limits of a compressed file. It is unpacked in memory, and `readFileSync` reads at most 2 GB. */
const UNPACKED_LIMIT = { bytes: 2 ** 32 - 1, text: "4 GB" };
const PACKED_BYTES_MAX = 2 ** 31 - 1;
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

export function* byteChunks(file: string): Generator<Buffer> {
  const descriptor = openSync(file, "r");
  try {
    for (;;) {
      const bytes = Buffer.allocUnsafe(CHUNK_BYTES);
      const length = readSync(descriptor, bytes);
      if (length === 0) return;
      yield bytes.subarray(0, length);
    }
  } finally {
    closeSync(descriptor);
  }
}

export interface TextFile extends Pick<Table, "file" | "warnings"> {
  /** Streams the uncompressed bytes from the start. */
  chunks(): Iterable<Buffer>;
}

/** A compressed file is unpacked whole, so that its checksum is verified before any row is read. */
export function openText(file: string, warnings: Set<string>): TextFile {
  const start = readBytes(file, 0, 512);
  let unpacked: Buffer | undefined;
  if (compressionOf(start) !== undefined) {
    if (statSync(file).size > PACKED_BYTES_MAX)
      reject(file, undefined, "a compressed file may have at most 2 GB. Unpack it.");
    unpacked = decompress(readFileSync(file), file, UNPACKED_LIMIT);
  }
  const archive = unreadArchive(unpacked ?? start);
  if (archive !== undefined) reject(file, undefined, archive);
  return { file, warnings, chunks: () => (unpacked === undefined ? byteChunks(file) : slices(unpacked)) };
}

function* slices(bytes: Buffer): Generator<Buffer> {
  for (let at = 0; at < bytes.length; at += CHUNK_BYTES) yield bytes.subarray(at, at + CHUNK_BYTES);
}

/** Recognizes UTF-16 by its byte-order mark, or by the zero bytes of ASCII characters. */
function utf16Of(start: Buffer): "utf-16le" | "utf-16be" | undefined {
  const [first, second] = start;
  if ((first === 0xff && second === 0xfe) || (first !== 0 && second === 0)) return "utf-16le";
  if ((first === 0xfe && second === 0xff) || (first === 0 && second !== 0)) return "utf-16be";
  return undefined;
}

function* decodedChunks(table: TextFile): Generator<string> {
  const decodeBytes = (bytes: Buffer): string => {
    if (isAscii(bytes)) return bytes.toString("latin1");
    if (isUtf8(bytes)) return bytes.toString("utf8");
    warn(
      table,
      "the file is not valid UTF-8 and was read as Windows-1252. If names look wrong, save it as UTF-8.",
    );
    return new TextDecoder("windows-1252").decode(bytes);
  };
  let utf16: InstanceType<typeof TextDecoder> | undefined;
  let rest: Buffer | undefined;
  for (const chunk of table.chunks()) {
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

interface LineChunk {
  readonly lines: string;
  /** True for a last line that had no line break, as in a file that was cut off. */
  readonly isUnterminated: boolean;
}

/** Yields the file's text in chunks of whole lines. Every line ends with "\n", and byte-order marks are removed. */
export function* lineChunks(table: TextFile): Generator<LineChunk> {
  const normalize = (text: string): string => text.replace(/\r\r\n|\r\n?/g, "\n").replaceAll("\ufeff", "");
  let rest = "";
  for (const chunk of decodedChunks(table)) {
    if (chunk.includes("\0")) {
      reject(
        table.file,
        undefined,
        "this is not a CSV file, access log or Parquet file. Unpack it, or save it as CSV in UTF-8.",
      );
    }
    const text = rest + chunk;
    // A final "\r" may be the first half of "\r\n".
    const end = text.lastIndexOf("\n") + 1 || text.slice(0, -1).lastIndexOf("\r") + 1;
    if (end > 0) yield { lines: normalize(text.slice(0, end)), isUnterminated: false };
    rest = text.slice(end);
    if (rest.length > ROW_LENGTH_MAX)
      reject(table.file, undefined, "a line is longer than 4 MB, so this is not a CSV file");
  }
  if (rest !== "") yield { lines: normalize(`${rest}\n`), isUnterminated: !rest.endsWith("\r") };
}
