/** Summarises a failed run: the number of failed expectations and of invariant violations, and any excess of faults. */

import type { ScenarioResult } from "../../../experiments/result/result.ts";
import { counted } from "../../../sim/counts.ts";

export function failureText({ variants }: ScenarioResult): string {
  const expectations = variants.flatMap((variant) => variant.expectations);
  const failed = expectations.filter(({ held }) => !held).length;
  const violations = variants.reduce(
    (sum, { violations: first, violationCounts }) =>
      sum +
      Math.max(
        first.length,
        Object.values(violationCounts).reduce((all, count) => all + count, 0),
      ),
    0,
  );
  const parts = [
    ...(failed > 0 ? [`${failed} of ${counted(expectations.length, "expectation")} failed`] : []),
    ...(violations > 0 ? [counted(violations, "invariant violation")] : []),
  ];
  const exceeded = variants.flatMap(({ variant, violations }) => {
    const first = violations.find(({ exceededBudget }) => exceededBudget !== undefined);
    const where = variants.length > 1 ? ` in "${variant}"` : "";
    return first === undefined ? [] : [exceededBudgetText(first.exceededBudget!, where)];
  });
  return [`${parts.join(", ") || "The run failed"}.`, ...exceeded].join(" ");
}

export const exceededBudgetText = (assumptions: string, where = ""): string =>
  `The faults${where} exceeded the fault budget: ${assumptions}.`;
