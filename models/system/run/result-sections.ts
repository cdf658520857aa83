/**
 * Optional sections of a result. A system fills the sections that apply to it, and reports show only those
 * that are filled. The shapes are declared here because they are part of the stored result format.
 */

import type { Nanos } from "../../../sim/units.ts";

export interface ResultSections {
  /** Reconfigurations, in the order of their views. The list grows during the run. */
  readonly viewChanges?: readonly ViewChange[];
  /** The duration of each phase, in nanoseconds, of a sample of appends. */
  readonly anatomy?: { readonly phases: readonly string[]; readonly appends: readonly (readonly number[])[] };
  /** Returns the bytes of the stored records that are not trimmed, without replicas, or null if that is unknown. */
  logSize?(): number | null;
  /** Worker pools. `sizes` returns their current sizes, in the order of `functions`. */
  readonly pools?: { readonly functions: readonly string[]; sizes(): readonly PoolSize[] };
  /**
   * Function instances; absent unless some function has instance settings. `usage` returns one entry for each
   * of `functions`, in that order, and must not change the simulation's state.
   */
  readonly instances?: {
    readonly functions: readonly string[];
    usage(nowNanos: Nanos): readonly InstanceUsage[];
  };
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
  /** The pool size that managed concurrency aims for. Absent if the system has no such target. */
  readonly target?: number;
}

/** The instances of one function, summed over all nodes. Totals count from the boot and survive crashes. */
export interface InstanceUsage {
  /** Instances that are starting now. */
  readonly starting: number;
  /** Instances that run a call now. */
  readonly busy: number;
  /** Instances that are warm and have no call now. */
  readonly idle: number;
  /** Total calls, including cold and rejected calls. */
  readonly calls: number;
  /** Total calls that waited for an instance to start. */
  readonly coldCalls: number;
  readonly rejected: number;
  /** Total instances started. */
  readonly started: number;
  /** Total instances stopped, including evicted instances. */
  readonly stopped: number;
  /** Total instances stopped to free memory. */
  readonly evicted: number;
  /** The sum of the lifetimes of the stopped instances. */
  readonly lifetimeSeconds: number;
  /** Total instance-seconds spent starting or busy, up to `nowNanos`. */
  readonly busySeconds: number;
  /** The part of `busySeconds` spent starting. */
  readonly startingSeconds: number;
  /** Total instance-seconds spent idle, up to `nowNanos`. */
  readonly idleSeconds: number;
  /** The memory of one instance. */
  readonly memoryBytes: number;
}
