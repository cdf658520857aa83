/** Converts a run's time series into the points of the charts. */

import type { Replication } from "../../experiments/replication/build.ts";
import { MILLISECOND, SECOND } from "../../sim/units.ts";
import type { Point } from "../protocol.ts";

const millisOf = (nanos: number | null | undefined): number | null =>
  typeof nanos === "number" ? nanos / MILLISECOND : null;

/** Returns the complete intervals of each operation. Failures count in the interval in which they began. */
export function seriesOf({ running, intervalNanos }: Replication): Record<string, Point[]> {
  const { simulation, startUpNanos } = running;
  // The recorder's first interval covers the start-up.
  const first = startUpNanos > 0 ? 1 : 0;
  const perSecond = SECOND / intervalNanos;
  const series = simulation.recorder.results().map((stats) => {
    const failed: number[] = [];
    for (const startNanos of stats.unsuccessfulStartsNanos) {
      const interval = Math.floor((startNanos - startUpNanos) / intervalNanos);
      failed[interval] = (failed[interval] ?? 0) + 1;
    }
    const points = stats.completed.slice(first).map(
      (completed, i): Point => ({
        seconds: (i + 0.5) / perSecond,
        perSecond: completed * perSecond,
        failedPerSecond: (failed[i] ?? 0) * perSecond,
        p50Millis: millisOf(stats.p50Nanos[first + i]),
        p99Millis: millisOf(stats.p99Nanos[first + i]),
      }),
    );
    return [stats.name, points];
  });
  return Object.fromEntries(series);
}
