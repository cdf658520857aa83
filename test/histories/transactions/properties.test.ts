import fc from "fast-check";
import { describe, expect, test } from "vitest";
import { checkTransactions, type Transaction } from "../../../api/histories.ts";
import { type Level, plans, run, withOldReads } from "./databases.ts";
import { isSerializable } from "./oracle.ts";

const MANY = { numRuns: 400, seed: 20_267 };

const isInvalid = (transactions: readonly Transaction[], model: string): boolean =>
  checkTransactions(transactions, { consistencyModels: [model] }).verdict === "invalid";

describe.each(["append", "w"] as const)("what a database did with %s", (write) => {
  test.each<Level>(["strict-serializable", "strong-snapshot-isolation", "read-committed"])(
    "is not accused of less than %s, which it keeps",
    (level) => {
      fc.assert(
        fc.property(plans(write, 12), (plan) => {
          expect(isInvalid(run(plan, level), level)).toBe(false);
        }),
        MANY,
      );
    },
  );

  test("is accused of what a level below allows", () => {
    const names = new Set<string>();
    fc.assert(
      fc.property(plans(write, 12), (plan) => {
        const { anomalies } = checkTransactions(run(plan, "strong-snapshot-isolation"));
        for (const { name } of anomalies) names.add(name);
      }),
      MANY,
    );
    expect([...names]).toContain("G2-item");
  });
});

test("the verdict on lists is that of trying all orders", () => {
  const found = { valid: 0, invalid: 0 };
  const cuts = fc.array(fc.integer({ min: 0, max: 2 }), { minLength: 1, maxLength: 8 });
  fc.assert(
    fc.property(plans("append", 5), cuts, (plan, old) => {
      const transactions = withOldReads(run(plan, "strict-serializable"), old);
      for (const model of ["serializable", "strict-serializable"]) {
        const expected = !isSerializable(transactions, model === "strict-serializable");
        found[expected ? "invalid" : "valid"]++;
        expect(isInvalid(transactions, model)).toBe(expected);
      }
    }),
    MANY,
  );
  // Both kinds are among them, or the property says little.
  expect(Math.min(found.valid, found.invalid)).toBeGreaterThan(100);
});

test("what is assumed of the versions of registers accuses no database that keeps it", () => {
  fc.assert(
    fc.property(plans("w", 10), (plan) => {
      for (const order of ["wfr-keys", "sequential-keys", "linearizable-keys"] as const) {
        const { verdict } = checkTransactions(run(plan, "strict-serializable"), { versionOrders: [order] });
        expect(verdict).not.toBe("invalid");
      }
    }),
    { ...MANY, numRuns: 300 },
  );
});

test("registers are accused only where no order is possible", () => {
  let accused = 0;
  fc.assert(
    fc.property(plans("w", 5), (plan) => {
      const transactions = run(plan, "read-committed");
      if (!isInvalid(transactions, "serializable")) return;
      accused++;
      expect(isSerializable(transactions, false)).toBe(false);
    }),
    MANY,
  );
  expect(accused).toBeGreaterThan(10);
});
