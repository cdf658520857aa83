/** What experiments of many runs keep of the invariants, which `check: on` has checked in each. */

import type { VariantResult } from "./result.ts";

export interface Violated {
  /** Invariants that did not hold, by name; absent where all did, or none were checked. */
  readonly violated?: readonly string[];
}

export function violatedIn(runs: readonly Pick<VariantResult, "violationCounts">[]): Violated {
  const names = new Set(runs.flatMap(({ violationCounts }) => Object.keys(violationCounts)));
  return names.size === 0 ? {} : { violated: [...names].sort() };
}
