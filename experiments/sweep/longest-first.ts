/** Orders the runs of a sweep. */

import { findRun, type JournalContents } from "./journal.ts";
import type { RunKey } from "./journal-lines.ts";
import { operationsOf } from "./version-check.ts";

interface Missing extends RunKey {
  /** The offered load, in a load sweep. */
  readonly perSecond: number | undefined;
}

/**
 * Yields runs seed by seed, so that an interrupted sweep still covers every point. Within a seed the longest
 * runs come first, so that no core is left waiting for one at the end. A run's length is estimated from the
 * previous seed, or else from the load.
 */
export function* longestFirst<One extends Missing>(
  missing: readonly One[],
  finished: JournalContents["runs"],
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
