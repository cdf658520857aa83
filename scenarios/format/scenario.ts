/** The loaded form of a scenario: complete, validated plain data that can be sent to other threads. */

import type { Scenario } from "../../models/system/scenario.ts";
import type { Nanos } from "../../sim/units.ts";
import type { Zones } from "./faults/zones.ts";
import type { Problem } from "./input-error.ts";
import type { Metric, Percentile } from "./metrics.ts";

/**
 * Metrics of function instances. Their expectations have the operation `instances` for all functions, or
 * `instances.NAME` for one.
 */
export const INSTANCE_METRICS = [
  "coldStarts",
  "memory",
  "busyMemory",
  "idleMemory",
  "started",
  "evicted",
  "rejected",
] as const;
export type InstanceMetric = (typeof INSTANCE_METRICS)[number];

export const COMPARISONS = ["<=", ">=", "<", ">", "="] as const;
export type Comparison = (typeof COMPARISONS)[number];

export interface Expectation {
  /** The original text, such as `append.p50 < 2ms`. */
  readonly expression: string;
  /** Undefined if the expectation applies to every operation. */
  readonly operation: string | undefined;
  readonly metric: Metric | InstanceMetric;
  /** Only for `success` with a deadline, as in `request.success(100ms) >= 99%`. */
  readonly deadlineNanos?: number;
  readonly comparison: Comparison;
  /** In the metric's unit: nanoseconds, operations per second, a count, a fraction or GiB-seconds. */
  readonly value: number;
}

/** The text of a scenario file and the command-line overrides, from which it can be loaded again. */
export interface ScenarioSource {
  readonly text: string;
  readonly set: readonly string[];
  readonly seed?: number;
  readonly variant?: string;
  /** The text of each application file, by the name that the scenario uses for it. */
  readonly applications?: Readonly<Record<string, string>>;
  /** The recordings that the scenario replays. */
  readonly recordings?: readonly RecordingSource[];
  /** In a result: the hash of the user programs that define the system. */
  readonly programs?: string;
  /** In a result: bokisim's version with a hash of its code. */
  readonly code?: string;
}

export interface RecordingSource {
  /** The path as the scenario writes it. */
  readonly path: string;
  /** The options that affect how the file is read, as JSON. */
  readonly options: string;
  /** A hash of the file's content and the options. */
  readonly id: string;
}

/** The parts of a scenario that experiments and reports use, and that no system needs. */
export interface ScenarioFile {
  readonly name: string;
  /** One line; may be empty. */
  readonly summary: string;
  /** The path of the scenario file. */
  readonly file: string;
  /** The seed of the first replication. Later replications use consecutive seeds. */
  readonly seed: number;
  /**
   * True for `warmup: auto`. The length is determined later (warmup.ts), and `warmupNanos` is 0 until then.
   */
  readonly detectWarmup: boolean;
  /** Only if the run replays whole recordings: how long it may continue for the calls in flight at its end. */
  readonly drainNanos?: Nanos;
  readonly replications: number;
  /** Undefined if all hosts are in one zone. */
  readonly zones?: Zones;
  readonly expectations: readonly Expectation[];
  /** The measured percentiles and means of whole runs. */
  readonly measurements: readonly Measurement[];
  /** The other measurements. Absent if there are none. */
  readonly measuredValues?: readonly MeasuredValue[];
  /** Describes the measurements of all loads. Absent unless there is a file or a value by load. @internal */
  readonly measuredAnywhere?: {
    readonly operations: readonly string[];
    /** The names in the file's `variant` column. */
    readonly variants: readonly string[];
    /** Each measured rate, less the scenario's own. */
    readonly extraPerSecond: readonly number[];
    /** The names of the measurements that were given for this load in particular. */
    readonly atLoad: readonly string[];
    readonly loads: readonly MeasuredLoad[];
    /** Warnings about the text of `measuredFile`. Each starts with the file's name. */
    readonly fileWarnings: readonly string[];
  };
  /** Warnings about fields that are valid but probably unintended. */
  readonly remarks?: readonly Problem[];
  /** Absent if there are none. @internal */
  readonly inertSettings?: readonly InertSetting[];
  /** The sentences about the design that every report includes, such as its waived invariants. @internal */
  readonly designCaveats?: readonly string[];
  /** The input needed to reproduce a result. Variants do not have it. */
  readonly source?: ScenarioSource;
  /** The scenario in file syntax, with overrides applied and defaults filled in. */
  readonly written: Readonly<Record<string, unknown>>;
}

/**
 * A setting that lacks its usual effect in a scenario. A single run is still correct, but a study that varies
 * the setting would suggest that it does not matter. @internal
 */
export interface InertSetting {
  /** For example `memory`. */
  readonly setting: string;
  /** The part of the scenario that has the setting, such as a function. */
  readonly owner: string;
  /** Undefined if the scenario does not set it. */
  readonly value: number | undefined;
  /** Continues the sentence "This study varies the SETTING of OWNER, but". */
  readonly reason: string;
}

/** A variant of a scenario. It may use a different system than the base scenario. */
export interface VariantOf<S> {
  readonly name: string;
  /** The variant's overrides, with paths and values as written. */
  readonly settings: Readonly<Record<string, unknown>>;
  /**
   * The command-line overrides, such as `--set seed=3`, that this variant ignores because it sets the same
   * field.
   */
  readonly ignored?: readonly string[];
  readonly scenario: S;
}

/** A latency that was measured on the real system. */
export interface Measurement {
  readonly operation: string;
  readonly metric: Percentile | "mean";
  readonly nanos: Nanos;
  /** If the latency was measured between two hosts' clocks: the standard deviation of each clock's error. */
  readonly clockErrorNanos?: Nanos;
}

/** Metrics of a function runtime, which only `measured` and figures accept. */
export const RUNTIME_METRICS = ["internalCalls", "cpuUse", "concurrencyTarget"] as const;

/** Identifies the metric of a measurement, such as `append.p99`. */
export interface MeasuredMetric {
  /** An operation, `instances`, `instances.NAME` or, for `concurrencyTarget`, a function. Absent for the whole run. */
  readonly operation?: string;
  readonly metric: Metric | InstanceMetric | (typeof RUNTIME_METRICS)[number];
  /** Only for `success`: the latency within which a request must succeed. */
  readonly deadlineNanos?: Nanos;
}

/** A measurement of the real system, such as a throughput, that is not a percentile or mean of a whole run. */
export interface MeasuredValue extends MeasuredMetric {
  /** In nanoseconds, per second, GiB·s, or as a count or a fraction, depending on the metric. */
  readonly value: number;
  /** The part of the run that was measured, counted from the start of the warm-up. */
  readonly period?: { readonly fromNanos: Nanos; readonly untilNanos: Nanos };
}

/** A load that has a measurement. A rate is of the wrong kind for closed-loop clients, and vice versa. @internal */
export type MeasuredLoad = ({ readonly perSecond: number } | { readonly clients: number }) & {
  readonly isOfWrongKind: boolean;
};

/** @internal */
export type MeasuredPart = Pick<ScenarioFile, "measurements" | "measuredValues" | "measuredAnywhere">;

/** A scenario of any system. */
export type AnyScenario = Loaded<Scenario>;

/** A scenario of type `S` as the loader returns it. */
export type Loaded<S extends Scenario> = Omit<S, keyof ScenarioFile> &
  ScenarioFile & {
    /** The variants to run. If empty, the scenario itself runs. */
    readonly variants: readonly VariantOf<Loaded<S>>[];
  };
