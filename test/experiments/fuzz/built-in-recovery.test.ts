/** Each goal of the built-in systems fails if a test damages the state that it is about. */

import fc from "fast-check";
import { describe, expect, test } from "vitest";
import { activityWarnings, failedWritesIn } from "../../../experiments/fuzz/activity.ts";
import { runBatch } from "../../../experiments/fuzz/batch.ts";
import { defineDesign, standardDesign } from "../../../models/public/define-design.ts";
import { fuzzTargetOf } from "../../../models/registry.ts";
import { useDesign } from "../../../models/system/design/designs.ts";
import { knownDefectNote } from "../../../scenarios/cases/known-defects.ts";
import { runCase } from "../../../scenarios/cases/run-case.ts";
import { runWithTimeline } from "../../../scenarios/cases/timeline.ts";
import { MILLISECOND } from "../../../sim/units.ts";

const boki = fuzzTargetOf({ system: "boki" });
const append = { op: "append", tags: [] };
const call = (millis, ...operations) => ({ atNanos: millis * MILLISECOND, logBook: 1, operations });
const trim = { op: "trim", tag: 0, at: "end" };

function failuresOf(system, fields, damage = () => {}) {
  const target = fuzzTargetOf({ system });
  const beforeRecovery = (simulation) =>
    damage((name) => simulation.stateOf(simulation.addressOf(name)), simulation);
  const { failures } = runCase(target, { ...target.fuzz.empty, ...fields }, { beforeRecovery });
  return failures.map(({ name, message }) => `${name}: ${message}`);
}
const first = (map) => [...map.values()][0];

describe("Boki's log", () => {
  const sealed = {
    requests: [call(0, append, append), call(40, append)],
    reconfigurations: [{ atNanos: 5 * MILLISECOND }],
  };

  test.each([
    ["has 0 of the 2 entries", (of) => Object.assign(first(of("sequencer-2").backups).window, { end: 0 })],
    ["storage-2 has not finished", (of) => Object.assign(first(of("storage-2").logs), { complete: false })],
    ["has not indexed", (of) => Object.assign(first(of("engine-1").indexes), { complete: false })],
    ["from its journal", (of) => of("storage-1").recoveries.set(1, {})],
    ["no view follows", (of) => Object.assign(of("engine-3"), { phase: "finalized" })],
    ["1 distinct replicas of a shard", (of) => of("engine-1").view.storageSets[0].fill(1)],
    ["relies on storage-1", (_, simulation) => simulation.crash(simulation.addressOf("storage-1"))],
  ])("does not converge: %s", (message, damage) => {
    expect(failuresOf("boki", sealed, damage)).toEqual([expect.stringMatching(`^convergence: .*${message}`)]);
  });

  test("does not recover if one engine rejects appends", () => {
    const damage = (of) => Object.assign(of("engine-2"), { active: false });
    expect(failuresOf("boki", sealed, damage)).toEqual([expect.stringMatching(/^recovery: a new append/)]);
  });

  test("must free trimmed records", () => {
    const fields = { requests: [call(5, append, trim)] };
    expect(failuresOf("boki", fields)).toEqual([]);
    expect(failuresOf("boki", fields, (of) => of("storage-3").trims.clear())).toEqual([
      expect.stringMatching(/^reclamation: storage-3/),
    ]);
  });

  test.each([
    [{ kind: "crash" }, 30],
    [{ kind: "disk", rule: { readErrorShare: 1 } }, 400],
    [{ kind: "disk", rule: { writeErrorShare: 0.5 } }, 400],
  ])("frees trimmed records after %j", (fault, healMillis) => {
    const fields = {
      settings: { journal: true, maxLiveRecords: 1, restartCutDelayNanos: 0 },
      requests: [call(0, ...Array(6).fill(append)), call(100, trim)],
      faults: { timed: [{ atNanos: 25 * MILLISECOND, fault: { ...fault, of: { names: ["storage-1"] } } }] },
      healNanos: healMillis * MILLISECOND,
    };
    expect(failuresOf("boki", fields)).toEqual([]);
  });

  test("does not fail because its timeout is too short for its network", () =>
    fc.assert(
      fc.property(fc.integer({ min: 50, max: 800 }), fc.nat(), (micros, seed) => {
        const fields = {
          seed,
          requests: [call(0, append)],
          settings: { operationTimeoutNanos: 1_000 * micros },
        };
        expect(failuresOf("boki", fields)).toEqual([]);
      }),
      { seed: 1, numRuns: 15 },
    ));

  test("shows no operation of a successful check in the timeline", () => {
    const { timeline } = runWithTimeline(boki, { ...boki.fuzz.empty, requests: [call(0, append)] });
    expect(timeline).toHaveLength(1);
  });

  test("shows the first operations of a failed check", () => {
    const subject = { ...boki.fuzz.empty, mutation: "dirtyClearedUnsent", requests: [call(0, append)] };
    const { timeline } = runWithTimeline(boki, subject);
    expect(timeline).toHaveLength(10);
    expect(timeline[1].what).toBe("checks recovery");
  });

  test("names the released defect that prevents recovery", () => {
    const subject = { ...boki.fuzz.empty, defects: ["P3", "P5", "P12"], settings: { metalogReplicas: 1 } };
    expect(knownDefectNote(boki, subject, runCase(boki, subject))).toEqual([
      expect.stringContaining("code: P5 ("),
    ]);
  });

  test("fails with a design that orders nothing, and reports what was not tested", () => {
    useDesign(standardDesign(defineDesign({ name: "idle", orderedCount: () => 0, readReplica: () => 99 })));
    const given = { settings: { operationTimeoutNanos: 20 * MILLISECOND }, population: {}, operations: 10 };
    const campaign = { system: "boki", design: "idle", seed: 1, mutation: "none", calm: true, given };
    const { failed, activity } = runBatch(campaign, 0, 2);
    expect(failed.map((each) => each.first.name)).toEqual(["recovery", "recovery"]);
    expect(failedWritesIn(boki, activity)).toEqual(["append"]);
    const warnings = activityWarnings(boki, campaign, activity).join();
    expect(warnings).toContain("readReplica");
    expect(warnings).not.toContain("orderedCount");
  });
});

const script = (...names) =>
  names.map((operation, i) => ({ client: 1, atNanos: i * 5 * MILLISECOND, operation }));
const ignoreTrims = (of) => Object.assign(of("log-1").trimmed, { set() {} });
const pause = (name) => (_, simulation) => simulation.pause(simulation.addressOf(name));
const load = { atNanos: 0, count: 1, gapNanos: 0, connections: 1, inputBytes: 0 };

test.each([
  ["boki-queue", "reclamation", { requests: script("push", "pop", "vacuum") }, ignoreTrims],
  ["boki-queue", "recovery", { requests: script("pushLeased") }, (of) => of("log-1").trimmed.set(0, 2 ** 50)],
  [
    "boki-store",
    "reclamation",
    { requests: script("push"), settings: { collectors: 1 } },
    pause("collector-1"),
  ],
  ["boki-flow", "recovery", { requests: script("buy") }, pause("store-1")],
  [
    "nightcore-boki",
    "recovery",
    { requests: [{ ...load, logBook: 1, operations: [append] }] },
    pause("gateway"),
  ],
  [
    "nightcore",
    "recovery",
    {
      requests: [{ ...load, fn: "f" }],
      functions: [{ name: "f", language: "go", outputBytes: 0, steps: [] }],
    },
    pause("engine-1"),
  ],
])("%s can violate %s", (system, rule, fields, damage) => {
  expect(failuresOf(system, fields)).toEqual([]);
  expect(failuresOf(system, fields, damage)).toEqual([expect.stringMatching(`^${rule}: `)]);
});
