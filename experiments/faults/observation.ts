/** The operations that a fault, or several overlapping ones, may have affected. Both curves are read from them. */

import type { Nanos } from "../../sim/units.ts";
import type { Baseline } from "./baseline.ts";
import { type Attempt, begunWithin, firstBegun, type Interval, overlaps } from "./timeline.ts";

/** The times of a run's faults, in ascending order. */
export interface RunEvents {
  readonly measured: Interval;
  readonly faultStartsNanos: readonly Nanos[];
  readonly faultEndsNanos: readonly Nanos[];
  readonly viewChangesNanos: readonly Nanos[];
  /** The longest stall that hosts have occasionally even without faults. */
  readonly stallNanos: Nanos;
  readonly hasLoops: boolean;
}

export interface ActiveFault {
  readonly fromNanos: Nanos;
  /** Null if the fault lasted to the end of the run. */
  readonly untilNanos: Nanos | null;
  /** Whether the fault only makes messages, steps or disk accesses take longer. */
  readonly onlySlows?: boolean;
}

/** A period from the start of some faults until the next fault, or until the end of the run. */
export interface Observation extends Interval {
  readonly faults: readonly ActiveFault[];
  /** The end of the last of the faults. Undefined if one of them did not end in this period. */
  readonly faultUntilNanos: Nanos | undefined;
  readonly baseline: Baseline;
  readonly events: RunEvents;
  /** The periods in which the baseline does not show how many operations were wanted, because their callers may be down. */
  readonly unknownDemand: readonly Interval[];
  /** The operations of the whole run, in order of their start. */
  readonly all: readonly Attempt[];
  /** The operations that ended or were due to end in this period, in order of their start. */
  readonly attempts: readonly Attempt[];
  /** The index of the first operation that began after the faults had ended. */
  readonly split: number;
  /** From this index on, the end of the run has cut slow operations short and left only the fast ones. */
  readonly censoredFrom: number;
}

/** A difference from the baseline that lasts until some time. */
export interface Symptom {
  readonly untilNanos: Nanos;
  /** Whether it was still present at the end of the observation. */
  readonly goesOn: boolean;
}

export function observe(
  { attempts: all, baseline, unknownDemand }: Pick<Observation, "attempts" | "baseline" | "unknownDemand">,
  events: RunEvents,
  faults: readonly ActiveFault[],
  untilNanos: Nanos,
): Observation {
  const fromNanos = Math.min(untilNanos, Math.max(faults[0]!.fromNanos, events.measured.fromNanos));
  const lastNanos = faults.reduce((last, each) => Math.max(last, each.untilNanos ?? Infinity), 0);
  // A fault is charged with the operations in flight. A loop that never ends by design is due when it fails.
  const usualNanos = baseline.maxNanos || Infinity;
  const isLast = untilNanos === events.measured.untilNanos;
  const attempts = begunWithin(all, { fromNanos: fromNanos - usualNanos, untilNanos }).filter(
    ({ startNanos, endNanos, outcome }) => {
      const dueNanos = Math.min(outcome === "killed" ? Infinity : endNanos, startNanos + usualNanos);
      return fromNanos <= dueNanos && (dueNanos < untilNanos || isLast);
    },
  );
  const censored = attempts.findIndex(({ outcome }) => outcome === "censored");
  return {
    fromNanos,
    untilNanos,
    faults,
    faultUntilNanos: lastNanos <= untilNanos ? lastNanos : undefined,
    baseline,
    events,
    unknownDemand: unknownDemand.filter((each) => overlaps(each, { fromNanos, untilNanos })),
    all,
    attempts,
    split: firstBegun(attempts, lastNanos),
    censoredFrom: censored < 0 ? attempts.length : censored,
  };
}
