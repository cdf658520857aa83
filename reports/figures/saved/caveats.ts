/** Chooses the one caveat that a figure marks on a point. */

import { combinedFailures } from "../../../experiments/run/failures.ts";
import { assess, type Finding, type RunHealth } from "../../../experiments/run/health.ts";
import type { SuccessCounts } from "../../../experiments/run/metrics.ts";
import { isWholeRequest } from "../../../experiments/run/operation-order.ts";
import { isMisleading } from "../../documents/failure-rates.ts";
import type { Caveat, Configuration } from "./configuration.ts";

export function worstCaveat(
  findings: readonly Pick<Finding, "kind">[],
  hasFailures: boolean,
): Caveat | undefined {
  const has = (kind: Finding["kind"]): boolean => findings.some((each) => each.kind === kind);
  if (has("violation")) return "violation";
  if (has("notRecovered")) return "notRecovered";
  if (has("overload") || has("backlog")) return "overloaded";
  return hasFailures ? "failures" : undefined;
}

/** Lost requests count against every operation, because a request that is lost early never starts its steps. */
export function caveatOfRuns(runs: readonly (RunHealth & SuccessCounts)[]): Configuration["caveat"] {
  return (operation) => {
    const names = runs.flatMap(({ operations, failures = [] }) =>
      [...operations, ...failures].map((each) => each.operation),
    );
    const counted = [...new Set(names)].filter((name) => name === operation || isWholeRequest(name));
    return worstCaveat(
      assess(runs),
      counted.some((name) => isMisleading(combinedFailures(runs, name))),
    );
  };
}
