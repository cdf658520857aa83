/**
 * Generates the calls of a recording one at a time (docs/reference/recordings.md).
 *
 * The rows are taken in batches: a single recorded call, or all counts of one interval. The calls of an
 * interval are the order statistics of a uniform sample, which can be generated in ascending order. Their
 * names are drawn without replacement, so every name gets exactly its count.
 *
 * Hot code: it runs once for every replayed call.
 */

import type { Effects } from "../../../sim/machine.ts";
import { pow } from "../../../sim/random/deterministic-math.ts";
import { FOREVER, type Nanos, SECOND } from "../../../sim/units.ts";
import { type StoredRecording, storedRecording } from "./recording-store.ts";

/** An open loop that replays a recording. */
export interface Replay {
  readonly kind: "replay";
  /** The recording's ID in recording-store.ts. */
  readonly recording: string;
  /** The first row that overlaps the window. */
  readonly firstRow: number;
  /** The window, in the recording's time. It excludes `untilNanos`. The load starts at `fromNanos`. */
  readonly fromNanos: Nanos;
  readonly untilNanos: Nanos;
  /** The simulated time that the replay takes. */
  readonly lengthNanos: Nanos;
  /** Multiplies the number of calls. */
  readonly scale: number;
  /** Divides the times of the calls. */
  readonly speed: number;
  /** The requests or operations that the client can issue. */
  readonly operations: readonly string[];
  /** By recorded name: an index into `operations`, or `FROM_MIX`. */
  readonly operationOf: readonly number[];
  /** The cumulative share of each operation in the workload's mix. */
  readonly mix: readonly number[];
}

/** The call's operation is sampled from the mix. */
export const FROM_MIX = -1;

export interface ReplayCursor {
  /** The rows of the current batch. `endRow` is the first row of the next. */
  row: number;
  endRow: number;
  /** The calls that the batch has yet to generate, by row and in total. */
  left: number[];
  leftTotal: number;
  /** The time of the latest call and the end of its batch, in the recording's time. */
  atNanos: number;
  endNanos: number;
  /** The latest call: an index into `Replay.operations`, and its duration, or 0 if the recording has none. */
  operation: number;
  durationNanos: Nanos;
}

type Random = Pick<Effects, "sample">;

/**
 * The copies of a call follow it within this time, and before the next recorded call. Simultaneous copies would
 * add bursts that were not recorded, and a longer time would shorten the recorded idle periods.
 */
const COPIES_WITHIN_NANOS: Nanos = SECOND;

export function createCursor({ firstRow }: Replay): ReplayCursor {
  return {
    row: firstRow,
    endRow: firstRow,
    left: [],
    leftTotal: 0,
    atNanos: 0,
    endNanos: 0,
    operation: 0,
    durationNanos: 0,
  };
}

/** Moves to the next call. Returns its time since the start of the load, or FOREVER after the last call. */
export function nextCall(replay: Replay, cursor: ReplayCursor, out: Random): Nanos {
  const recording = storedRecording(replay.recording);
  do {
    const isFirst = cursor.leftTotal === 0;
    if (isFirst && !openBatch(replay, recording, cursor, out)) return FOREVER;
    if (!isFirst || recording.kind === "counts") {
      // The minimum of n uniform samples is distributed as 1 - U^(1/n).
      const fraction = 1 - pow(1 - out.sample(), 1 / cursor.leftTotal);
      cursor.atNanos += fraction * (cursor.endNanos - cursor.atNanos);
    }
    takeCall(replay, recording, cursor, out);
    // The window may begin or end within an interval.
  } while (cursor.atNanos < replay.fromNanos);
  if (cursor.atNanos >= replay.untilNanos) return FOREVER;
  return Math.floor((cursor.atNanos - replay.fromNanos) / replay.speed);
}

/** Moves to the next batch that has any calls after scaling. Returns false if the window has none. */
function openBatch(replay: Replay, recording: StoredRecording, cursor: ReplayCursor, out: Random): boolean {
  const { scale, untilNanos } = replay;
  const { atNanos } = recording;
  let end = cursor.endRow;
  while (end < atNanos.length && atNanos[end]! < untilNanos) {
    const row = end;
    const startNanos = atNanos[row]!;
    const left: number[] = [];
    let total = 0;
    do {
      const calls = roundRandomly(recording.kind === "counts" ? scale * recording.count[end]! : scale, out);
      left.push(calls);
      total += calls;
      end++;
    } while (recording.kind === "counts" && atNanos[end] === startNanos);
    if (total === 0) continue;
    cursor.row = row;
    cursor.endRow = end;
    cursor.left = left;
    cursor.leftTotal = total;
    cursor.atNanos = startNanos;
    cursor.endNanos =
      recording.kind === "counts"
        ? startNanos + recording.lengthNanos[row]!
        : Math.min(startNanos + COPIES_WITHIN_NANOS, atNanos[end] ?? startNanos, untilNanos - 1);
    return true;
  }
  cursor.endRow = end;
  return false;
}

/** Rounds up or down at random, so that the expected value is unchanged. */
function roundRandomly(value: number, out: Random): number {
  const whole = Math.floor(value);
  return whole < value && out.sample() < value - whole ? whole + 1 : whole;
}

/** Removes a random call from the batch, and sets the cursor's operation and duration. */
function takeCall(replay: Replay, recording: StoredRecording, cursor: ReplayCursor, out: Random): void {
  const { left } = cursor;
  let offset = 0;
  if (left.length > 1) {
    let rank = Math.floor(out.sample() * cursor.leftTotal);
    while (rank >= left[offset]!) rank -= left[offset++]!;
  }
  left[offset]!--;
  cursor.leftTotal--;
  const row = cursor.row + offset;
  const name = recording.name[row]!;
  const operation = replay.operationOf[name]!;
  cursor.operation = operation === FROM_MIX ? sampleMix(replay, out) : operation;
  const recorded = recording.kind === "calls" ? recording.durationNanos[row]! : Number.NaN;
  const otherwise = recording.durations[name];
  if (!Number.isNaN(recorded)) cursor.durationNanos = recorded;
  else cursor.durationNanos = otherwise === undefined ? 0 : Math.round(out.sample(otherwise));
}

function sampleMix({ mix }: Replay, out: Random): number {
  const drawn = out.sample();
  return mix.findIndex((share) => drawn < share);
}
