/**
 * Tests that view changes cause no false positives: runs view-scenarios.ts without a bug and with the
 * harmless mutations.
 */

import { describe, expect, test } from "vitest";
import { MUTATIONS } from "../../../../models/boki/protocol/mutations.ts";
import { type Run, run } from "../deployment.ts";
import { type ScenarioName, scenario } from "../scenarios.ts";
import { VIEW_SCENARIOS } from "../view-scenarios.ts";

const NAMES = Object.keys(VIEW_SCENARIOS) as ScenarioName[];

function messages({ invariants }: Run): string[] {
  return invariants.violations.map(({ invariant, message }) => `${invariant}: ${message}`);
}

describe("the protocol as designed violates no invariant", () => {
  test.each(NAMES)("%s", (name) => {
    for (let seed = 1; seed <= 3; seed++) expect(messages(run(scenario(name, { seed })))).toEqual([]);
  });
});

describe("a harmless mutation violates no invariant", () => {
  const changes = Object.entries(MUTATIONS).filter(([, { breaks }]) => breaks.length === 0);
  test.each(changes)("%s", (_, { number: mutation }) => {
    for (const name of NAMES) {
      const { abort, ...rest } = run(scenario(name, { mutation }));
      expect([name, abort, ...messages({ abort, ...rest })]).toEqual([name, undefined]);
    }
  });
});

describe("checking does not change the run", () => {
  test.each(NAMES)("%s", (name) => {
    const [observed, unobserved] = [true, false].map((check) => run(scenario(name, { check })).deployment);
    expect(observed!.simulation.digest.toString()).toBe(unobserved!.simulation.digest.toString());
    expect(observed!.simulation.recorder.history).toEqual(unobserved!.simulation.recorder.history);
  });
});
