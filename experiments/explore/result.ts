/** The result of an exploration, as plain data. `bokisim explore --json` prints it. */

import type { Subject, Workload } from "../../models/system/explore/declaration.ts";
import type { Bounds, Violation } from "../../sim/explore/model.ts";
import type { Coverage, Progress, SearchResult } from "../../sim/explore/result.ts";
import type { Schedule } from "../../sim/explore/schedule.ts";
import type { FaultsLeftOut } from "./left-out.ts";
import type { Limits, StopReason } from "./limits.ts";

/** A reason why an exploration proves less than it seems to. */
export interface ExplorationWarning {
  readonly kind:
    | "noInvariants"
    | "noWorkload"
    | "noSuccess"
    | "faultNeverOccurred"
    | "cutByDepth"
    | "wideChoices"
    | "sampled"
    | "faultsLeftOut"
    | "situationMissed"
    | "assumptionBroken"
    | "livenessUndecided";
  /** A few words, for the first line of the report. */
  readonly summary: string;
  /** The details and the remedy. */
  readonly message: string;
}

/** An execution that violates an invariant. The simulation kernel has replayed and confirmed it. */
export interface ConfirmedCounterexample {
  /** False if a random walk found it, and the search stopped at a limit before it reached that depth. */
  readonly isShortest: boolean;
  readonly violations: readonly (Violation & { readonly description: string })[];
  /** The number of steps that have an effect. */
  readonly length: number;
  readonly schedule: Schedule;
}

/** The verdict of an exploration, and exactly what it covered. */
export interface ExplorationResult extends Progress, Subject {
  readonly system: string;
  readonly outcome: "exhausted" | "violated" | "stopped";
  readonly stoppedBy?: StopReason;
  readonly counterexample?: ConfirmedCounterexample;
  readonly bounds: Bounds;
  /** By role, how many different processes may crash. */
  readonly mayCrash: Readonly<Record<string, number>>;
  /** The kinds of fault that `fuzz` can inject and that this exploration did not cover. */
  readonly faults?: FaultsLeftOut;
  /** The requested workload, if a smaller one has the counterexample. The other fields describe the smaller. */
  readonly requestedWorkload?: Workload;
  /** The number of processes of each role, without clients. */
  readonly processes: Readonly<Record<string, number>>;
  /** The description of each invariant that was checked, by name. */
  readonly invariants: Readonly<Record<string, string>>;
  readonly reductions: SearchResult["reductions"];
  readonly coverage: Coverage;
  /** Empty if there is a counterexample. */
  readonly warnings: readonly ExplorationWarning[];
  readonly assumptions: readonly string[];
  readonly limits: Limits;
  readonly wallMillis: number;
  readonly peakMemoryBytes: number;
}
