/** Reads what some faults did to one operation from its two curves (docs/reference/results.md, "Two curves"). */

import type { Nanos } from "../../sim/units.ts";
import type { Baseline } from "./baseline.ts";
import type { LatencyCurve } from "./latency-curve.ts";
import type { Misses } from "./misses.ts";
import { type ActiveFault, type Observation, observe, type RunEvents } from "./observation.ts";
import { type ServedCurve, servedCurve } from "./served-curve.ts";
import type { Silence } from "./silences.ts";
import type { Attempt, Interval, Timeline } from "./timeline.ts";

/** One operation of a run, compared with its baseline. */
export interface Compared {
  readonly operation: string;
  readonly own: Timeline;
  readonly attempts: readonly Attempt[];
  readonly baseline: Baseline;
  /** See `Observation`. */
  readonly unknownDemand: readonly Interval[];
  /** Since when a closed-loop client has waited for a response that never came. Infinite if none has. */
  readonly stuckFromNanos: Nanos;
  readonly silences: readonly Silence[];
  readonly missesIn: (seen: Observation) => Misses | undefined;
  readonly latencyIn: (seen: Observation) => LatencyCurve;
}

export interface Effects extends LatencyCurve, ServedCurve {
  readonly seen: Observation;
  readonly unserved: Omit<Misses, "periods"> | undefined;
}

export function effectsOf(
  compared: Compared,
  faults: readonly (ActiveFault & { readonly untouched?: true })[],
  events: RunEvents,
  horizonNanos: Nanos,
): Effects {
  const { latencyIn, missesIn } = compared;
  const seen = observe(compared, events, faults, horizonNanos);
  // Whatever differs from the baseline after a fault that touched nothing has another cause.
  if (faults.every(({ untouched }) => untouched)) return { seen, ...NO_EFFECT };
  const latency = latencyIn(seen);
  const unserved = missesIn(seen);
  const served = servedCurve(compared, seen, unserved?.periods ?? [], latency.slow !== undefined);
  return { seen, ...latency, unserved, ...served };
}

const NO_EFFECT: Omit<Effects, "seen"> = {
  slow: undefined,
  isUnchanged: true,
  unserved: undefined,
  losses: [],
  isStopped: false,
  deficit: undefined,
};
