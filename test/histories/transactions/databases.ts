/**
 * In-memory databases with different isolation levels, which produce histories. A schedule specifies when
 * each transaction begins and commits.
 */

import fc from "fast-check";
import type { MicroOperation, Transaction } from "../../../api/histories.ts";

/** A planned step: a key, and whether the step is a read. */
interface Planned {
  readonly key: "x" | "y";
  readonly reads: boolean;
}

export interface Plan {
  readonly write: "w" | "append";
  readonly transactions: readonly (readonly Planned[])[];
  /** Contains each transaction number twice: once for its start and once for its commit. */
  readonly schedule: readonly number[];
  /** The outcome that the client sees for a committed transaction. */
  readonly told: readonly boolean[];
}

const planned = fc.record({ key: fc.constantFrom("x", "y"), reads: fc.boolean() }) as fc.Arbitrary<Planned>;

export const plans = (write: "w" | "append", transactionsMax: number): fc.Arbitrary<Plan> =>
  fc
    .array(fc.array(planned, { minLength: 1, maxLength: 4 }), { minLength: 1, maxLength: transactionsMax })
    .chain((transactions) => {
      const places = transactions.flatMap((_, place) => [place, place]);
      return fc.record({
        write: fc.constant(write),
        transactions: fc.constant(transactions),
        schedule: fc.shuffledSubarray(places, { minLength: places.length }),
        told: fc.array(
          fc.integer({ min: 0, max: 5 }).map((n) => n > 0),
          {
            minLength: transactions.length,
            maxLength: transactions.length,
          },
        ),
      });
    });

export type Level = "strict-serializable" | "strong-snapshot-isolation" | "read-committed";

type State = Readonly<Record<string, unknown>>;

/** Runs a plan on a database of this level. */
export function run({ write, transactions, schedule, told }: Plan, level: Level): Transaction[] {
  let committed: State = {};
  let value = 0;
  const snapshots = new Map<number, State>();
  const begun = new Map<number, number>();
  /** The time of each key's last commit. */
  const changed = new Map<string, number>();
  const done: Transaction[] = [];
  const initial = write === "append" ? [] : null;
  schedule.forEach((place, moment) => {
    if (!begun.has(place)) {
      begun.set(place, moment);
      snapshots.set(place, committed);
      return;
    }
    const invoked = begun.get(place)!;
    const snapshot = level === "strict-serializable" ? committed : snapshots.get(place)!;
    let own: State = {};
    const operations = transactions[place]!.map(({ key, reads }, step): MicroOperation => {
      // Concurrent commits become visible from the second step on.
      const seen = level === "read-committed" && step > 0 ? committed : snapshot;
      const current = key in own ? own[key] : (seen[key] ?? initial);
      if (reads) return ["r", key, current];
      value++;
      own = { ...own, [key]: write === "append" ? [...(current as unknown[]), value] : value };
      return [write, key, value];
    });
    const keys = Object.keys(own);
    // First committer wins: abort if a key has changed since the transaction began.
    const collides =
      level !== "strict-serializable" && keys.some((key) => (changed.get(key) ?? -1) > invoked);
    const outcome = collides ? "failed" : told[place] ? "ok" : "unknown";
    done.push({ process: place, outcome, invoked, returned: moment, operations });
    if (collides) return;
    committed = { ...committed, ...own };
    for (const key of keys) changed.set(key, moment);
  });
  return done.sort((a, b) => a.invoked - b.invoked);
}
