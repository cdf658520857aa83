/** Excludes the stations that no request waits for, such as the slow disk of a replica outside the quorum. */

import { SECOND } from "../../sim/units.ts";
import type { StationResult, VariantResult } from "../result/result.ts";

/**
 * An operation that waits for a station takes at least as long as a job there. If the p99 of every operation is
 * below half of a station's mean response time, hardly any can have waited for it. That says nothing if operations
 * are missing from the latencies, and a station at which work piles up limits the load in any case.
 */
export function awaitedStations({
  stations,
  operations,
  failures = [],
  backlog,
}: Pick<VariantResult, "stations" | "operations" | "failures" | "backlog">): readonly StationResult[] {
  const tailsNanos = operations.filter(({ count }) => count > 0).map(({ p99Nanos }) => p99Nanos.mean);
  if (tailsNanos.length === 0 || failures.length > 0 || backlog !== undefined) return stations;
  const limitNanos = 2 * Math.max(...tailsNanos);
  return stations.filter(({ utilisation, servers, jobsPerSecond, waitMeanNanos }) => {
    // A disk that only writes back its cache has no jobs.
    if (jobsPerSecond.mean === 0) return true;
    return waitMeanNanos.mean + (utilisation.mean * servers * SECOND) / jobsPerSecond.mean <= limitNanos;
  });
}
