import { describe, expect, test } from "vitest";
import { bank } from "../../../histories/checkers/bank.ts";
import { counter } from "../../../histories/checkers/counter.ts";
import { longFork } from "../../../histories/checkers/long-fork.ts";
import { totalQueue } from "../../../histories/checkers/total-queue.ts";
import { eventsOf, judged, type Line } from "./events.ts";

describe("counter:", () => {
  const judge = (lines: readonly Line[]) => judged(counter, eventsOf(lines));

  test("a read is at least what was certainly added, and at most what may have been", () => {
    const adds: Line[] = [
      ["add", 2],
      ["add", 3, "info"],
      ["add", 10, "fail"],
    ];
    const verdictOf = (sum: number) => judge([...adds, ["read", null, "ok", sum]]).verdict;
    expect([1, 2, 5, 6, 15].map(verdictOf)).toEqual(["invalid", "valid", "valid", "invalid", "invalid"]);
    expect(judge([...adds, ["read", null, "ok", 6]]).found).toEqual({ errors: [[2, 6, 5]] });
  });

  test("an uncertain add of less than nothing lowers the least", () => {
    const adds: Line[] = [
      ["add", 4],
      ["add", -3, "info"],
    ];
    const verdictOf = (sum: number) => judge([...adds, ["read", null, "ok", sum]]).verdict;
    expect([0, 1, 4, 5].map(verdictOf)).toEqual(["invalid", "valid", "valid", "invalid"]);
  });

  test("where some reads are final, only they count, and not every sum in between is possible", () => {
    const judgeLast = (sum: number) =>
      judged(counter, [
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
  const judge = (balances: object, settings = {}) =>
    judged(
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
    expect(Object.keys(judge(balances).found)).toEqual(names);
  });

  test("accounts and total are those of the first read, unless the user says more", () => {
    expect(judge({ a: 5, b: 15 }).notes![0]).toContain("20");
    expect(judge({ a: 5, b: 15 }, { totalAmount: 30 }).verdict).toBe("invalid");
    expect(judge({ a: -5, b: 25 }, { negativeBalances: true }).verdict).toBe("valid");
  });
});

describe("total-queue:", () => {
  test("tells what was lost from what came out twice, unasked or unexpected", () => {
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
    const { verdict, found, notes } = judged(totalQueue, events);
    expect(verdict).toBe("invalid");
    expect(found).toEqual({ lost: [2], unexpected: [4], duplicated: [1], recovered: [3] });
    expect(notes).toEqual([expect.stringContaining("may have taken a value that is reported as lost")]);
  });

  test("a drain that crashed leaves it open", () => {
    expect(
      judged(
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
  const judge = (...lines: Line[]) => judged(longFork, eventsOf([write(0), write(1), ...lines]));

  test("two reads that each lack what the other saw are a fork, in whatever order they come", () => {
    expect(judge(read(1, null), read(null, 1), read(1, 1), read(null, null)).verdict).toBe("invalid");
    expect(judge(read(1, null), read(1, 1), read(null, null)).verdict).toBe("valid");
  });

  test("keys that are written twice tell nothing", () => {
    expect(judge(write(0), read(1, null)).verdict).toBe("unknown");
  });
});

test("objects with keys are judged each by itself", () => {
  const lines = eventsOf([
    ["add", 1],
    ["read", null, "ok", 1],
    ["add", 2],
    ["read", null, "ok", 3],
  ]);
  const events = lines.map((event, place) => ({ ...event, key: place < 4 ? "a" : "b" }));
  expect(judged(counter, events)).toMatchObject({ verdict: "invalid", found: { errors: [[2, 3, 2]] } });
});
