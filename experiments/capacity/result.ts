/** The result of a capacity search, as written to `capacity.json`. */

import type { Estimate } from "../../sim/metrics/statistics.ts";
import type { SettledSeries, VariedSettings, Violated } from "../result/result.ts";
import type { Finding } from "../run/health.ts";
import type { FoundWarmup } from "../run/warmup.ts";
import type { CapacityLimit } from "./limit.ts";
import type { RateField } from "./load.ts";

export interface CapacityProbe {
  readonly perSecond: number;
  readonly held: boolean;
  /** The measured value for each condition, or null if there was nothing to measure. */
  readonly measured: readonly { readonly expression: string; readonly value: number | null }[];
  /** The resource with a growing backlog, such as `workers of Mail`. Absent if there was none. */
  readonly backlog?: string;
  /** The fraction of operations that failed, timed out or were lost. Absent if none did. */
  readonly failedShare?: number;
  /** If the run stopped as soon as it was certain to miss the target: the time that `measured` covers. */
  readonly stoppedAfterNanos?: number;
  /** The metrics of the SLO for which this run had too few samples. Absent if there are none. */
  readonly fewSamples?: readonly {
    readonly operation: string;
    readonly metric: string;
    readonly count: number;
    /** The number of samples that the condition needs. Absent in results of earlier versions. */
    readonly needed?: number;
  }[];
}

export interface CapacitySearch {
  readonly seed: number;
  readonly kind: "found" | "never" | "always";
  /**
   * The capacity, to the requested precision. If every load met the SLO, the highest load tried. Null if none
   * did.
   */
  readonly perSecond: number | null;
  /** The runs of the search, in order. */
  readonly probes: readonly CapacityProbe[];
}

/** One run at one load. */
export interface CurvePoint {
  readonly seed: number;
  readonly offeredPerSecond: number;
  readonly operations: readonly {
    readonly operation: string;
    readonly completedPerSecond: number;
    readonly p50Nanos: number;
    readonly p99Nanos: number;
  }[];
}

export interface CapacityVariant extends Violated, VariedSettings {
  readonly variant: string;
  /** The capacity, estimated from the searches that found one. Null if none did. */
  readonly perSecond: Estimate | null;
  /**
   * The capacity divided by the first variant's. The 95% confidence interval covers the variation between seeds
   * and the search's precision. Its bounds are null with one seed, or if a seed lacks either capacity. Absent for
   * the first variant, unless both have a steady-state capacity, and in results of earlier versions.
   */
  readonly ratio?: Estimate;
  readonly searches: readonly CapacitySearch[];
  /**
   * The findings at the highest load that met the target or, if none did, at the lowest load tried. Worst
   * first. Absent if there are none, and in results before 0.12.0.
   */
  readonly findings?: readonly Finding[];
  /** The bottleneck. Absent if no capacity was found, and in results of earlier versions. */
  readonly limit?: CapacityLimit;
  /**
   * The latency-throughput curve, ordered by load and seed. Empty without `curve`, or if no capacity was
   * found.
   */
  readonly curve: readonly CurvePoint[];
  /** The warm-up of the runs in `searches` and `curve`. Absent in results of earlier versions. */
  readonly warmupNanos?: number;
  /** Present if the capacity does not describe a steady state. Do not compare it with other variants then. */
  readonly unsettled?: Unsettled;
  /** Present if no load meets the target because of failures that do not depend on the load. */
  readonly failures?: PersistentFailures;
}

/** The highest load that each variant sustains, the runs that found it, and the latency at each load. */
export interface CapacityResult {
  readonly format: "bokisim-capacity-1";
  readonly bokisimVersion: string;
  readonly scenario: string;
  readonly file: string;
  readonly slo: readonly string[];
  /** The conditions of `slo` that are upper bounds on a latency. */
  readonly bounds: readonly { readonly expression: string; readonly latencyNanos: number }[];
  readonly precision: number;
  /** The rate fields that the search scaled, with their values in the scenario. */
  readonly load: readonly RateField[];
  readonly variants: readonly CapacityVariant[];
  /** With `warmup: auto`, the warm-up detected at the scenario's own load. A variant may need more. */
  readonly warmup?: FoundWarmup;
  /** Warnings about the settings that the study varies, and about its designs. Absent if there are none. */
  readonly warnings?: readonly string[];
  /** The number of runs and simulated events, without pilot runs. Absent in results of earlier versions. */
  readonly effort?: { readonly runs: number; readonly events: number };
  /**
   * Whether the command was interrupted. Unfinished searches are omitted, as are variants with no finished
   * search.
   */
  readonly stopped?: boolean;
}

/**
 * The reason why a variant's capacity does not describe a steady state. `of` is `throughput` if the evidence is that a
 * longer warm-up changes whether a load meets the target.
 */
export interface Unsettled extends Pick<SettledSeries, "operation" | "of"> {
  /** `warmup` if the scenario's fixed warm-up is too short, `never` if a much longer run did not settle. */
  readonly reason: "warmup" | "never";
  /** The load of the run that showed it. */
  readonly perSecond: number;
  /** For `warmup`, a warm-up that is long enough at that load. For `never`, the warm-up that was not enough. */
  readonly nanos: number;
}

/** Failures that rule out every load, because they are about as frequent at a much lower load. */
export interface PersistentFailures {
  /** The faults of the scenario, such as `crash engine-1`. Empty if it has none. */
  readonly faults: readonly string[];
  /** The largest fraction of operations that may fail. */
  readonly allowedShare: number;
  /** The fraction of operations that failed at each of the loads tried, by ascending load. */
  readonly loads: readonly { readonly perSecond: number; readonly failedShare: number }[];
}
