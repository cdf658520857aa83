/** Decompresses gzip and Zstandard files, and verifies their checksums. */

import { constants, gunzipSync, zstdDecompressSync } from "node:zlib";
import { ScenarioError } from "../problems.ts";

const ZSTD_MAGIC = 0xfd2fb528;
/** The OpenTelemetry Collector's file exporter writes each frame after its length. */
const PREFIX_BYTES = 4;

export interface SizeLimit {
  readonly bytes: number;
  readonly text: string;
}

const isSkippable = (magic: number): boolean => magic >>> 4 === 0x184d2a5;
const isFrameAt = (bytes: Buffer, at: number): boolean =>
  bytes.length >= at + 4 && (bytes.readUInt32LE(at) === ZSTD_MAGIC || isSkippable(bytes.readUInt32LE(at)));

/** `start` holds at least the first 8 bytes of a file. */
export function compressionOf(start: Buffer): "gzip" | "zstd" | undefined {
  if (start[0] === 0x1f && start[1] === 0x8b) return "gzip";
  return isFrameAt(start, 0) || isFrameAt(start, PREFIX_BYTES) ? "zstd" : undefined;
}

const ARCHIVES: readonly (readonly [string, string])[] = [
  ["504b0304", "this is a zip archive or an Excel workbook. Unpack it with unzip, or save the sheet as CSV."],
  ["425a68", "this file is compressed with bzip2. Unpack it with bunzip2."],
  ["fd377a585a", "this file is compressed with xz. Unpack it with unxz."],
];

/** Names a container that bokisim does not read, and says how to convert it. */
export function unreadArchive(start: Buffer): string | undefined {
  if (start.toString("latin1", 257, 262) === "ustar") return "this is a tar archive. Unpack it with tar -xf.";
  return ARCHIVES.find(([magic]) => start.toString("hex", 0, 8).startsWith(magic))?.[1];
}

/** Returns uncompressed bytes unchanged. Throws an `InputError` for damaged, incomplete or oversized data. */
export function decompress(bytes: Buffer, file: string, limit: SizeLimit): Buffer {
  const compression = compressionOf(bytes);
  if (compression === undefined) return bytes;
  try {
    return compression === "gzip"
      ? gunzipSync(bytes, { maxOutputLength: limit.bytes })
      : unzstdFile(bytes, limit.bytes);
  } catch (error) {
    const { code, message: cause } = error as NodeJS.ErrnoException;
    const message =
      code === "ERR_BUFFER_TOO_LARGE"
        ? `the unpacked content exceeds the limit of ${limit.text}; split the file`
        : `the ${compression} data is damaged or incomplete (${cause})`;
    throw new ScenarioError([{ where: file, path: "", message }]);
  }
}

/** Decompresses Zstandard frames, including those of `zstd --long`, whose window Node rejects by default. */
export const unzstd = (bytes: Uint8Array, maxOutputLength?: number): Buffer =>
  zstdDecompressSync(bytes, { maxOutputLength, params: { [constants.ZSTD_d_windowLogMax]: 31 } });

/** Splits a file into frames, because Node knows no length prefixes and ignores whatever follows a frame. */
function unzstdFile(bytes: Buffer, bytesMax: number): Buffer {
  const isPrefixed = !isFrameAt(bytes, 0);
  const parts: Buffer[] = [];
  let total = 0;
  for (let at = 0; at < bytes.length;) {
    if (isPrefixed) at += PREFIX_BYTES;
    const end = endOfFrame(bytes, at);
    const content = unzstd(bytes.subarray(at, end), Math.max(1, bytesMax - total));
    total += content.length;
    if (total > bytesMax) throw Object.assign(new Error("too large"), { code: "ERR_BUFFER_TOO_LARGE" });
    parts.push(content);
    // Each of the Collector's frames is one document, without a line break.
    if (isPrefixed) parts.push(Buffer.from("\n"));
    at = end;
  }
  return Buffer.concat(parts);
}

/** Finds the end of a frame from its header and the headers of its blocks (RFC 8878, section 3.1). */
function endOfFrame(bytes: Buffer, start: number): number {
  const within = (end: number): number => {
    if (end > bytes.length) throw new Error("unexpected end of file");
    return end;
  };
  within(start + 8);
  if (!isFrameAt(bytes, start)) throw new Error("invalid frame");
  if (isSkippable(bytes.readUInt32LE(start))) return within(start + 8 + bytes.readUInt32LE(start + 4));
  const flags = bytes[start + 4]!;
  const singleSegment = (flags >> 5) & 1;
  const hasChecksum = (flags & 4) !== 0;
  let at = start + 6 - singleSegment + [0, 1, 2, 4][flags & 3]! + [singleSegment, 2, 4, 8][flags >> 6]!;
  for (let isLast = false; !isLast;) {
    const header = bytes.readUIntLE(within(at + 3) - 3, 3);
    const isRun = ((header >> 1) & 3) === 1;
    isLast = (header & 1) === 1;
    at += 3 + (isRun ? 1 : header >> 3);
  }
  return within(at + (hasChecksum ? 4 : 0));
}
