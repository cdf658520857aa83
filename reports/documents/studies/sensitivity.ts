/** Sensitivity analysis: how much each constant changes a metric, and whether the change is significant. */

import type { SweepQuestion } from "../../../experiments/sweep/question.ts";
import { measuredIn } from "../../../experiments/sweep/question.ts";
import type { SweepResult } from "../../../experiments/sweep/result.ts";
import type { SweepRun } from "../../../experiments/sweep/sweep-types.ts";
import { mean } from "../../../sim/metrics/sum.ts";
import { formatDifference, formatShare } from "../../render/format.ts";
import { numberColumn, type Table, tableOf, textColumn } from "../../render/table-description.ts";
import { metricName } from "../metrics.ts";
import { findingsAt } from "./load-sweep.ts";

/** The relative change in a metric when a constant is lowered and when it is raised. */
export interface ConstantEffect {
  readonly less: number;
  readonly more: number;
  /** Whether the change is statistically significant. */
  readonly isSignificant: boolean;
}

export interface Sensitivity {
  /** The metric, such as `request p99`. */
  readonly name: string;
  /**
   * The noise threshold, as a relative change. It is null with a single seed, and no change is then
   * significant.
   */
  readonly noise: number | null;
  /** The effect of each constant that has been run, by path. */
  readonly effects: ReadonlyMap<string, ConstantEffect>;
}

/** Analyses the requested metric, or p50 and p99 by default. */
export const sensitivities = (result: SweepResult, question: SweepQuestion): Sensitivity[] =>
  (question.isChosen ? [question.metric] : (["p50", "p99"] as const)).map((metric) =>
    sensitivityOf(result, { ...question, metric }),
  );

/**
 * A significant change exceeds this many standard errors, pooled over all constants. The threshold is high
 * because dozens of constants are tested.
 */
const ERRORS_MIN = 3;
/**
 * A significant change also exceeds this many of the constant's own standard errors, so the seeds must agree.
 */
const OWN_ERRORS_MIN = 2;
/**
 * The median absolute value of a standard normal variable, which converts a median error to a standard
 * deviation.
 */
const MEDIAN_ERROR = 0.6745;

type Pair = Pick<ConstantEffect, "less" | "more">;

function sensitivityOf({ points, over }: SweepResult, question: SweepQuestion): Sensitivity {
  const valueIn = (run: SweepRun | undefined) => measuredIn(run, question);
  const [usual, ...others] = points;
  const found: { readonly path: string; readonly pairs: readonly Pair[] }[] = [];
  for (const [i, { path }] of over.entries()) {
    const [less, more] = [others[2 * i], others[2 * i + 1]];
    // Pair the runs by seed, so that noise common to all three runs cancels out.
    const pairs = usual!.runs.flatMap((run, seed) => {
      const values = [valueIn(run), valueIn(less?.runs[seed]), valueIn(more?.runs[seed])];
      const [base, low, high] = values;
      if (base === undefined || low === undefined || high === undefined) return [];
      return [{ less: low / base - 1, more: high / base - 1 }];
    });
    if (pairs.length > 0) found.push({ path, pairs });
  }
  const errors = found.flatMap(({ pairs }) => errorsOf(pairs)).sort((a, b) => a - b);
  const middle = errors[Math.floor(errors.length / 2)];
  const noiseOf = (seeds: number): number => (ERRORS_MIN * (middle ?? 0)) / MEDIAN_ERROR / Math.sqrt(seeds);
  const moved = found.map(({ path, pairs }): [string, ConstantEffect] => {
    const all = { less: mean(pairs.map(({ less }) => less)), more: mean(pairs.map(({ more }) => more)) };
    const own = errorsOf(pairs);
    const ownError = own.length === 0 ? 0 : mean(own) / Math.sqrt(pairs.length);
    const least = Math.max(noiseOf(pairs.length), OWN_ERRORS_MIN * ownError);
    return [
      path,
      { ...all, isSignificant: middle !== undefined && Math.abs(centralDifference(all)) > least },
    ];
  });
  return {
    name: metricName(question),
    noise: middle === undefined ? null : noiseOf(Math.max(...found.map(({ pairs }) => pairs.length))),
    effects: new Map(moved),
  };
}

/** Estimates the noise in the effect from the differences between consecutive seeds. */
const errorsOf = (pairs: readonly Pair[]): number[] =>
  pairs
    .slice(1)
    .map((pair, i) => Math.abs(centralDifference(pair) - centralDifference(pairs[i]!)) / Math.SQRT2);

/** The central difference, in which the noise of the baseline runs cancels out. */
const centralDifference = ({ less, more }: Pair): number => (more - less) / 2;

/** Returns the size of a constant's effect, or 0 if it is not significant. */
function effectIn({ effects: moved }: Sensitivity, path: string): number {
  const found = moved.get(path);
  return found?.isSignificant ? Math.abs(centralDifference(found)) : 0;
}

/** Returns the constants with a significant effect on any metric, largest effect first. */
export function significantConstants({ over }: SweepResult, all: readonly Sensitivity[]): string[] {
  const greatest = (path: string): number => Math.max(...all.map((each) => effectIn(each, path)));
  return over
    .map(({ path }) => path)
    .filter((path) => greatest(path) > 0)
    .sort((a, b) => greatest(b) - greatest(a));
}

/** One row for each constant that has a significant effect: the change of each metric in both directions. */
export function sensitivityTable(result: SweepResult, question: SweepQuestion): Table {
  const all = sensitivities(result, question);
  const share = shareOf(result);
  const baseline = new Map(result.over.map(({ path, values }) => [path, values[1]!]));
  const change = (each: Sensitivity, direction: keyof Pair) => (path: string) =>
    effectIn(each, path) === 0 ? "none" : formatDifference(each.effects.get(path)![direction]);
  return tableOf("Constants", significantConstants(result, all), [
    textColumn("constant", (path) => path),
    numberColumn("baseline", (path) => brief(baseline.get(path)!)),
    ...all.flatMap((each) => [
      numberColumn(`${each.name}, −${share}`, change(each, "less")),
      numberColumn(`+${share}`, change(each, "more")),
    ]),
  ]);
}

/** Formats the fraction by which the constants were varied, such as `20%`. */
export const shareOf = ({ constants }: SweepResult): string =>
  `${Number((100 * constants!.share).toFixed(1))}%`;

/** Abbreviates a setting's value, such as `5us`. A distribution is represented by one parameter. */
function brief(written: string): string {
  if (!written.startsWith("{")) return written;
  const [, sigma] = /"median":[\d.]+,"sigma":([\d.]+)/.exec(written) ?? [];
  if (sigma !== undefined) return `sigma ${sigma}`;
  const [, amount] = /"(\d[\d.]*[a-zµ]+)"/.exec(written) ?? [];
  return amount === undefined ? "random" : `~${amount}`;
}

const NAMED_MAX = 3;

const capital = (words: string): string => `${words.charAt(0).toUpperCase()}${words.slice(1)}`;
const inWords = (all: readonly string[]): string =>
  all.length < 2 ? all.join("") : `${all.slice(0, -1).join(", ")} and ${all.at(-1)}`;

export function sensitivitySentences(result: SweepResult, question: SweepQuestion): string[] {
  const { over, constants } = result;
  const all = sensitivities(result, question);
  const found = all.filter(({ effects: moved }) => moved.size > 0);
  const share = shareOf(result);
  if (!found.some(({ noise: chance }) => chance !== null))
    return ["Not enough runs yet. Testing significance needs at least two seeds for each constant."];
  const most = found.map((each) => {
    const paths = significantConstants(result, [each]).slice(0, NAMED_MAX);
    if (paths.length === 0) return `No constant has a significant effect on ${each.name}.`;
    const named = paths.map((path, i) => {
      const change = formatDifference(each.effects.get(path)!.more);
      return `${path} (${change}${i === 0 ? ` when it is raised by ${share}` : ""})`;
    });
    return `${capital(each.name)} is most sensitive to ${inWords(named)}.`;
  });
  const chances = found.flatMap(({ name, noise: chance }) =>
    chance === null ? [] : [`${formatShare(chance)} in ${name}`],
  );
  const none = over.length - significantConstants(result, all).length + constants!.unused.length;
  const isOverloaded = (index: number): boolean =>
    findingsAt(result.points[index]!).some(({ kind }) => kind === "overload");
  const overloading = over.filter((_, i) => isOverloaded(2 * i + 2)).map(({ path }) => path);
  const overload = isOverloaded(0)
    ? "The system is overloaded"
    : `Raising ${overloading.length > NAMED_MAX ? `any of ${overloading.length} constants` : overloading.join(" or ")} by ${share} overloads the system`;
  return [
    most.join(" "),
    ...(isOverloaded(0) || overloading.length > 0
      ? [`${overload}, so latencies depend on the length of the run.`]
      : []),
    `Changes of up to ${chances.join(" and ")} are within the noise and are shown as "none".`,
    ...(result.stopped ? [] : [`${none} other constants have no significant effect in this scenario.`]),
    ...(constants!.variant === undefined
      ? []
      : [
          `These results are for the variant "${constants!.variant}" and may differ at another load. Use --variant to select another.`,
        ]),
  ];
}
