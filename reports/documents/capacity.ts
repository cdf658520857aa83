/** The terminal report of a capacity search. */

import pc from "picocolors";
import type { CapacityResult, CapacitySearch, CapacityVariant } from "../../experiments/capacity/capacity.ts";
import { estimatePerSecond, formatPerSecond } from "../render/format.ts";
import {
  type Cell,
  estimateCell,
  numberColumn,
  type Table,
  tableOf,
  textColumn,
} from "../render/table-description.ts";
import { paragraph, textTable } from "../render/text-table.ts";
import { changeText, limitSentences, limitText } from "./capacity-limit.ts";
import { formatMeasured } from "./measured.ts";
import { warmupText } from "./variant.ts";

/** One row for each variant. The ratio needs two variants, and the bottleneck is shown if one was found. */
export function capacityTable({ variants }: CapacityResult): Table {
  const hasBottleneck = variants.some(({ limit }) => limit !== undefined);
  return tableOf("Capacity", variants, [
    textColumn("variant", ({ variant }) => variant),
    numberColumn("highest load", capacityOf),
    variants.length > 1 && numberColumn(`vs. ${variants[0]!.variant}`, (each) => ratio(each, variants[0]!)),
    hasBottleneck && textColumn("bottleneck", ({ limit }) => (limit === undefined ? "–" : limitText(limit))),
    hasBottleneck && textColumn("fix", ({ limit }) => (limit === undefined ? "–" : changeText(limit))),
  ]);
}

/** Returns a title such as `Highest load with p99<10ms`. */
export const capacityTitle = ({ slo }: Pick<CapacityResult, "slo">): string =>
  `Highest load with ${slo.join(" and ")}`;

/** Returns a paragraph on each variant's bottleneck, prefixed with its name if there are several variants. */
export const capacitySentences = ({ variants }: CapacityResult): string[] =>
  variants.flatMap(({ variant, limit, searches }) => {
    if (limit === undefined) return [];
    const text = limitSentences(limit, searches.length).join(" ");
    return [variants.length === 1 ? text : `${variant}: ${text}`];
  });

/** Returns the footnote on how the search was run. */
export function capacityFacts({ variants, warmup }: CapacityResult): string {
  const searches = variants.flatMap((each) => each.searches);
  const runs = searches.reduce((sum, { probes }) => sum + probes.length, 0);
  const seeds = new Set(searches.map(({ seed }) => seed)).size;
  const interval = seeds > 1 ? " Intervals are 95% confidence intervals over seeds." : "";
  const after = warmup === undefined ? "" : ` Measured after ${warmupText(warmup)}.`;
  return `Loads are in calls per second. The search used ${seeds} seed${seeds === 1 ? "" : "s"} and ${runs} runs.${interval}${after}`;
}

export function renderCapacity(result: CapacityResult, colour: boolean): string {
  const colours = pc.createColors(colour);
  const sentences = [
    ...capacitySentences(result),
    ...result.variants.flatMap((each) => remarksOn(each)),
    ...(result.stopped === true ? ["Stopped early. Only finished searches are included."] : []),
  ];
  return [
    colours.bold(`${result.scenario}: ${lowerFirst(capacityTitle(result))}`),
    "",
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
  return searches.every(({ kind }) => kind === "never") ? "none" : "above all loads tried";
}

/** Returns a variant's capacity relative to the first variant's. */
function ratio({ perSecond }: CapacityVariant, reference: CapacityVariant): string {
  if (perSecond === null || reference.perSecond === null) return "–";
  return `${(perSecond.mean / reference.perSecond.mean).toFixed(2)}x`;
}

/** Returns notes on seeds whose search found no capacity within the range of loads tried. */
export function remarksOn({ variant, searches }: CapacityVariant): string[] {
  const searchesOf = (kind: CapacitySearch["kind"]) => searches.filter((each) => each.kind === kind);
  const never = searchesOf("never");
  const always = searchesOf("always");
  return [
    ...(never.length === 0
      ? []
      : [
          `${variant}: misses the target even at ${formatPerSecond(lowest(never))} with ${seedsOf(never)}${measuredText(never)}. Such seeds are excluded from the mean.`,
        ]),
    ...(always.length === 0
      ? []
      : [
          `${variant}: still meets the target at ${formatPerSecond(Math.max(...always.map(({ perSecond }) => perSecond!)))}, the highest load tried, with ${seedsOf(always)}. Such seeds are excluded from the mean.`,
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
  if (backlog !== undefined) words.push(`the backlog for ${backlog} keeps growing`);
  return ` (${[...new Set(words)].join(", ")})`;
}

const seedsOf = (searches: readonly CapacitySearch[]): string =>
  `seed${searches.length === 1 ? "" : "s"} ${searches.map(({ seed }) => seed).join(", ")}`;
