/** Summarises a failed run: the number of failed expectations and of invariant violations. */

import type { ScenarioResult } from "../../../experiments/result/result.ts";
import { formatCount } from "../../render/format.ts";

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
    ...(failed > 0
      ? [`${failed} of ${expectations.length} expectation${expectations.length === 1 ? "" : "s"} failed`]
      : []),
    ...(violations > 0
      ? [`${formatCount(violations)} invariant violation${violations === 1 ? "" : "s"}`]
      : []),
  ];
  return `${parts.join(", ") || "The run failed"}.`;
}
