/**
 * Text files as people have them: of UTF-8 with or without a byte-order mark, or of UTF-16, as PowerShell writes them, with the line ends
 * of any system ("\r\n" stays: scenarios are compared with the text that a journal holds). Whatever a user gives is read here.
 *
 * Older encodings do not say which one they are, and a guess would be wrong in silence: such a file is refused, with a line of it as each
 * of them reads it.
 */

import { constants, isAscii } from "node:buffer";
import { createReadStream, readFileSync } from "node:fs";
import { readFile, stat } from "node:fs/promises";
import type { Problem } from "../input-error.ts";
import { ScenarioError } from "../problems.ts";

/** Throws a `ScenarioError` that says why it is no text. */
export async function readTextFile(file: string): Promise<string> {
  const found = await stat(file).catch(() => undefined);
  // Pipes and devices do not say how long they are.
  if (found !== undefined && !found.isFile() && !found.isDirectory())
    return readTextStream(createReadStream(file), file);
  return decodeText(await readFile(file).catch((error: unknown) => refuseLong(error, file)), file);
}

/** The same of what may have no end. */
export async function readTextStream(input: AsyncIterable<Buffer>, file: string): Promise<string> {
  const chunks: Buffer[] = [];
  let length = 0;
  for await (const chunk of input) {
    chunks.push(chunk);
    length += chunk.length;
    if (length > constants.MAX_STRING_LENGTH) throw refusal(file, TOO_LONG);
  }
  return decodeText(Buffer.concat(chunks), file);
}

/** The same at once. */
export function readTextFileSync(file: string): string {
  try {
    return decodeText(readFileSync(file), file);
  } catch (error) {
    return refuseLong(error, file);
  }
}

/** Node reads no more than 2 GiB at once. */
function refuseLong(error: unknown, file: string): never {
  throw (error as NodeJS.ErrnoException).code === "ERR_FS_FILE_TOO_LARGE" ? refusal(file, TOO_LONG) : error;
}

const TOO_LONG = "is too long: 500 MB are read at most";

/** The text of a file's bytes, without a byte-order mark, and with "\n" where lines end in "\r" alone. */
export function decodeText(bytes: Uint8Array, file: string): string {
  if (bytes.length > constants.MAX_STRING_LENGTH) throw refusal(file, TOO_LONG);
  const encoding = encodingOf(bytes);
  if (encoding === undefined) throw refusal(file, "is in UTF-32, which nothing else reads; save it as UTF-8");
  let text: string;
  try {
    // Most are, and the decoder takes ten times as long.
    text =
      encoding === "utf-8" && isAscii(bytes)
        ? Buffer.from(bytes.buffer, bytes.byteOffset, bytes.length).toString("latin1")
        : new TextDecoder(encoding, { fatal: true }).decode(bytes);
  } catch (error) {
    if (!(error instanceof TypeError)) throw error;
    if (encoding !== "utf-8")
      throw refusal(file, `is damaged: it begins as ${encoding.toUpperCase()} and is not`);
    throw new ScenarioError([notUtf8(bytes, file)]);
  }
  if (text.includes("\0")) throw refusal(file, "is no text: it has zero bytes in it");
  return text.includes("\r") ? text.replaceAll(/\r(?!\n)/g, "\n") : text;
}

const refusal = (file: string, message: string): ScenarioError =>
  new ScenarioError([{ where: file, path: "", message }]);

/** By the byte-order mark, or the zeros beside the first two letters; undefined: UTF-32. */
function encodingOf(bytes: Uint8Array): "utf-8" | "utf-16le" | "utf-16be" | undefined {
  const [a = -1, b = -1, c = -1, d = -1] = bytes;
  if ((a === 0xff && b === 0xfe && c === 0 && d === 0) || (a === 0 && b === 0 && c === 0xfe && d === 0xff)) {
    return undefined;
  }
  if (a === 0xff && b === 0xfe) return "utf-16le";
  if (a === 0xfe && b === 0xff) return "utf-16be";
  if (a > 0 && b === 0 && c > 0 && d === 0) return "utf-16le";
  if (a === 0 && b > 0 && c === 0 && d > 0) return "utf-16be";
  return "utf-8";
}

/** Encodings that files still come in, by the names that iconv knows as well. */
const LEGACY = ["windows-1252", "shift_jis", "gb18030", "euc-kr", "big5"] as const;
const LINE_SHOWN = 60;

function notUtf8(bytes: Uint8Array, file: string): Problem {
  const lossy = new TextDecoder("utf-8").decode(bytes);
  const before = lossy.slice(0, lossy.indexOf("\ufffd")).split(/\r\n?|\n/);
  const line = before.length;
  const column = before.at(-1)!.length + 1;
  const readings = LEGACY.flatMap((encoding) => {
    const text = decodeAs(encoding, bytes);
    const read = text?.split(/\r\n?|\n/)[line - 1];
    return read === undefined ? [] : [`${encoding} as "${around(read, column)}"`];
  });
  const message = `here is a letter that is not in UTF-8. The line reads in ${readings.join(", in ")}; convert the file from the encoding in which it is right: iconv -f ENCODING -t utf-8`;
  return { where: file, line, column, path: "", message };
}

const around = (line: string, column: number): string =>
  line.slice(Math.max(0, column - LINE_SHOWN / 2), column + LINE_SHOWN / 2).trim();

/** Undefined: it cannot be in this encoding. */
function decodeAs(encoding: string, bytes: Uint8Array): string | undefined {
  try {
    return new TextDecoder(encoding, { fatal: true }).decode(bytes);
  } catch {
    return undefined;
  }
}
