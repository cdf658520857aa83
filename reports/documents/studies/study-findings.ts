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
    [ofWorstRun(broken, ["notRecovered"]), true],
    [findingSentences(assessed, ["outage"]), false],
    [findingSentences(assessed, ["overload"]), isLatency],
    [ofWorstRun(assessed, ["backlog"]), true],
    [failureSentences(assessed), isLatency && assessed.some(({ failures }) => isMisleading(failures))],
    [findingSentences(assessed, ["asyncFailures"]), true],
    // The table has the metric at every point, so the worst slowdown is enough.
    [ofWorstRun(working, ["notRecovered", "slowdown"]).slice(0, 1), false],
    [findingSentences(assessed, ["extrapolation"]), false],
  ];
  return {
    before: sections.flatMap(([sentences, isBefore]) => (isBefore ? sentences : [])),
    after: sections.flatMap(([sentences, isBefore]) => (isBefore ? [] : sentences)),
  };
}

/** Returns the sentences of findings whose figures come from one run, and says so if several runs had the finding. */
function ofWorstRun(assessed: readonly Assessed[], kinds: readonly Finding["kind"][]): string[] {
  const isOfSeveral = (finding: Finding): boolean =>
    kinds.includes(finding.kind) &&
    ("affected" in finding ? finding.affected : ("runs" in finding && finding.runs?.affected) || 0) > 1;
  const note = assessed.some(({ findings }) => findings.some(isOfSeveral))
    ? " (Figures of the worst run.)"
    : "";
  return findingSentences(assessed, kinds).map((sentence) => sentence + note);
}
