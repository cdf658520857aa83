/** Jepsen's `unique-ids` checker: no two successful `generate` operations may return the same id. */

import { canonical } from "../canonical.ts";
import type { AnomalyCase, Checker } from "../checker.ts";
import type { Operation } from "../history.ts";

const CASES_MAX = 10;

export const uniqueIds: Checker = {
  name: "unique-ids",
  summary: "an id generator; `generate` never returns the same id twice",
  operations: ["generate"],
  recognises: ({ names }) => names.has("generate"),

  check({ operations }) {
    const givenTo = new Map<string, Operation[]>();
    for (const operation of operations) {
      if (operation.outcome !== "ok" || operation.name !== "generate") continue;
      const id = canonical(operation.output);
      const others = givenTo.get(id);
      if (others === undefined) givenTo.set(id, [operation]);
      else others.push(operation);
    }
    const twice = [...givenTo].filter(([, { length }]) => length > 1);
    const cases = twice.slice(0, CASES_MAX).map(
      ([id, some]): AnomalyCase => ({
        message: `The id ${id} was returned ${some.length} times, but ids must be unique.`,
        operations: some.slice(0, CASES_MAX),
        value: some[0]!.output,
      }),
    );
    if (twice.length > 0) {
      return { verdict: "invalid", anomalies: [{ name: "duplicated", count: twice.length, cases }] };
    }
    if (givenTo.size > 0) return { verdict: "valid", anomalies: [] };
    return { verdict: "unknown", anomalies: [], notes: ["No operation returned an id."] };
  },
};
