/** Reads a journal in blocks, because it may exceed Node's limits on string length and on a single read. */

import { createReadStream } from "node:fs";
import { readFile } from "node:fs/promises";
import { withPath } from "../../scenarios/format/files/atomic-write.ts";
import { decodeText } from "../../scenarios/format/files/text-file.ts";
import { ScenarioError } from "../../scenarios/format/problems.ts";

const LINE_END = 0x0a;
const BLOCK_BYTES = 16 * 2 ** 20;

/**
 * Yields the complete lines in batches. A last line truncated by a power failure is dropped, even if it ends
 * within a multi-byte character. A line that cannot be decoded is returned as "".
 */
export async function* completeLines(
  file: string,
  blockBytes = BLOCK_BYTES,
): AsyncGenerator<readonly string[]> {
  let rest: Buffer = Buffer.alloc(0);
  let isFirst = true;
  for await (const block of blocksOf(file, blockBytes)) {
    const bytes = Buffer.concat([rest, block]);
    // An editor has saved the file as UTF-16, whose two-byte line ends cannot be split bytewise.
    if (isFirst && (bytes[0] === 0xff || bytes[0] === 0xfe)) {
      yield linesOf(await readFile(file), file);
      return;
    }
    isFirst = false;
    const end = bytes.lastIndexOf(LINE_END) + 1;
    if (end > 0) yield linesOf(bytes.subarray(0, end), file);
    rest = bytes.subarray(end);
  }
}

async function* blocksOf(file: string, highWaterMark: number): AsyncGenerator<Buffer> {
  try {
    yield* createReadStream(file, { highWaterMark });
  } catch (error) {
    throw withPath(error, file);
  }
}

function linesOf(bytes: Buffer, file: string): readonly string[] {
  const text = textOf(bytes, file);
  if (text !== undefined) return text.split("\n").slice(0, -1);
  const lines: string[] = [];
  let from = 0;
  for (let end = bytes.indexOf(LINE_END); end >= 0; end = bytes.indexOf(LINE_END, from)) {
    lines.push(textOf(bytes.subarray(from, end), file) ?? "");
    from = end + 1;
  }
  return lines;
}

/** Returns undefined if the bytes are not valid text. */
function textOf(bytes: Buffer, file: string): string | undefined {
  try {
    return decodeText(bytes, file);
  } catch (error) {
    if (error instanceof ScenarioError) return undefined;
    throw error;
  }
}
