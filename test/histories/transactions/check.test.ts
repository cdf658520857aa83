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

/** Builds concurrent transactions, each run by a separate process. */
const together = (...all: readonly (readonly Step[])[]): Transaction[] =>
  all.map((operations, process) => ({ process, outcome: "ok", invoked: 0, returned: 1, operations }));

/** Builds sequential transactions, each run by a separate process. */
const inTurn = (...all: readonly (readonly Step[])[]): Transaction[] =>
  together(...all).map((each, at) => ({ ...each, invoked: 2 * at, returned: 2 * at + 1 }));

const ended = (outcome: "failed" | "unknown", transaction: Transaction): Transaction => ({
  ...transaction,
  outcome,
});

const namesIn = (transactions: readonly Transaction[], options?: TransactionOptions): string[] =>
  checkTransactions(transactions, options).anomalies.map(({ name }) => name);

describe("each anomaly is reported under its name:", () => {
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
  test("may have one unwritten initial value, but not two", () => {
    const both = together([r("x", 0), w("x", 1)], [r("x", 0), w("x", 2)]);
    expect(namesIn(both)).toEqual(["lost-update", "G2-item"]);
    expect(namesIn(together([r("x", 0)], [w("x", 1)]))).toEqual([]);
    expect(namesIn(together([r("x", 0)], [r("x", null)], [w("x", 1)]))).toEqual(["garbage-read"]);
  });

  test("two transactions that read the same version and then write it are a lost update", () => {
    const transactions = together([w("x", 1)], [r("x", 1), w("x", 2)], [r("x", 1), w("x", 3)]);
    expect(namesIn(transactions)).toEqual(["lost-update", "G2-item"]);
  });

  test("an assumed version order turns a real-time anomaly into one that serializability forbids", () => {
    const [first, ...rest] = together([w("x", 1)], [w("x", 2), w("y", 1)], [r("x", 1), r("y", 1)]);
    const transactions = [first!, ...rest.map((each) => ({ ...each, invoked: 2, returned: 3 }))];
    expect(namesIn(transactions)).toEqual(["no-snapshot-order-realtime"]);
    expect(namesIn(transactions, { versionOrders: ["linearizable-keys"] })).toEqual(["G-single-item"]);
  });

  test("a cyclic version order is reported, and no dependencies are inferred from it", () => {
    const transactions = inTurn([w("x", 1)], [w("x", 2)], [r("x", 1)]);
    expect(namesIn(transactions, { versionOrders: ["linearizable-keys"] })).toEqual(["cyclic-versions"]);
  });
});

test("the reference names every anomaly and every level that one violates", () => {
  const page = readFileSync("docs/reference/history-formats.md", "utf8");
  for (const name of Object.keys(MEANINGS)) expect(page).toContain(`| ${name} |`);
  for (const name of SEVERITY) for (const model of levelsWith([name]).not) expect(page).toContain(model);
});

test("the verdict depends on the expected isolation level", () => {
  const skew = together([r("x", []), append("y", 1)], [r("y", []), append("x", 1)]);
  expect(checkTransactions(skew).verdict).toBe("invalid");
  expect(checkTransactions(skew, { consistencyModels: ["snapshot-isolation"] }).verdict).toBe("valid");
});

const verdictAt = (model: string, transactions: readonly Transaction[]) =>
  checkTransactions(transactions, { consistencyModels: [model] }).verdict;

describe("the violated level, and the level below it:", () => {
  const setUp = [w("x", 1), w("y", 1)];
  const [read, timedOut] = inTurn([r("x", [1])], [append("x", 1)]).map((each) => ({ ...each, process: "a" }));
  test.each<[string, string, string, readonly Transaction[]]>([
    [
      "non-repeatable read",
      "repeatable-read",
      "read-committed",
      together([w("x", 1)], [w("x", 2)], [r("x", 1), r("x", 2)]),
    ],
    [
      "G1c through a second read",
      "read-committed",
      "read-uncommitted",
      together([r("x", null), r("x", 1), w("y", 1)], [r("y", 1), w("x", 1)]),
    ],
    [
      "concurrent appends that no read shows",
      "snapshot-isolation",
      "prefix",
      together([r("y", []), append("x", 1)], [r("x", []), append("x", 2), append("y", 1)]),
    ],
    [
      "concurrent blind writes",
      "snapshot-isolation",
      "prefix",
      together([r("x", null), w("y", 1), w("z", 1)], [r("y", null), w("x", 1), w("z", 2)]),
    ],
    [
      "an unknown outcome in a session",
      "strong-session-serializable",
      "serializable",
      [read!, ended("unknown", timedOut!)],
    ],
    [
      "a stale read of a read-modify-write",
      "strict-serializable",
      "serializable",
      inTurn([w("x", 1)], [r("x", 1), w("x", 2)], [r("x", 1)]),
    ],
    [
      "a stale read of a blind write",
      "strict-serializable",
      "serializable",
      inTurn([w("x", 1)], [w("x", 2)], [r("x", 1)]),
    ],
    [
      "read skew on registers",
      "monotonic-atomic-view",
      "read-committed",
      together(setUp, [w("x", 2), w("y", 2), w("z", 2)], [r("z", 2), r("x", 1), r("y", 2)]),
    ],
    ["a fractured read", "read-atomic", "monotonic-atomic-view", together(setUp, [r("x", null), r("y", 1)])],
    [
      "an effect without its cause",
      "causal-cerone",
      "read-atomic",
      together([w("x", 1)], [r("x", 1), w("y", 1)], [r("y", 1), r("x", null)]),
    ],
    [
      "a long fork",
      "prefix",
      "causal-cerone",
      together([w("x", 1)], [w("y", 1)], [r("x", 1), r("y", null)], [r("x", null), r("y", 1)]),
    ],
    [
      "write skew",
      "update-serializable",
      "snapshot-isolation",
      together([r("x", null), w("y", 1)], [r("y", null), w("x", 1)]),
    ],
    [
      "write skew",
      "view-serializable",
      "snapshot-isolation",
      together([r("x", null), w("y", 1)], [r("y", null), w("x", 1)]),
    ],
    [
      "a list without a transaction's first append",
      "read-committed",
      "read-uncommitted",
      together([append("x", 1), append("x", 2)], [r("x", [2])]),
    ],
  ])("%s violates %s and satisfies %s", (_, violated, satisfied, transactions) => {
    expect([verdictAt(violated, transactions), verdictAt(satisfied, transactions)]).toEqual([
      "invalid",
      "valid",
    ]);
  });
});

test("a stale read in a long history of registers is shown by its three transactions", () => {
  const between = Array.from({ length: 3_000 }, (_, at) => [at % 2 === 0 ? w("y", at) : r("y", at - 1)]);
  const transactions = inTurn([w("x", 1)], ...between.slice(0, 1_000), [w("x", 2)], ...between.slice(1_000), [
    r("x", 1),
  ]);
  const [anomaly] = checkTransactions(transactions).anomalies;
  expect(anomaly!.cases[0]!.transactions.map(({ operations }) => operations)).toEqual([
    [w("x", 1)],
    [w("x", 2)],
    [r("x", 1)],
  ]);
});

describe("a repeated value", () => {
  const repeated = [[append("x", 1)], [append("x", 1)], [r("x", [1, 1])]];

  test("is no anomaly, and proves no level", () => {
    expect(checkTransactions(together(...repeated))).toMatchObject({
      verdict: "unknown",
      anomalies: [],
      proven: [],
    });
    expect(checkTransactions(inTurn([w("x", 1)], [w("x", null)], [r("x", null)])).verdict).toBe("unknown");
  });

  test("hides neither anomalies on other keys nor a transaction that misses its own write", () => {
    const skew = [
      [r("y", []), append("z", 1)],
      [r("z", []), append("y", 1)],
    ];
    expect(namesIn(together(...repeated, ...skew))).toEqual(["G2-item"]);
    expect(namesIn(together(...repeated, [append("x", 2), r("x", [1])]))).toEqual(["internal"]);
  });

  test("is unambiguous if the other attempt aborted", () => {
    const [aborted, ...rest] = inTurn([append("x", 1)], [append("x", 1)], [r("x", [1])]);
    expect(checkTransactions([ended("failed", aborted!), ...rest]).verdict).toBe("valid");
  });
});

test("writing a value to a key twice makes the verdict unknown", () => {
  const { verdict, notes } = checkTransactions(together([append("x", 1)], [append("x", 1)]));
  expect(verdict).toBe("unknown");
  expect(notes[0]).toMatch("1 was written to x more than once");
});

test("a cycle omits the transactions that a process ran in between", () => {
  const between = Array.from({ length: 50 }, (_, key) => [append(`k${key}`, 1)]);
  const transactions = inTurn([append("x", 1)], ...between, [r("x", [])]).map((each) => ({
    ...each,
    process: 1,
  }));
  const stale = checkTransactions(transactions).anomalies.find(
    ({ name }) => name === "G-single-item-process",
  );
  expect(stale!.cases[0]!.proof).toEqual([
    "T1 is before T2: process 1 ran T2 after T1.",
    "T2 is before T1: T2 read x as empty, without the 1 that T1 appended.",
  ]);
});
