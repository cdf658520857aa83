/** Helpers that run a few fuzzer-generated cases against a shared log. */

import { fuzzTargetOf } from "../../../models/registry.ts";
import { drawCase } from "../../../scenarios/cases/generate-case.ts";
import { runCase } from "../../../scenarios/cases/run-case.ts";

/** Returns the invariants that the first cases of a default campaign violate. */
export function failuresOf(name: string, runs: number): string[] {
  const system = fuzzTargetOf({ system: name });
  const campaign = { system: name, seed: 1, mutation: "none", calm: false, given: {} };
  return Array.from({ length: runs }, (_, run) => runCase(system, drawCase(system, campaign, run)))
    .flatMap(({ failures }) => failures)
    .map((failure) => failure.name);
}
