/** The options of a sweep, and the runs and points that it produces. */

import type { Violated } from "../run/violated.ts";
import type { Workers } from "../runner/workers.ts";
import type { PointLoad } from "./load-points.ts";
import type { Swept } from "./over.ts";

export const SWEEP_METRICS = [
  "throughput",
  "mean",
  "p50",
  "p75",
  "p90",
  "p95",
  "p99",
  "p999",
  "max",
] as const;
export type SweepMetric = (typeof SWEEP_METRICS)[number];

export interface SweepOptions {
  /** Undefined: the load, or constants. */
  readonly over?: readonly Swept[] | undefined;
  /** Instead: each constant of the machines that the scenario uses, one at a time, by this share less and more. */
  readonly constantsBy?: number | undefined;
  readonly seeds: number;
  readonly seed?: number | undefined;
  /** For all runs. */
  readonly set: readonly string[];
  /** Which variant, where the scenario has several. */
  readonly variant?: string | undefined;
  /** The metric that will be reported, such as `append.p99`. It is validated before anything runs. */
  readonly metric?: string | undefined;
  readonly jobs: number;
  /** Executes the runs. Default: threads of this process. @internal */
  readonly workers?: Workers | undefined;
  /** Where finished runs are kept. */
  readonly journal: string;
  /** Archives runs of another version or scenario and repeats them. */
  readonly renew?: boolean | undefined;
  readonly signal?: AbortSignal | undefined;
  /** Told of lines of the journal that cannot be read. What they held counts as not run. */
  readonly onDamaged?: ((lines: readonly number[]) => void) | undefined;
  /** Called if a loaded program no longer reproduces a finished run. The journal is archived and all runs repeated. */
  readonly onStale?: (() => void) | undefined;
  /** Told again and again how many combinations of values were checked, before anything runs. */
  readonly onChecked?: ((checked: number, combinations: number) => void) | undefined;
  readonly onRun?: ((run: SweepProgress) => void) | undefined;
}

export interface SweepProgress {
  /** `boki.globalCut=100us cluster.storages=3`, `load=500/s` */
  readonly point: string;
  readonly seed: number;
  readonly runsDone: number;
  readonly runs: number;
  /** The version that had made this run before, with the same digest. */
  readonly repeats?: string;
  /** A short run that shows whether a constant is used. */
  readonly isProbe?: true;
}

/** One run, by operation. */
export interface SweepRun extends Violated {
  /** The version that made it; where there is none, that of the result. */
  readonly bokisimVersion?: string;
  readonly digest: string;
  /** How much was asked for and how much was answered, each second; absent where that was the same, and in runs of earlier versions. */
  readonly shortfall?: { readonly offeredPerSecond: number; readonly servedPerSecond: number };
  readonly operations: readonly ({
    readonly operation: string;
    readonly count: number;
    readonly failed: number;
    readonly unknown: number;
    readonly throughputPerSecond: number;
    /** Absent in runs of earlier versions, as `p95Nanos`. */
    readonly p75Nanos?: number;
    readonly p95Nanos?: number;
  } & Readonly<Record<`${Exclude<SweepMetric, "throughput" | "p75" | "p95">}Nanos`, number>>)[];
}

/**
 * Undefined, in JSON null: not run yet.
 * @nullable
 */
type MadeRun = SweepRun | undefined;

export interface SweepPoint {
  /** Parallel to `over`. */
  readonly values: readonly string[];
  /** Parallel to `seeds`. */
  readonly runs: readonly MadeRun[];
  /** Only in a sweep over the load. */
  readonly load?: PointLoad;
}
