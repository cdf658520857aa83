/** Finds the workloads that replay a file, and selects the window of each recording. */

import { largest } from "../../../sim/random/distribution.ts";
import { FOREVER, type Nanos } from "../../../sim/units.ts";
import type { OpenedRecording } from "../files/file-access.ts";
import { type FieldFinding, type Path, valueAt } from "../findings.ts";
import { InputError } from "../input-error.ts";
import { RATE, readable, readableCount, TIME } from "../quantity.ts";
import type { Format } from "../schemas/json-schema.ts";
import { findingsOf } from "../schemas/schema-findings.ts";
import { type FileFields, fileFields } from "./fields.ts";
import type { RecordingFiles } from "./recording-files.ts";

/** The part of a recording that a workload replays. */
export interface RecordedLoad {
  /** The path of the workload's `file` field. */
  readonly path: Path;
  readonly fields: FileFields;
  readonly recording: OpenedRecording;
  /** The first row that overlaps the window. */
  readonly firstRow: number;
  /** The calls in the window before scaling, by recorded name. The last entry counts those without a name. */
  readonly calls: readonly number[];
  /** The simulated time that the replay takes. */
  readonly lengthNanos: Nanos;
  /** The longest duration that a call in the window can have. */
  readonly longestNanos: Nanos;
}

/** `content` is a scenario that has not been validated. `recorded` has one entry per workload. */
export function recordedLoads(
  content: Readonly<Record<string, unknown>>,
  files: RecordingFiles,
  format: Format,
): { readonly recorded: readonly (RecordedLoad | undefined)[]; readonly findings: readonly FieldFinding[] } {
  const findings: FieldFinding[] = [];
  const recorded = (Array.isArray(content.workload) ? content.workload : []).map((_, i) => {
    const path: Path = ["workload", i, "arrival", "file"];
    const written = valueAt(content, path);
    if (written === undefined) return undefined;
    const parsed = fileFields.safeParse(written);
    if (!parsed.success) {
      const issues = parsed.error.issues.map((issue) => ({ ...issue, path: [...path, ...issue.path] }));
      findings.push(...findingsOf(issues, content, format));
      return undefined;
    }
    try {
      return selectWindow(path, parsed.data, files.open(parsed.data));
    } catch (error) {
      if (!(error instanceof InputError)) throw error;
      findings.push({ path, message: error.message });
      return undefined;
    }
  });
  return { recorded, findings };
}

/** Throws an `InputError` if the window has no calls, or too many per second. */
function selectWindow(path: Path, fields: FileFields, recording: OpenedRecording): RecordedLoad {
  const { from, until = FOREVER, speed } = fields;
  const { rows, names, spanNanos } = recording;
  if (until <= from) throw new InputError(`"until" must be after "from", which is ${readable(TIME, from)}`);
  const calls = new Array<number>(names.length + 1).fill(0);
  let firstRow = -1;
  let longestNanos = 0;
  let intervalCalls = 0;
  for (let row = 0; row < rows.atNanos.length && rows.atNanos[row]! < until; row++) {
    const startNanos = rows.atNanos[row]!;
    const lengthNanos = rows.kind === "counts" ? rows.lengthNanos[row]! : 1;
    const overlap = (Math.min(until, startNanos + lengthNanos) - Math.max(from, startNanos)) / lengthNanos;
    if (overlap <= 0) continue;
    if (firstRow < 0) firstRow = row;
    if (rows.kind === "counts") {
      intervalCalls = rows.count[row]! + (rows.atNanos[row - 1] === startNanos ? intervalCalls : 0);
      const rate = (intervalCalls * fields.scale * speed * 1e9) / lengthNanos;
      if (rate > RATE.max!) {
        throw new InputError(
          `${fields.path} is replayed at ${readableCount(rate)} calls per second after ${readable(TIME, startNanos)}, but the limit is ${readableCount(RATE.max!)}; check the column of counts, or lower "scale" or "speed"`,
        );
      }
    }
    calls[rows.name[row]!]! += rows.kind === "counts" ? overlap * rows.count[row]! : 1;
    if (rows.kind === "calls" && rows.durationNanos[row]! > longestNanos)
      longestNanos = rows.durationNanos[row]!;
  }
  if (firstRow < 0) {
    const window = `from ${readable(TIME, from)}${until === FOREVER ? " on" : ` until ${readable(TIME, until)}`}`;
    throw new InputError(
      `${fields.path} has no calls ${window}; times count from the start of the recording, which lasts ${readable(TIME, spanNanos)}`,
    );
  }
  for (const each of rows.durations) longestNanos = Math.max(longestNanos, largest(each));
  const endNanos = Math.min(until, rows.kind === "calls" ? spanNanos + 1 : spanNanos);
  return {
    path,
    fields,
    recording,
    firstRow,
    calls,
    lengthNanos: Math.ceil((endNanos - from) / speed),
    longestNanos,
  };
}
