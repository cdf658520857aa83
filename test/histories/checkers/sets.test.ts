import fc from "fast-check";
import { describe, expect, test } from "vitest";
import { set } from "../../../histories/checkers/set.ts";
import { setFull } from "../../../histories/checkers/set-full.ts";
import type { Operation } from "../../../histories/history.ts";
import { checkedBy, eventsOf } from "./events.ts";

describe("set checks the last read:", () => {
  test("a missing element is lost, and an element that was never added is unexpected", () => {
    const events = eventsOf([
      ["add", 1],
      ["add", 2],
      ["read", null, "ok", [1, 2]],
      ["read", null, "ok", [1, 9]],
    ]);
    expect(checkedBy(set, events)).toMatchObject({
      verdict: "invalid",
      found: { lost: [2], unexpected: [9] },
    });
  });

  test("elements of unsuccessful adds may be present or absent", () => {
    const events = eventsOf([
      ["add", "a", "info"],
      ["add", "b", "fail"],
      ["add", "c", "info"],
      ["read", null, "ok", ["a", "b"]],
    ]);
    expect(checkedBy(set, events)).toMatchObject({ verdict: "valid", found: { recovered: ["a", "b"] } });
  });

  test("without a read the verdict is unknown", () => {
    expect(checkedBy(set, eventsOf([["add", 1]])).verdict).toBe("unknown");
  });
});

describe("set-full checks all reads:", () => {
  test("an element that was read but is missing from the last read is lost, whatever the outcome of its add", () => {
    const events = eventsOf([
      ["add", 1, "info"],
      ["read", null, "ok", [1]],
      ["read", null, "ok", []],
    ]);
    expect(checkedBy(setFull, events)).toMatchObject({ verdict: "invalid", found: { lost: [1] } });
  });

  test("an element that is temporarily missing is stale, which is an error only with the linearizable option", () => {
    const events = eventsOf([
      ["broadcast", 1],
      ["read", null, "ok", []],
      ["read", null, "ok", [1, 1]],
    ]);
    expect(checkedBy(setFull, events)).toMatchObject({
      verdict: "valid",
      found: { stale: [1], duplicated: [1] },
    });
    expect(checkedBy(setFull, events, { linearizable: true }).verdict).toBe("invalid");
  });

  test("reads invoked before an add, and elements that were never added, are ignored", () => {
    const events = [
      { process: 0, type: "invoke", f: "read" },
      { process: 1, type: "invoke", f: "add", value: 1 },
      { process: 1, type: "ok", f: "add", value: 1 },
      { process: 0, type: "ok", f: "read", value: [5] },
    ];
    expect(checkedBy(setFull, events)).toMatchObject({ verdict: "unknown", found: {} });
  });

  const moment = fc.integer({ min: 0, max: 12 });
  const element = fc.integer({ min: 0, max: 2 });
  const history = fc
    .tuple(
      fc.array(fc.tuple(moment, moment, fc.constantFrom("ok", "ok", "unknown")), {
        minLength: 1,
        maxLength: 3,
      }),
      fc.array(fc.tuple(moment, moment, fc.uniqueArray(element)), { maxLength: 6, size: "max" }),
    )
    .map(([adds, reads]) => {
      const all = [
        ...adds.map(([a, b, outcome], input) => ({ name: "add", input, output: undefined, outcome, a, b })),
        ...reads.map(([a, b, output]) => ({ name: "read", input: null, output, outcome: "ok", a, b })),
      ];
      return all
        .map(({ a, b, ...rest }) => ({
          process: 0,
          key: undefined,
          ...rest,
          index: 0,
          invoked: Math.min(a, b),
          returned: rest.outcome === "ok" ? Math.max(a, b) : Number.POSITIVE_INFINITY,
        }))
        .sort((a, b) => a.invoked - b.invoked)
        .map((operation, index) => ({ ...operation, index }) as Operation);
    });

  test("the lost elements agree with a definition that examines every read", () => {
    let lost = 0;
    fc.assert(
      fc.property(history, (operations) => {
        const { anomalies } = setFull.check({ operations, clock: "nanos" }, {});
        const found = anomalies.filter(({ name }) => name === "lost").flatMap(({ cases }) => cases);
        const expected = operations.filter((add) => add.name === "add" && isLost(add, operations));
        lost += expected.length;
        expect(found.map(({ value }) => value).sort()).toEqual(expected.map(({ input }) => input).sort());
      }),
      { numRuns: 1_000, seed: 3 },
    );
    expect(lost).toBeGreaterThan(100);
  });
});

function isLost(add: Operation, operations: readonly Operation[]): boolean {
  const reads = operations.filter(({ name, returned }) => name === "read" && returned >= add.invoked);
  const has = ({ output }: Operation): boolean => (output as unknown[]).includes(add.input);
  const known = Math.min(add.returned, ...reads.filter(has).map(({ returned }) => returned));
  const last = (some: readonly Operation[]): number => Math.max(-1, ...some.map(({ invoked }) => invoked));
  const absent = last(reads.filter((read) => !has(read)));
  return absent > last(reads.filter(has)) && absent > known;
}
