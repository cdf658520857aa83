/**
 * Reads a recording from disk. A process parses each file once, although variants, sweeps and comparisons load
 * the scenario many times.
 */

import { createHash } from "node:crypto";
import { resolve } from "node:path";
import { findRecording, type StoredRecording } from "../../../models/system/replay/recording-store.ts";
import type { Distribution } from "../../../sim/random/distribution.ts";
import { readRecording } from "../../recordings/read-recording.ts";
import type { RecordedCalls, RecordedFunction, Recording } from "../../recordings/recording.ts";
import type { OpenedRecording } from "../files/file-access.ts";
import { stampOf } from "../files/file-changes.ts";
import { fileNamed } from "../files/paths.ts";
import { type FileFields, parsingOptions } from "./fields.ts";

/** Keyed by path and options. `stamp` reveals whether the files have changed since they were read. */
const byPath = new Map<string, { readonly recording: OpenedRecording; readonly stamp: string }>();

/** Throws an `InputError` if the file cannot be read as a recording. */
export function openRecording(fields: FileFields, scenarioFile: string): OpenedRecording {
  const path = fileNamed(fields.path, scenarioFile);
  const parsing = parsingOptions(fields);
  const key = JSON.stringify([
    resolve(scenarioFile),
    resolve(path),
    parsing,
    fields.durations,
    fields.memory,
  ]);
  const cached = byPath.get(key);
  if (cached !== undefined && cached.stamp === stampsOf(cached.recording.files)) return cached.recording;
  const read = readRecording(path, {
    ...parsing,
    durations: fields.durations && fileNamed(fields.durations, scenarioFile),
    memory: fields.memory && fileNamed(fields.memory, scenarioFile),
  });
  const id = createHash("sha256")
    .update(JSON.stringify([read.contentHash, parsing]))
    .digest("hex")
    .slice(0, 32);
  const { names, functions, spanNanos, files, description, warnings } = read;
  const rows = findRecording(id) ?? storedRows(read);
  const recording = {
    id,
    rows,
    names,
    ...(functions && { functions }),
    spanNanos,
    files,
    description,
    warnings,
  };
  byPath.set(key, { recording, stamp: stampsOf(files) });
  return recording;
}

const stampsOf = (files: readonly string[]): string => files.map(stampOf).join();

/** Copies the rows to shared memory, so that threads need no copies of their own. */
function storedRows({ calls, counts, names, functions = [] }: Recording): StoredRecording {
  const rows = calls ?? counts;
  const atNanos = shared(rows.atNanos);
  const name = new Int32Array(new SharedArrayBuffer(rows.name.byteLength));
  for (let row = 0; row < name.length; row++)
    name[row] = rows.name[row]! < 0 ? names.length : rows.name[row]!;
  if (calls !== undefined) {
    const durations = medianDurations(calls, name, names.length + 1);
    return { kind: "calls", atNanos, name, durations, durationNanos: shared(calls.durationNanos) };
  }
  const durations = functionDurations(functions);
  return {
    kind: "counts",
    atNanos,
    name,
    durations,
    lengthNanos: shared(counts.lengthNanos),
    count: shared(counts.count),
  };
}

function shared(values: Float64Array): Float64Array {
  const copy = new Float64Array(new SharedArrayBuffer(values.byteLength));
  copy.set(values);
  return copy;
}

/** Returns the median duration of each name. A name without any durations gets the median of all calls. */
function medianDurations({ durationNanos }: RecordedCalls, name: Int32Array, names: number): Distribution[] {
  const known = durationNanos.filter((nanos) => !Number.isNaN(nanos));
  if (known.length === 0) return [];
  const byName = Array.from({ length: names }, (): number[] => []);
  for (let row = 0; row < name.length; row++) {
    if (!Number.isNaN(durationNanos[row])) byName[name[row]!]!.push(durationNanos[row]!);
  }
  const overall = median(known);
  return byName.map((each) => (each.length === 0 ? overall : median(Float64Array.from(each))));
}

/** Returns each function's distribution. A function without one gets the median of the others' means. */
function functionDurations(functions: readonly RecordedFunction[]): Distribution[] {
  const means = functions.flatMap(({ meanDurationNanos }) => meanDurationNanos ?? []);
  if (means.length === 0) return [];
  const overall = median(Float64Array.from(means));
  const own = functions.map(({ durationQuantiles = [], meanDurationNanos }): Distribution => {
    if (durationQuantiles.length < 2)
      return meanDurationNanos === undefined ? overall : { kind: "constant", value: meanDurationNanos };
    return {
      kind: "quantiles",
      probabilities: durationQuantiles.map(({ quantile }) => quantile),
      values: durationQuantiles.map(({ nanos }) => nanos),
    };
  });
  return [...own, overall];
}

/** Sorts `values` in place. */
function median(values: Float64Array): Distribution {
  values.sort();
  const middle = (values.length - 1) / 2;
  return {
    kind: "constant",
    value: Math.round((values[Math.floor(middle)]! + values[Math.ceil(middle)]!) / 2),
  };
}
