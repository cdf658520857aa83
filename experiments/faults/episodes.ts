/** The faults of a result as far as a run can tell them apart: each by itself, or together with those that it overlaps. */

import { groupBy } from "../../sim/structures/group-by.ts";
import type { FaultPeriodResult } from "../run/result.ts";
import type { Impact } from "./impact.ts";

export interface Episode {
  /** Of one replication, in the order of time; not empty. */
  readonly periods: readonly FaultPeriodResult[];
  readonly operations: readonly Impact[];
}

/** In the order of time. */
export function episodesOf(periods: readonly FaultPeriodResult[]): Episode[] {
  const groups = groupBy(
    periods.toSorted((a, b) => a.fromNanos - b.fromNanos),
    ({ replication, togetherFromNanos }, i) =>
      togetherFromNanos === undefined ? i : `${replication} ${togetherFromNanos}`,
  );
  return [...groups.values()].map((own) => ({
    periods: own,
    operations: own[0]!.together ?? own[0]!.operations,
  }));
}

/** Whether there was time enough to recover, and throughput was still down or operations still went unserved. */
export const hasNotRecovered = ({ recovery, unserved }: Impact): boolean =>
  recovery.kind === "notRecovered" || (recovery.kind === "recovered" && unserved?.goesOn === true);
