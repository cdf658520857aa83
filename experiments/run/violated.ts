/** The invariant violations that an experiment with many runs reports if the scenario has `check: on`. */

import type { VariantResult } from "../result/result.ts";

export interface Violated {
  /** The names of the violated invariants. Absent if all held or none were checked. */
  readonly violated?: readonly string[];
}

export function violatedIn(runs: readonly Pick<VariantResult, "violationCounts">[]): Violated {
  const names = new Set(runs.flatMap(({ violationCounts }) => Object.keys(violationCounts)));
  return names.size === 0 ? {} : { violated: [...names].sort() };
}
