/** The options of a capacity search, and its progress reports. */

import { InputError } from "../../scenarios/format/input-error.ts";
import type { Workers } from "../runner/workers.ts";

export interface CapacityOptions {
  /** The conditions to meet, such as `p99<20ms` (for every operation) or `append.p99 < 2ms`. */
  readonly slo: readonly string[];
  /** The relative precision of each search. Default: 0.02. */
  readonly precision: number;
  /**
   * The number of seeds. Each has a separate search, and their spread gives the confidence interval. Default:
   * 3.
   */
  readonly seeds: number;
  /** The number of concurrent runs. Default: the number of cores. */
  readonly jobs: number;
  /** Executes the runs. Default: threads of this process. @internal */
  readonly workers?: Workers | undefined;
  readonly set: readonly string[];
  readonly seed?: number | undefined;
  /** Searches only this variant. */
  readonly variant?: string | undefined;
  /**
   * Whether to also run each variant at loads below and above its capacity, for a latency-throughput curve.
   */
  readonly curve?: boolean | undefined;
  /** Stops the runs when it is aborted. */
  readonly signal?: AbortSignal | undefined;
  /** Called for each load that a search has tried. */
  readonly onProbe?: ((probe: ProbeProgress) => void) | undefined;
  /** Called after each run for `curve`. */
  readonly onCurve?: ((run: CurveProgress) => void) | undefined;
}

export interface CurveProgress {
  readonly variant: string;
  readonly seed: number;
  readonly perSecond: number;
  readonly runsDone: number;
  readonly runs: number;
}

export interface ProbeProgress {
  readonly variant: string;
  readonly seed: number;
  readonly perSecond: number;
  readonly held: boolean;
  /**
   * The highest load that has passed in this seed's search and the lowest that has failed, each null until there is
   * one. Absent if the run checks for steady state.
   */
  readonly bracket?: { readonly lowPerSecond: number | null; readonly highPerSecond: number | null };
  /** The number of finished searches, out of `searches`. */
  readonly searchesDone: number;
  readonly searches: number;
  readonly runsDone: number;
  /** An estimate of the runs that all searches need. The exact number depends on their results. */
  readonly runsExpected: number;
}

/** Thrown by `capacity` if its options are invalid, for example if a condition names an unknown operation. */
export class CapacityError extends InputError {
  override readonly name = "CapacityError";
}

/** Returns the overrides with which the scenario is loaded, with `more` settings after the user's. @internal */
export function overridesOf(
  { set, seed, variant }: CapacityOptions,
  more: readonly string[] = [],
): { set: string[]; seed?: number; variant?: string } {
  return {
    set: [...set, ...more],
    ...(seed === undefined ? {} : { seed }),
    ...(variant === undefined ? {} : { variant }),
  };
}
