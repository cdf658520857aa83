/** The load that a scenario offers, in the same form for every system. Results are compared with it. */

import type { Nanos } from "../../../sim/units.ts";
import type { Arrival, ConnectionArrival } from "../load/arrivals.ts";

/** One workload. Times count from the start of the warm-up. */
export interface OfferedLoad {
  /** Unique within a scenario. */
  readonly name: string;
  /**
   * Each step lasts until the next. The rate is undefined for a closed loop, where responses determine it,
   * for a replay, and for a limited load.
   */
  readonly steps: readonly { readonly fromNanos: Nanos; readonly perSecond: number | undefined }[];
  readonly stopNanos?: Nanos | undefined;
  /** The load ends after a number of requests, at a time that only the run determines. */
  readonly isLimited?: true;
  /**
   * The operations that measure its requests: first all requests together, then each kind. Given only by
   * systems whose functions measure further operations while they handle a request.
   */
  readonly requests?: readonly string[];
  /** For each entry of `requests`, its fraction of the load. @internal */
  readonly shares?: readonly number[];
}

interface Workload {
  readonly name: string;
  readonly arrival: Arrival;
  readonly startNanos: Nanos;
  readonly stopNanos?: Nanos;
}

/** Returns the load that a workload offers, or the given fraction of it. */
export function loadOf({ name, arrival, startNanos, stopNanos }: Workload, fraction = 1): OfferedLoad {
  const perSecond = "perSecond" in arrival ? fraction * arrival.perSecond : undefined;
  return {
    name,
    steps: [{ fromNanos: startNanos, perSecond }],
    stopNanos: stopOf(arrival, startNanos, stopNanos),
  };
}

/** Returns when a load stops. A replay stops at the end of its recording, if not before. */
export function stopOf(
  arrival: Arrival | ConnectionArrival,
  startNanos: Nanos,
  stopNanos: Nanos | undefined,
): Nanos | undefined {
  if (arrival.kind !== "replay") return stopNanos;
  return Math.min(startNanos + arrival.lengthNanos, stopNanos ?? Number.POSITIVE_INFINITY);
}
