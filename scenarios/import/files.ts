/** Reads the spans of trace files and folders: JSON or JSON Lines, plain or compressed, in any supported format. */

import { constants } from "node:buffer";
import { readdirSync, readFileSync, realpathSync, statSync } from "node:fs";
import { join } from "node:path";
import { decompress, unreadArchive } from "../format/files/compression.ts";
import { decodeText } from "../format/files/text-file.ts";
import { InputError } from "../format/input-error.ts";
import { spansOfText } from "./documents.ts";
import { MemoryBudget, MemoryError } from "./memory.ts";
import type { Span } from "./span.ts";

export interface SkippedFile {
  readonly file: string;
  readonly reason: string;
}

export interface TraceFiles {
  readonly spansByPath: readonly (readonly Span[])[];
  /** The files that contained spans. */
  readonly files: readonly string[];
  /** The files that were skipped completely or in part. */
  readonly skipped: readonly SkippedFile[];
}

const TRACE_FILE = /\.(json|jsonl|ndjson|gz|zst|zstd)$/i;
const SIZE_LIMIT = { bytes: constants.MAX_STRING_LENGTH, text: "500 MB" };

/** Throws `InputError` if a path does not exist or memory is short. An unusable file is reported in the result. */
export function readTraceFiles(paths: readonly string[]): TraceFiles {
  const spans: Span[][] = [];
  const files: string[] = [];
  const skipped: SkippedFile[] = [];
  const budget = new MemoryBudget();
  const visited = new Set<string>();

  function visit(file: string, isNamed: boolean): void {
    try {
      const found = statSync(file);
      // A pipe has no real path.
      const real = found.isFile() || found.isDirectory() ? realpathSync(file) : file;
      if (visited.has(real)) return;
      if (found.isDirectory()) {
        visited.add(real);
        const names = readdirSync(file).filter((name) => !name.startsWith("."));
        for (const name of names.sort()) visit(join(file, name), false);
      } else if (isNamed || (found.isFile() && TRACE_FILE.test(file))) {
        visited.add(real);
        const { spans: own, problem } = spansOfText(readText(file, budget), budget);
        if (problem !== undefined) skipped.push({ file, reason: problem });
        if (own.length > 0) files.push(file);
        spans.push(own);
      }
    } catch (error) {
      if (error instanceof MemoryError) throw error;
      const { code, message } = error as NodeJS.ErrnoException;
      if (code === "ENOENT" && isNamed) throw new InputError(`${file}: there is no such file or folder`);
      if (code === undefined && !(error instanceof InputError)) throw error;
      const detail = (error instanceof InputError && error.problems[0]?.message) || message;
      skipped.push({ file, reason: `cannot be read (${detail})` });
    }
  }

  const spansByPath = paths.map((path) => {
    visit(path, true);
    return spans.splice(0).flat();
  });
  return { spansByPath, files, skipped };
}

function readText(file: string, budget: MemoryBudget): string {
  if (statSync(file).size > SIZE_LIMIT.bytes)
    throw new InputError(`it exceeds the limit of ${SIZE_LIMIT.text} for a file; split it`);
  let bytes = decompress(readFileSync(file), file, SIZE_LIMIT);
  // A file that is emptied while its writer has it open starts with NUL bytes.
  if (bytes.length >= 4 && bytes.readUInt32BE(0) === 0)
    bytes = bytes.subarray(
      Math.max(
        0,
        bytes.findIndex((byte) => byte !== 0),
      ),
    );
  const archive = unreadArchive(bytes);
  if (archive !== undefined) throw new InputError(archive);
  if (isProtobuf(bytes))
    throw new InputError("this is OTLP in Protobuf; set `format: json` in the Collector's file exporter");
  budget.requireText(bytes.length, 0);
  return decodeText(bytes, file);
}

/** An export starts with the tag of its first field, perhaps after a length, and soon names a service. */
const isProtobuf = (bytes: Buffer): boolean =>
  (bytes[0] === 0x0a || (bytes[0] === 0 && bytes[4] === 0x0a)) &&
  bytes.subarray(0, 4096).includes("\x0a\x0cservice.name");
