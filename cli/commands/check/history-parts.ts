/** Histories that are longer than a text can be, in parts. */

import { once } from "node:events";
import { closeSync, createReadStream, openSync, readSync } from "node:fs";
import { readFile, stat } from "node:fs/promises";
import type { Readable } from "node:stream";
import { constants, createGunzip } from "node:zlib";
import { decodeText } from "../../../scenarios/format/files/text-file.ts";
import { InputError } from "../../../scenarios/format/input-error.ts";

/** V8 has no text of more than half a gigabyte; a part is far from that, and long enough that parts cost nothing. */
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

/** The text of a history, which may be gzip'd. A long one comes in parts that begin with a record, which only one with a line for each can be cut into. */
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

/** Fills a part of a buffer from its beginning, and says how many bytes there were; 0: no more. */
type Source = (into: Buffer) => number;

function* partsOfFile(file: string, partBytes: number): Generator<string> {
  const handle = openSync(file, "r");
  try {
    yield* partsOf((into) => readSync(handle, into), partBytes, file);
  } finally {
    closeSync(handle);
  }
}

/** By what it begins with, as standard input has no name. */
async function unzipped(input: Readable): Promise<Readable> {
  await once(input, "readable");
  const first = input.read() as Buffer | null;
  if (first === null) return input;
  input.unshift(first);
  // Whoever was killed while it wrote has left a part, whose last line is cut off as in any other file.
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
    isInLines ||= cutterFor(firstLetter(blocks[0] ?? block))(block) > 0;
    blocks.push(block);
    // Before it takes all memory: there may be no end to it.
    if (!isInLines && blocks.length * blockBytes > TEXT_BYTES_MAX) throw notInLines(file);
    chunks = [];
    length = 0;
  }
  return length > 0 || blocks.length === 0 ? [...blocks, Buffer.concat(chunks)] : blocks;
}

/** Each block leaves the list, so that its memory is free once it was read. */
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

/** All parts go through one buffer: fresh memory for each costs more than reading it. */
function* partsOf(fill: Source, partBytes: number, file: string): Generator<string> {
  let buffer = Buffer.allocUnsafe(partBytes);
  let filled = 0;
  let cutOf: ((bytes: Buffer) => number) | undefined;
  for (let length = fill(buffer); length > 0; length = fill(buffer.subarray(filled))) {
    filled += length;
    if (filled < buffer.length) continue;
    cutOf ??= cutterFor(firstLetter(buffer));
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

const firstLetter = (bytes: Buffer): number | undefined =>
  bytes.subarray(0, 1_000).find((byte) => byte > SPACE && byte < 0x80);

/** Where a text can be cut, by its first letter; -1: nowhere. A list has commas between its records, and each line of a log is one. */
function cutterFor(first: number | undefined): (bytes: Buffer) => number {
  if (first === OPEN_BRACKET || first === OPEN_PARENTHESIS) return () => -1;
  if (first === OPEN_BRACE || first === HASH || first === SEMICOLON) return lastRecord;
  return (bytes) => bytes.lastIndexOf(LINE_END) + 1;
}

/** Where the last record begins that has a line of its own and follows another. Those of EDN may begin with a tag. */
function lastRecord(bytes: Buffer): number {
  for (let end = bytes.length; end > 0; ) {
    end = bytes.lastIndexOf(LINE_END, end - 1);
    if (end < 0) return -1;
    const first = bytes[end + 1];
    if ((first === OPEN_BRACE || first === HASH) && lastLetter(bytes, end) === CLOSE_BRACE) return end + 1;
  }
  return -1;
}

function lastLetter(bytes: Buffer, before: number): number | undefined {
  let at = before - 1;
  while (at >= 0 && bytes[at]! <= SPACE) at--;
  return bytes[at];
}

/** Text up to the end of a file. Whoever was killed while writing may have left a part of a letter, which belongs to the line that is cut off. */
function lastText(bytes: Buffer, file: string): string {
  const start = bytes.findLastIndex((byte) => byte < 0x80 || byte >= 0xc0);
  const lead = bytes[start] ?? 0;
  const length = lead >= 0xf0 ? 4 : lead >= 0xe0 ? 3 : lead >= 0xc0 ? 2 : 1;
  return decodeText(lead < 0xf8 && bytes.length - start < length ? bytes.subarray(0, start) : bytes, file);
}

const notInLines = (file: string): InputError =>
  new InputError(
    `${file} is one long document; a history of this size needs a line for each operation (JSON Lines)`,
  );
