/** Opens the recordings that a scenario names, and puts them in the store from which runs replay them. */

import { fileAccess } from "#file-access";
import { findRecording, storeRecording } from "../../../models/system/replay/recording-store.ts";
import type { OpenedRecording } from "../files/file-access.ts";
import { InputError } from "../input-error.ts";
import type { RecordingSource } from "../scenario.ts";
import { type FileFields, parsingOptions } from "./fields.ts";

export class RecordingFiles {
  /** The recordings that have been opened so far. */
  readonly sources: RecordingSource[] = [];
  private readonly file: string;
  private readonly kept: readonly RecordingSource[];

  /** `kept` has the recordings of an earlier load, which take precedence over the files on disk. */
  constructor(scenarioFile: string, kept: readonly RecordingSource[] = []) {
    this.file = scenarioFile;
    this.kept = kept;
  }

  /** Throws an `InputError` if the file cannot be read as a recording. */
  open(fields: FileFields): OpenedRecording {
    const { path, durations, memory } = fields;
    const options = JSON.stringify({ ...parsingOptions(fields), durations, memory });
    const isSame = (each: RecordingSource): boolean => each.path === path && each.options === options;
    const earlier = this.sources.find(isSame) ?? this.kept.find(isSame);
    const recording = (earlier && reopen(earlier.id)) ?? fileAccess.readRecording(fields, this.file);
    if (earlier !== undefined && earlier.id !== recording.id)
      throw new InputError(`${path} has changed since the scenario was run; run the scenario again`);
    if (!this.sources.some(isSame)) this.sources.push({ path, options, id: recording.id });
    const { rows, ...summary } = recording;
    storeRecording(recording.id, { ...rows, summary });
    return recording;
  }
}

/** Returns one line for each recording of a loaded scenario, which says how the file was read. */
export function describeRecordings(sources: readonly RecordingSource[] = []): string[] {
  return [...new Set(sources.map(({ path, id }) => `${path}: ${reopen(id)?.description}`))];
}

/** Returns a recording that this process has read, or has received with a task. */
function reopen(id: string): OpenedRecording | undefined {
  const rows = findRecording(id);
  return rows && { ...(rows.summary as Omit<OpenedRecording, "rows">), rows };
}
