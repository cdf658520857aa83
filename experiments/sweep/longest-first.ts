/** In which order the runs of a sweep are made. */

import { operationsOf } from "./agreement.ts";
import { type Finished, findRun } from "./journal.ts";
import type { RunOf } from "./journal-lines.ts";

interface Missing extends RunOf {
  /** The load, where that is what is varied. */
  readonly perSecond: number | undefined;
}

/**
 * Seed after seed, as they come, so that whoever stops the sweep has a part of everything. Of each seed those runs come first that take longest, as far as
 * the seed before or the load tells: if one of them were the last, all processors but one would wait for it.
 */
export function* longestFirst<One extends Missing>(
  missing: readonly One[],
  finished: Finished["runs"],
): Iterable<One> {
  const lengthOf = (one: One): number => {
    const before = findRun(finished, { ...one, seed: one.seed - 1 });
    return before === undefined ? (one.perSecond ?? 0) : operationsOf(before);
  };
  for (let from = 0, to = 0; from < missing.length; from = to) {
    while (missing[to]?.seed === missing[from]!.seed) to++;
    const own = missing.slice(from, to).map((one) => ({ one, length: lengthOf(one) }));
    for (const { one } of own.sort((a, b) => b.length - a.length)) yield one;
  }
}
