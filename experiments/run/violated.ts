/** The invariant violations that an experiment with many runs reports if the scenario has `check: on`. */

import type { VariantResult, Violated } from "../result/result.ts";

export function violatedIn(runs: readonly Pick<VariantResult, "violationCounts">[]): Violated {
  const names = new Set(runs.flatMap(({ violationCounts }) => Object.keys(violationCounts)));
  return names.size === 0 ? {} : { violated: [...names].sort() };
}
