/** A deployment that a system has built for one run of a scenario. */

import type { FaultPeriod } from "../../../sim/faults/fault.ts";
import type { Address, OperationId } from "../../../sim/machine.ts";
import type { Host, Simulation } from "../../../sim/simulation.ts";
import type { Nanos } from "../../../sim/units.ts";
import type { InvariantMonitor } from "../invariants.ts";
import type { ResourcePool } from "../resource-pools.ts";
import type { BackgroundWork } from "./background-work.ts";
import type { DescribeCall } from "./call-messages.ts";
import type { ProgramInProgress, ProgressReport } from "./progress.ts";
import type { ResultSections } from "./result-sections.ts";
import type { Warning } from "./warning.ts";

export interface RunOptions {
  readonly seed: number;
  readonly mode: "fast" | "checked";
  /** Whether to keep the time and latency of every completed operation. */
  readonly completions: boolean;
  readonly history: boolean;
  readonly seriesIntervalNanos: Nanos;
  /** When the last fault ends, counted from the start of the warm-up. 0 if there are no faults. */
  readonly healedFromNanos: Nanos;
}

/** Hosts whose CPU time is reported together. @internal */
export interface HostGroup {
  readonly name: string;
  readonly hosts: readonly Host[];
}

export interface Running {
  readonly simulation: Simulation;
  /** How long the system takes to start. The scenario's times count from there. */
  readonly startUpNanos: Nanos;
  /** Returns the processes that currently hold a role that faults can name, such as `primary`. */
  holdersOf(part: string): readonly Address[];
  /** Undefined unless the scenario has `check: on`. */
  readonly invariants?: InvariantMonitor | undefined;
  /**
   * Called after the measurement and before the final checks. Stops the load, continues the simulation until
   * the system has settled, and returns warnings. @internal
   */
  settle?(periods: readonly FaultPeriod[]): readonly Warning[];
  /** Called after the measurement. Stops the clients from beginning new operations. */
  stopLoad?(): void;
  readonly sections?: ResultSections;
  /**
   * Returns the resource pools in which calls wait outside any station. Pools that others depend on come
   * first.
   */
  resourcePools?(): readonly ResourcePool[];
  /** Returns the system's own places where work can pile up. Disks and network interfaces need no entry. */
  backgroundWork?(): readonly BackgroundWork[];
  /**
   * Returns the result row that a station is merged into: `worker-3.17/main` belongs to `engine-3/workers`.
   */
  poolOf?(station: string, role: string): string | undefined;
  /**
   * Returns the workload on whose behalf a process is running now. Needed only if other processes than the
   * workloads' clients measure their operations. @internal
   */
  workloadAt?(process: Address): string | undefined;
  /**
   * Defined if the cost models label their kinds of work (sim/cpu-kinds.ts). Reports are about the first group.
   * @internal
   */
  hostGroups?(): readonly HostGroup[];
  /** Identifies the requests and replies of calls, for the spans of an exported trace. */
  readonly describeCall?: DescribeCall;
  /** Whether the process that began an operation has since exited by itself and lost the operation. */
  hasForgotten?(process: Address, operation: OperationId): boolean;
  /** Only for an application. @internal */
  programs?(): readonly ProgramInProgress[];
  /**
   * Called after the measurement if the scenario has `progressNanos`, and continues the simulation. The faults
   * end at `healedNanos`. `twinAt` returns the same run without them, and is undefined if there are none. @internal
   */
  checkProgress?(healedNanos: Nanos, twinAt: ((nanos: Nanos) => Running) | undefined): ProgressReport;
  /** Returns the operations that last as long as the load and have made progress since `nanos`. */
  loopingSince?(nanos: Nanos): readonly OperationId[];
  /** Called at the end of the measurement. Returns further counters, which describe that moment. @internal */
  finalCounts?(): ReadonlyMap<string, number>;
  /** Called at the end of a run that did not recover from a fault. Returns the reason and the remedy, if known. */
  diagnose?(): string | undefined;
  /** Called at the end of the run. Warns of each likely error in the user's function code. @internal */
  userCodeWarnings?(): readonly Warning[];
}
