/**
 * Databases in memory, each with an isolation level of its own, and what clients see of them. Transactions overlap: a schedule says when each begins and
 * when it commits.
 */

import fc from "fast-check";
import type { MicroOperation, Transaction } from "../../../api/histories.ts";

/** A step before it is done: a key, and whether it is read. */
interface Planned {
  readonly key: "x" | "y";
  readonly reads: boolean;
}

export interface Plan {
  readonly write: "w" | "append";
  readonly transactions: readonly (readonly Planned[])[];
  /** Each number twice: where transaction n begins, and where it commits. */
  readonly schedule: readonly number[];
  /** What is known of the outcome of a transaction that committed. */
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
  /** When a key was committed last. */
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
      // What is committed meanwhile is seen from the second step on.
      const seen = level === "read-committed" && step > 0 ? committed : snapshot;
      const current = key in own ? own[key] : (seen[key] ?? initial);
      if (reads) return ["r", key, current];
      value++;
      own = { ...own, [key]: write === "append" ? [...(current as unknown[]), value] : value };
      return [write, key, value];
    });
    const keys = Object.keys(own);
    // The first to commit wins: of a key that changed since the transaction began it has an old version.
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
