import { describe, expect, test } from "vitest";
import { bank } from "../../../histories/checkers/bank.ts";
import { counter } from "../../../histories/checkers/counter.ts";
import { longFork } from "../../../histories/checkers/long-fork.ts";
import { totalQueue } from "../../../histories/checkers/total-queue.ts";
import { checkedBy, eventsOf, type Line } from "./events.ts";

describe("counter:", () => {
  const resultOf = (lines: readonly Line[]) => checkedBy(counter, eventsOf(lines));

  test("a read must lie between the acknowledged and the attempted sum", () => {
    const adds: Line[] = [
      ["add", 2],
      ["add", 3, "info"],
      ["add", 10, "fail"],
    ];
    const verdictOf = (sum: number) => resultOf([...adds, ["read", null, "ok", sum]]).verdict;
    expect([1, 2, 5, 6, 15].map(verdictOf)).toEqual(["invalid", "valid", "valid", "invalid", "invalid"]);
    expect(resultOf([...adds, ["read", null, "ok", 6]]).found).toEqual({ errors: [[2, 6, 5]] });
  });

  test("a negative add with an unknown outcome lowers the lower bound", () => {
    const adds: Line[] = [
      ["add", 4],
      ["add", -3, "info"],
    ];
    const verdictOf = (sum: number) => resultOf([...adds, ["read", null, "ok", sum]]).verdict;
    expect([0, 1, 4, 5].map(verdictOf)).toEqual(["invalid", "valid", "valid", "invalid"]);
  });

  test("if there are final reads, only they are checked, and each must equal a possible sum", () => {
    const judgeLast = (sum: number) =>
      checkedBy(counter, [
        ...eventsOf([
          ["add", 1],
          ["add", 5, "info"],
          ["read", null, "ok", 99],
        ]),
        { process: 9, type: "invoke", f: "read", "final?": true },
        { process: 9, type: "ok", f: "read", value: sum, "final?": true },
      ]).verdict;
    expect([1, 3, 6].map(judgeLast)).toEqual(["valid", "invalid", "valid"]);
  });
});

describe("bank:", () => {
  const transfer: Line = ["transfer", { from: "a", to: "b", amount: 5 }];
  const resultOf = (balances: object, settings = {}) =>
    checkedBy(
      bank,
      eventsOf([["read", null, "ok", { a: 10, b: 10 }], transfer, ["read", null, "ok", balances]]),
      settings,
    );

  test.each([
    [{ a: 5, b: 15 }, []],
    [{ a: 5, b: 10 }, ["wrong-total"]],
    [{ a: 5, b: 15, c: 0 }, ["unexpected-key"]],
    [{ a: 20, b: null }, ["nil-balance"]],
    [{ a: -5, b: 25 }, ["negative-value"]],
  ])("a read of %j has %j", (balances, names) => {
    expect(Object.keys(resultOf(balances).found)).toEqual(names);
  });

  test("the accounts and the total come from the first read unless options specify them", () => {
    expect(resultOf({ a: 5, b: 15 }).notes![0]).toContain("20");
    expect(resultOf({ a: 5, b: 15 }, { totalAmount: 30 }).verdict).toBe("invalid");
    expect(resultOf({ a: -5, b: 25 }, { negativeBalances: true }).verdict).toBe("valid");
  });
});

describe("total-queue:", () => {
  test("distinguishes lost, duplicated, recovered and unexpected values", () => {
    const events = eventsOf([
      ["enqueue", 1],
      ["enqueue", 2],
      ["enqueue", 3, "info"],
      ["dequeue", null, "ok", 1],
      ["dequeue", null, "ok", 1],
      ["dequeue", null, "info"],
      ["dequeue", null, "ok", null],
      ["drain", null, "ok", [3, 4]],
    ]);
    const { verdict, found, notes } = checkedBy(totalQueue, events);
    expect(verdict).toBe("invalid");
    expect(found).toEqual({ lost: [2], unexpected: [4], duplicated: [1], recovered: [3] });
    expect(notes).toEqual([expect.stringContaining("may have taken a value that is reported as lost")]);
  });

  test("a crashed drain makes the verdict unknown", () => {
    expect(
      checkedBy(
        totalQueue,
        eventsOf([
          ["enqueue", 1],
          ["drain", null, "info"],
        ]),
      ).verdict,
    ).toBe("unknown");
  });
});

describe("long-fork:", () => {
  const write = (key: number): Line => ["write", [["w", key, 1]]];
  const read = (...seen: (number | null)[]): Line => {
    const steps = seen.map((value, key) => ["r", key, value]);
    return ["read", steps.map(([kind, key]) => [kind, key, null]), "ok", steps];
  };
  const resultOf = (...lines: Line[]) => checkedBy(longFork, eventsOf([write(0), write(1), ...lines]));

  test("two reads that each miss a write that the other saw are a fork, in any order", () => {
    expect(resultOf(read(1, null), read(null, 1), read(1, 1), read(null, null)).verdict).toBe("invalid");
    expect(resultOf(read(1, null), read(1, 1), read(null, null)).verdict).toBe("valid");
  });

  test("a key that is written twice makes the verdict unknown", () => {
    expect(resultOf(write(0), read(1, null)).verdict).toBe("unknown");
  });
});

test("each key is checked separately", () => {
  const lines = eventsOf([
    ["add", 1],
    ["read", null, "ok", 1],
    ["add", 2],
    ["read", null, "ok", 3],
  ]);
  const events = lines.map((event, place) => ({ ...event, key: place < 4 ? "a" : "b" }));
  expect(checkedBy(counter, events)).toMatchObject({ verdict: "invalid", found: { errors: [[2, 3, 2]] } });
});
