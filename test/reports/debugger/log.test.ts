import { expect, test } from "vitest";
import { indexLog, unsyncedWrites } from "../../../reports/debugger/browser/log-index.ts";
import { stateAfter } from "../../../reports/debugger/browser/states.ts";
import { causalPast, violationSteps } from "../../../reports/debugger/causal-past.ts";
import { patchesBetween } from "../../../scenarios/tracing/plain-state.ts";
import { LOST_WRITE, logOf } from "./logs.ts";

const past = (...numbers) => [...causalPast(LOST_WRITE, numbers)].sort();

test("the causal past follows messages and program order, also across a crash", () => {
  expect(past(8)).toEqual([1, 2, 4, 5, 6, 7, 8]);
  expect(past(6)).toEqual([1, 2, 4, 6]);
  expect(past(2, 9)).toEqual([1, 2, 3, 9]);
  expect(past()).toEqual([]);
});

test("a violation depends on the latest step of each process that it names", () => {
  const [violation] = LOST_WRITE.violations;
  expect(violationSteps(LOST_WRITE, { ...violation, processes: [2] })).toEqual([3, 8]);
  expect(violationSteps(LOST_WRITE, { ...violation, step: null, atNanos: 9e6, processes: [2] })).toEqual([9]);
  expect(violationSteps(LOST_WRITE, { ...violation, step: null, processes: [] })).toEqual([]);
});

test("a violation that names one process also depends on the other processes of its role", () => {
  const [violation] = LOST_WRITE.violations;
  const withRoles = (...roles) => ({
    ...LOST_WRITE,
    processes: LOST_WRITE.processes.map((each, i) => ({ ...each, role: roles[i] })),
  });
  const steps = (log) => violationSteps(log, { ...violation, processes: [0] }).sort();
  expect(steps(withRoles("a", "b", "c"))).toEqual([8]);
  expect(steps(withRoles("a", "b", "a"))).toEqual([3, 8]);
});

test("a write is unsynced until its sync completes or a crash loses it, unless it was rejected", () => {
  const index = indexLog(LOST_WRITE);
  const counts = (process) =>
    LOST_WRITE.steps.map(({ number }) => unsyncedWrites(index, process, number).length);
  expect(counts(1)).toEqual([0, 1, 1, 1, 0, 0, 0, 0, 0]);
  expect(counts(2)).toEqual([0, 0, 1, 1, 1, 1, 1, 1, 0]);
  expect(index.writesOfProcess.flat().map(({ lostBy }) => lostBy?.number)).toEqual([5, undefined]);
});

test("a sync does not cover the writes of later steps", () => {
  const write = (key) => ({ process: 0, input: { kind: "start" }, writes: [{ table: "t", key, value: 0 }] });
  const log = logOf(
    ["a"],
    [write(1), write(2), { process: 0, input: { kind: "sync", name: "s", cause: 1 } }],
  );
  expect(unsyncedWrites(indexLog(log), 0, 3).map(({ key }) => key)).toEqual([2]);
});

test("states are reconstructed in any order, without changing the log", () => {
  const texts = [
    "{}",
    '{"__proto__":{"a":[1,2,3]}}',
    '{"__proto__":{"a":[4]},"b":{}}',
    '{"b":{"c":1}}',
    "null",
  ];
  const steps = texts.slice(1).map((text, at) => ({
    process: 0,
    input: { kind: "start" },
    patches: patchesBetween(JSON.parse(texts[at]), JSON.parse(text)),
  }));
  const index = indexLog(logOf(["a"], steps));
  for (const number of [4, 1, 3, 0, 2, 1]) {
    expect(JSON.stringify(stateAfter(index, 0, number).state)).toBe(texts[number]);
  }
});

test("a crash also loses the earlier unsynced writes to a key, but not the synced ones", () => {
  const cell = { table: "t", key: 1, value: 0 };
  const write = { process: 0, input: { kind: "start" }, writes: [cell] };
  const sync = { process: 0, input: { kind: "sync", name: "s", cause: 1 } };
  const crash = { process: 0, input: { kind: "crash", lostWrites: [{ ...cell, cause: 4 }] } };
  const [writes] = indexLog(logOf(["a"], [write, sync, write, write, crash])).writesOfProcess;
  expect(writes.map(({ lostBy }) => lostBy?.number)).toEqual([undefined, 5, 5]);
});
