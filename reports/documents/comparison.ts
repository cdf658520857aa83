/** What a comparison found, as text for the terminal. */

import pc from "picocolors";
import type { ComparedValue, ComparisonResult } from "../../experiments/compare/comparison.ts";
import type { Estimate } from "../../experiments/run/result.ts";
import { shownMetric } from "../../scenarios/format/metric-names.ts";
import { estimateNanos, estimatePerSecond } from "../render/format.ts";
import { estimateCell, numberColumn, type Table, tableOf, textColumn } from "../render/table-description.ts";
import { paragraph, textTable } from "../render/text-table.ts";
import { overloadSentence } from "./overload.ts";
import { warmupText } from "./variant.ts";

export function renderComparison(result: ComparisonResult, colour: boolean): string {
  const colours = pc.createColors(colour);
  const others = textTable(otherMetricsTable(result), colours);
  return [
    colours.bold(`${result.scenario}: ${metricName(result.metric)}`),
    "",
    ...verdicts(result).map((sentence) => paragraph(sentence)),
    "",
    textTable(metricTable(result), colours),
    "",
    ...(others === "" ? [] : [colours.bold("Other metrics"), "", others, ""]),
    colours.dim(paragraph(explanation(result))),
    "",
  ].join("\n");
}

/** The metric that the comparison was asked about, in each variant. */
export const metricTable = (result: ComparisonResult): Table =>
  comparedTable(result, metricName(result.metric), [0]);

export const otherMetricsTable = (result: ComparisonResult): Table =>
  comparedTable(result, "Other metrics", [...result.variants[0]!.compared.keys()].slice(1));

/** One row for each variant and each of the given indexes into its compared values. */
function comparedTable({ variants }: ComparisonResult, title: string, indexes: readonly number[]): Table {
  const rows = indexes.flatMap((i) =>
    variants.map(({ variant, compared }) => ({ ...compared[i]!, variant })),
  );
  return tableOf(title, rows, [
    textColumn("variant", ({ variant }) => variant),
    textColumn("metric", metricName),
    numberColumn("value", (each) => estimateCell(shownValue(each, each.value))),
    numberColumn(`vs. ${variants[0]!.variant}`, ({ difference }) =>
      difference === null ? "" : percent(difference.mean),
    ),
    numberColumn("95 % interval", ({ difference }) => (difference === null ? "" : interval(difference))),
  ]);
}

/** `append p99`, `append p99.9` */
export const metricName = ({ operation, metric }: Pick<ComparedValue, "operation" | "metric">): string =>
  `${operation} ${shownMetric(metric)}`;

export function shownValue({ metric }: Pick<ComparedValue, "metric">, value: Estimate) {
  return metric === "throughput" ? estimatePerSecond(value) : estimateNanos(value);
}

const isUnclear = ({ low, high }: Estimate): boolean =>
  low !== null && high !== null && low <= 0 && high >= 0;

/** Behind a value: `, −52 % · −55 % to −49 %`, ` · no measurable difference`. */
export function differenceText(difference: Estimate): string {
  if (isUnclear(difference)) return " · no measurable difference";
  return `, ${percent(difference.mean)}${difference.low === null ? "" : ` · ${interval(difference)}`}`;
}

/** `Append p99 is 52 % lower with "published" than with "released"`, a sentence for each variant but the first; and what none of them may be taken for. */
export function verdicts(result: ComparisonResult): string[] {
  const overloaded = result.variants.filter((each) => each.overloaded !== undefined);
  const names = overloaded.map(({ variant }) => `"${variant}"`).join(", ");
  return [
    ...differencesOf(result),
    ...(names === "" ? [] : [overloadSentence(`With ${names}`)]),
    ...unsuccessfulOf(result),
  ];
}

function unsuccessfulOf({ variants, metric }: ComparisonResult): string[] {
  const shares = variants.flatMap(({ variant, unsuccessfulShare }) =>
    unsuccessfulShare === undefined ? [] : `${size(unsuccessfulShare)} with "${variant}"`,
  );
  if (shares.length === 0) return [];
  return [
    `The figures of ${metric.operation} leave out those that failed or ended unknown: ${shares.join(", ")}.`,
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
      return `No measurable difference in ${what}${of} (${seeds.length} replications; 95 % interval ${interval(difference!)}).`;
    }
    const word = mean > 0 ? "higher" : "lower";
    if (low === null || high === null) {
      return `${capital(what)} is ${size(mean)} ${word} ${both} in a single replication; more are needed to know whether that is chance.`;
    }
    if (mean >= 1) {
      const times = (share: number): string => (1 + share).toPrecision(3);
      return `${capital(what)} is ${times(mean)} times as high ${both.replace(" than ", " as ")} (95 % interval ${times(low)} to ${times(high)}).`;
    }
    const [near, far] = [Math.abs(low), Math.abs(high)].sort((a, b) => a - b) as [number, number];
    return `${capital(what)} is ${size(mean)} ${word} ${both} (95 % interval ${size(near)} to ${size(far)}).`;
  });
}

const capital = (text: string): string => text.charAt(0).toUpperCase() + text.slice(1);

/** How it was done, and how sure it is. */
export function explanation({
  seeds,
  precise,
  precision,
  stopped,
  variants,
  warmup,
}: ComparisonResult): string {
  const count = `${seeds.length} replication${seeds.length === 1 ? "" : "s"}`;
  const wanted = `±${Number((100 * precision).toPrecision(2))} %`;
  const are = variants.length === 2 ? "interval is" : "intervals are";
  const wide = `${variants.length === 2 ? "the interval is" : "some intervals are"} still wider than ${wanted}`;
  const end =
    stopped === true
      ? `Stopped early after ${count}${precise ? "" : `; ${wide}`}.`
      : precise
        ? `The ${are} within ${wanted}, as asked.`
        : `Stopped at ${count}; ${wide}.`;
  const after = warmup === undefined ? "" : ` Measured after ${warmupText(warmup)}.`;
  return `${count} of each variant (seeds ${seeds[0]} to ${seeds.at(-1)}), compared pairwise with the same random numbers.${after} ${end}`;
}

function percent(share: number): string {
  const shown = size(share);
  return shown === "0.0 %" ? shown : `${share < 0 ? "−" : "+"}${shown}`;
}

/** Without its sign, with the digits that mean something. */
function size(share: number): string {
  const value = Math.abs(100 * share);
  // An end of an interval that was rounded to 0 would deny the difference that it stands beside.
  if (value >= 1e-6 && value < 0.05) return `${value.toPrecision(1)} %`;
  return `${value.toFixed(value < 10 ? 1 : 0)} %`;
}

const interval = ({ low, high }: Estimate): string =>
  low === null || high === null ? "–" : `${percent(low)} to ${percent(high)}`;
