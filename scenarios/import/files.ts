/** Reads the spans of trace files and folders: JSON or JSON Lines, plain or gzipped, in any supported format. */

import { constants } from "node:buffer";
import { readdirSync, readFileSync, realpathSync, statSync } from "node:fs";
import { join } from "node:path";
import { gunzipSync } from "node:zlib";
import { decodeText } from "../format/files/text-file.ts";
import { InputError } from "../format/input-error.ts";
import { jaegerSpans } from "./jaeger.ts";
import { otlpSpans } from "./otlp.ts";
import type { Span } from "./span.ts";
import { zipkinSpans } from "./zipkin.ts";

export interface SkippedFile {
  readonly file: string;
  readonly reason: string;
}

export interface TraceFiles {
  readonly spans: readonly Span[];
  /** The files that contained spans. */
  readonly files: readonly string[];
  /** The files that were skipped completely or in part. */
  readonly skipped: readonly SkippedFile[];
}

const TRACE_FILE = /\.(json|jsonl|ndjson|gz)$/i;

/** Throws `InputError` if a path does not exist. A file that cannot be used is reported in the result. */
export function readTraceFiles(paths: readonly string[]): TraceFiles {
  const spans: Span[][] = [];
  const files: string[] = [];
  const skipped: SkippedFile[] = [];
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
        const { spans: own, problem } = spansOfText(readText(file));
        if (problem !== undefined) skipped.push({ file, reason: problem });
        if (own.length > 0) files.push(file);
        spans.push(own);
      }
    } catch (error) {
      const { code, message } = error as NodeJS.ErrnoException;
      if (code === "ENOENT" && isNamed) throw new InputError(`${file}: there is no such file or folder`);
      if (code === undefined && !(error instanceof InputError)) throw error;
      const detail = (error instanceof InputError && error.problems[0]?.message) || message;
      skipped.push({ file, reason: `cannot be read (${detail})` });
    }
  }

  for (const path of paths) visit(path, true);
  return { spans: spans.flat(), files, skipped };
}

function readText(file: string): string {
  const bytes = readFileSync(file);
  const isGzip = bytes[0] === 0x1f && bytes[1] === 0x8b;
  const plain = isGzip ? gunzipSync(bytes, { maxOutputLength: constants.MAX_STRING_LENGTH }) : bytes;
  return decodeText(plain, file);
}

function spansOfText(text: string): { spans: Span[]; problem?: string } {
  if (text.trim() === "") return { spans: [], problem: "empty" };
  const whole = parseJson(text);
  const lines = whole === undefined ? text.split("\n").filter((line) => line.trim() !== "") : [];
  const documents = whole === undefined ? lines.map(parseJson) : [whole];
  const spans = documents.flatMap((each) => otlpSpans(each) ?? jaegerSpans(each) ?? zipkinSpans(each) ?? []);
  const invalid = documents.filter((each) => each === undefined).length;
  if (spans.length === 0)
    return { spans, problem: invalid > 0 ? "not valid JSON" : "no OTLP, Jaeger or Zipkin spans" };
  // A collector that is still running leaves an incomplete last line.
  if (invalid === 0) return { spans };
  return { spans, problem: `invalid JSON on ${invalid} of ${lines.length} lines; the others were read` };
}

function parseJson(text: string): unknown {
  try {
    return JSON.parse(text);
  } catch {
    return undefined;
  }
}
