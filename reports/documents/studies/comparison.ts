/** The terminal report of a comparison. */

import pc from "picocolors";
import type { ComparisonResult } from "../../../experiments/compare/comparison.ts";
import type { ComparedValue } from "../../../experiments/compare/summarise.ts";
import { isLoadBacklog } from "../../../experiments/run/health.ts";
import type { Estimate } from "../../../experiments/run/result.ts";
import { shortRunWarnings } from "../../../experiments/run/sample-warnings.ts";
import { isLatencyMetric } from "../../../scenarios/format/metrics.ts";
import type { ShownEstimate } from "../../render/format.ts";
import {
  estimateCell,
  numberColumn,
  type Table,
  tableOf,
  textColumn,
} from "../../render/table-description.ts";
import { paragraph, textTable } from "../../render/text-table.ts";
import { failureSentences, failuresCell } from "../failure-rates.ts";
import { findingSentences, hasServiceFinding, healthCell } from "../findings.ts";
import { asLowerBound, formatOf, meanLabel, metricName } from "../metrics.ts";
import { comparedInstancesTable } from "../run/instances.ts";
import { warmupText } from "../run/variant.ts";

export function renderComparison(result: ComparisonResult, colour: boolean): string {
  const colours = pc.createColors(colour);
  const others = textTable(otherMetricsTable(result), colours);
  const instances = textTable(instanceCostsTable(result), colours);
  return [
    colours.bold(`${result.scenario}: ${meanLabel(result.metric, result.seeds.length)}`),
    "",
    ...verdicts(result).map((sentence) => paragraph(sentence)),
    "",
    textTable(metricTable(result), colours),
    "",
    ...(instances === "" ? [] : [instances, ""]),
    ...(others === "" ? [] : [colours.bold("Other metrics"), "", others, ""]),
    colours.dim(paragraph(explanation(result))),
    "",
  ].join("\n");
}

/** The primary metric in each variant. */
export const metricTable = (result: ComparisonResult): Table =>
  comparedTable(result, meanLabel(result.metric, result.seeds.length), [0]);

export const instanceCostsTable = ({ variants }: ComparisonResult): Table =>
  comparedInstancesTable(variants.map(({ variant, instances }) => ({ variant, total: instances })));

export const otherMetricsTable = (result: ComparisonResult): Table =>
  comparedTable(result, "Other metrics", [...result.variants[0]!.compared.keys()].slice(1));

/** One row for each variant and each of the given indexes into its compared values. */
function comparedTable(
  { variants, seeds }: ComparisonResult,
  title: string,
  indexes: readonly number[],
): Table {
  const rows = indexes.flatMap((i) =>
    variants.map(({ variant, compared, failures, findings = [] }) => ({
      ...compared[i]!,
      reference: variants[0]!.compared[i]!,
      variant,
      failures,
      findings,
    })),
  );
  const isMain = indexes[0] === 0;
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

/** A difference from the first variant: relative, or absolute if that variant's value is 0. */
interface Change {
  readonly estimate: Estimate;
  format(value: number): string;
}

/** Returns undefined for the first variant, and if the end of a run leaves either value incomplete. */
export function changeOf(compared: ComparedValue, reference: ComparedValue): Change | undefined {
  const { metric, difference, absoluteDifference } = compared;
  if ([compared, reference].some(({ isLowerBound, ofSurvivors }) => isLowerBound || ofSurvivors))
    return undefined;
  if (difference !== null) return { estimate: difference, format: percent };
  const format = (value: number): string =>
    `${value < 0 ? "−" : "+"}${formatOf(metric).value(Math.abs(value))}`;
  return absoluteDifference && { estimate: absoluteDifference, format };
}

const intervalOf = ({ estimate: { low, high }, format }: Change): string =>
  low === null || high === null ? "–" : `${format(low)} to ${format(high)}`;

const isUnclear = ({ low, high }: Estimate): boolean =>
  low !== null && high !== null && low <= 0 && high >= 0;

/** Returns the suffix of a bar label, such as `, −52% · −55% to −49%` or ` · no significant difference`. */
export function differenceText(compared: ComparedValue, reference: ComparedValue): string {
  if (compared.isLowerBound) return ", not recovered";
  if (compared.ofSurvivors) return ", survivors only · service did not recover";
  const change = changeOf(compared, reference);
  if (change === undefined) return "";
  const { estimate, format } = change;
  if (isUnclear(estimate)) return " · no significant difference";
  return `, ${format(estimate.mean)}${estimate.low === null ? "" : ` · ${intervalOf(change)}`}`;
}

/**
 * Returns the worst findings, then one sentence for each variant after the first, such as `Append p99 is 52%
 * lower with "published" than with "released"`, then caveats about failed operations and short runs.
 */
export function verdicts(result: ComparisonResult): string[] {
  const assessed = result.variants.map(({ variant, findings = [] }) => ({
    findings,
    where: ` with "${variant}"`,
  }));
  return [
    ...findingSentences(assessed, ["violation", "notRecovered", "outage", "overload", "backlog"]),
    ...earlierOverloadOf(result),
    ...failureSentences(
      result.variants.map(({ variant, failures }) => ({ failures, where: ` with "${variant}"` })),
    ),
    ...differencesOf(result),
    ...(result.warnings ?? []),
    ...findingSentences(assessed, ["slowdown", "extrapolation"]),
    ...unsuccessfulOf(result),
    ...shortRunWarnings(
      result.metric,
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
  const { variants, metric } = result;
  const what = capital(metricName(metric));
  const stopped = variants.filter(({ compared: [main] }) => main!.isLowerBound || main!.ofSurvivors);
  if (stopped.length > 0) {
    const who =
      stopped.length === 1 ? `"${stopped[0]!.variant}"` : `${stopped.length} of ${variants.length} variants`;
    return `${what} by variant: ${who} did not recover`;
  }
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

function unsuccessfulOf({ variants, metric }: ComparisonResult): string[] {
  const shares = variants.flatMap(({ variant, unsuccessfulShare }) =>
    unsuccessfulShare === undefined ? [] : `${size(unsuccessfulShare)} with "${variant}"`,
  );
  if (shares.length === 0 || !isLatencyMetric(metric.metric)) return [];
  return [
    `The figures for ${metric.operation} exclude operations that failed or had an unknown outcome: ${shares.join(", ")}.`,
  ];
}

function differencesOf({ variants, seeds }: ComparisonResult): string[] {
  const [reference] = variants;
  return variants.slice(1).map(({ variant, compared }) => {
    const [main, base] = [compared[0]!, reference!.compared[0]!];
    const what = metricName(main);
    const values = `${shownValue(main).mean} with "${variant}" and ${shownValue(base).mean} with "${reference!.variant}"`;
    if (main.ofSurvivors || base.ofSurvivors) {
      const stopped = main.ofSurvivors ? variant : reference!.variant;
      return `${capital(what)} cannot be compared between "${variant}" and "${reference!.variant}": "${stopped}" did not recover, so its latencies cover only the operations that succeeded.`;
    }
    const { difference } = main;
    if (difference === null || main.isLowerBound || base.isLowerBound)
      return `${capital(what)} is ${values}.`;
    const { mean, low, high } = difference;
    const both = `with "${variant}" than with "${reference!.variant}"`;
    if (isUnclear(difference)) {
      const of = variants.length === 2 ? "" : ` between "${variant}" and "${reference!.variant}"`;
      return `No significant difference in ${what}${of} (${seeds.length} replications; 95% CI ${interval(difference)}).`;
    }
    const word = mean > 0 ? "higher" : "lower";
    if (low === null || high === null) {
      return `${capital(what)} is ${size(mean)} ${word} ${both} in a single replication. More replications are needed to test significance.`;
    }
    if (mean >= 1) {
      const times = (share: number): string => (1 + share).toPrecision(3);
      return `${capital(what)} is ${times(mean)} times as high ${both.replace(" than ", " as ")} (95% CI ${times(low)} to ${times(high)}).`;
    }
    const [near, far] = [Math.abs(low), Math.abs(high)].sort((a, b) => a - b) as [number, number];
    return `${capital(what)} is ${size(mean)} ${word} ${both} (95% CI ${size(near)} to ${size(far)}).`;
  });
}

const capital = (text: string): string => text.charAt(0).toUpperCase() + text.slice(1);

/** Returns the footnote on the method and on the precision that was reached. */
export function explanation({
  seeds,
  precise,
  precision,
  stopped,
  variants,
  warmup,
}: ComparisonResult): string {
  const count = `${seeds.length} replication${seeds.length === 1 ? "" : "s"}`;
  const wanted = `±${Number((100 * precision).toPrecision(2))}%`;
  const are = variants.length === 2 ? "confidence interval (CI) is" : "confidence intervals (CI) are";
  const wide = `${variants.length === 2 ? "the confidence interval (CI) is" : "some confidence intervals (CI) are"} still wider than ${wanted}`;
  const end =
    stopped === true
      ? `Stopped early after ${count}${precise ? "" : `; ${wide}`}.`
      : precise
        ? `The ${are} within the requested ${wanted}.`
        : `Stopped at ${count}; ${wide}.`;
  const after = warmup === undefined ? "" : ` Measured after ${warmupText(warmup)}.`;
  return `${count} of each variant (seeds ${seeds[0]} to ${seeds.at(-1)}), compared pairwise with the same random numbers.${after} ${end}`;
}

function percent(share: number): string {
  const shown = size(share);
  return shown === "0.0%" ? shown : `${share < 0 ? "−" : "+"}${shown}`;
}

/** Formats the magnitude of a fraction as a percentage. */
function size(share: number): string {
  const value = Math.abs(100 * share);
  // Rounding an interval's bound to 0 would contradict the statement that the difference is significant.
  if (value >= 1e-6 && value < 0.05) return `${value.toPrecision(1)}%`;
  return `${value.toFixed(value < 10 ? 1 : 0)}%`;
}

const interval = ({ low, high }: Estimate): string =>
  low === null || high === null ? "–" : `${percent(low)} to ${percent(high)}`;
