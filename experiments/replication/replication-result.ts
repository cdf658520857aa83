/** The result of one replication. It is plain data, so that it can cross threads. */

import type { OperationsExplanation } from "../../models/system/operations/explanation.ts";
import type { PoolTraits } from "../../models/system/resource-pools.ts";
import type { RequestKindStatus } from "../../models/system/run/progress.ts";
import type { Warning } from "../../models/system/run/warning.ts";
import type { ByPercentile } from "../../scenarios/format/metrics.ts";
import type { Trace } from "../../scenarios/tracing/trace.ts";
import type { Nanos } from "../../sim/units.ts";
import type { BlockedOperations } from "../faults/blocked-operations.ts";
import type { ReplicationFaults } from "../faults/results.ts";
import type {
  InstanceSeries,
  LogSizeSeries,
  OperationFailures,
  PoolSeries,
  TimeBins,
  ViolationResult,
} from "../result/result.ts";
import type { WindowResult } from "../result/windows.ts";
import type { StationRow } from "./station-rows.ts";
import type { TwinRun } from "./twin-run.ts";
import type { BackgroundSeries } from "./watch-background.ts";
import type { GroupCpuTime } from "./watch-cpu-time.ts";
import type { InstanceTotals } from "./watch-instances.ts";

/** The occupancy of each resource pool, sampled once per interval from the start of the warm-up. @internal */
export interface OccupancySeries {
  readonly intervalNanos: Nanos;
  /** Pools that others depend on come first. */
  readonly pools: (PoolTraits & {
    readonly count: number[];
    readonly busy: number[];
    readonly waiting: number[];
    /** Empty or absent unless the pool has `ResourcePool.started`. */
    readonly started?: number[];
  })[];
}

/** @internal */
export interface ReplicationResult {
  readonly seed: number;
  readonly digest: string;
  readonly events: number;
  /** The length of the measured time, if `stopAtMiss` ended the run early. */
  readonly stoppedAfterNanos?: Nanos;
  readonly operations: readonly (ByPercentile<number> & {
    readonly operation: string;
    readonly count: number;
    readonly failed: number;
    readonly unknown: number;
    readonly meanNanos: number;
    readonly maxNanos: number;
    /** The latency histogram: ascending latencies, and their counts in a parallel array. */
    readonly latencies: readonly number[];
    readonly counts: readonly number[];
  })[];
  /** Absent unless the scenario has several workloads. `unanswered` counts by operation. */
  readonly workloads?: readonly {
    readonly workload: string;
    readonly operations: ReplicationResult["operations"];
    readonly unanswered: Readonly<Record<string, number>>;
  }[];
  /** The successful operations that `operations` omits because they ended in the warm-up. */
  readonly completedInWarmup: Readonly<Record<string, number>>;
  /** For each operation, how many more were in flight at the end of the measured time than at its start. */
  readonly inFlightGrowth: Readonly<Record<string, number>>;
  readonly stations: readonly StationRow[];
  /** Absent if the system does not label its costs. */
  readonly cpuTime?: readonly GroupCpuTime[];
  readonly messages: readonly { readonly kind: string; readonly count: number; readonly bytes: number }[];
  readonly counters: Readonly<Record<string, number>>;
  readonly series: {
    readonly intervalNanos: Nanos;
    readonly operations: readonly {
      readonly operation: string;
      readonly completed: readonly number[];
      readonly p50Nanos: readonly (number | null)[];
      readonly p99Nanos: readonly (number | null)[];
    }[];
    readonly stations: readonly {
      readonly station: string;
      readonly role: string;
      readonly utilisation: readonly number[];
      readonly queueLength: readonly number[];
    }[];
    readonly bins?: TimeBins | undefined;
    readonly pools: PoolSeries | undefined;
    readonly instances?: InstanceSeries;
    readonly logSize?: LogSizeSeries;
  };
  /** Absent if no function has instance settings. */
  readonly instances?: readonly InstanceTotals[];
  /** The resource pools, in which calls wait outside any station. */
  readonly occupancy: OccupancySeries;
  /** The other places where work can pile up. */
  readonly background: BackgroundSeries;
  /** Phases of sampled appends, in nanoseconds. */
  readonly anatomy:
    | { readonly phases: readonly string[]; readonly appends: readonly (readonly number[])[] }
    | undefined;
  readonly violations: readonly ViolationResult[];
  /** The total number of violations, by invariant. */
  readonly violationCounts: Readonly<Record<string, number>>;
  /** Undefined if the scenario has no faults and no reconfigurations. */
  readonly faults: ReplicationFaults | undefined;
  /** Absent without faults and late workloads. */
  readonly windows?: readonly WindowResult[];
  /** The failures that the baseline of the windows has in the measured time. */
  readonly usualFailures?: readonly Pick<
    OperationFailures,
    "operation" | "failed" | "unknown" | "unanswered"
  >[];
  /** The twin's successes in the measured time, by operation. Absent without a twin. */
  readonly usualSuccesses?: readonly { readonly operation: string; readonly count: number }[];
  /** Only with `sharedTwin`, and only if the twin had to be simulated. */
  readonly newTwin?: TwinRun;
  /** Operations that were still pending at the end, more than a second after they began. */
  readonly stuck: readonly { readonly operation: string; readonly count: number }[];
  /** Other pending operations that count as unanswered (experiments/faults/overdue-operations.ts). */
  readonly overdue?: readonly { readonly operation: string; readonly count: number }[];
  /** Operations whose function was killed before they completed. */
  readonly lost: readonly { readonly operation: string; readonly count: number }[];
  /** The ages of the operations that were pending at the end, except those that are lost or loop by design. */
  readonly pendingAges?: readonly { readonly operation: string; readonly agesNanos: readonly Nanos[] }[];
  /** Only with `findsBlocked`, and only if there are any. */
  readonly blocked?: BlockedOperations;
  /** Warnings about probable bugs in user code, and about checks that decided nothing. */
  readonly warnings: readonly Warning[];
  /** Only if the scenario sets `progressWithin`. */
  readonly requestStatuses?: readonly RequestKindStatus[];
  /** Whether each of the scenario's `operationFaults` was injected. Absent if it has none. */
  readonly firedOperationFaults?: readonly boolean[];
  /** Only with `recordsOperations`. */
  readonly operationTrace?: OperationsExplanation;
  /** The history, one line per operation. Undefined unless requested. */
  readonly history: readonly string[] | undefined;
  /** The lines of `System.recordCalls`. Absent unless requested. */
  readonly callHistory?: readonly string[];
  /** The trace requested by `ReplicationSpec.trace`. */
  readonly trace?: Trace;
}

/** The result of a replication without its violations. @internal */
export type Measured = Omit<ReplicationResult, "violations" | "violationCounts">;
