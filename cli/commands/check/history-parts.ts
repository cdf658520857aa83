/** Reads a history file in parts, so that it may be larger than the maximum string length. */

import { once } from "node:events";
import { closeSync, createReadStream, openSync, readSync } from "node:fs";
import { readFile, stat } from "node:fs/promises";
import type { Readable } from "node:stream";
import { constants, createGunzip } from "node:zlib";
import { decodeText } from "../../../scenarios/format/files/text-file.ts";
import { InputError } from "../../../scenarios/format/input-error.ts";

/**
 * Well below V8's string limit of about 512 MB, and large enough that the overhead per part is negligible.
 */
const PART_BYTES = 64 * 1_048_576;
const TEXT_BYTES_MAX = 500 * 1_048_576;
const LINE_END = 0x0a;
const OPEN_BRACE = 0x7b;
const CLOSE_BRACE = 0x7d;
const OPEN_BRACKET = 0x5b;
const OPEN_PARENTHESIS = 0x28;
const HASH = 0x23;
const SEMICOLON = 0x3b;
const SPACE = 0x20;

/**
 * Returns the text of a history, decompressing gzip. A long history is returned in parts that each start with
 * a record, which requires one record per line.
 */
export async function readHistory(
  file: string,
  partBytes: number = PART_BYTES,
  input?: Readable,
): Promise<string | Iterable<string>> {
  const about = file === "-" ? undefined : await stat(file);
  if (about?.isFile() && !file.endsWith(".gz")) {
    return about.size > partBytes ? partsOfFile(file, partBytes) : lastText(await readFile(file), file);
  }
  const stream = file === "-" ? (input ?? process.stdin) : createReadStream(file);
  const name = file === "-" ? "standard input" : file;
  const blocks = await blocksOfStream(await unzipped(stream), partBytes, name);
  return blocks.length > 1 ? partsOf(taking(blocks), partBytes, name) : lastText(blocks[0]!, name);
}

/** Fills a buffer from its start and returns the number of bytes read, which is 0 at the end of the input. */
type Source = (into: Buffer) => number;

function* partsOfFile(file: string, partBytes: number): Generator<string> {
  const handle = openSync(file, "r");
  try {
    yield* partsOf((into) => readSync(handle, into), partBytes, file);
  } finally {
    closeSync(handle);
  }
}

/** Detects gzip by its magic number, because standard input has no file name. */
async function unzipped(input: Readable): Promise<Readable> {
  await once(input, "readable");
  const first = input.read() as Buffer | null;
  if (first === null) return input;
  input.unshift(first);
  // A writer that was killed leaves a truncated stream. Treat it like any other file with a truncated last
  // line.
  const lenient = { finishFlush: constants.Z_SYNC_FLUSH };
  return first[0] === 0x1f && first[1] === 0x8b ? input.pipe(createGunzip(lenient)) : input;
}

async function blocksOfStream(input: Readable, blockBytes: number, file: string): Promise<Buffer[]> {
  const blocks: Buffer[] = [];
  let isInLines = false;
  let chunks: Buffer[] = [];
  let length = 0;
  for await (const chunk of input as AsyncIterable<Buffer>) {
    chunks.push(chunk);
    length += chunk.length;
    if (length < blockBytes) continue;
    const block = Buffer.concat(chunks);
    isInLines ||= cutterFor(firstCharacter(blocks[0] ?? block))(block) > 0;
    blocks.push(block);
    // Fail before memory runs out, because the stream may be endless.
    if (!isInLines && blocks.length * blockBytes > TEXT_BYTES_MAX) throw notInLines(file);
    chunks = [];
    length = 0;
  }
  return length > 0 || blocks.length === 0 ? [...blocks, Buffer.concat(chunks)] : blocks;
}

/** Removes each block from the list once it has been read, so that its memory can be freed. */
function taking(blocks: Buffer[]): Source {
  return (into) => {
    const [block] = blocks;
    if (block === undefined) return 0;
    const length = block.copy(into);
    if (length === block.length) blocks.shift();
    else blocks[0] = block.subarray(length);
    return length;
  };
}

/** Reuses one buffer for all parts, because allocating a buffer costs more than filling it. */
function* partsOf(fill: Source, partBytes: number, file: string): Generator<string> {
  let buffer = Buffer.allocUnsafe(partBytes);
  let filled = 0;
  let cutOf: ((bytes: Buffer) => number) | undefined;
  for (let length = fill(buffer); length > 0; length = fill(buffer.subarray(filled))) {
    filled += length;
    if (filled < buffer.length) continue;
    cutOf ??= cutterFor(firstCharacter(buffer));
    const cut = cutOf(buffer);
    if (cut > 0) {
      yield decodeText(buffer.subarray(0, cut), file);
      buffer.copyWithin(0, cut);
      filled -= cut;
    } else if (filled > TEXT_BYTES_MAX) throw notInLines(file);
    else buffer = Buffer.concat([buffer], 2 * buffer.length);
  }
  if (filled > 0) yield lastText(buffer.subarray(0, filled), file);
}

const firstCharacter = (bytes: Buffer): number | undefined =>
  bytes.subarray(0, 1_000).find((byte) => byte > SPACE && byte < 0x80);

/**
 * Returns a function that finds the last position at which the text can be split (-1 if none), chosen by the
 * text's first character. A list cannot be split. A log can be split at any line break.
 */
function cutterFor(first: number | undefined): (bytes: Buffer) => number {
  if (first === OPEN_BRACKET || first === OPEN_PARENTHESIS) return () => -1;
  if (first === OPEN_BRACE || first === HASH || first === SEMICOLON) return lastRecord;
  return (bytes) => bytes.lastIndexOf(LINE_END) + 1;
}

/**
 * Returns the offset of the last record that starts a line and follows another record. An EDN record may
 * start with a tag.
 */
function lastRecord(bytes: Buffer): number {
  for (let end = bytes.length; end > 0;) {
    end = bytes.lastIndexOf(LINE_END, end - 1);
    if (end < 0) return -1;
    const first = bytes[end + 1];
    if ((first === OPEN_BRACE || first === HASH) && lastCharacter(bytes, end) === CLOSE_BRACE) return end + 1;
  }
  return -1;
}

function lastCharacter(bytes: Buffer, before: number): number | undefined {
  let at = before - 1;
  while (at >= 0 && bytes[at]! <= SPACE) at--;
  return bytes[at];
}

/**
 * Decodes the end of a file. Drops an incomplete UTF-8 sequence, which a killed writer may leave in the
 * truncated last line.
 */
function lastText(bytes: Buffer, file: string): string {
  const start = bytes.findLastIndex((byte) => byte < 0x80 || byte >= 0xc0);
  const lead = bytes[start] ?? 0;
  const length = lead >= 0xf0 ? 4 : lead >= 0xe0 ? 3 : lead >= 0xc0 ? 2 : 1;
  return decodeText(lead < 0xf8 && bytes.length - start < length ? bytes.subarray(0, start) : bytes, file);
}

const notInLines = (file: string): InputError =>
  new InputError(
    `${file} is too large to read as a single document; write one operation per line (JSON Lines)`,
  );
