/** States the result of a run: the main operation's figures, or the largest difference between the variants. */

import { CHANGE_MIN } from "../../../experiments/result/impact.ts";
import type { Estimate, ScenarioResult, VariantResult } from "../../../experiments/result/result.ts";
import { latencyOf } from "../../../experiments/run/latency.ts";
import { isCustom, isStep, mainOperation } from "../../../experiments/run/operation-order.ts";
import { largestChange, largestOf, sizeOf } from "../../../experiments/windows/changes.ts";
import { windowsIn } from "../../../experiments/windows/combine.ts";
import { formatTimes, listed } from "../../render/format.ts";
import { changeClause, FIGURE_NAMES } from "../faults/effect-text.ts";
import { formatOf } from "../metrics.ts";
import { mainOperationsOf } from "./variant.ts";

const METRICS = ["throughput", "p50", "p99"] as const;
type Metric = (typeof METRICS)[number];

/** Returns nothing if no operation succeeded. */
export function resultSentences(result: ScenarioResult): string[] {
  const [only, ...others] = result.variants;
  if (only === undefined) return [];
  if (others.length > 0) return differenceSentence(result);
  const late = lateWorkloadSentence(only);
  return [...late, ...figuresSentence(only, late.length > 0 ? " over the whole run" : "")];
}

/** Returns a figure as the tables show it, or undefined if it has too few samples. */
function estimateOf(variant: VariantResult, name: string | undefined, metric: Metric): Estimate | undefined {
  const found = variant.operations.find(({ operation, count }) => operation === name && count > 0);
  return found && (metric === "throughput" ? found.throughputPerSecond : latencyOf(found, metric));
}

function figuresSentence(variant: VariantResult, where: string): string[] {
  const main = mainOperation(variant);
  const parts = METRICS.flatMap((metric) => {
    const found = estimateOf(variant, main, metric);
    return found === undefined ? [] : `a ${FIGURE_NAMES[metric]} of ${formatOf(metric).value(found.mean)}`;
  });
  if (parts.length === 0) return [];
  const missing = METRICS[parts.length];
  const few = missing === undefined ? "" : ` It has too few samples for a ${FIGURE_NAMES[missing]}.`;
  return [`${main} had ${listed(parts)}${where}.${few}`];
}

/** Describes a change by a factor of two or more while a late workload ran. The whole run's figures hide it. */
function lateWorkloadSentence(variant: VariantResult): string[] {
  if (variant.faults !== undefined) return [];
  const windows = windowsIn(variant).filter(({ kind }) => kind === "during");
  const changes = variant.operations
    .flatMap(({ operation }) => largestChange(windows, operation) ?? [])
    .filter((each) => sizeOf(each) >= 1);
  const change = changes.find(({ operation }) => operation === mainOperation(variant)) ?? largestOf(changes);
  return change
    ? [`${change.operation} changed while ${listed(change.causes)} ran: ${changeClause(change)}.`]
    : [];
}

interface Extreme {
  readonly variant: VariantResult;
  readonly operation: string | undefined;
  readonly value: Estimate;
}

interface Range {
  readonly metric: Metric;
  readonly lowest: Extreme;
  readonly highest: Extreme;
  readonly factor: number;
  /** Whether the confidence intervals of the two extremes overlap. */
  readonly isUnclear: boolean;
}

/** Returns the range of each figure over the variants. `operations` names an operation for each variant. */
function rangesOf(variants: readonly VariantResult[], operations: readonly (string | undefined)[]): Range[] {
  return METRICS.flatMap((metric): Range[] => {
    const sorted = variants
      .flatMap((variant, i): Extreme[] => {
        const value = estimateOf(variant, operations[i], metric);
        return value?.mean ? [{ variant, operation: operations[i], value }] : [];
      })
      .sort((a, b) => a.value.mean - b.value.mean);
    if (sorted.length < 2) return [];
    const [lowest, highest] = [sorted[0]!, sorted.at(-1)!];
    const isUnclear = (lowest.value.high ?? -Infinity) >= (highest.value.low ?? Infinity);
    return [{ metric, lowest, highest, factor: highest.value.mean / lowest.value.mean, isUnclear }];
  });
}

const isClear = ({ factor, isUnclear }: Range): boolean => !isUnclear && factor >= 1 + CHANGE_MIN;

/**
 * Returns the sets of variants that can be compared fairly. In a grid with names such as `Nightcore, clients=4`,
 * these differ only in their first part, so that one system's lowest load is not compared with another's highest.
 */
function comparableSets(variants: readonly VariantResult[]): (readonly VariantResult[])[] {
  const sets = [...Map.groupBy(variants, sharedPartOf).values()].filter(
    (set) => set.length > 1 && sharedPartOf(set[0]!) !== "",
  );
  return 2 * sets.flat().length > variants.length ? sets : [variants];
}

const sharedPartOf = ({ variant }: VariantResult): string => variant.split(", ").slice(1).join(", ");

const countOf = ({ variant, operation }: Extreme): number =>
  variant.operations.find((each) => each.operation === operation)!.count;

/** Whether an operation matters as much as the main one: the application measures both, or it is far more frequent. */
const isPeer = (other: Extreme, main: Extreme): boolean =>
  (isCustom(main.operation!) && isCustom(other.operation!)) ||
  (isStep(main.operation!) && countOf(other) > 2 * countOf(main));

/** Returns the difference between the variants that the summary states. */
export function headlineRange({ variants }: ScenarioResult): Range | undefined {
  const widestFirst = (rangesIn: (set: readonly VariantResult[]) => Range[]): Range[] =>
    comparableSets(variants)
      .flatMap(rangesIn)
      .sort((a, b) => b.factor - a.factor);
  // If the variants set the rate, the throughput is their input and not their result.
  const setsRate = variants.some(({ settings }) => /\brate"/.test(JSON.stringify(settings)));
  const ofMain = widestFirst((set) => rangesOf(set, mainOperationsOf({ variants: set }))).filter(
    ({ metric }) => !setsRate || metric !== "throughput",
  );
  const main = ofMain.find(isClear);
  const names = [
    ...new Set(variants.flatMap(({ operations }) => operations.map(({ operation }) => operation))),
  ];
  const other = widestFirst((set) => names.flatMap((name) => rangesOf(set, Array(set.length).fill(name))))
    .filter((each) => each.metric === "p50" && isClear(each))
    .find((each) => main === undefined || (each.factor > main.factor && isPeer(each.lowest, main.lowest)));
  return other ?? main ?? ofMain[0];
}

function differenceSentence(result: ScenarioResult): string[] {
  const { variants } = result;
  const range = headlineRange(result);
  if (range === undefined)
    return variants.flatMap((each) => figuresSentence(each, ` in "${each.variant}"`)).slice(0, 2);
  if (range.factor > 1) return [rangeSentence(range)];
  return figuresSentence(
    range.lowest.variant,
    ` in both "${range.lowest.variant.variant}" and "${range.highest.variant.variant}"`,
  );
}

function rangeSentence({ metric, lowest, highest, factor, isUnclear }: Range): string {
  const isSame = lowest.operation === highest.operation;
  const at = ({ value, variant, operation }: Extreme): string =>
    `${formatOf(metric).value(value.mean)}${isSame ? "" : ` for ${operation}`} in "${variant.variant}"`;
  const size =
    factor >= 2 ? `${formatTimes(factor)} times` : `+${(100 * (factor - 1)).toFixed(factor < 1.1 ? 1 : 0)}%`;
  const others = METRICS.filter((each) => each !== metric).flatMap((each) => {
    const values = [lowest, highest].flatMap(
      ({ variant, operation }) => estimateOf(variant, operation, each) ?? [],
    );
    const shown = values.map(({ mean }) => formatOf(each).value(mean));
    return shown.length < 2 ? [] : `its ${FIGURE_NAMES[each]} is ${shown.join(" and ")}`;
  });
  const shared = sharedPartOf(lowest.variant);
  const opening = shared !== "" && shared === sharedPartOf(highest.variant) ? `With ${shared}, the` : "The";
  const subject = `${opening} ${FIGURE_NAMES[metric]} of ${isSame ? lowest.operation : "the main operation"}`;
  const doubt = isUnclear ? ", but the confidence intervals overlap" : "";
  const rest = others.length === 0 ? "" : ` In those two variants, ${others.join(", and ")}.`;
  return `${subject} ranges from ${at(lowest)} to ${at(highest)} (${size}${doubt}).${rest}`;
}
