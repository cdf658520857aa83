/**
 * Groups a result's faults into episodes. An episode is a single fault, or several overlapping faults whose
 * effects cannot be separated.
 */

import { hasNotRecovered, type Impact } from "../result/impact.ts";
import type { FaultPeriodResult } from "../result/result.ts";

export interface Episode {
  /** The faults, all from one replication and in time order. Never empty. */
  readonly periods: readonly FaultPeriodResult[];
  readonly operations: readonly Impact[];
}

/** Returns the episodes in time order. */
export function episodesOf(periods: readonly FaultPeriodResult[]): Episode[] {
  const groups = Map.groupBy(
    periods.toSorted((a, b) => a.fromNanos - b.fromNanos),
    ({ replication, togetherFromNanos }, i) =>
      togetherFromNanos === undefined ? i : `${replication} ${togetherFromNanos}`,
  );
  return [...groups.values()].map((own) => ({ periods: own, operations: impactsOf(own) }));
}

/**
 * Faults that follow each other form an episode if any operation has not recovered in between. An operation that
 * has recovered keeps its impact from each fault, or its recovery would seem to take from the first to the last.
 */
function impactsOf(periods: readonly FaultPeriodResult[]): readonly Impact[] {
  const { together, operations } = periods[0]!;
  if (together === undefined) return operations;
  const isSequence = periods.slice(1).every(({ fromNanos }, i) => {
    const { untilNanos, fromNanos: startNanos } = periods[i]!;
    return startNanos < fromNanos && (untilNanos ?? startNanos) <= fromNanos;
  });
  return together.flatMap((joint) => {
    const alone = periods.flatMap((each) =>
      each.operations.filter(({ operation }) => operation === joint.operation),
    );
    const isSeparate = isSequence && alone.length === periods.length && !alone.some(hasNotRecovered);
    return isSeparate ? alone : [joint];
  });
}
