/** The options of a sweep, and the runs and points that it produces. */

import type { Metric } from "../../scenarios/format/metrics.ts";
import type { RunFigures, RunTimeline } from "../result/result.ts";
import type { Workers } from "../runner/workers.ts";
import type { PointLoad } from "./load-points.ts";
import type { Swept } from "./over.ts";

export type SweepMetric = Metric;

/** Narrows a fault matrix, and sets the length of its faults. */
export interface FaultMatrixOptions {
  /** The rows, such as `primary`. Default: all. */
  readonly roles?: readonly string[] | undefined;
  /** The columns, such as `crash`. Default: all. */
  readonly kinds?: readonly string[] | undefined;
  /** The length of each fault, such as `2s`. By default, it outlasts failure detection. */
  readonly duration?: string | undefined;
}

export interface SweepOptions {
  /**
   * The fields to vary. If undefined, the sweep varies the load, or the constants if `constantsBy` is set.
   */
  readonly over?: readonly Swept[] | undefined;
  /**
   * Runs a sensitivity analysis: each constant that the scenario uses is decreased and increased by this
   * fraction.
   */
  readonly constantsBy?: number | undefined;
  /** Applies each kind of fault to each role, instead of varying fields. `{}` selects the whole matrix. */
  readonly faults?: FaultMatrixOptions | undefined;
  /** The number of seeds for each point. Default: 3, or 2 with `constantsBy`, or 1 with `faults`. */
  readonly seeds: number;
  readonly seed?: number | undefined;
  /** The `--set` values that apply to all runs. */
  readonly set: readonly string[];
  /** Sweeps only this variant. By default, each variant becomes one line of the sweep. */
  readonly variant?: string | undefined;
  /** Sweeps only these variants, in this order. It cannot be combined with `variant`. */
  readonly variants?: readonly string[] | undefined;
  /** The metric that will be reported, such as `append.p99`. It is validated before anything runs. */
  readonly metric?: string | undefined;
  /** The number of concurrent runs. Default: the number of cores. */
  readonly jobs: number;
  /** Executes the runs. Default: threads of this process. @internal */
  readonly workers?: Workers | undefined;
  /** The path of the journal, the file that stores finished runs. */
  readonly journal: string;
  /** Archives runs of another version or scenario and repeats them. */
  readonly renew?: boolean | undefined;
  /** Stops the runs when it is aborted. */
  readonly signal?: AbortSignal | undefined;
  /** Called with the numbers of damaged journal lines. Their runs count as missing. */
  readonly onDamaged?: ((lines: readonly number[]) => void) | undefined;
  /**
   * Called if a loaded program no longer reproduces a finished run. The journal is archived and all runs
   * repeated.
   */
  readonly onStale?: (() => void) | undefined;
  /** Called periodically while the combinations are validated, before anything runs. */
  readonly onChecked?: ((checked: number, combinations: number) => void) | undefined;
  /** Called after each run. */
  readonly onRun?: ((run: SweepProgress) => void) | undefined;
}

export interface SweepProgress {
  /** The point's label, such as `boki.globalCut=100us cluster.storages=3` or `load=500/s`. */
  readonly point: string;
  readonly seed: number;
  readonly runsDone: number;
  readonly runs: number;
  /** If this run repeated one of another version and reproduced its digest, that version. */
  readonly repeats?: string;
  /** Marks a short probe run, which shows whether a constant matters. */
  readonly isProbe?: true;
}

/** The results of one run, by operation. */
export interface SweepRun extends RunFigures {
  /** The version that executed the run. If absent, the version of the result. */
  readonly bokisimVersion?: string;
  readonly digest: string;
  /** Only for a run with faults: in a fault matrix, or with the first seed of a sweep of at most 200 points. */
  readonly timeline?: RunTimeline;
  /** The totals of all functions' instances. Absent if no function has instance settings. */
  readonly instances?: {
    readonly calls: number;
    readonly coldCalls: number;
    readonly rejected: number;
    readonly started: number;
    readonly evicted: number;
    readonly busyGibSeconds: number;
    readonly idleGibSeconds: number;
  };
}

/**
 * A run, or undefined (null in JSON) if it has not been executed yet.
 * @nullable
 */
type MadeRun = SweepRun | undefined;

export interface SweepPoint {
  /** One value for each entry of `over`. */
  readonly values: readonly string[];
  /** One run for each of `seeds`. */
  readonly runs: readonly MadeRun[];
  /** Present only in a load sweep. */
  readonly load?: PointLoad;
  /** Only in a fault matrix: for each of `seeds`, the command line that repeats the run. */
  readonly commands?: readonly string[];
}
