/** The terminal report of a capacity search. */

import pc from "picocolors";
import type {
  CapacityResult,
  CapacitySearch,
  CapacityVariant,
} from "../../../experiments/capacity/capacity.ts";
import { capacityRatio } from "../../../experiments/capacity/ratio.ts";
import type { PersistentFailures, Unsettled } from "../../../experiments/capacity/result.ts";
import type { Estimate } from "../../../experiments/result/result.ts";
import { shortRunWarnings } from "../../../experiments/run/sample-warnings.ts";
import { formatQuantity, TIME } from "../../../scenarios/format/quantity.ts";
import { counted, plural } from "../../../sim/counts.ts";
import { estimatePerSecond, formatDuration, formatPerSecond, formatShare } from "../../render/format.ts";
import {
  type Cell,
  estimateCell,
  numberColumn,
  styled,
  type Table,
  tableOf,
  textColumn,
} from "../../render/table-description.ts";
import { paragraph, textTable } from "../../render/text-table.ts";
import { findingSentences } from "../findings.ts";
import { formatMeasured } from "../measured.ts";
import { changeText, limitSentences, limitText } from "./capacity-limit.ts";

const NOT_STEADY = { warmup: "no: warm-up too short", never: "no: never settles" } as const;

/** One row for each variant. Ratios and bottlenecks are shown only if there are any. */
export function capacityTable(result: CapacityResult): Table {
  const { variants } = result;
  const hasBottleneck = variants.some(({ limit }) => limit !== undefined);
  const hasRatio = variants.slice(1).some((each) => ratioIn(result, each));
  return tableOf("Capacity", variants, [
    textColumn("variant", ({ variant }) => variant),
    numberColumn("highest load", capacityOf),
    variants.some(({ unsettled }) => unsettled !== undefined) &&
      textColumn("steady state", ({ unsettled }) =>
        unsettled === undefined ? "yes" : NOT_STEADY[unsettled.reason],
      ),
    hasRatio && numberColumn(`vs. ${variants[0]!.variant}`, (each) => ratioCell(result, each)),
    hasBottleneck && textColumn("bottleneck", ({ limit }) => (limit === undefined ? "–" : limitText(limit))),
    hasBottleneck && textColumn("fix", ({ limit }) => (limit === undefined ? "–" : changeText(limit))),
  ]);
}

/** Returns a title such as `Highest load with p99<10ms`. */
export const capacityTitle = ({ slo }: Pick<CapacityResult, "slo">): string =>
  `Highest load with ${slo.join(" and ")}`;

/**
 * Returns the paragraphs below the table, each prefixed with its variant if there are several. Reasons to
 * distrust a result come before the bottlenecks.
 */
export function capacitySentences(result: CapacityResult): string[] {
  const { variants, warnings = [] } = result;
  const paragraphs = (textOf: (variant: CapacityVariant) => string | undefined): string[] =>
    variants.flatMap((each) => {
      const text = textOf(each);
      if (text === undefined) return [];
      return [variants.length === 1 ? text : `${each.variant}: ${text}`];
    });
  return [
    ...worstFindings({ variants }),
    ...warnings,
    ...paragraphs(({ failures, perSecond }) =>
      perSecond === null ? failures && failuresText(failures) : undefined,
    ),
    ...paragraphs(({ unsettled, warmupNanos = 0 }) => unsettled && unsettledText(unsettled, warmupNanos)),
    ...paragraphs(fewSamplesText),
    ...variants.slice(1).flatMap((each) => ratioSentence(result, each) ?? []),
    ...paragraphs(({ limit, searches }) => limit && limitSentences(limit, searches.length).join(" ")),
  ];
}

const withRemarks = (result: CapacityResult): string[] => [
  ...capacitySentences(result),
  ...result.variants.flatMap((each) => remarksOn(each)),
  ...(result.stopped === true ? ["Stopped early. Only finished searches are included."] : []),
];

/** Returns the paragraphs for a page. A single variant has no bars, so its capacity is stated in words. */
export function capacityConclusion(result: CapacityResult): string[] {
  const [only, ...others] = result.variants;
  const sentences = withRemarks(result);
  if (only === undefined || others.length > 0) return sentences;
  const { text, interval } = styled(capacityOf(only));
  const found =
    only.perSecond === null
      ? `Highest load: ${text}.`
      : `The highest load is ${text}${interval ? ` (95% CI ${interval})` : ""}.`;
  return sentences.toSpliced(worstFindings(result).length, 0, found);
}

const worstFindings = ({ variants }: Pick<CapacityResult, "variants">): string[] =>
  findingSentences(
    variants.map(({ variant, findings = [] }) => ({
      findings,
      where: variants.length === 1 ? "" : ` with "${variant}"`,
    })),
    ["violation", "notRecovered", "outage", "asyncFailures", "extrapolation"],
  );

/** Warns of the metric with the fewest samples at the highest load that met the target. */
function fewSamplesText({ searches }: CapacityVariant): string | undefined {
  const [fewest] = searches
    .flatMap(
      ({ probes }) =>
        probes.filter(({ held }) => held).sort((a, b) => b.perSecond - a.perSecond)[0]?.fewSamples ?? [],
    )
    .sort((a, b) => a.count - b.count);
  return fewest && shortRunWarnings(fewest, [fewest.count])[0];
}

function failuresText({ faults, allowedShare, loads }: PersistentFailures): string {
  const [low, high] = [loads[0]!, loads.at(-1)!];
  const cause = faults.length === 0 ? "" : ` The scenario injects: ${faults.join(", ")}.`;
  const advice = faults.length === 0 ? "" : " To find the capacity without faults, add --set faults=[].";
  return (
    `No load meets the target, because the failures do not depend on the load: ${formatShare(high.failedShare)} of the operations fail or time out at ` +
    `${formatPerSecond(high.perSecond)}, and ${formatShare(low.failedShare)} at ${formatPerSecond(low.perSecond)}. At most ${Number((100 * allowedShare).toFixed(10))}% may fail.${cause}${advice}`
  );
}

function unsettledText({ reason, operation, of, perSecond, nanos }: Unsettled, warmupNanos: number): string {
  const load = formatPerSecond(perSecond);
  const change = {
    p50: `At ${load}, the median latency of ${operation} is still changing`,
    workers: `At ${load}, the worker pool of ${operation} is still growing`,
    throughput: `Near ${load}, the highest load that meets the target is still changing`,
  }[of];
  if (reason === "never") {
    return `The system does not reach steady state, so this result depends on the length of the run and has no ratio. ${change} after ${formatDuration(nanos)}.`;
  }
  return (
    `The warm-up of ${formatDuration(warmupNanos)} is too short, so this result includes the start-up and has no ratio. ${change} when the warm-up ends. ` +
    `Use --set warmup=auto, or a warm-up of at least ${formatQuantity(TIME, nanos)}.`
  );
}

/** Returns the footnote on how the search was run. */
export function capacityFacts({ variants, effort }: CapacityResult): string {
  const searches = variants.flatMap((each) => each.searches);
  const runs = effort?.runs ?? searches.reduce((sum, { probes }) => sum + probes.length, 0);
  const seeds = new Set(searches.map(({ seed }) => seed)).size;
  const interval = seeds > 1 ? " Intervals are 95% confidence intervals over seeds." : "";
  const warmups = variants.flatMap(({ warmupNanos }) => warmupNanos ?? []).sort((a, b) => a - b);
  const range = [...new Set([...warmups.slice(0, 1), ...warmups.slice(-1)])].map((each) =>
    formatDuration(each),
  );
  const after = range.length === 0 ? "" : ` Measured after ${range.join(" to ")} of warm-up.`;
  return `Loads are in calls per second. The search used ${counted(seeds, "seed")} and ${runs} runs.${interval}${after}`;
}

export function renderCapacity(result: CapacityResult, colour: boolean): string {
  const colours = pc.createColors(colour);
  const worst = worstFindings(result);
  const sentences = withRemarks(result).slice(worst.length);
  return [
    colours.bold(`${result.scenario}: ${lowerFirst(capacityTitle(result))}`),
    "",
    ...worst.flatMap((sentence) => [colours.yellow(paragraph(sentence)), ""]),
    textTable(capacityTable(result), colours),
    "",
    ...sentences.flatMap((sentence) => [paragraph(sentence), ""]),
    colours.dim(paragraph(capacityFacts(result))),
    "",
  ].join("\n");
}

const lowerFirst = (text: string): string => text.charAt(0).toLowerCase() + text.slice(1);

function capacityOf({ perSecond, searches }: CapacityVariant): Cell {
  if (perSecond !== null) return estimateCell(estimatePerSecond(perSecond));
  return searches.every(({ kind }) => kind === "never")
    ? "no load meets the target"
    : "above all loads tried";
}

/** Returns a variant's capacity relative to the first variant's. Results of earlier versions do not store it. */
const ratioIn = ({ variants, precision }: CapacityResult, variant: CapacityVariant): Estimate | undefined =>
  variant.ratio ?? capacityRatio(variant, variants[0]!, precision);

function ratioCell(result: CapacityResult, variant: CapacityVariant): Cell {
  const ratio = ratioIn(result, variant);
  if (ratio === undefined) return "–";
  const interval = variant === result.variants[0] ? null : ratioInterval(ratio);
  return estimateCell({ mean: `${formatRatio(ratio.mean)}x`, interval });
}

function ratioSentence(result: CapacityResult, variant: CapacityVariant): string | undefined {
  const ratio = ratioIn(result, variant);
  if (ratio === undefined) return undefined;
  const reference = result.variants[0]!;
  const claim = `"${variant.variant}" sustains ${formatRatio(ratio.mean)} times the load of "${reference.variant}"`;
  const interval = ratioInterval(ratio);
  if (interval === null) {
    return variant.searches.length === 1 && reference.searches.length === 1
      ? `${claim} with one seed. The confidence interval is unknown, so the difference may be noise. Use --seeds 3 or more.`
      : `${claim}. The confidence interval is unknown, because some seeds did not find the capacity of both variants.`;
  }
  return ratio.low! <= 1 && ratio.high! >= 1
    ? `No significant difference in capacity between "${variant.variant}" and "${reference.variant}" (ratio ${formatRatio(ratio.mean)}, 95% CI ${interval}).`
    : `${claim} (95% CI ${interval}).`;
}

/** Two decimals would show a very small ratio as 0. */
const formatRatio = (ratio: number): string => (ratio < 0.1 ? ratio.toPrecision(2) : ratio.toFixed(2));

function ratioInterval({ low, high }: Estimate): string | null {
  if (low === null || high === null) return null;
  // A bound that rounds to 1.00 would hide whether the difference is significant.
  const bound = (ratio: number): string =>
    ratio.toFixed(2) === "1.00" ? ratio.toFixed(3) : formatRatio(ratio);
  return `${bound(low)} to ${bound(high)}`;
}

/** Returns notes on seeds whose search found no capacity within the range of loads tried. */
export function remarksOn({ variant, searches, perSecond, failures }: CapacityVariant): string[] {
  if (perSecond === null && failures !== undefined) return [];
  const excluded = perSecond === null ? "" : " Such seeds are excluded from the mean.";
  const searchesOf = (kind: CapacitySearch["kind"]) => searches.filter((each) => each.kind === kind);
  const never = searchesOf("never");
  const always = searchesOf("always");
  return [
    ...(never.length === 0
      ? []
      : [
          `${variant}: misses the target even at ${formatPerSecond(lowest(never))} with ${seedsOf(never)}${measuredText(never)}.${excluded}`,
        ]),
    ...(always.length === 0
      ? []
      : [
          `${variant}: still meets the target at ${formatPerSecond(Math.max(...always.map(({ perSecond }) => perSecond!)))}, the highest load tried, with ${seedsOf(always)}.${excluded}`,
        ]),
  ];
}

const lowest = (searches: readonly CapacitySearch[]): number =>
  Math.min(...searches.flatMap(({ probes }) => probes.map(({ perSecond }) => perSecond)));

/** Lists the values that the first of these searches measured at its lowest load. */
function measuredText([search]: readonly CapacitySearch[]): string {
  const measured = search?.probes.at(-1)?.measured ?? [];
  const backlog = search?.probes.at(-1)?.backlog;
  if (measured.length === 0) return "";
  const words = measured.map(
    ({ expression, value }) =>
      `${expression.replace(/ #\d+$/, "")}: ${formatMeasured({ expression: expression.replace(/ #\d+$/, ""), measured: value, held: false })}`,
  );
  const failedShare = search?.probes.at(-1)?.failedShare;
  if (failedShare !== undefined) words.push(`${formatShare(failedShare)} of the operations fail or time out`);
  if (backlog !== undefined) words.push(`the backlog for ${backlog} keeps growing`);
  return ` (${[...new Set(words)].join(", ")})`;
}

const seedsOf = (searches: readonly CapacitySearch[]): string =>
  `${plural(searches.length, "seed")} ${searches.map(({ seed }) => seed).join(", ")}`;
