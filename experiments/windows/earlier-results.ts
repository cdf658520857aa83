/** Derives windows from the impacts of faults, for results before 0.28.0. They have no failures and no stations. */

import { SECOND } from "../../sim/units.ts";
import { episodesOf } from "../faults/episodes.ts";
import { lengthOf } from "../faults/timeline.ts";
import { baselineOf, type Impact, type Stretch } from "../result/impact.ts";
import type { FaultPeriodResult } from "../result/result.ts";
import type { WindowMeasurements, WindowResult } from "../result/windows.ts";

export function earlierWindows(all: readonly FaultPeriodResult[]): WindowResult[] {
  return episodesOf(all).flatMap(({ periods, operations }) =>
    (["during", "after"] as const).flatMap((kind): WindowResult[] => {
      const own = measurementsOf(operations, (impact) => {
        const stretch = kind === "during" ? withoutCatchUp(impact) : impact.after;
        return stretch && { ...stretch, ...impact.latencies?.[kind] };
      });
      if (kind === "after" && own.operations.length === 0) return [];
      const causes = [...new Set(periods.map(({ fault }) => fault))];
      const source = operations[0]!.baseline ? "twin" : "before";
      const baseline = { source, ...measurementsOf(operations, baselineOf) } as const;
      return [{ replication: periods[0]!.replication, kind, causes, ...own, baseline }];
    }),
  );
}

/** The burst of the catch-up would hide the loss of throughput. */
function withoutCatchUp({ during, catchUp }: Impact): Stretch {
  if (catchUp === undefined || catchUp.fromNanos <= during.fromNanos) return during;
  const rest = { ...during, untilNanos: catchUp.fromNanos, completed: during.completed - catchUp.completed };
  return { ...rest, throughputPerSecond: (rest.completed * SECOND) / lengthOf(rest) };
}

function measurementsOf(
  impacts: readonly Impact[],
  stretchOf: (impact: Impact) => Stretch | null,
): WindowMeasurements {
  const operations = impacts.flatMap((impact) => {
    const stretch = stretchOf(impact);
    return stretch && lengthOf(stretch) > 0
      ? { ...stretch, operation: impact.operation, failures: null }
      : [];
  });
  // Each operation has its own period in those results.
  return { periods: [], operations };
}
