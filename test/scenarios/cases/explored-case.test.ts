import { describe, expect, it } from "vitest";
import { fromDefinition } from "../../../models/system/defined/system.ts";
import { deployExplored } from "../../../models/system/explore/deploy.ts";
import { exploredCaseSteps, runExploredCase } from "../../../scenarios/cases/explored-case.ts";
import { INCARNATION_NANOS } from "../../../sim/explore/model.ts";
import { stepAt } from "../../../sim/explore/replay.ts";
import { comparable } from "../../../sim/explore/replay-states.ts";
import { search } from "../../../sim/explore/search.ts";
import { add, createInFlight } from "../../../sim/structures/in-flight.ts";
import { ledger } from "./ledger.ts";

const system = fromDefinition(ledger);

function caseOf(steps, { mutation, settings, script = ["append"], clients = 1, mix, ...schedule } = {}) {
  const workload = mix
    ? { clients, operations: 1, mix }
    : { clients, operations: script.length, mix: [], script };
  return {
    system: "ledger",
    subject: { settings: { capacity: 2, inOrder: false, ...settings }, mutation, workload },
    schedule: { steps, ending: "step", ...schedule },
  };
}
const run = (steps, options) => runExploredCase(system, caseOf(steps, options));
const logOf = (steps, options) => exploredCaseSteps(system, caseOf(steps, options));

/** Returns the failures as "name@step", after checking that the whole schedule was followed. */
function failuresOf(steps, options) {
  const { failures, mismatch } = run(steps, options);
  expect(mismatch).toBeUndefined();
  return failures.map(({ name, atNanos }) => `${name}@${stepAt(atNanos)}`);
}

const toServer = (kind, nth = 1, from = "client-1") => ({ deliver: kind, from, to: "server-1", nth });
const toClient = (kind, nth = 1, to = "client-1") => ({ deliver: kind, from: "server-1", to, nth });
const synced = (to = 2) => ({ sync: { kind: "synced", to, request: 1 }, at: "server-1" });
const append = toServer("append");
const appendOfSecond = toServer("append", 1, "client-2");
const loseAppend = { lose: "append", from: "client-1", to: "server-1", nth: 1 };
const closed = { deliver: "closed", from: "server-1", to: "auditor-1", nth: 1 };
const restart = { restart: "server-1" };
const spin = { timer: "spin", at: "server-1" };
const lastState = (log) => log.steps.at(-1).patches[0].value;

describe("the steps of a schedule", () => {
  it("complete an operation", () => {
    const verdict = run([append, synced(), toClient("appended")], { ending: "settled" });
    expect(verdict).toMatchObject({ failures: [], events: 3, requests: { ok: 1 } });
    expect(verdict.mismatch).toBeUndefined();
  });

  it("deliver a duplicate", () => {
    const steps = [{ ...append, duplicate: true }, append];
    expect(failuresOf(steps, { mutation: "noDeduplication" })).toEqual(["once@2"]);
    expect(failuresOf(steps)).toEqual([]);
  });

  it.each([
    [{ keptWrites: 0 }, ["durable@6"]],
    [{ keptWrites: 1 }, []],
    [{}, []],
  ])("crash with %o after an acknowledgement without a sync", (power, expected) => {
    const steps = [append, { crash: "server-1", ...power }, restart, toClient("appended")];
    const options = { mutation: "earlyAck", script: ["append", "count"] };
    expect(failuresOf([...steps, toServer("count", 2), toClient("counted", 2)], options)).toEqual(expected);
  });

  it("make only the writes before the request of a sync durable", () => {
    const steps = [append, appendOfSecond, synced(), { crash: "server-1", keptWrites: 0 }, restart];
    const log = logOf(steps, { clients: 2 });
    expect(log.steps.at(-2).input.lostWrites).toMatchObject([{ table: "log", key: 1 }]);
    expect(lastState(log)).toMatchObject({ entries: 1, bootedAt: INCARNATION_NANOS });
  });

  it("leave writes pending after the crash of a process", () => {
    const steps = [append, { crash: "server-1" }, restart, { crash: "server-1", keptWrites: 0 }, restart];
    expect(lastState(logOf(steps))).toMatchObject({ entries: 0, bootedAt: 2 * INCARNATION_NANOS });
  });

  it("count a message that is dropped because its receiver is down", () => {
    const steps = [
      append,
      synced(),
      { crash: "server-1" },
      toClient("appended"),
      restart,
      toServer("count", 2),
    ];
    expect(run(steps, { script: ["append", "count"] }).mismatch).toMatch(/^step 6 .* dropped/);
  });

  it("crash a process that asks for it, and notify its watcher", () => {
    expect(failuresOf([toServer("quit"), closed, restart], { script: ["quit"] })).toEqual([]);
  });

  it("supply choices", () => {
    const options = { mix: ["append", "count"], mutation: "tosses", startChoices: { "server-1": [2] } };
    const begin = { timer: "begin", at: "client-1", choices: [1] };
    const log = logOf(
      [begin, toServer("count"), { crash: "server-1" }, { ...restart, choices: [1] }],
      options,
    );
    expect([log.steps[0].patches[0].value.coin, lastState(log).coin]).toEqual([2, 1]);
  });

  it("need no choices for an ignored delivery", () => {
    const steps = [
      { ...append, duplicate: true },
      { ...append, ignored: true },
    ];
    expect(failuresOf(steps, { mutation: "tosses", startChoices: { "server-1": [0] } })).toEqual([]);
  });

  it("close a watch of a process that is down once", () => {
    const steps = [{ crash: "server-1" }, closed, { ...closed, nth: 2 }, { ...closed, nth: 3 }];
    expect(run(steps).mismatch).toMatch(/^step 4 /);
  });

  it("report an exception", () => {
    expect(failuresOf([append], { mutation: "throws" })).toEqual(["exception@1"]);
  });

  it("report an exception in a delivery that the receiver used to ignore", () => {
    const options = { mutation: "throws" };
    expect(run([{ ...append, ignored: true }], options).counts).toEqual({ exception: 1 });
    expect(run([], { ...options, ending: "deadEnd" }).counts).toEqual({ exception: 1 });
  });

  it("determine the digest, together with their results", () => {
    const digests = [
      run([append, appendOfSecond], { clients: 2 }),
      run([appendOfSecond, append], { clients: 2 }),
      run([append, appendOfSecond], { clients: 2, mutation: "earlyAck" }),
      run([append, appendOfSecond], { clients: 2 }),
    ].map(({ digest }) => digest);
    expect(new Set(digests).size).toBe(3);
    expect(digests[3]).toBe(digests[0]);
  });

  it("are logged without the ignored deliveries", () => {
    const log = logOf([{ ...append, duplicate: true }, { ...append, ignored: true }, synced()]);
    expect(log.steps.map(({ atNanos }) => stepAt(atNanos))).toEqual([0, 0, 0, 1, 2]);
    expect(log.schedule.length).toBe(2);
  });
});

describe("the ending of a schedule", () => {
  const both = [
    append,
    appendOfSecond,
    synced(2),
    synced(3),
    toClient("appended"),
    toClient("appended", 1, "client-2"),
  ];

  it.each([
    ["step", []],
    ["settled", ["fits@6"]],
    ["deadEnd", ["fits@6"]],
  ])("%s decides whether finish is called", (ending, expected) => {
    expect(failuresOf(both, { clients: 2, settings: { capacity: 1 }, ending })).toEqual(expected);
  });

  it("checks liveness at a dead end, but not after a step", () => {
    expect(failuresOf([loseAppend], { ending: "deadEnd" })).toEqual(["used@1", "stuck@1"]);
    expect(failuresOf([loseAppend])).toEqual([]);
  });

  it("allows an ignored message at a dead end", () => {
    const steps = [
      { ...append, duplicate: true },
      synced(),
      { ...loseAppend, lose: "appended", from: "server-1", to: "client-1" },
    ];
    expect(failuresOf(steps, { ending: "deadEnd" })).toEqual(["stuck@3"]);
  });

  it("reports the conditions that are false throughout a cycle", () => {
    const options = { mutation: "spins", ending: "cycle", cycleFrom: 1 };
    expect(failuresOf([loseAppend, spin, spin], options)).toEqual(["used@3", "stuck@3"]);
    expect(logOf([loseAppend, spin, spin], options).schedule.cycleFrom).toBe(2);
    expect(
      failuresOf([append, synced(), toClient("appended"), spin, spin], { ...options, cycleFrom: 3 }),
    ).toEqual([]);
  });
});

describe("a schedule that the system cannot follow", () => {
  const cycle = { mutation: "spins", ending: "cycle" };

  it.each([
    ["a message that was not sent", [append, toClient("appended")], {}, /^step 2 .*no message/],
    ["a message of another kind", [toServer("count")], {}, /^step 1 .*"append"/],
    ["a second delivery", [append, append], {}, /^step 2 /],
    ["a lost message", [loseAppend, append], {}, /^step 2 /],
    ["an unknown process", [{ crash: "server-2" }], {}, /^step 1 .*server-2/],
    ["a restart of a running process", [restart], {}, /^step 1 /],
    ["a timer that is not set", [spin], {}, /^step 1 /],
    ["syncs out of order", [append, appendOfSecond, synced(3)], { clients: 2 }, /^step 3 .*earlier sync/],
    ["too many kept writes", [append, { crash: "server-1", keptWrites: 2 }], {}, /^step 2 /],
    ["a missing choice", [], { mutation: "tosses" }, /start.*3 options/],
    ["a choice out of range", [], { mutation: "tosses", startChoices: { "server-1": [3] } }, /3 options/],
    ["an unused choice", [{ ...append, choices: [0] }], {}, /^step 1 .*choices/],
    ["an ignored delivery with an effect", [{ ...append, ignored: true }], {}, /ignore/],
    [
      "overtaking on an ordered link",
      [{ ...append, duplicate: true }, synced(), toClient("appended"), toServer("count", 2)],
      { settings: { inOrder: true }, script: ["append", "count"] },
      /^step 4 .*ordered/,
    ],
    ["a dead end with a message in flight", [], { ending: "deadEnd" }, /"append"/],
    ["a dead end with a sync in progress", [append], { ending: "deadEnd" }, /"synced"/],
    ["a dead end with a process down", [{ crash: "server-1" }, closed], { ending: "deadEnd" }, /restart/],
    ["a settled end with a pending operation", [loseAppend], { ending: "settled" }, /pending/],
    ["a cycle that changes a state", [loseAppend, spin], { ...cycle, cycleFrom: 1 }, /spins/],
    [
      "a cycle that neglects a message",
      [{ deliver: "echo", from: "server-1", to: "server-1", nth: 1 }],
      { mutation: "echoes", ending: "cycle", cycleFrom: 0 },
      /"append"/,
    ],
    ["a cycle that neglects a sync", [append, spin, spin], { ...cycle, cycleFrom: 1 }, /"synced"/],
  ])("is not a failure: %s", (_, steps, options, expected) => {
    const { failures, mismatch } = run(steps, options);
    expect(mismatch).toMatch(expected);
    expect(failures).toEqual([]);
  });
});

it("compares tables by their contents, and sets without their order only if declared", () => {
  const tableOf = (...numbers) => {
    const table = createInFlight();
    for (const number of numbers) add(table, number, "item");
    return table;
  };
  expect(tableOf(1, 9)).not.toEqual(tableOf(9, 1));
  expect(comparable(tableOf(1, 9))).toEqual(comparable(tableOf(9, 1)));
  expect(comparable(new Set([1, 2]))).not.toEqual(comparable(new Set([2, 1])));
  expect(comparable(new Set([1, 2]), true)).toEqual(comparable(new Set([2, 1]), true));
});

it.each([
  ["noDeduplication", { duplicates: 1 }, "step"],
  ["throws", {}, "step"],
  ["earlyAck", { crashes: 1 }, "deadEnd"],
  ["tosses", { losses: 1 }, "deadEnd"],
  ["spins", { losses: 1 }, "cycle"],
  ["echoes", { losses: 1 }, "cycle"],
  ["resends", { losses: 1 }, "cycle"],
])("confirms the search's counterexample for %s", (mutation, faults, ending) => {
  const explored = caseOf([], { mutation, script: ["append", "count"] });
  const bounds = {
    crashes: 0,
    losses: 0,
    duplicates: 0,
    timeouts: 1,
    depth: Infinity,
    choices: 16,
    ...faults,
  };
  const { model } = deployExplored(ledger, explored.subject);
  const { schedule, violations } = search(model, {
    bounds,
    symmetry: false,
    partialOrder: true,
  }).counterexample;
  const { counts, mismatch } = runExploredCase(system, { ...explored, schedule });
  expect({ ending: schedule.ending, mismatch }).toEqual({ ending, mismatch: undefined });
  expect(Object.keys(counts)).toEqual(expect.arrayContaining(violations.map(({ invariant }) => invariant)));
});
