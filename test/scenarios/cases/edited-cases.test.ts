/** The errors and warnings for mistakes in hand-written cases. */

import fc from "fast-check";
import { expect, test } from "vitest";
import { WORKFLOW_OPERATIONS } from "../../../models/libraries/workflows/fuzz-operations.ts";
import { occurrenceWarnings, planWarnings } from "../../../scenarios/cases/plan-warnings.ts";
import { runWithTimeline } from "../../../scenarios/cases/timeline.ts";
import { openCase } from "../../../scenarios/systems/open-case.ts";
import { streamFor } from "../../../sim/random/streams.ts";

const open = (fields) => openCase(JSON.stringify({ format: "bokisim-case-2", case: fields }), "case.yaml");

function replay(fields) {
  const { system, case: subject } = open({ healNanos: 1e7, ...fields });
  const run = runWithTimeline(system, subject);
  return {
    ...run,
    warnings: [...planWarnings(subject), ...occurrenceWarnings(system, subject, run.periods)],
  };
}

const queue = { system: "boki-queue", requests: [{ client: 1, atNanos: 0, operation: "push" }] };
const crashOf = (name) => ({ kind: "crash", of: { names: [name] } });

test("a recurring crash gets a warning exactly if its target never restarts", () => {
  const nanos = fc.integer({ min: 1, max: 15 }).map((millis) => millis * 1e6 + 1);
  fc.assert(
    fc.property(nanos, nanos, fc.boolean(), fc.nat(), (untilNanos, gap, isRandom, seed) => {
      const everyNanos = isRandom ? { kind: "exponential", mean: gap } : { kind: "constant", value: gap };
      const repeated = [
        { fromNanos: 0, untilNanos, everyNanos, lengthNanos: everyNanos, fault: crashOf("client-1") },
      ];
      const { warnings, simulation } = replay({ ...queue, seed, faults: { repeated } });
      expect(warnings).toHaveLength(Number(simulation.processes.at(-1).boots === 1));
    }),
    { seed: 1, numRuns: 50 },
  );
});

test("a crash of the perfect log gets a warning", () => {
  const { warnings } = replay({ ...queue, faults: { timed: [{ atNanos: 1e6, fault: crashOf("log-1") }] } });
  expect(warnings).toEqual([expect.stringContaining("assumes that it never fails")]);
});

test.each(["gateway", "engine-1", "launcher-1.f"])("a fault of Nightcore can name %s", (name) => {
  const { periods, verdict } = replay({
    system: "nightcore",
    functions: [{ name: "f", language: "go", steps: [] }],
    requests: [{ fn: "f", count: 1, connections: 1 }],
    faults: { timed: [{ atNanos: 0, fault: crashOf(name) }] },
  });
  expect(periods[0].struck).toEqual([name]);
  expect(verdict.failures).toEqual([]);
});

const withWorkflow = (method, input) =>
  open({
    system: "nightcore-boki",
    requests: [{ count: 1, connections: 1, operations: [{ op: "workflow", method, input }] }],
  });
const calling = (...steps) => ({ op: "call", steps });

test.each([
  ["Program.Run", { stpes: [] }, 'input: unknown field "stpes"; did you mean "steps"?'],
  ["Program.Run", { steps: [{ op: "read", table: "plain" }] }, "needs a key"],
  ["Program.Run", { steps: [calling(calling(calling()))] }, "only 2 deep"],
  ["Saga.Run", undefined, "input"],
  ["Bank.Move", { first: "a" }, "input.first"],
])("the input of %s cannot be %j", (method, input, message) => {
  expect(() => withWorkflow(method, input)).toThrow(message);
});

test("generated inputs are valid, and stay as they are", () => {
  const stream = streamFor(1, "inputs");
  for (const { method, input } of Array(5).fill(Object.values(WORKFLOW_OPERATIONS)).flat()) {
    const given = input?.((n) => stream.below(n));
    expect(JSON.stringify(withWorkflow(method, given).case.requests[0].operations[0].input)).toBe(
      JSON.stringify(given),
    );
  }
});

test("the gateway notices the crash of an engine whose handshake was duplicated", () => {
  const engine = { names: ["engine-1"] };
  const { verdict, simulation } = replay({
    system: "nightcore",
    functions: [{ name: "f", language: "go", steps: [] }],
    requests: [{ fn: "f", count: 1, connections: 1, atNanos: 5e8 }],
    faults: {
      timed: [
        { atNanos: 0, forNanos: 1e8, fault: crashOf("engine-1") },
        {
          atNanos: 5e7,
          forNanos: 1e8,
          fault: { kind: "link", of: engine, kinds: ["engineHello"], rule: { duplicateShare: 1 } },
        },
        { atNanos: 4e8, fault: crashOf("engine-1") },
      ],
    },
    healNanos: 1e9,
  });
  expect(simulation.recorder.counts().get("gateway.nodeLost")).toBe(2);
  expect(verdict.requests.ok).toBe(1);
});
