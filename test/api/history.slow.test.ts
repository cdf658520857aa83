/** `simulate(case, { history: true })` returns the client history, for any system. */

import fc from "fast-check";
import { describe, expect, test } from "vitest";
import { check, MODELS, runChecker } from "../../api/histories.ts";
import { type Case, cases, EMPTY_CASE, generateCase, Mutation, simulate } from "../../api/index.ts";
import { fuzzTargetNames } from "../../models/registry.ts";

test.each(fuzzTargetNames())(
  "the history of %s has its operations, and does not change the verdict",
  (system) => {
    const [subject] = fc.sample(cases({ system, faults: false }), { numRuns: 1, seed: 3 });
    const { history, ...verdict } = simulate(subject!, { history: true });
    expect(verdict).toEqual(simulate(subject!));
    expect(history.operations.some(({ outcome }) => outcome === "ok")).toBe(true);
    for (const { process, invoked } of history.operations) {
      expect(process).toBeTypeOf("string");
      expect(invoked).toBeLessThanOrEqual(verdict.simulatedNanos);
    }
  },
  60_000,
);

test("the history of a register can be checked for linearizability", () => {
  for (const subject of fc.sample(cases({ system: "abd" }), { numRuns: 10, seed: 1 })) {
    const { history } = simulate(subject, { history: true });
    expect(check(history, MODELS.register, { initial: null }).verdict).toBe("linearizable");
  }
}, 60_000);

test("a case without operations has an empty history", () => {
  expect(simulate(EMPTY_CASE, { history: true }).history.operations).toEqual([]);
});

test("the option must be a boolean", () => {
  expect(() => simulate(EMPTY_CASE, { history: "yes" as never })).toThrow(/history is "yes"/);
});

describe("the logbook model", () => {
  function verdictsOf(mutation: number, defects: Case["defects"], runs: number): string[] {
    return Array.from({ length: runs }, (_, run) => {
      const { history } = simulate(generateCase({ seed: 5, mutation, defects }, run), { history: true });
      return runChecker(history, "logbook").verdict;
    });
  }

  test("accepts the histories of the intended protocol under faults", () => {
    expect(new Set(verdictsOf(Mutation.none, [], 100))).toEqual(new Set(["valid"]));
  }, 60_000);

  test("rejects a history of the defect P15", () => {
    expect(verdictsOf(Mutation.none, ["P15"], 40)).toContain("invalid");
  }, 60_000);

  test.each([
    "appendProgressOffByOne",
    "childStartsAtZero",
    "onlyFirstTagIndexed",
    "tagsSharedByLogBooks",
    "retriesSlowAppend",
  ] as const)(
    "rejects a history of the mutation %s",
    (name) => {
      expect(verdictsOf(Mutation[name], [], 30)).toContain("invalid");
    },
    60_000,
  );
});
