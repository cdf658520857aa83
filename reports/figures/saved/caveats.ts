/** Chooses the one caveat that a figure marks on a point. */

import type { RunHealth } from "../../../experiments/result/result.ts";
import { combinedFailures } from "../../../experiments/run/failures.ts";
import { assess, type Finding, isLastingCost } from "../../../experiments/run/health.ts";
import { isLowerBound, type SuccessCounts } from "../../../experiments/run/metrics.ts";
import { isWholeRequest } from "../../../experiments/run/operation-order.ts";
import { isMisleading } from "../../documents/failure-rates.ts";
import type { Caveat, Configuration } from "./configuration.ts";

export function worstCaveat(
  findings: readonly Pick<Finding, "kind">[],
  hasFailures: boolean,
): Caveat | undefined {
  const has = (kind: Finding["kind"]): boolean =>
    findings.some((each) => each.kind === kind && !isLastingCost(each));
  if (has("violation")) return "violation";
  if (has("notRecovered")) return "notRecovered";
  if (has("overload") || has("backlog")) return "overloaded";
  return hasFailures ? "failures" : undefined;
}

/** An outage or a recovery time without an end needs its mark, whatever the assessment of the runs. */
export const boundFindings = (isBound: boolean): Pick<Finding, "kind">[] =>
  isBound ? [{ kind: "notRecovered" }] : [];

/** Lost requests count against every operation, because a request that is lost early never starts its steps. */
export function caveatOfRuns(runs: readonly (RunHealth & SuccessCounts)[]): Configuration["caveat"] {
  return (operation, metric = "") => {
    const names = runs.flatMap(({ operations, failures = [] }) =>
      [...operations, ...failures].map((each) => each.operation),
    );
    const counted = [...new Set(names)].filter((name) => name === operation || isWholeRequest(name));
    return worstCaveat(
      [
        ...assess(runs),
        ...boundFindings(runs.some(({ service }) => isLowerBound(service, { operation, metric }))),
      ],
      counted.some((name) => isMisleading(combinedFailures(runs, name))),
    );
  };
}
