/** The teaching systems under the fuzzer. test/sim/explore/ explores them. */

import { describe, expect, test } from "vitest";
import { TEACHING } from "../../../models/built-in.ts";
import { drawCase } from "../../../scenarios/cases/generate-case.ts";
import { runCase } from "../../../scenarios/cases/run-case.ts";

describe.each(TEACHING)("$name", (system) => {
  function firstFailures(mutation: string, runs: number): string[] {
    const campaign = { system: system.name, seed: 1, mutation, calm: false, given: {} };
    for (let run = 0; run < runs; run++) {
      const { failures } = runCase(system, drawCase(system, campaign, run));
      if (failures.length > 0) return failures.map(({ name }) => name);
    }
    return [];
  }

  test("satisfies its invariants", () => {
    expect(firstFailures("none", 100)).toEqual([]);
  });

  test.each(Object.entries(system.mutations))("violates one with %s", (mutation, { breaks }) => {
    expect(breaks).toContain(firstFailures(mutation, 2_000)[0]);
  });
});
