/** Decides which findings of a comparison or a sweep come before its answer. */

import type { OperationFailures } from "../../../experiments/result/result.ts";
import { type Finding, isLastingCost } from "../../../experiments/run/health.ts";
import { isLatencyMetric, type Metric } from "../../../scenarios/format/metrics.ts";
import { failureSentences, isMisleading } from "../failure-rates.ts";
import { type Assessed, findingSentences } from "../findings.ts";

/** Only a finding that makes the metric misleading comes before it. Others are what the study measures. */
export function studyFindings(
  assessed: readonly (Assessed & { readonly failures: OperationFailures | undefined })[],
  metric: Metric,
): Record<"before" | "after", string[]> {
  const isLatency = isLatencyMetric(metric);
  const isBroken = (finding: Finding): boolean => finding.kind === "notRecovered" && !isLastingCost(finding);
  const broken = assessed.filter(({ findings }) => findings.some(isBroken));
  const working = assessed.filter((each) => !broken.includes(each));
  const sections: [sentences: string[], isBefore: boolean][] = [
    [findingSentences(assessed, ["violation"]), true],
    [findingSentences(broken, ["notRecovered"]), true],
    [findingSentences(assessed, ["outage"]), false],
    [findingSentences(assessed, ["overload"]), isLatency],
    [findingSentences(assessed, ["backlog"]), true],
    [failureSentences(assessed), isLatency && assessed.some(({ failures }) => isMisleading(failures))],
    [findingSentences(assessed, ["asyncFailures"]), true],
    // The table has the metric at every point, so the worst slowdown is enough.
    [findingSentences(working, ["notRecovered", "slowdown"]).slice(0, 1), false],
    [findingSentences(assessed, ["extrapolation"]), false],
  ];
  return {
    before: sections.flatMap(([sentences, isBefore]) => (isBefore ? sentences : [])),
    after: sections.flatMap(([sentences, isBefore]) => (isBefore ? [] : sentences)),
  };
}
