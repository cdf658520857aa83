/** One form for the results of `run`, `compare`, `sweep` and `capacity`, so that figures can mix them. */

import type { Estimate, VariantResult } from "../../../experiments/result/result.ts";
import type { CountedRun } from "../../../experiments/run/operation-order.ts";
import type { SweepResult } from "../../../experiments/sweep/result.ts";
import type { OperationMetric } from "../../../scenarios/format/metrics.ts";
import type { MeasuredValue } from "../../../scenarios/format/scenario.ts";

/** The reasons not to take a point at face value, worst first, with their labels. */
export const CAVEATS = {
  violation: "invariant violated",
  notRecovered: "not recovered",
  overloaded: "overloaded",
  failures: "over 1% unsuccessful",
  aboveCapacity: "above capacity",
  unsettled: "not steady state",
} as const;
export type Caveat = keyof typeof CAVEATS;

/** The prefix of the totals that hold the CPU time per request of each kind of work. */
export const CPU = "cpu";

/** A value that was measured on the real system. */
export interface Measured extends MeasuredValue {
  readonly hasClockError: boolean;
}

/** One combination of settings and its results: a variant, a point of a sweep, or one load of a capacity search. */
export interface Configuration {
  /** The parts of the name, such as `Nightcore` and `clients=4`. There is none for a scenario without variants. */
  readonly parts: readonly string[];
  /** The settings that the result records, as written, by path. */
  readonly settings: ReadonlyMap<string, unknown>;
  /**
   * The values of the fields that the study varies, including those that `settings` lacks. They count only if `--x`
   * names one, because defaults would make unrelated variants look like the steps of a curve.
   */
  readonly varied?: Readonly<Record<string, unknown>> | undefined;
  /** Returns this version's default of a field that the scenario does not set. */
  presentDefault?(path: string): unknown;
  readonly runs: readonly CountedRun[];
  /** Returns the value that the command's own report shows, or undefined if the result has none. */
  metric(wanted: OperationMetric): Estimate | undefined;
  /** The fewest completions of an operation in any run, if each run has its own percentiles. */
  samplesMin?(operation: string): number | undefined;
  /** The values that belong to no operation, such as `capacity`, by the name that users type. */
  readonly totals: ReadonlyMap<string, Estimate>;
  readonly measured: readonly Measured[];
  caveat(operation: string | undefined, metric?: string): Caveat | undefined;
  readonly hasWarnings: boolean;
  /** Only `run` saves distributions and time series. */
  readonly run?: { readonly variant: VariantResult; readonly warmupNanos: number };
}

export interface SavedResult {
  readonly command: "run" | "compare" | "sweep" | "capacity";
  /** The file that the result was read from. */
  readonly file: string;
  readonly scenario: string;
  readonly version: string;
  readonly isStopped: boolean;
  readonly configurations: readonly Configuration[];
  /** For `capacity`, the points of the latency curves. `configurations` then holds the capacities. */
  readonly curve?: readonly Configuration[];
  /** The cost of faults with which the report begins, as `--y` takes it. */
  readonly leadingCost?: string | undefined;
  /** Only for `sweep --faults`. */
  readonly matrix?: SweepResult;
}

export const nameOf = ({ parts }: Configuration): string => parts.join(", ");

/** Returns a value that has no confidence interval. */
export const exactly = (value: number | null | undefined): Estimate | undefined =>
  value === undefined || value === null ? undefined : { mean: value, low: null, high: null };

/** Returns the totals that have a value. */
export const totalsOf = (
  entries: readonly (readonly [name: string, value: Estimate | null | undefined])[],
): ReadonlyMap<string, Estimate> =>
  new Map(entries.flatMap(([name, value]) => (value ? [[name, value] as const] : [])));
