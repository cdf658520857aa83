import { expect, test } from "vitest";
import { COMBINED, LOG, load, majority, run, use } from "./designs.ts";

const violated = (...args) => [...new Set(run(...args).violations.map(({ invariant }) => invariant))].sort();
const APPENDS = ["workload.0.mix={append: 100%}"];
const LATE = [...APPENDS, "faults=[{ at: 0s, partition: { of: engine-1, from: storage-3 } }]"];

const operationOf = ({ operations }, name) => operations.find(({ operation }) => operation === name);
const medianOf = (result, name) => operationOf(result, name).p50Nanos;

test.each(["reportDelay", "cutDelay"])("%s adds its time to a lone append", (decision) => {
  const lone = [...APPENDS, "workload.0.arrival={ paced: { clients: 1, interval: 5ms } }"];
  const median = (nanos) =>
    medianOf(run({ reportDelay: () => 0, cutDelay: () => 0, [decision]: () => nanos }, LOG, lone), "append");
  expect(Math.abs(median(2e6) - median(0) - 2e6)).toBeLessThan(1e5);
});

test("a steady stream of records does not postpone a batch", () => {
  expect(medianOf(run({ reportDelay: () => 10e6, cutDelay: () => 0 }), "append")).toBeLessThan(11e6);
});

test.each([
  ["storage", "readPrev", (id) => ({ readReplica: ({ replicas }) => replicas.indexOf(id) })],
  ["engine", "call users", (id) => ({ pickNode: ({ nodes }) => nodes.indexOf(id) })],
])("a design can choose or avoid a slow %s", (role, operation, choosing) => {
  const slow = [`faults=[{ at: 0s, delay: { of: ${role}-2, by: 4ms } }]`];
  const isSlow = (id) => medianOf(run(choosing(id), LOG, slow), operation) > 4e6;
  expect([1, 2, 3].map(isSlow)).toEqual([false, true, false]);
});

test("only the waived invariants go unreported", () => {
  expect(violated({ orderedCount: majority }, LOG, LATE)).toEqual(["A3", "D1"]);
  expect(violated({ orderedCount: majority, waives: ["A3", "D1.some"] }, LOG, LATE)).toEqual(["D1"]);
  expect(violated({ orderedCount: majority, waives: ["A3", "D1.every"] }, LOG, LATE)).toEqual([]);
});

test("a record that no replica has violates D1 unless that part is waived", () => {
  const lost = [...APPENDS, "faults=[{ at: 50ms, crash: all storages }]"];
  expect(violated({ waives: ["D1.every"] }, LOG, lost)).toEqual(["D1"]);
  expect(violated({ waives: ["D1.some"] }, LOG, lost)).toEqual([]);
});

test("a waiver takes the name that the system uses", () => {
  const design = { concurrencyLimit: () => 1, orderedCount: majority };
  const late = ["faults=[{ at: 0s, partition: { of: engine-1, from: storage-3 } }]"];
  expect(violated(design, COMBINED, late)).toEqual(["I13", "log A3", "log D1"]);
  expect(violated({ ...design, waives: ["A3", "I13"] }, COMBINED, late)).toEqual(["log D1"]);
  expect(load(COMBINED).designCaveats).toEqual([expect.stringContaining("checked: log A3, I13.")]);
  expect(load(LOG).designCaveats).toEqual([
    expect.stringContaining("checked: A3."),
    expect.stringContaining("does not use: concurrencyLimit."),
  ]);
});

test("the fast and the checked mode agree", () => {
  const design = { orderedCount: majority, cutDelay: () => 0, reportDelay: ({ choose }) => choose(1e5) };
  expect(run(design, LOG, [], "checked").digest).toBe(run(design).digest);
});

test("an exception has the line that threw it", () => {
  const pickNode = () => JSON.parse("{");
  expect(() => run({ pickNode })).toThrow(
    expect.objectContaining({
      message: expect.stringMatching(
        /^Error in user code: pickNode of the design "mine" threw .* SyntaxError/,
      ),
      stack: expect.stringMatching(/^.*\n.*decisions\.test\.ts/),
    }),
  );
});

let calls = 0;
test.each([
  [{ orderedCount: () => 1e6 }, /returned 1000000 for { replicaCounts: \[/],
  [{ orderedCount: () => 0.5 }, /must return an integer/],
  [{ cutDelay: () => "1ms" }, /returned "1ms" .* a time in nanoseconds/],
  [{ reportDelay: () => -1 }, /returned -1/],
  [{ readReplica: () => 3 }, /an index into replicas, from 0 to 2/],
  [{ pickNode: () => Number.NaN }, /returned NaN/],
  [{ pickNode: async () => 0 }, /returned .*Promise/],
  [{ pickNode: ({ choose }) => choose(0) }, /choose must be a positive integer/],
  [{ pickNode: () => calls++ % 3 }, /returned 0 and then 1/],
  [{ pickNodes: () => 0 }, /unknown field "pickNodes"; did you mean .?pickNode/],
  [{ cutDelay: 0 }, /needs a function/],
  [{ waives: "A3" }, /needs a list/],
  [{ waives: ["A9"] }, /not an invariant/],
  [{ name: "none" }, /name must/],
  [{ concurrencyLimit: () => 1 }, /boki has only these decisions/],
])("mistake %# is explained", (design, message) => {
  expect(() => run(design)).toThrow(message);
});

test("a design must be loaded, and `none` selects the built-in rules", () => {
  use({});
  expect(() => load(LOG, ["design=mien"])).toThrow(/no design "mien" is loaded .*--load.*mine/);
  expect(load(LOG, ["design=none"])).not.toHaveProperty("design");
});
