/** Which of the swept fields moves a result most: a ranking by main effects. */

import { type Estimate, estimate } from "../../sim/metrics/statistics.ts";
import { measuredIn, type SweepQuestion, type SweepResult } from "./sweep.ts";

/** How far a field moves what was asked for: the means at each of its values, over everything else. */
export interface Effect {
  readonly path: string;
  readonly levels: readonly { readonly value: string; readonly mean: number }[];
  /** From the least to the greatest of them, as a share of the mean of all. */
  readonly range: number;
  /** The same by seeds, each of which has run at every point; null with fewer than two such. */
  readonly bySeed: Estimate | null;
}

interface Measured {
  readonly values: readonly string[];
  readonly seed: number;
  readonly value: number;
}

/** Fields by how far they move it, the furthest first. */
export function effectsOf(result: SweepResult, question: SweepQuestion): Effect[] {
  const { over, points, seeds } = result;
  const measured = points.flatMap(({ values, runs }) =>
    runs.flatMap((run, i): Measured[] => {
      const value = measuredIn(run, question);
      return value === undefined ? [] : [{ values, seed: seeds[i]!, value }];
    }),
  );
  if (measured.length === 0) return [];
  const overall = meanOf(measured);
  const bySeed = new Map<number, Measured[]>(seeds.map((seed) => [seed, []]));
  for (const each of measured) bySeed.get(each.seed)!.push(each);
  // With points missing, a seed's means would differ by what is missing.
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

const meanOf = (all: readonly Measured[]): number =>
  all.reduce((sum, { value }) => sum + value, 0) / all.length;
