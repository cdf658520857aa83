/**
 * Optional sections of a result. A system fills the sections that apply to it, and reports show only those
 * that are filled. The shapes are declared here because they are part of the released result format.
 */

import type { Nanos } from "../../../sim/units.ts";

export interface ResultSections {
  /** Reconfigurations, in the order of their views. The list grows during the run. */
  readonly viewChanges?: readonly ViewChange[];
  /** The duration of each phase, in nanoseconds, of a sample of appends. */
  readonly anatomy?: { readonly phases: readonly string[]; readonly appends: readonly (readonly number[])[] };
  /** Worker pools. `sizes` returns their current sizes, in the order of `functions`. */
  readonly pools?: { readonly functions: readonly string[]; sizes(): readonly PoolSize[] };
}

/** The transition from one view to the next. A milestone that was never reached is undefined. */
export interface ViewChange {
  /** The view that ended. */
  readonly viewId: number;
  readonly frozenNanos: Nanos;
  sealedNanos: Nanos | undefined;
  nextViewNanos: Nanos | undefined;
  firstAppendNanos: Nanos | undefined;
}

/** The workers of one function, summed over all nodes. */
export interface PoolSize {
  /** Connected workers. */
  readonly workers: number;
  /** Calls that run, as their engines count them. */
  readonly running: number;
  /** Calls that wait for a worker. */
  readonly waiting: number;
}
