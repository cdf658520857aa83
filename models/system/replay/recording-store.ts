/**
 * Holds the recordings that scenarios replay. Millions of calls are too large for a scenario, which is hashed
 * and copied, and for a machine's state, so both hold only a recording's ID. The ID is a hash of the content,
 * which never changes, so a step that reads a recording is still a pure function of its state.
 */

import type { Distribution } from "../../../sim/random/distribution.ts";

/** The rows of a recording as parallel arrays, sorted by time. A row is one call, or a count of calls. */
export type StoredRecording = {
  /** The time of the call, or the start of the interval. */
  readonly atNanos: Float64Array;
  /** The index of the row's request name. Rows without a name have the index after the last name. */
  readonly name: Int32Array;
  /** By name: the duration of a call that has none in its row. Empty if the recording has no durations. */
  readonly durations: readonly Distribution[];
  /** The data that the scenario loader needs on a worker that does not have the file. Models do not read it. */
  readonly summary?: unknown;
} & (
  | { readonly kind: "calls"; readonly durationNanos: Float64Array }
  | { readonly kind: "counts"; readonly lengthNanos: Float64Array; readonly count: Float64Array }
);

/** Recordings by ID. */
export type StoredRecordings = ReadonlyMap<string, StoredRecording>;

let stored = new Map<string, StoredRecording>();

export function storeRecording(id: string, recording: StoredRecording): void {
  stored.set(id, recording);
}

export const findRecording = (id: string): StoredRecording | undefined => stored.get(id);

export function storedRecording(id: string): StoredRecording {
  const recording = stored.get(id);
  if (recording === undefined) throw new Error(`the recording ${id} has not been loaded in this process`);
  return recording;
}

/** Returns the recordings that a task names, which must accompany it to another thread or machine. */
export function recordingsOf(task: unknown): StoredRecordings {
  if (stored.size === 0) return new Map();
  const text = JSON.stringify(task);
  return new Map([...stored].filter(([id]) => text.includes(id)));
}

/** Replaces a worker's recordings with those of its next task. */
export function replaceRecordings(recordings: StoredRecordings): void {
  stored = new Map(recordings);
}
