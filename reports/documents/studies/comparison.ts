/** The terminal report of a comparison. */

import pc from "picocolors";
import type { ComparisonResult } from "../../../experiments/compare/comparison.ts";
import type { ComparedValue, ComparedVariant } from "../../../experiments/compare/summarise.ts";
import type { OperationFailures } from "../../../experiments/result/result.ts";
import { missingShare } from "../../../experiments/run/failures.ts";
import { isLoadBacklog } from "../../../experiments/run/health.ts";
import { jointName } from "../../../experiments/run/operation-order.ts";
import { shortRunWarnings } from "../../../experiments/run/sample-warnings.ts";
import { warningsIn } from "../../../experiments/warnings/stored.ts";
import { BASELINE_METRICS, isLatencyMetric, type Metric } from "../../../scenarios/format/metrics.ts";
import { counted } from "../../../sim/counts.ts";
import type { ShownEstimate } from "../../render/format.ts";
import {
  estimateCell,
  numberColumn,
  type Table,
  tableOf,
  textColumn,
} from "../../render/table-description.ts";
import { paragraph, textTable } from "../../render/text-table.ts";
import { failuresCell, isMisleading } from "../failure-rates.ts";
import { hasServiceFinding, healthCell } from "../findings.ts";
import {
  asLowerBound,
  duringNotes,
  formatOf,
  HEADLINE_COSTS,
  isFaultCost,
  isWorthStating,
  meanLabel,
  metricName,
} from "../metrics.ts";
import { comparedInstancesTable } from "../run/instances.ts";
import { warmupText } from "../run/variant.ts";
import { changeInWords, changeOf, intervalOf, isUnclear, size } from "./changes.ts";
import { warningSentences } from "./run-warnings.ts";
import { studyFindings } from "./study-findings.ts";

export function renderComparison(given: ComparisonResult, colour: boolean): string {
  const colours = pc.createColors(colour);
  const result = asReported(given);
  const instances = textTable(instanceCostsTable(result), colours);
  return [
    colours.bold(titleOf(result)),
    "",
    ...verdicts(result).map((sentence) => paragraph(sentence)),
    "",
    textTable(metricTable(result), colours),
    "",
    ...(instances === "" ? [] : [instances, ""]),
    ...otherTables(given).flatMap((table) => [colours.bold(table.title), "", textTable(table, colours), ""]),
    colours.dim(paragraph(explanation(result))),
    "",
  ].join("\n");
}

/** Returns the comparison of some fault metrics of the most affected operation. */
function ofCosts(result: ComparisonResult, metrics: readonly Metric[]): ComparisonResult {
  const variants = result.variants.map((each) => ({
    ...each,
    compared: each.faultCosts!.filter(
      ({ operation, metric }) => operation === each.faultCosts![0]!.operation && metrics.includes(metric),
    ),
  }));
  const { operation, metric } = variants[0]!.compared[0] ?? result.metric;
  return { ...result, metric: { operation, metric }, variants };
}

/** Returns the comparison with which the report begins. */
export const asReported = (result: ComparisonResult): ComparisonResult =>
  result.leadsWithFaults ? ofCosts(result, [...HEADLINE_COSTS, "availability", "faultP50"]) : result;

export function titleOf(result: ComparisonResult): string {
  const metric = primaryMetric(result);
  return `${result.scenario}: ${result.leadsWithFaults ? `cost of the faults for ${metric.operation}` : meanLabel(metric, result.seeds.length)}`;
}

/** Returns the primary metric for a title. It lists the variants' operations if they differ. */
export const primaryMetric = ({ metric, variants }: ComparisonResult): ComparisonResult["metric"] => ({
  ...metric,
  operation: jointName(variants.map(({ compared }) => compared[0]!.operation)),
});

/** Returns the failures that a variant's primary value omits. */
export const failuresIn = ({ requestFailures, failures }: ComparedVariant): OperationFailures | undefined =>
  requestFailures ?? failures;

const indexesIn = ({ variants }: ComparisonResult): number[] => [...variants[0]!.compared.keys()];

/** The primary metric, or the costs of the faults, in each variant. */
export const metricTable = (result: ComparisonResult): Table =>
  result.leadsWithFaults
    ? { ...comparedTable(result, "Cost of the faults"), notes: duringNotes(result.variants) }
    : comparedTable(result, meanLabel(primaryMetric(result), result.seeds.length), [0], true);

export const instanceCostsTable = ({ variants }: ComparisonResult): Table =>
  comparedInstancesTable(variants.map(({ variant, instances }) => ({ variant, total: instances })));

export function otherTables(result: ComparisonResult): Table[] {
  const notes = [
    "These figures mix the time with and without faults, so they depend on the length of the run.",
  ];
  const tables = result.leadsWithFaults
    ? [
        comparedTable(ofCosts(result, BASELINE_METRICS), "Without the faults"),
        { ...comparedTable(result, "Whole run"), notes },
      ]
    : [comparedTable(result, "Other metrics", indexesIn(result).slice(1))];
  return tables.filter(({ rows }) => rows.length > 0);
}

/** One row for each variant and each of the given indexes into its compared values. */
function comparedTable(
  result: ComparisonResult,
  title: string,
  indexes: readonly number[] = indexesIn(result),
  isMain = false,
): Table {
  const { variants, seeds } = result;
  const rows = indexes.flatMap((i) =>
    variants.map((each) => ({
      ...each.compared[i]!,
      reference: variants[0]!.compared[i]!,
      variant: each.variant,
      failures: failuresIn(each),
      findings: each.findings ?? [],
    })),
  );
  return tableOf(title, rows, [
    textColumn("variant", ({ variant }) => variant),
    textColumn("metric", metricName),
    isMain &&
      rows.some(({ findings }) => hasServiceFinding(findings)) &&
      textColumn("health", ({ findings }) => healthCell(findings)),
    isMain &&
      rows.some(({ failures }) => failures) &&
      numberColumn("failures", ({ failures }) => failuresCell(failures)),
    numberColumn(seeds.length > 1 ? "mean of runs" : "value", (each) => estimateCell(shownValue(each))),
    numberColumn(`vs. ${variants[0]!.variant}`, (each) => {
      if (each.ofSurvivors) return "survivors only";
      const change = changeOf(each, each.reference);
      return change === undefined ? "" : change.format(change.estimate.mean);
    }),
    numberColumn("95% CI", (each) => {
      const change = changeOf(each, each.reference);
      return change === undefined ? "" : intervalOf(change);
    }),
  ]);
}

export function shownValue({ metric, value, isLowerBound }: ComparedValue): ShownEstimate {
  const shown = formatOf(metric).estimate(value);
  return isLowerBound ? asLowerBound(shown) : shown;
}

/** Sentences that begin like this come after those that report a difference. */
const UNCLEAR = "No significant difference";

/**
 * Returns one sentence for each variant after the first, such as `Append p99 is 52% lower with "published" than
 * with "released"`, then findings and caveats. Findings that make the metric misleading come first.
 */
export function verdicts(result: ComparisonResult): string[] {
  const assessed = result.variants.map((each) => ({
    findings: each.findings ?? [],
    failures: failuresIn(each),
    warnings: warningsIn(each),
    where: ` with "${each.variant}"`,
  }));
  const { before, after } = studyFindings(assessed, result.metric.metric);
  return [
    ...before,
    ...earlierOverloadOf(result),
    ...statedIndexes(result)
      .flatMap((index) => differencesOf(result, index))
      .sort((a, b) => Number(a.startsWith(UNCLEAR)) - Number(b.startsWith(UNCLEAR))),
    ...mainOperationsOf(result),
    ...after,
    ...(result.provenance ?? []),
    ...(result.warnings ?? []),
    ...warningSentences(assessed, result.metric.operation),
    ...unsuccessfulOf(result),
    ...shortRunWarnings(
      primaryMetric(result),
      result.variants.flatMap(({ samplesMin }) => samplesMin ?? []),
    ),
  ];
}

/** Results before 0.12.0 have no findings, only a count of overloaded runs. */
const earlierOverloadOf = ({ variants }: ComparisonResult): string[] =>
  variants
    .filter(
      ({ findings, overloaded, failures }) =>
        !findings && overloaded && (!failures || isLoadBacklog(failures)),
    )
    .map(
      ({ variant }) =>
        `The system is overloaded with "${variant}", so its latencies depend on the length of the run.`,
    );

/** Returns the main chart's title, which states the outcome of the comparison. */
export function chartTitle(result: ComparisonResult): string {
  const { variants } = result;
  const what = capital(metricName(primaryMetric(result)));
  const stopped = variants.filter(({ compared: [main] }) => main!.isLowerBound || main!.ofSurvivors);
  const who = (some: readonly ComparedVariant[]): string =>
    some.length === 1 ? `"${some[0]!.variant}"` : `${some.length} of ${variants.length} variants`;
  if (stopped.length > 0) return `${what} by variant: ${who(stopped)} did not recover`;
  // A variant that loses requests can have the lowest latency, so the title does not rank the variants.
  const lossy = variants.filter((each) => isMisleading(failuresIn(each)));
  if (lossy.length > 0 && !isFaultCost(result.metric.metric))
    return `${what} by variant: ${who(lossy)} lost requests`;
  if (variants.length === 2)
    return differencesOf(result)[0]!
      .replace(/; 95% CI [^)]*\)/, ")")
      .replace(/ \(95% CI[^)]*\)/, "")
      .replace(/\.$/, "");
  const sorted = variants.toSorted((a, b) => a.compared[0]!.value.mean - b.compared[0]!.value.mean);
  const [lowest, highest] = [sorted[0]!, sorted.at(-1)!].map(
    ({ variant, compared }) => `${shownValue(compared[0]!).mean} with "${variant}"`,
  );
  return `${what} ranges from ${lowest} to ${highest}`;
}

function unsuccessfulOf(result: ComparisonResult): string[] {
  const { variants } = result;
  const metric = primaryMetric(result);
  const shares = variants.flatMap(({ variant, failures, unsuccessfulShare }) => {
    // Results of earlier versions do not count the operations that got no response.
    const share = failures === undefined ? unsuccessfulShare : missingShare(failures);
    return share === undefined ? [] : `${size(share)} with "${variant}"`;
  });
  if (shares.length === 0 || !isLatencyMetric(metric.metric)) return [];
  return [
    `The figures for ${metric.operation} exclude operations that did not succeed: ${shares.join(", ")}.`,
  ];
}

/** Two variants get a sentence for each headline cost that either has. More would get too many sentences. */
function statedIndexes(result: ComparisonResult): number[] {
  const { variants, leadsWithFaults } = result;
  const isStated = ({ metric }: ComparedValue): boolean =>
    HEADLINE_COSTS.includes(metric) &&
    variants.some(({ faultCosts }) =>
      isWorthStating(metric, (wanted) => faultCosts!.find((each) => each.metric === wanted)?.value.mean),
    );
  return indexesIn(result).filter(
    (i) => i === 0 || (leadsWithFaults && variants.length === 2 && isStated(variants[0]!.compared[i]!)),
  );
}

function differencesOf({ variants, seeds }: ComparisonResult, index = 0): string[] {
  const [reference] = variants;
  return variants.slice(1).map(({ variant, compared }) => {
    const [main, base] = [compared[index]!, reference!.compared[index]!];
    const name = metricName({ ...main, operation: jointName([main.operation, base.operation]) });
    const what = main.metric === "faultFailures" ? `the number of ${name}` : name;
    const values = `${shownValue(main).mean} with "${variant}" and ${shownValue(base).mean} with "${reference!.variant}"`;
    if (main.ofSurvivors || base.ofSurvivors) {
      const stopped = main.ofSurvivors ? variant : reference!.variant;
      return `${capital(what)} cannot be compared between "${variant}" and "${reference!.variant}": "${stopped}" did not recover, so its latencies cover only the operations that succeeded.`;
    }
    const change = changeOf(main, base);
    if (change === undefined || main.value.mean + base.value.mean === 0)
      return `${capital(what)} is ${values}.`;
    if (change.kind === "absolute") {
      const verdict = isUnclear(change.estimate) ? "not significant; " : "";
      const interval = seeds.length > 1 ? ` (${verdict}95% CI of the difference ${intervalOf(change)})` : "";
      return `${capital(what)} is ${values}${interval}.`;
    }
    if (isUnclear(change.estimate)) {
      const of = variants.length === 2 ? "" : ` between "${variant}" and "${reference!.variant}"`;
      return `${UNCLEAR} in ${what}${of} (${seeds.length} replications; 95% CI ${intervalOf(change)}).`;
    }
    const { words, conjunction, interval } = changeInWords(change, main.metric);
    const claim = `${capital(what)} is ${words} with "${variant}" ${conjunction} with "${reference!.variant}"`;
    return interval === undefined
      ? `${claim} in a single replication. More replications are needed to test significance.`
      : `${claim} (95% CI ${interval}).`;
  });
}

/** Explains a comparison in which the variants have different main operations. */
function mainOperationsOf({ variants }: ComparisonResult): string[] {
  const groups = [...Map.groupBy(variants, ({ compared }) => compared[0]!.operation)];
  const uses = groups.map(
    ([operation, own]) => `${operation} with ${own.map(({ variant }) => `"${variant}"`).join(", ")}`,
  );
  return groups.length === 1
    ? []
    : [`Each variant is measured by its own main operation: ${uses.join("; ")}.`];
}

const capital = (text: string): string => text.charAt(0).toUpperCase() + text.slice(1);

/** Returns the footnote on the method and on the precision that was reached. */
export function explanation({
  seeds,
  precise,
  precision,
  provenance,
  stopped,
  variants,
  warmup,
}: ComparisonResult): string {
  const count = counted(seeds.length, "replication");
  const wanted = `±${Number((100 * precision).toPrecision(2))}%`;
  const are = variants.length === 2 ? "confidence interval (CI) is" : "confidence intervals (CI) are";
  const wide = `${variants.length === 2 ? "the confidence interval (CI) is" : "some confidence intervals (CI) are"} still wider than ${wanted}`;
  const end =
    stopped === true
      ? `Stopped early after ${count}${precise ? "" : `; ${wide}`}.`
      : precise
        ? `The ${are} within the requested ${wanted}.`
        : provenance === undefined
          ? `Stopped at ${count}; ${wide}.`
          : `To reach a confidence interval (CI) of ${wanted}, repeat the runs with a higher --set replications=N.`;
  const after = warmup === undefined ? "" : ` Measured after ${warmupText(warmup)}.`;
  const range = seeds.length === 1 ? `seed ${seeds[0]}` : `seeds ${seeds[0]} to ${seeds.at(-1)}`;
  return `${count} of each variant (${range}), compared pairwise with the same random numbers.${after} ${end}`;
}
