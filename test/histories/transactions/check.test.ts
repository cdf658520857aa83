import { readFileSync } from "node:fs";
import { describe, expect, test } from "vitest";
import {
  checkTransactions,
  type MicroOperation,
  type Transaction,
  type TransactionOptions,
} from "../../../api/histories.ts";
import { MEANINGS } from "../../../histories/transactions/anomalies.ts";
import { levelsWith, SEVERITY } from "../../../histories/transactions/consistency-models.ts";

type Step = MicroOperation;
const r = (key: string, value: unknown): Step => ["r", key, value];
const w = (key: string, value: unknown): Step => ["w", key, value];
const append = (key: string, value: unknown): Step => ["append", key, value];

/** Transactions that all overlap, each of a process of its own. */
const together = (...all: readonly (readonly Step[])[]): Transaction[] =>
  all.map((operations, process) => ({ process, outcome: "ok", invoked: 0, returned: 1, operations }));

/** One after the other, each of a process of its own. */
const inTurn = (...all: readonly (readonly Step[])[]): Transaction[] =>
  together(...all).map((each, at) => ({ ...each, invoked: 2 * at, returned: 2 * at + 1 }));

const ended = (outcome: "failed" | "unknown", transaction: Transaction): Transaction => ({
  ...transaction,
  outcome,
});

const namesIn = (transactions: readonly Transaction[], options?: TransactionOptions): string[] =>
  checkTransactions(transactions, options).anomalies.map(({ name }) => name);

describe("each anomaly has its name:", () => {
  const [failed, ...others] = together([append("x", 1)], [append("x", 2)], [r("x", [1, 2])]);
  const lists: Readonly<Record<string, readonly Transaction[]>> = {
    G0: together(
      [append("x", 1), append("y", 1)],
      [append("x", 2), append("y", 2)],
      [r("x", [1, 2])],
      [r("y", [2, 1])],
    ),
    "duplicate-elements": together([append("x", 1)], [r("x", [1, 1])]),
    G1a: [ended("failed", together([append("x", 1)])[0]!), ...together([], [r("x", [1])])],
    G1b: together([append("x", 1), append("x", 2)], [r("x", [1])], [r("x", [1, 2])]),
    G1c: together([append("x", 1), r("y", [1])], [append("y", 1), r("x", [1])]),
    "dirty-update": [ended("failed", failed!), ...others],
    "garbage-read": together([append("x", 1)], [r("x", [7])]),
    "incompatible-order": together([append("x", 1)], [append("x", 2)], [r("x", [1, 2])], [r("x", [2, 1])]),
    "future-read": together([r("x", [1]), append("x", 1)]),
    internal: together([r("x", []), append("x", 1), r("x", [])]),
    "lost-update": together([r("x", []), append("x", 1)], [r("x", []), append("x", 2)]),
    "G-single-item": together([append("x", 1), append("y", 1)], [r("x", [1]), r("y", [])]),
    "G-nonadjacent-item": together(
      [append("x", 1)],
      [append("y", 1)],
      [r("x", [1]), r("y", [])],
      [r("x", []), r("y", [1])],
    ),
    "G2-item": together([r("x", []), append("y", 1)], [r("y", []), append("x", 1)]),
    "G-single-item-realtime": inTurn([append("x", 1)], [r("x", [])]),
    "G-single-item-process": inTurn([append("x", 1)], [r("x", [])]).map((each) => ({
      ...each,
      process: "a",
    })),
  };
  test.each(Object.entries(lists))("%s", (name, transactions) => {
    expect(namesIn(transactions)).toContain(name);
  });
});

describe("registers", () => {
  test("may begin with a value that nobody wrote, but not with two", () => {
    const both = together([r("x", 0), w("x", 1)], [r("x", 0), w("x", 2)]);
    expect(namesIn(both)).toEqual(["lost-update", "G2-item"]);
    expect(namesIn(together([r("x", 0)], [w("x", 1)]))).toEqual([]);
    expect(namesIn(together([r("x", 0)], [r("x", null)], [w("x", 1)]))).toEqual(["garbage-read"]);
  });

  test("two transactions that read the same version and wrote lose an update", () => {
    const transactions = together([w("x", 1)], [r("x", 1), w("x", 2)], [r("x", 1), w("x", 3)]);
    expect(namesIn(transactions)).toEqual(["lost-update"]);
    expect(namesIn(transactions, { versionOrders: ["wfr-keys"] })).toEqual(["lost-update", "G2-item"]);
  });

  test("the order of versions is known only as far as somebody vouches for it", () => {
    const [first, ...rest] = together([w("x", 1)], [w("x", 2), w("y", 1)], [r("x", 1), r("y", 1)]);
    const transactions = [first!, ...rest.map((each) => ({ ...each, invoked: 2, returned: 3 }))];
    expect(namesIn(transactions)).toEqual([]);
    expect(namesIn(transactions, { versionOrders: ["linearizable-keys"] })).toEqual(["G-single-item"]);
  });

  test("versions that would each come before the other are told, and nothing is concluded from them", () => {
    const transactions = inTurn([w("x", 1)], [w("x", 2)], [r("x", 1)]);
    expect(namesIn(transactions, { versionOrders: ["linearizable-keys"] })).toEqual(["cyclic-versions"]);
  });
});

test("the page names every anomaly and every level that one breaks", () => {
  const page = readFileSync("docs/reference/history-transactions.md", "utf8");
  for (const name of Object.keys(MEANINGS)) expect(page).toContain(`| ${name} |`);
  for (const name of SEVERITY) for (const model of levelsWith([name]).not) expect(page).toContain(model);
});

test("the verdict is that for what the system promises", () => {
  const skew = together([r("x", []), append("y", 1)], [r("y", []), append("x", 1)]);
  expect(checkTransactions(skew).verdict).toBe("invalid");
  expect(checkTransactions(skew, { consistencyModels: ["snapshot-isolation"] }).verdict).toBe("valid");
});

test("a value that a key is given twice leaves it undecided", () => {
  const { verdict, notes } = checkTransactions(together([append("x", 1)], [append("x", 1)]));
  expect(verdict).toBe("unknown");
  expect(notes[0]).toMatch("1 was written to x more than once");
});

test("a cycle is told in few steps, however much a process did in between", () => {
  const between = Array.from({ length: 50 }, (_, key) => [append(`k${key}`, 1)]);
  const transactions = inTurn([append("x", 1)], ...between, [r("x", [])]).map((each) => ({
    ...each,
    process: 1,
  }));
  const stale = checkTransactions(transactions).anomalies.find(
    ({ name }) => name === "G-single-item-process",
  );
  expect(stale!.cases[0]!.proof).toEqual([
    "T1 is before T2: process 1 did T2 after T1.",
    "T2 is before T1: T2 read x as empty, without the 1 that T1 appended.",
  ]);
});
