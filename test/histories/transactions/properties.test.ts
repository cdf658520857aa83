import fc from "fast-check";
import { describe, expect, test } from "vitest";
import { checkTransactions, type Transaction } from "../../../api/histories.ts";
import { type Level, plans, run } from "./databases.ts";

const MANY = { numRuns: 400, seed: 20_267 };

const isInvalid = (transactions: readonly Transaction[], model: string): boolean =>
  checkTransactions(transactions, { consistencyModels: [model] }).verdict === "invalid";

describe.each(["append", "w"] as const)("histories of a database with %s", (write) => {
  test.each<Level>(["strict-serializable", "strong-snapshot-isolation", "read-committed"])(
    "never violate %s, which the database guarantees",
    (level) => {
      fc.assert(
        fc.property(plans(write, 12), (plan) => {
          expect(isInvalid(run(plan, level), level)).toBe(false);
        }),
        MANY,
      );
    },
  );

  test("show the anomalies that a weaker level allows", () => {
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

test("an assumed version order causes no false positive for a database that guarantees it", () => {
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
