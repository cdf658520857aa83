/**
 * Reads users' text files: UTF-8 with or without a byte-order mark, or UTF-16 as PowerShell writes it, with
 * any line endings. "\r\n" is preserved, because scenarios are compared with the text in sweep journals.
 *
 * Legacy encodings cannot be detected reliably, and a wrong guess would go unnoticed. Such a file is
 * rejected, and the error shows the offending line decoded in each candidate encoding.
 */

import { constants, isAscii } from "node:buffer";
import { createReadStream, readFileSync } from "node:fs";
import { readFile, stat } from "node:fs/promises";
import type { Problem } from "../input-error.ts";
import { ScenarioError } from "../problems.ts";

/** Reads a text file. Throws `ScenarioError` if its content is not valid text. */
export async function readTextFile(file: string): Promise<string> {
  const found = await stat(file).catch(() => undefined);
  // The length of a pipe or device is not known in advance.
  if (found !== undefined && !found.isFile() && !found.isDirectory())
    return readTextStream(createReadStream(file), file);
  return decodeText(await readFile(file).catch((error: unknown) => rejectIfTooLong(error, file)), file);
}

/** Like `readTextFile`, for a stream that may never end. */
export async function readTextStream(input: AsyncIterable<Buffer>, file: string): Promise<string> {
  const chunks: Buffer[] = [];
  let length = 0;
  for await (const chunk of input) {
    chunks.push(chunk);
    length += chunk.length;
    if (length > constants.MAX_STRING_LENGTH) throw rejection(file, TOO_LONG);
  }
  return decodeText(Buffer.concat(chunks), file);
}

/** The synchronous form of `readTextFile`. */
export function readTextFileSync(file: string): string {
  try {
    return decodeText(readFileSync(file), file);
  } catch (error) {
    return rejectIfTooLong(error, file);
  }
}

/** Translates the error that Node throws for files over 2 GiB. */
function rejectIfTooLong(error: unknown, file: string): never {
  throw (error as NodeJS.ErrnoException).code === "ERR_FS_FILE_TOO_LARGE" ? rejection(file, TOO_LONG) : error;
}

const TOO_LONG = "is too long: the limit is 500 MB";

/** Decodes a file's bytes, removes the byte-order mark, and replaces a lone "\r" with "\n". */
export function decodeText(bytes: Uint8Array, file: string): string {
  if (bytes.length > constants.MAX_STRING_LENGTH) throw rejection(file, TOO_LONG);
  const encoding = encodingOf(bytes);
  if (encoding === undefined) throw rejection(file, "is in UTF-32, which is not supported; save it as UTF-8");
  let text: string;
  try {
    // Fast path: most files are ASCII, and `TextDecoder` is ten times slower.
    text =
      encoding === "utf-8" && isAscii(bytes)
        ? Buffer.from(bytes.buffer, bytes.byteOffset, bytes.length).toString("latin1")
        : new TextDecoder(encoding, { fatal: true }).decode(bytes);
  } catch (error) {
    if (!(error instanceof TypeError)) throw error;
    if (encoding !== "utf-8")
      throw rejection(file, `is damaged: it starts as ${encoding.toUpperCase()} but contains invalid bytes`);
    throw new ScenarioError([notUtf8(bytes, file)]);
  }
  if (text.includes("\0")) throw rejection(file, "is not a text file: it contains NUL bytes");
  return text.includes("\r") ? text.replaceAll(/\r(?!\n)/g, "\n") : text;
}

const rejection = (file: string, message: string): ScenarioError =>
  new ScenarioError([{ where: file, path: "", message }]);

/**
 * Detects the encoding from the byte-order mark or the zero bytes of the first two characters. Returns
 * undefined for UTF-32.
 */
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

/** Common legacy encodings, under names that iconv also accepts. */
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
  const message = `this character is not valid UTF-8. The line reads in ${readings.join(", in ")}; convert the file from the encoding that looks correct: iconv -f ENCODING -t utf-8`;
  return { where: file, line, column, path: "", message };
}

const around = (line: string, column: number): string =>
  line.slice(Math.max(0, column - LINE_SHOWN / 2), column + LINE_SHOWN / 2).trim();

/** Returns undefined if the bytes are invalid in this encoding. */
function decodeAs(encoding: string, bytes: Uint8Array): string | undefined {
  try {
    return new TextDecoder(encoding, { fatal: true }).decode(bytes);
  } catch {
    return undefined;
  }
}
