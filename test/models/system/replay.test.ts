/** The calls that a replay generates from the rows of a recording. */

import { expect, test } from "vitest";
import { armNextArrival, createSchedule } from "../../../models/system/load/arrival-scheduler.ts";
import { storeRecording } from "../../../models/system/replay/recording-store.ts";
import { createCursor, FROM_MIX, nextCall } from "../../../models/system/replay/replay.ts";
import { streamFor } from "../../../sim/random/streams.ts";
import { FOREVER, SECOND } from "../../../sim/units.ts";

const seconds = (values) => Float64Array.from(values, (each) => each * SECOND);
let recordings = 0;

function replayOf(rows, options = {}) {
  const recording = `test-recording-${recordings++}`;
  storeRecording(recording, { durations: [], ...rows });
  const defaults = { firstRow: 0, fromNanos: 0, untilNanos: FOREVER, scale: 1, speed: 1 };
  const names = { operations: ["a", "b"], operationOf: [0, 1, FROM_MIX], mix: [0.25, 1] };
  return { kind: "replay", recording, ...defaults, ...names, ...options };
}

function generate(rows, options = {}, seed = 1) {
  const replay = replayOf(rows, options);
  const stream = streamFor(seed, "client");
  const out = { sample: () => stream.uniform() };
  const cursor = createCursor(replay);
  const calls = [];
  for (let at = nextCall(replay, cursor, out); at < FOREVER; at = nextCall(replay, cursor, out))
    calls.push({ at: at / SECOND, name: replay.operations[cursor.operation] });
  return calls;
}

const callsAt = (times, name = 0) => ({
  kind: "calls",
  atNanos: seconds(times),
  name: Int32Array.from(times, () => name),
  durationNanos: Float64Array.from(times, () => Number.NaN),
});
const COUNTS = {
  kind: "counts",
  atNanos: seconds([0, 0, 120]),
  lengthNanos: seconds([60, 60, 60]),
  name: Int32Array.of(0, 1, 1),
  count: Float64Array.of(3_000, 1_000, 7),
};
const within = (calls, from, until, name = undefined) =>
  calls.filter((each) => each.at >= from && each.at < until && (name ?? each.name) === each.name).length;

test("an interval gets exactly its counts, in order, and each name is spread uniformly", () => {
  const calls = generate(COUNTS);
  expect([within(calls, 0, 60, "a"), within(calls, 0, 60, "b"), within(calls, 120, 180, "b")]).toEqual([
    3_000, 1_000, 7,
  ]);
  expect(calls).toHaveLength(4_007);
  expect(calls).toEqual(calls.toSorted((a, b) => a.at - b.at));
  // Four standard deviations.
  for (const from of [0, 15, 30, 45]) {
    expect(Math.abs(within(calls, from, from + 15, "a") - 750)).toBeLessThan(95);
    expect(Math.abs(within(calls, from, from + 15, "b") - 250)).toBeLessThan(55);
  }
  expect(generate(COUNTS, {}, 2)).not.toEqual(calls);
});

test("a window within an interval replays the calls that fall into it", () => {
  const window = generate(COUNTS, { fromNanos: 20 * SECOND, untilNanos: 50 * SECOND, speed: 10 });
  expect(window).toHaveLength(within(generate(COUNTS), 20, 50));
  expect(window.at(-1).at).toBeCloseTo(3, 1);
});

test("scale multiplies counts, and rounds them without bias", () => {
  expect(generate(COUNTS, { scale: 3 })).toHaveLength(12_021);
  const totals = Array.from(
    { length: 200 },
    (_, seed) => generate(COUNTS, { firstRow: 2, scale: 0.1 }, seed).length,
  );
  expect(Math.abs(totals.reduce((sum, each) => sum + each) - 140)).toBeLessThan(26);
});

test("thinning keeps the recorded times", () => {
  const calls = generate(callsAt([...Array(2_000).keys()]), { scale: 0.25 });
  expect(Math.abs(calls.length - 500)).toBeLessThan(78);
  expect(calls.every(({ at }) => Number.isInteger(at))).toBe(true);
});

test("copies follow their call closely, and leave idle periods idle", () => {
  const calls = generate(callsAt([0, 0.1, 500]), { scale: 4 });
  expect([within(calls, 0, 0.1), within(calls, 0.1, 1.1), within(calls, 500, 501)]).toEqual([4, 4, 4]);
  expect(new Set(calls.slice(0, 8).map(({ at }) => at)).size).toBe(8);
});

test("calls without a name follow the mix", () => {
  const calls = generate(callsAt([...Array(2_000).keys()], 2));
  expect(Math.abs(within(calls, 0, 2_000, "a") - 500)).toBeLessThan(78);
});

test("a restarted generator skips the calls that it missed, and a late one does not", () => {
  const schedule = createSchedule(replayOf(callsAt([1, 2, 5, 6])), 0, FOREVER);
  const delays = [];
  for (const now of [3, 7, 7])
    armNextArrival(schedule, 0, { now: now * SECOND, setTimer: (_, nanos) => delays.push(nanos / SECOND) });
  expect(delays).toEqual([2, 0]);
});
