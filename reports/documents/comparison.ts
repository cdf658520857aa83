/** The terminal report of a comparison. */

import pc from "picocolors";
import type { ComparedValue, ComparisonResult } from "../../experiments/compare/comparison.ts";
import type { Estimate } from "../../experiments/run/result.ts";
import { shortRunWarnings } from "../../experiments/run/sample-warnings.ts";
import { shownMetric } from "../../scenarios/format/metric-names.ts";
import { estimateNanos, estimatePerSecond } from "../render/format.ts";
import { estimateCell, numberColumn, type Table, tableOf, textColumn } from "../render/table-description.ts";
import { paragraph, textTable } from "../render/text-table.ts";
import { failureSentences, failuresCell } from "./failure-rates.ts";
import { comparedInstancesTable } from "./instances.ts";
import { isLoadBacklog, overloadSentence } from "./overload.ts";
import { warmupText } from "./variant.ts";

export function renderComparison(result: ComparisonResult, colour: boolean): string {
  const colours = pc.createColors(colour);
  const others = textTable(otherMetricsTable(result), colours);
  const instances = textTable(instanceCostsTable(result), colours);
  return [
    colours.bold(`${result.scenario}: ${metricName(result.metric)}`),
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
  comparedTable(result, metricName(result.metric), [0]);

export const instanceCostsTable = ({ variants }: ComparisonResult): Table =>
  comparedInstancesTable(variants.map(({ variant, instances }) => ({ variant, total: instances })));

export const otherMetricsTable = (result: ComparisonResult): Table =>
  comparedTable(result, "Other metrics", [...result.variants[0]!.compared.keys()].slice(1));

/** One row for each variant and each of the given indexes into its compared values. */
function comparedTable({ variants }: ComparisonResult, title: string, indexes: readonly number[]): Table {
  const rows = indexes.flatMap((i) =>
    variants.map(({ variant, compared, failures }) => ({ ...compared[i]!, variant, failures })),
  );
  return tableOf(title, rows, [
    textColumn("variant", ({ variant }) => variant),
    textColumn("metric", metricName),
    indexes[0] === 0 &&
      rows.some(({ failures }) => failures) &&
      numberColumn("failures", ({ failures }) => failuresCell(failures)),
    numberColumn("value", (each) => estimateCell(shownValue(each, each.value))),
    numberColumn(`vs. ${variants[0]!.variant}`, ({ difference }) =>
      difference === null ? "" : percent(difference.mean),
    ),
    numberColumn("95% CI", ({ difference }) => (difference === null ? "" : interval(difference))),
  ]);
}

/** Returns a name such as `append p99` or `append p99.9`. */
export const metricName = ({ operation, metric }: Pick<ComparedValue, "operation" | "metric">): string =>
  `${operation} ${shownMetric(metric)}`;

export function shownValue({ metric }: Pick<ComparedValue, "metric">, value: Estimate) {
  return metric === "throughput" ? estimatePerSecond(value) : estimateNanos(value);
}

const isUnclear = ({ low, high }: Estimate): boolean =>
  low !== null && high !== null && low <= 0 && high >= 0;

/** Returns the suffix of a bar label, such as `, −52% · −55% to −49%` or ` · no significant difference`. */
export function differenceText(difference: Estimate): string {
  if (isUnclear(difference)) return " · no significant difference";
  return `, ${percent(difference.mean)}${difference.low === null ? "" : ` · ${interval(difference)}`}`;
}

/**
 * Returns one sentence for each variant after the first, such as `Append p99 is 52% lower with "published"
 * than with "released"`, followed by caveats about overload, failed operations and short runs.
 */
export function verdicts(result: ComparisonResult): string[] {
  const overloaded = result.variants.filter(
    (each) => each.overloaded !== undefined && (each.failures === undefined || isLoadBacklog(each.failures)),
  );
  const names = overloaded.map(({ variant }) => `"${variant}"`).join(", ");
  return [
    ...failureSentences(
      result.variants.map(({ variant, failures }) => ({ failures, where: ` with "${variant}"` })),
    ),
    ...differencesOf(result),
    ...(names === "" ? [] : [overloadSentence(`With ${names}`)]),
    ...unsuccessfulOf(result),
    ...shortRunWarnings(
      result.metric,
      result.variants.flatMap(({ samplesMin }) => samplesMin ?? []),
    ),
  ];
}

function unsuccessfulOf({ variants, metric }: ComparisonResult): string[] {
  const shares = variants.flatMap(({ variant, unsuccessfulShare }) =>
    unsuccessfulShare === undefined ? [] : `${size(unsuccessfulShare)} with "${variant}"`,
  );
  if (shares.length === 0) return [];
  return [
    `The figures for ${metric.operation} exclude operations that failed or had an unknown outcome: ${shares.join(", ")}.`,
  ];
}

function differencesOf({ variants, seeds }: ComparisonResult): string[] {
  const [reference] = variants;
  return variants.slice(1).map(({ variant, compared }) => {
    const { difference } = compared[0]!;
    const what = metricName(compared[0]!);
    const { mean, low, high } = difference!;
    const both = `with "${variant}" than with "${reference!.variant}"`;
    if (isUnclear(difference!)) {
      const of = variants.length === 2 ? "" : ` between "${variant}" and "${reference!.variant}"`;
      return `No significant difference in ${what}${of} (${seeds.length} replications; 95% CI ${interval(difference!)}).`;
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
