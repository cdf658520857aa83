/** Helpers that run a few fuzzer-generated cases against a shared log. */

import { fuzzTargetOf } from "../../../models/registry.ts";
import { drawCase } from "../../../scenarios/cases/generate-case.ts";
import { runCase } from "../../../scenarios/cases/run-case.ts";

/** Returns the invariants that a case violates. */
function* verdicts(name: string, mutation: string, runs: number, seed = 1): Generator<readonly string[]> {
  const system = fuzzTargetOf({ system: name });
  const campaign = { system: name, seed, mutation, calm: false, given: {} };
  for (let run = 0; run < runs; run++) {
    yield runCase(system, drawCase(system, campaign, run)).failures.map((failure) => failure.name);
  }
}

export const failuresOf = (system: string, runs: number): string[] =>
  [...verdicts(system, "none", runs)].flat();

/** Returns whether any case of a default campaign violates the invariant. */
export function isFound(system: string, mutation: string, invariant: string, seed?: number): boolean {
  for (const violated of verdicts(system, mutation, 1_000, seed))
    if (violated.includes(invariant)) return true;
  return false;
}
