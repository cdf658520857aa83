import { expect, test } from "vitest";
import { ask, defineSystem, now, ok, replyTo, sleep } from "../../../api/system.ts";
import { standardSystem } from "../../../models/public/standardize.ts";
import { fuzzTargetOf, useSystem } from "../../../models/registry.ts";
import { kindOf } from "../../../models/system/fuzz/verdict.ts";
import { runCase } from "../../../scenarios/cases/run-case.ts";
import { ContractError, StallError } from "../../../sim/processes/step-errors.ts";

function* call({ topology }) {
  yield* ask(topology, { kind: "call" }, 1e9);
  return ok();
}

function runOne(steps, { run = call, mutation = "none", role = "server" } = {}) {
  const receive = (_state, from, message, out) => out.send(from, replyTo(message, { kind: "done" }));
  const machine = { start: () => ({}), receive, timeout() {}, ...steps };
  useSystem(
    standardSystem(
      defineSystem({
        name: "mistaken",
        summary: "A test system",
        settings: {},
        mutations: { bug: "A bug." },
        build: ({ add }) => add(role, { machine, config: undefined }),
        operations: { call: { description: "Calls.", run } },
      }),
    ),
  );
  const system = fuzzTargetOf({ system: "mistaken" });
  const requests = [{ client: 1, atNanos: 0, operation: "call" }];
  return runCase(system, { ...system.fuzz.empty, costs: false, mutation, requests });
}

test("an async step stops the campaign instead of failing a case", () => {
  expect(() => runOne({ async receive() {} })).toThrow(ContractError);
});

test("a Date in a state is named, and other class instances are allowed", () => {
  expect(() => runOne({ receive: (state) => Object.assign(state, { seen: [new Date(0)] }) })).toThrow(
    "server-1, state.seen[0] is a Date",
  );
  expect(runOne({ start: () => ({ log: new (class Log {})() }) }).failures).toEqual([]);
});

test.each([now, () => sleep(0)])(
  "an operation that loops without delay stops the campaign (%#)",
  (request) => {
    function* run() {
      for (;;) yield* request();
    }
    expect(() => runOne({}, { run })).toThrow(StallError);
  },
);

test("a stall is a failing case if a bug is injected", () => {
  const spin = {
    receive: (_s, _f, _m, out) => out.setTimer(0, 0),
    timeout: (_s, _t, out) => out.setTimer(0, 0),
  };
  expect(() => runOne(spin)).toThrow(StallError);
  expect(runOne(spin, { mutation: "bug" }).counts).toEqual({ exception: 1 });
});

test("an exception is a failing case that names the process and line, and is grouped by the line", () => {
  const receive = (state) => state.missing.field;
  const [first, second] = ["left", "right"].map((role) => runOne({ receive }, { role }).failures[0]);
  expect(first.message).toMatch(/mistakes\.test\.ts:\d+.*left-1/);
  expect(kindOf(first)).toBe(kindOf(second));
});
