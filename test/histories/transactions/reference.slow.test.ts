/**
 * Compares the checker with the brute-force reference on small random histories, at every isolation level.
 */

import fc from "fast-check";
import { expect, test } from "vitest";
import { checkTransactions, type MicroOperation, type Transaction } from "../../../api/histories.ts";
import { CONSISTENCY_MODELS, implies } from "../../../histories/transactions/consistency-models.ts";
import { satisfiedLevels } from "./oracle.ts";

/** Set REFERENCE_RUNS for a longer comparison. */
const RUNS = Number(process.env.REFERENCE_RUNS ?? 1_000);

/** At these levels the checker may miss a violation, and then says that it found no anomaly. */
const INCOMPLETE = [
  "cursor-stability",
  "monotonic-view",
  "monotonic-snapshot-read",
  "consistent-view",
  "forward-consistent-view",
  "update-serializable",
  "update-atomic",
  "parallel-snapshot-isolation",
];

/** fast-check favours small and equal values, which would make most of these histories trivial. */
function randomHistory(write: "w" | "append", seed: number): Transaction[] {
  const draws = fc.sample(fc.noBias(fc.nat(9_999)), { seed, numRuns: 250 });
  const below = (limit: number): number => draws.pop()! % limit;
  const keys = ["x", "y", "z"].slice(0, 2 + below(2));
  /** Every value that each key has had, including aborted and intermediate ones. */
  const dirty = new Map(keys.map((key) => [key, [null] as unknown[]]));
  const states: Record<string, unknown>[] = [{}];
  const clocks = [0, 0, 0];
  const staleness = [4, 8, 1_000][below(3)]!;
  let value = 0;
  return Array.from({ length: 2 + below(4) }, (): Transaction => {
    const outcome = (["failed", "unknown", "unknown"] as const)[below(12)] ?? "ok";
    const snapshot = below(2) === 0 ? states.at(-1)! : states[below(states.length)]!;
    const own: Record<string, unknown> = {};
    const operations = Array.from({ length: 1 + below(4) }, (): MicroOperation => {
      const key = keys[below(keys.length)]!;
      if (below(2) === 0) {
        value++;
        const before = (own[key] ?? states.at(-1)![key] ?? []) as unknown[];
        own[key] = write === "w" ? value : [...before, value];
        dirty.get(key)!.push(own[key]);
        return [write, key, value];
      }
      // Replaced below by the last value of the key, which may be written later.
      if (below(20) === 0) return ["r", key, -1];
      const latest = dirty.get(key)!.at(-1);
      if (Array.isArray(latest) && below(30) === 0) {
        return ["r", key, below(2) === 0 ? latest.slice(1) : latest.toReversed()];
      }
      if (below(40) === 0) return ["r", key, dirty.get(key)![below(dirty.get(key)!.length)]];
      const state = below(staleness) === 0 ? states[below(states.length)]! : snapshot;
      return ["r", key, own[key] ?? state[key] ?? null];
    });
    if (outcome === "ok" || (outcome === "unknown" && below(3) > 0))
      states.push({ ...states.at(-1), ...own });
    const process = below(clocks.length);
    const invoked = clocks[process]! + 1 + below(3);
    clocks[process] = invoked + below(6);
    return { process, outcome, invoked, returned: clocks[process], operations };
  })
    .map((transaction) => ({
      ...transaction,
      operations: transaction.operations.map(
        ([kind, key, read]): MicroOperation => [
          kind,
          key,
          read === -1 ? dirty.get(key as string)!.at(-1) : read,
        ],
      ),
    }))
    .sort((a, b) => a.invoked - b.invoked);
}

test.each(["append", "w"] as const)(
  "verdicts on %s histories agree with the definitions",
  (write) => {
    const counts = new Map(CONSISTENCY_MODELS.map((model) => [model, { satisfied: 0, found: 0, missed: 0 }]));
    for (let seed = 0; seed < RUNS; seed++) {
      const transactions = randomHistory(write, seed);
      const satisfied = satisfiedLevels(transactions);
      for (const model of CONSISTENCY_MODELS) {
        const { verdict, proven, not, alsoNot, anomalies } = checkTransactions(transactions, {
          consistencyModels: [model],
        });
        // The definitions do not say which version order applies to reads that contradict each other.
        const isUndefined = anomalies.some(({ name }) => name === "incompatible-order");
        const defined = (level: string): boolean => !(isUndefined && level.endsWith("uncommitted"));
        const isProven = proven.some((each) => implies(each, model));
        const wrong = {
          accused: [...not, ...alsoNot].filter((level) => defined(level) && satisfied.has(level)),
          cleared: proven.filter((level) => !satisfied.has(level)),
          undecided:
            verdict === "invalid" || isProven || !defined(model) || INCOMPLETE.includes(model) ? [] : [model],
        };
        if (Object.values(wrong).flat().length > 0) {
          expect.fail(`seed ${seed}, ${model}: ${JSON.stringify({ wrong, transactions })}`);
        }
        counts.get(model)![satisfied.has(model) ? "satisfied" : verdict === "invalid" ? "found" : "missed"]++;
      }
    }
    if (process.env.REFERENCE_RUNS !== undefined) console.table(Object.fromEntries(counts));
    // The comparison means little unless both verdicts are common. No order of register writes is forced.
    for (const [model, { satisfied, found }] of counts) {
      expect(satisfied, model).toBeGreaterThan(RUNS / 10);
      if (!model.endsWith("uncommitted")) expect(found, model).toBeGreaterThan(RUNS / 100);
    }
  },
  RUNS * 100,
);
