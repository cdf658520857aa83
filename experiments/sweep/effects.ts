/** Ranks the swept fields by their main effect on a metric. */

import { type Estimate, estimate } from "../../sim/metrics/statistics.ts";
import { mean } from "../../sim/metrics/sum.ts";
import { measuredIn, operationAt, type SweepQuestion } from "./question.ts";
import type { SweepResult } from "./result.ts";

/** A field's main effect: the metric's mean at each of the field's values, averaged over all other fields. */
export interface Effect {
  readonly path: string;
  readonly levels: readonly { readonly value: string; readonly mean: number }[];
  /** The difference between the highest and the lowest mean, as a fraction of the overall mean. */
  readonly range: number;
  /**
   * The same difference with a confidence interval over the seeds that ran at every point. Null with fewer
   * than two such seeds.
   */
  readonly bySeed: Estimate | null;
}

interface Measured {
  readonly values: readonly string[];
  readonly seed: number;
  readonly value: number;
}

/** Returns the main effect of each field, largest first. */
export function effectsOf(result: SweepResult, question: SweepQuestion): Effect[] {
  const { over, points, seeds } = result;
  const measured = points.flatMap(({ values, runs }) =>
    runs.flatMap((run, i): Measured[] => {
      const value = measuredIn(run, { ...question, operation: operationAt({ runs }, question) });
      return value === undefined ? [] : [{ values, seed: seeds[i]!, value }];
    }),
  );
  if (measured.length === 0) return [];
  const overall = meanOf(measured);
  const bySeed = new Map<number, Measured[]>(seeds.map((seed) => [seed, []]));
  for (const each of measured) bySeed.get(each.seed)!.push(each);
  // A seed with missing points would have biased means.
  const whole = [...bySeed.values()].filter(({ length }) => length === points.length);
  return over
    .map(({ path, values }, place): Effect => {
      const at = (all: readonly Measured[], value: string) =>
        all.filter((each) => each.values[place] === value);
      const levels = values.flatMap((value) => {
        const there = at(measured, value);
        return there.length === 0 ? [] : [{ value, mean: meanOf(there) }];
      });
      const sorted = [...levels].sort((a, b) => a.mean - b.mean);
      const [least, most] = [sorted[0]!, sorted.at(-1)!];
      const differences = whole.map(
        (own) => (meanOf(at(own, most.value)) - meanOf(at(own, least.value))) / overall,
      );
      const range = (most.mean - least.mean) / overall;
      return { path, levels, range, bySeed: differences.length < 2 ? null : estimate(differences) };
    })
    .sort((a, b) => b.range - a.range);
}

const meanOf = (all: readonly Measured[]): number => mean(all.map(({ value }) => value));
