/** What a sweep over constants found: how far the result moves with each of them, and how far by chance. */

import type { SweepQuestion, SweepResult } from "../../experiments/sweep/sweep.ts";
import { measuredIn } from "../../experiments/sweep/sweep.ts";
import type { SweepMetric, SweepRun } from "../../experiments/sweep/sweep-types.ts";
import { shownMetric } from "../../scenarios/format/metric-names.ts";
import { formatDifference, formatShare } from "../render/format.ts";
import { numberColumn, type Table, tableOf, textColumn } from "../render/table-description.ts";

/** How a metric changes, as a share of what it usually is. */
export interface Moved {
  readonly less: number;
  readonly more: number;
  /** Whether it is more than chance. */
  readonly isCertain: boolean;
}

export interface Sensitivity {
  /** `request p99` */
  readonly name: string;
  /** Changes up to this share may be chance; null: with one seed nobody knows, and none counts. */
  readonly chance: number | null;
  /** By constant; without those that were not run. */
  readonly moved: ReadonlyMap<string, Moved>;
}

/** The median and the tail, or what was asked for. */
export const sensitivities = (result: SweepResult, question: SweepQuestion): Sensitivity[] =>
  (question.isAsked ? [question.metric] : (["p50", "p99"] as const)).map((metric) =>
    sensitivityOf(result, question.operation, metric),
  );

/** So many standard errors, as most constants have them, are no chance, also where dozens are looked at. */
const ERRORS_MIN = 3;
/** And so many of its own: seeds must agree. */
const OWN_ERRORS_MIN = 2;
/** The median of the size of a normal error, in standard deviations. */
const MEDIAN_ERROR = 0.6745;

type Pair = Pick<Moved, "less" | "more">;

function sensitivityOf({ points, over }: SweepResult, operation: string, metric: SweepMetric): Sensitivity {
  const valueIn = (run: SweepRun | undefined) => measuredIn(run, { operation, metric });
  const [usual, ...others] = points;
  const found: { readonly path: string; readonly pairs: readonly Pair[] }[] = [];
  for (const [i, { path }] of over.entries()) {
    const [less, more] = [others[2 * i], others[2 * i + 1]];
    // Seed by seed: what chance does to all three runs alike falls out.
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
  const chanceOf = (seeds: number): number => (ERRORS_MIN * (middle ?? 0)) / MEDIAN_ERROR / Math.sqrt(seeds);
  const moved = found.map(({ path, pairs }): [string, Moved] => {
    const all = { less: mean(pairs.map(({ less }) => less)), more: mean(pairs.map(({ more }) => more)) };
    const own = errorsOf(pairs);
    const ownError = own.length === 0 ? 0 : mean(own) / Math.sqrt(pairs.length);
    const least = Math.max(chanceOf(pairs.length), OWN_ERRORS_MIN * ownError);
    return [path, { ...all, isCertain: middle !== undefined && Math.abs(halfway(all)) > least }];
  });
  return {
    name: `${operation} ${shownMetric(metric)}`,
    chance: middle === undefined ? null : chanceOf(Math.max(...found.map(({ pairs }) => pairs.length))),
    moved: new Map(moved),
  };
}

/** From one seed to the next, in what is compared. */
const errorsOf = (pairs: readonly Pair[]): number[] =>
  pairs.slice(1).map((pair, i) => Math.abs(halfway(pair) - halfway(pairs[i]!)) / Math.SQRT2);

const mean = (values: readonly number[]): number =>
  values.reduce((sum, value) => sum + value, 0) / values.length;

/** What chance has done to the usual runs falls out. */
const halfway = ({ less, more }: Pair): number => (more - less) / 2;

/** How far it moves, or 0 where that may be chance. */
function effectIn({ moved }: Sensitivity, path: string): number {
  const found = moved.get(path);
  return found?.isCertain ? Math.abs(halfway(found)) : 0;
}

/** Constants that move anything, those first that move it most. */
export function movingConstants({ over }: SweepResult, all: readonly Sensitivity[]): string[] {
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
    effectIn(each, path) === 0 ? "none" : formatDifference(each.moved.get(path)![direction]);
  return tableOf("Constants", movingConstants(result, all), [
    textColumn("constant", (path) => path),
    numberColumn("baseline", (path) => brief(baseline.get(path)!)),
    ...all.flatMap((each) => [
      numberColumn(`${each.name}, −${share}`, change(each, "less")),
      numberColumn(`+${share}`, change(each, "more")),
    ]),
  ]);
}

/** `20 %` */
export const shareOf = ({ constants }: SweepResult): string =>
  `${Number((100 * constants!.share).toFixed(1))} %`;

/** `5us`; of what is drawn the first parameter, which says how much it is. */
function brief(written: string): string {
  if (!written.startsWith("{")) return written;
  const [, sigma] = /"median":[\d.]+,"sigma":([\d.]+)/.exec(written) ?? [];
  if (sigma !== undefined) return `sigma ${sigma}`;
  const [, amount] = /"(\d[\d.]*[a-zµ]+)"/.exec(written) ?? [];
  return amount === undefined ? "drawn" : `~${amount}`;
}

const NAMED_MAX = 3;

const capital = (words: string): string => `${words.charAt(0).toUpperCase()}${words.slice(1)}`;
const inWords = (all: readonly string[]): string =>
  all.length < 2 ? all.join("") : `${all.slice(0, -1).join(", ")} and ${all.at(-1)}`;

export function sensitivitySentences(result: SweepResult, question: SweepQuestion): string[] {
  const { over, constants } = result;
  const all = sensitivities(result, question);
  const found = all.filter(({ moved }) => moved.size > 0);
  const share = shareOf(result);
  if (!found.some(({ chance }) => chance !== null))
    return ["Each constant needs runs with two seeds: before, nobody knows which changes are chance."];
  const most = found.map((each) => {
    const paths = movingConstants(result, [each]).slice(0, NAMED_MAX);
    if (paths.length === 0) return `No constant moves ${each.name} measurably.`;
    const told = paths.map((path, i) => {
      const change = formatDifference(each.moved.get(path)!.more);
      return `${path} (${change}${i === 0 ? ` with ${share} more of it` : ""})`;
    });
    return `${capital(each.name)} hangs most on ${inWords(told)}.`;
  });
  const chances = found.flatMap(({ name, chance }) =>
    chance === null ? [] : [`${formatShare(chance)} of ${name}`],
  );
  const none = over.length - movingConstants(result, all).length + constants!.unused.length;
  const isOverloaded = (index: number): boolean =>
    result.points[index]?.runs.some((run) => run?.shortfall) === true;
  const overloading = over.filter((_, i) => isOverloaded(2 * i + 2)).map(({ path }) => path);
  const overload = isOverloaded(0)
    ? "The system is overloaded"
    : `With ${share} more of ${overloading.length > NAMED_MAX ? `any of ${overloading.length} constants` : overloading.join(" or ")} the system is overloaded`;
  return [
    most.join(" "),
    ...(isOverloaded(0) || overloading.length > 0
      ? [`${overload}, and latencies depend on the length of the run.`]
      : []),
    `Changes of up to ${chances.join(" and ")} may be chance, and count as none.`,
    ...(result.stopped ? [] : [`${none} other constants have no measurable effect here.`]),
    ...(constants!.variant === undefined
      ? []
      : [
          `All this is so in the variant "${constants!.variant}", and may differ at another load; --variant names another.`,
        ]),
  ];
}
