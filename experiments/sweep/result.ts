/** The result of a sweep, as written to `sweep.json`. */

import type { RepeatedRun } from "./journal.ts";
import type { Swept } from "./over.ts";
import type { SweepPoint } from "./sweep-types.ts";

export interface SweptConstants {
  /** The relative change of each constant: 0.2 is 20%. */
  readonly share: number;
  /** Absent if the scenario has no variants. */
  readonly variant?: string;
  /** The operation that has real-system measurements, if any. */
  readonly operation?: string;
  /** The constants that had little or no effect in the probe runs. */
  readonly unused: readonly string[];
}

/** The times of every run of a fault matrix, counted from the start of the warm-up. */
export interface SweptFaults {
  readonly atNanos: number;
  readonly forNanos: number;
  readonly endNanos: number;
  /** Whether the runs of all variants checked invariants. */
  readonly invariantsChecked: boolean;
}

export interface SweepResult {
  readonly format: "bokisim-sweep-1";
  readonly bokisimVersion: string;
  readonly scenario: string;
  readonly file: string;
  /**
   * The swept fields. If the sweep has several lines, the first entry has the path "variant", and its values are
   * the names of the lines.
   */
  readonly over: readonly Swept[];
  readonly seeds: readonly number[];
  readonly points: readonly SweepPoint[];
  /**
   * Present only in a sensitivity analysis. The first point is the baseline, and each other point changes one
   * constant.
   */
  readonly constants?: SweptConstants;
  /** Present only in a fault matrix. The last two entries of `over` are then "role" and "fault". */
  readonly faults?: SweptFaults;
  /** The operations that the scenario is known to have. Present only if no run has finished. */
  readonly operations?: readonly string[];
  /** Warnings about the settings that the study varies. Absent if there are none. */
  readonly warnings?: readonly string[];
  /** The number of runs taken from the journal. */
  readonly resumed: number;
  /** Whether some runs are still missing. */
  readonly stopped: boolean;
  /** The runs that a version repeated before it added to the runs of another version. */
  readonly repeated?: readonly RepeatedRun[];
  /**
   * Why this version did not add to the runs of another version. "model" means that a repeated run gave a
   * different digest. "scenario" means that the scenario has changed, and the result shows the runs of the
   * old scenario.
   */
  readonly notContinued?: "model" | "scenario";
}
