/** Turns a file of recorded traffic into a `Recording`. The content decides the format, not the file's name. */

import { createHash } from "node:crypto";
import { accessSync, constants, statSync } from "node:fs";
import { basename } from "node:path";
import { announceRead } from "../format/files/file-changes.ts";
import { shown } from "../format/problems.ts";
import { companionPath, withDurations, withMemory } from "./azure-companions.ts";
import { plainScore } from "./columns.ts";
import { type HeaderScore, openCsv } from "./csv-table.ts";
import { columnOf, datasetOf } from "./datasets.ts";
import { describeReading } from "./describe.ts";
import { isParquet, openParquet } from "./parquet-table.ts";
import { readPlain } from "./plain.ts";
import type { Recording, RecordingOptions } from "./recording.ts";
import { reject, type Table, warn } from "./table.ts";
import { byteChunks } from "./text-chunks.ts";

/** Reads the whole file. Throws an `InputError` that gives the file, the line and the cause. */
export function readRecording(file: string, options: RecordingOptions = {}): Recording {
  const warnings = new Set<string>();
  const files: string[] = [];
  const open = (path: string, score: HeaderScore): Table => {
    announceRead(path);
    requireFile(path);
    files.push(path);
    return isParquet(path) ? openParquet(path, warnings) : openCsv(path, score, warnings);
  };
  const columns = options.columns ?? {};
  // Naming the time column makes any file a plain table.
  const detect = (header: readonly string[]) => (columns.time === undefined ? datasetOf(header) : undefined);
  const table = open(file, (header) =>
    detect(header) === undefined ? plainScore(header, columns) : Infinity,
  );
  const dataset = detect(table.header);
  if (dataset === undefined && columns.time === undefined && azureScore(table.header) > 0) {
    reject(
      file,
      undefined,
      "this Azure table has no columns for minutes. Use the file invocations_per_function_md.",
    );
  }
  let traffic = (dataset?.read ?? readPlain)(table, options);
  if ((traffic.calls ?? traffic.counts).atNanos.length === 0)
    reject(file, undefined, "the file records no calls");
  if (!Number.isSafeInteger(traffic.spanNanos))
    reject(file, undefined, "the recording is longer than the limit of 104 days");

  warnOfSimilarNames(table, traffic.names);

  if (traffic.format === "azure2019") {
    let functions = traffic.functions!;
    const durations = companionPath(file, "durations", options);
    if (durations !== undefined)
      functions = withDurations(functions, traffic.names, open(durations, azureScore), options);
    const memory = companionPath(file, "memory", options);
    if (memory !== undefined) functions = withMemory(functions, open(memory, azureScore), options);
    traffic = { ...traffic, functions };
  } else if (options.durations !== undefined || options.memory !== undefined) {
    reject(file, undefined, "`durations` and `memory` apply only to the Azure Functions 2019 format");
  }
  const companions = files.slice(1).map((path) => `joined with ${basename(path)}`);
  const description = [describeReading(table, traffic), ...companions].join("; ");
  return { ...traffic, description, files, contentHash: hashOf(files), warnings: [...warnings] };
}

function warnOfSimilarNames(table: Table, names: readonly string[]): void {
  const seen = new Map<string, string>();
  for (const name of names) {
    const key = name.normalize("NFKC").toLowerCase().replace(/\.$/, "");
    if (seen.has(key)) {
      warn(table, `${shown(seen.get(key))} and ${shown(name)} were read as different requests.`);
      return;
    }
    seen.set(key, name);
  }
}

function azureScore(header: readonly string[]): number {
  return columnOf(header, "hashapp") >= 0 ? 1 : 0;
}

/** A recording is read more than once, so a pipe will not do. */
function requireFile(file: string): void {
  try {
    accessSync(file, constants.R_OK);
  } catch (error) {
    const { code } = error as NodeJS.ErrnoException;
    reject(
      file,
      undefined,
      code === "ENOENT" ? "the file does not exist" : `the file cannot be read (${code})`,
    );
  }
  if (!statSync(file).isFile()) reject(file, undefined, "this is not a regular file");
}

function hashOf(files: readonly string[]): string {
  const hash = createHash("sha256");
  for (const file of files) {
    hash.update(`${statSync(file).size}\n`);
    for (const bytes of byteChunks(file)) hash.update(bytes);
  }
  return hash.digest("hex");
}
