/** A scenario as the loader leaves it: complete, checked, plain data that crosses threads. */

import type { Scenario } from "../../models/system/scenario.ts";
import type { Nanos } from "../../sim/units.ts";
import type { Zones } from "./faults/zones.ts";
import type { Problem } from "./input-error.ts";

/** What runs are compared by: latencies in nanoseconds, throughput per second. */
export const COMPARED_METRICS = [
  "p50",
  "p75",
  "p90",
  "p95",
  "p99",
  "p999",
  "mean",
  "max",
  "throughput",
] as const;

/** What can be expected of an operation: the same, and counts. */
export const METRICS = [...COMPARED_METRICS, "failed", "unknown", "count", "outage", "recovery"] as const;
export type Metric = (typeof METRICS)[number];

/** Metrics of what faults did: the worst of all replications counts. They can be expected of all operations together. */
export const FAULT_METRICS = ["outage", "recovery"] as const satisfies readonly Metric[];
export type FaultMetric = (typeof FAULT_METRICS)[number];

export const COMPARISONS = ["<=", ">=", "<", ">", "="] as const;
export type Comparison = (typeof COMPARISONS)[number];

export interface Expectation {
  /** As written: `append.p50 < 2ms`. */
  readonly expression: string;
  /** Undefined: every operation. */
  readonly operation: string | undefined;
  readonly metric: Metric;
  readonly comparison: Comparison;
  /** Nanoseconds, per second or a count, as the metric has it. */
  readonly value: number;
}

/** A scenario file and what the command line changed. */
export interface ScenarioSource {
  readonly text: string;
  readonly set: readonly string[];
  readonly seed?: number;
  readonly variant?: string;
  /** The text of each application that it names, by that name. */
  readonly applications?: Readonly<Record<string, string>>;
  /** Of a result: a hash of the programs that describe its system. */
  readonly programs?: string;
  /** Of a result that an installed package made: its version with a hash of its code. */
  readonly code?: string;
}

/** The parts of a scenario that experiments and reports use, and that no system needs. */
export interface ScenarioFile {
  readonly name: string;
  /** One line; may be empty. */
  readonly summary: string;
  /** Where it was read from. */
  readonly file: string;
  /** Seed of the first replication; each further one has the next. */
  readonly seed: number;
  /** The warm-up has yet to be found (warmup.ts), and `warmupNanos` is 0. */
  readonly detectWarmup: boolean;
  readonly replications: number;
  /** Undefined: all machines are in one place. */
  readonly zones?: Zones;
  readonly expectations: readonly Expectation[];
  readonly measurements: readonly Measurement[];
  /** What is right in the file and may not be meant, for who reads the results. */
  readonly remarks?: readonly Problem[];
  /** What it was read from, so that a result can be had again; of a scenario only, not of its variants. */
  readonly source?: ScenarioSource;
  /** The scenario as a file would have it, with overrides applied and defaults filled in. */
  readonly written: Readonly<Record<string, unknown>>;
}

/** A variant of a scenario, of whatever system it may be then. */
export interface VariantOf<S> {
  readonly name: string;
  /** What the variant changes: path and value as written. */
  readonly settings: Readonly<Record<string, unknown>>;
  /** What the command line asked for, as `--set seed=3`, and the variant sets itself; absent where there is nothing of this. */
  readonly ignored?: readonly string[];
  readonly scenario: S;
}

/** What was measured of the real system: the latency of an operation. */
export interface Measurement {
  readonly operation: string;
  readonly metric: "p50" | "p75" | "p90" | "p95" | "p99" | "p999" | "mean";
  readonly nanos: Nanos;
  /** It was taken between the clocks of two machines, each off by this standard deviation. */
  readonly clockErrorNanos?: Nanos;
}

/** A scenario of any system. */
export type AnyScenario = Loaded<Scenario>;

/** A scenario of type `S` as the loader returns it. */
export type Loaded<S extends Scenario> = Omit<S, keyof ScenarioFile> &
  ScenarioFile & {
    /** The scenario under other settings, one run each. If empty, the scenario itself runs. */
    readonly variants: readonly VariantOf<Loaded<S>>[];
  };
