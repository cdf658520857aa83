/** The table of windows, as `result.json` stores it (docs/reference/results.md, "Windows"). */

import type { Nanos } from "../../sim/units.ts";
import type { Latencies } from "./impact.ts";

/** The figures of one operation in a window. */
export interface WindowFigures extends Latencies {
  readonly operation: string;
  /** The operations that succeeded in the window, and the same per second. */
  readonly completed: number;
  readonly throughputPerSecond: number;
  /** The operations that failed, had an unknown outcome or got no response. Null if they were not counted. */
  readonly failures: number | null;
  /** The fraction of the latencies that exceed twice the baseline's p99, and their median. Absent if none does. */
  readonly slow?: { readonly share: number; readonly p50Nanos: Nanos };
}

/** The measurements of some periods of a run, taken together. */
export interface WindowMeasurements {
  /** Times count from the start of the warm-up. A recurring fault has one period for each occurrence. */
  readonly periods: readonly { readonly fromNanos: Nanos; readonly untilNanos: Nanos }[];
  readonly operations: readonly WindowFigures[];
  /** The station with the highest mean utilisation. Absent if none did any work. */
  readonly busiest?: { readonly station: string; readonly utilisation: number };
}

export interface WindowLabel {
  /**
   * The `causes` are active `during` a window, or ended just before one that comes `after` them. A fault without
   * a duration has no end, so the time after its outage is a window of the kind `resumed`.
   */
  readonly kind: "during" | "after" | "resumed";
  /** The faults, or in a run without faults the workloads that started late, as in `workload readers`. */
  readonly causes: readonly string[];
  /** The other faults that had just ended, if all of the `causes` last to the end of the run. */
  readonly following?: readonly string[];
}

/** One window of one replication. */
export interface WindowResult extends WindowLabel, WindowMeasurements {
  readonly replication: number;
  /** The same periods of the `twin` run, which has no faults, or a period `before` the first window. */
  readonly baseline: WindowMeasurements & { readonly source: "twin" | "before" };
}

/** The figures of an operation that are worse in a window than in its baseline. */
export interface WindowChange extends WindowLabel, Pick<WindowFigures, "operation" | "slow"> {
  readonly figures: readonly {
    readonly metric: "throughput" | "p50" | "p99" | "max";
    /** Per second for the throughput, and in nanoseconds otherwise. */
    readonly baseline: number;
    readonly value: number;
  }[];
}

/** An operation's figures in the windows of all faults together, and without faults. Null means no samples. */
export interface FaultCosts {
  /** The throughput as a fraction of the baseline's in the same windows, and at most 1. */
  readonly throughputKept: number | null;
  readonly faultThroughputPerSecond: number;
  readonly faultP50Nanos: Nanos | null;
  readonly faultP99Nanos: Nanos | null;
  readonly baselineThroughputPerSecond: number;
  readonly baselineP50Nanos: Nanos | null;
  readonly baselineP99Nanos: Nanos | null;
}
