/**
 * The types of `result.json`, which is the only input of reports. Every number has its unit in its name.
 * Times are integer nanoseconds of simulated time unless the name says otherwise.
 */

import type { OperationsExplanation } from "../../models/system/operations/explanation.ts";
import type { WarningDetail } from "../../models/system/run/warning.ts";
import type { ByPercentile, ByStoredPercentile, Percentile } from "../../scenarios/format/metrics.ts";
import type { MeasuredValue, ScenarioSource } from "../../scenarios/format/scenario.ts";
import type { Impact, PartialOutage } from "./impact.ts";
import type { FaultCosts, WindowChange, WindowResult } from "./windows.ts";

/**
 * A mean over replications with its 95% confidence interval (Student's t). The bounds are null for a single
 * replication.
 */
export interface Estimate {
  readonly mean: number;
  readonly low: number | null;
  readonly high: number | null;
}

/**
 * A percentile of the samples of all replications together, with its 95% confidence interval (sectioning and
 * jackknife, on a logarithmic scale). The bounds are null for a single replication.
 */
export interface PooledPercentile {
  readonly value: number;
  readonly low: number | null;
  readonly high: number | null;
}

/** The latencies of all replications together. A percentile is null if fewer than five samples lie beyond it. */
export interface PooledLatencies extends ByPercentile<PooledPercentile | null> {
  /** The largest latency in any replication. */
  readonly maxNanos: number;
}

/**
 * Fields such as `p99Nanos` and `maxNanos` are means of the replications' values. Prefer `pooled`. Results of
 * earlier versions lack `p75Nanos` and `p95Nanos`.
 */
export interface OperationResult extends ByStoredPercentile<Estimate> {
  readonly operation: string;
  /** The operations that completed in the measured time, summed over replications. */
  readonly count: number;
  readonly failed: number;
  /** The operations with an unknown outcome, because they timed out or their function died. */
  readonly unknown: number;
  readonly throughputPerSecond: Estimate;
  readonly meanNanos: Estimate;
  readonly maxNanos: Estimate;
  /** The percentiles that reports show. Absent if no operation completed, and in results before 0.10.0. */
  readonly pooled?: PooledLatencies;
  /**
   * The latency CDF over all replications, in ascending order. `share` is the fraction at or below the
   * latency.
   */
  readonly cdf: readonly { readonly latencyNanos: number; readonly share: number }[];
}

/** The operations of one workload. */
export interface WorkloadResult {
  readonly workload: string;
  readonly operations: readonly WorkloadOperationResult[];
}

export interface WorkloadOperationResult extends OperationResult {
  /** Operations that a fault killed, or that were long overdue when the run ended. */
  readonly unanswered: number;
}

/**
 * A station is a resource with a queue: a process's I/O threads, a host's cores, a network interface or a
 * disk.
 */
export interface StationResult {
  /** The station's name, such as `storage-1/io`. */
  readonly station: string;
  /** The role of the process, such as `storage`. */
  readonly role: string;
  readonly kind: "threads" | "cores" | "disk" | "nic";
  readonly servers: number;
  /** The fraction of time that its servers were busy, or the fraction of its CPU limit in use if that is higher. */
  readonly utilisation: Estimate;
  /** The time-weighted mean number of waiting jobs, excluding those in service. */
  readonly queueLength: Estimate;
  /**
   * The longest that one queue was in any replication. If the station's threads have separate queues,
   * `queueLength` is their sum and can be higher.
   */
  readonly queueLengthMax: number;
  /** The mean time that a job waited. It is 0 if there were no jobs. */
  readonly waitMeanNanos: Estimate;
  readonly jobsPerSecond: Estimate;
  /** Only with a CPU limit: the fraction of time for which a replica had work but no quota, averaged over replicas. */
  readonly throttledShare?: Estimate;
}

export interface MessageResult {
  readonly kind: string;
  readonly count: number;
  readonly bytes: number;
  readonly countPerSecond: number;
  readonly bytesPerSecond: number;
}

export interface CacheResult {
  readonly cache: string;
  readonly hits: number;
  readonly misses: number;
  /** hits / (hits + misses), or null if there were no lookups. */
  readonly hitRate: number | null;
}

/** The time at which one metric of one operation reached steady state in the pilot run of `warmup: auto`. */
export interface SettledSeries {
  readonly variant: string;
  /** The operation, or for `workers` the function whose pool grew most. */
  readonly operation: string;
  readonly of: "p50" | "throughput" | "workers";
  /** Null if the metric never reached steady state. */
  readonly endNanos: number | null;
}

/** Worker pools, summed over all nodes and sampled at regular intervals from the start of the warm-up. */
export interface PoolSeries {
  readonly intervalNanos: number;
  readonly functions: readonly {
    readonly name: string;
    readonly workers: readonly number[];
    /** The number of running calls. `waiting` counts the calls that were queued for a worker. */
    readonly running: readonly number[];
    readonly waiting: readonly number[];
    /** The concurrency target: arrival rate times processing time, or 0 while unknown. Absent before 0.25.0. */
    readonly target?: readonly number[];
  }[];
}

/**
 * The mean number of instances of all functions in each state, for each interval from the start of the
 * warm-up.
 */
export interface InstanceSeries {
  readonly intervalNanos: number;
  readonly starting: readonly number[];
  readonly busy: readonly number[];
  readonly idle: readonly number[];
}

/** Cold starts and memory cost in the measured time. Each figure is a mean per replication. */
export interface InstanceFigures {
  /** Function calls, including nested, cold and rejected calls. */
  readonly calls: Estimate;
  /** The calls that waited for an instance to start. */
  readonly coldCalls: Estimate;
  /** The cold-start rate, `coldCalls` / `calls`. Null if there were no calls. */
  readonly coldShare: Estimate | null;
  /** The calls that were rejected because no instance could take them. */
  readonly rejected: Estimate;
  /** The instances that were started, on demand or in advance. */
  readonly started: Estimate;
  /** The instances that were stopped to free memory. */
  readonly evicted: Estimate;
  /** The instances' memory multiplied by time: the sum of `busyGibSeconds` and `idleGibSeconds`. */
  readonly memoryGibSeconds: Estimate;
  /** The memory cost of instances that were starting or running a call. */
  readonly busyGibSeconds: Estimate;
  readonly idleGibSeconds: Estimate;
}

export interface FunctionInstances extends InstanceFigures {
  readonly name: string;
  /** The memory of one instance. */
  readonly memoryBytes: number;
}

/** The instances of the functions that have instance settings. */
export interface InstancesResult {
  readonly total: InstanceFigures;
  /** The mean time that an instance needed to start. Null if none started. */
  readonly startMeanNanos: number | null;
  readonly functions: readonly FunctionInstances[];
}

/**
 * A time series in bins of varying width, which hold enough operations to keep counting noise low. Bins are
 * narrower where the rate changes.
 */
export interface TimeBins {
  /** The start of each bin, followed by the end of the last. Times count from the start of the warm-up. */
  readonly edgesNanos: readonly number[];
  readonly operations: readonly {
    readonly operation: string;
    readonly completedPerSecond: readonly number[];
    /** The operations that started in the bin and failed, had an unknown outcome or were never answered. */
    readonly unsuccessfulPerSecond: readonly number[];
    /** The latencies of the successful operations. Null in a bin without any. */
    readonly p50Nanos: readonly (number | null)[];
    readonly p99Nanos: readonly (number | null)[];
    readonly maxNanos: readonly (number | null)[];
  }[];
}

/**
 * Time series of the first replication, with one value per interval of simulated time, including the warm-up.
 */
export interface SeriesResult {
  /** The total request rate that the scenario sets, if it changes. Each step lasts until the next. */
  readonly offered?: readonly { readonly fromNanos: number; readonly perSecond: number }[];
  readonly intervalNanos: number;
  readonly operations: readonly {
    readonly operation: string;
    readonly completedPerSecond: readonly number[];
    /** Null in an interval without completions. */
    readonly p50Nanos: readonly (number | null)[];
    readonly p99Nanos: readonly (number | null)[];
  }[];
  /** The operations' series as the charts draw them. Absent in results of earlier versions. */
  readonly bins?: TimeBins;
  /** If there are more than 10,000 stations, the idle ones are omitted. */
  readonly stations: readonly {
    readonly station: string;
    readonly role: string;
    readonly utilisation: readonly number[];
    /** The mean number of waiting jobs, excluding those in service. Absent in results of earlier versions. */
    readonly queueLength?: readonly number[];
  }[];
  /** Absent if the system has no worker pools. */
  readonly pools?: PoolSeries;
  /** Absent if no function has instance settings. */
  readonly instances?: InstanceSeries;
  /** Absent if the system does not measure the size of its log. */
  readonly logSize?: LogSizeSeries;
}

/** The size of the live log: the stored records that are not trimmed, without their replicas. */
export interface LogSizeSeries {
  readonly intervalNanos: number;
  /** The size at the end of each interval. Only a result of an earlier release has null, for an unknown size. */
  readonly bytes: readonly (number | null)[];
}

/** The latency breakdown of an operation: the time spent in each phase, in the order of the phases. */
export interface AnatomyResult {
  readonly operation: string;
  readonly sampled: number;
  readonly phases: readonly {
    readonly phase: string;
    readonly meanNanos: number;
    readonly p99Nanos: number;
  }[];
}

/** One occurrence of a fault or an operator's reconfiguration. Times count from the start of the warm-up. */
export interface FaultPeriodResult {
  readonly replication: number;
  /** The fault's label in tables and charts, such as `crash primary`. */
  readonly fault: string;
  /** A kind from sim/faults/fault.ts, or `reconfigure`. */
  readonly kind: string;
  /** The affected processes. The workers of an affected engine are not listed. */
  readonly struck: readonly string[];
  readonly fromNanos: number;
  /** Null if the fault lasted to the end of the run. */
  readonly untilNanos: number | null;
  /** Set if the fault changed no message, step or disk access. */
  readonly untouched?: true;
  /** The impact on each operation. Empty after the first 100 faults of a replication. */
  readonly operations: readonly Impact[];
  /**
   * If this fault overlaps others, the start of the first of them. `operations` then includes their effects
   * too.
   */
  readonly togetherFromNanos?: number;
  /** The combined impact of overlapping faults. Present only on the first of them. */
  readonly together?: readonly Impact[];
}

/** The timeline of one view change in one replication. A stage that was never reached is null. */
export interface ViewChangeResult {
  readonly replication: number;
  /** The view that ended. */
  readonly viewId: number;
  /** The last fault or reconfiguration that began before the view change, or null if there was none. */
  readonly cause: string | null;
  readonly causeNanos: number | null;
  /**
   * `failure`: the failure detector reacted to the cause. `request`: the operator asked for the change.
   * `rejoin`: a further change after the cause had ended, as when a node returns. Absent in results of earlier
   * versions.
   */
  readonly trigger?: "failure" | "request" | "rejoin";
  /** When the first node learned that the view was frozen. */
  readonly frozenNanos: number;
  /** When the controller had enough seal reports to close the logs. */
  readonly sealedNanos: number | null;
  /** When the first node learned of the next view. */
  readonly nextViewNanos: number | null;
  /** When the first append in a later view completed. */
  readonly firstAppendNanos: number | null;
  /**
   * When the next view was ready: `firstAppendNanos` if an append was waiting for it, or else `nextViewNanos`.
   * Absent in results before 0.12.0.
   */
  readonly readyNanos?: number | null;
}

/** A fine-grained time series around one fault of the first replication. */
export interface CloseUpResult {
  readonly fault: string;
  /** The start of the fault. The series starts at `fromNanos`. */
  readonly atNanos: number;
  readonly fromNanos: number;
  readonly intervalNanos: number;
  readonly operations: readonly {
    readonly operation: string;
    readonly completedPerSecond: readonly number[];
    /** Null in an interval without completions. */
    readonly p50Nanos: readonly (number | null)[];
    readonly maxNanos: readonly (number | null)[];
  }[];
  /** The same series as the charts draw them. Absent in results of earlier versions. */
  readonly bins?: TimeBins;
}

export interface OutageResult {
  readonly operation: string;
  /** The longest gap between completions in a replication's measured time. */
  readonly longestNanos: Estimate;
  /** The longest gap in any replication. */
  readonly maxNanos: number;
}

/** The combined impact of all faults of one replication on one operation. */
export interface ServiceResult {
  readonly replication: number;
  readonly operation: string;
  /** The faults that the operation did not recover from, or else of its outages, or else of any effect. */
  readonly faults: readonly string[];
  /** With `notRecovered`, the faults of its total and partial outages, if it had any. Absent before 0.31.0. */
  readonly outageFaults?: readonly string[];
  /** Those of the faults that began during the last outage, and can only have prolonged it. Absent before 0.32.0. */
  readonly laterFaults?: readonly string[];
  /** The longest outage, or 0 if there was none. */
  readonly outageNanos: number;
  /** All outages. Absent if there was none, and in results before 0.17.0. */
  readonly outages?: { readonly count: number; readonly totalNanos: number };
  /** The periods in which only a part of the demand was served. Absent if there was none, and before 0.17.0. */
  readonly partial?: PartialOutage;
  /** The demand that all outages left unserved, as a number of operations. Absent if none, and before 0.30.0. */
  readonly lostOperations?: number;
  /** The operations that did not succeed, beyond those of the baseline. Absent if zero, and before 0.34.0. */
  readonly unserved?: number;
  /** Absent in results before 0.34.0. */
  readonly costs?: FaultCosts;
  /** The longest time from a fault's start until the operation was back to normal, or until the run ended. */
  readonly recoveryNanos: number;
  /**
   * The served fraction of the demand, averaged over time. Absent if the operation never succeeds without faults,
   * and in results before 0.12.0. Results before 0.17.0 count only total outages.
   */
  readonly availability?: number;
  /**
   * The state at the end of the run if it was not normal: in an outage, with unsuccessful operations, with
   * less throughput, or with higher latency.
   */
  readonly notRecovered?: "stopped" | "failing" | "reduced" | "slow";
  /** Set with `notRecovered` if all of `faults` were still active at the end. Absent in results before 0.23.0. */
  readonly faultsLast?: true;
  /** Why the system did not recover, if it knows. */
  readonly reason?: string;
  /** The worst increase in latency. Absent if there was none. */
  readonly slowdown?: {
    readonly baselineP99Nanos: number;
    readonly degradedP99Nanos: number;
    /** Absent in results before 0.17.0, like the fields below. */
    readonly baselineP50Nanos?: number;
    readonly degradedP50Nanos?: number;
    readonly degradedMaxNanos?: number;
    /** How many occurrences of faults raised the latency, and for how long in total. */
    readonly count?: number;
    readonly totalNanos?: number;
    /** The faults that caused it, if others caused an outage. The figures then exclude that outage's waits. */
    readonly faults?: readonly string[];
  };
}

/** The effects of faults and reconfigurations. */
export interface FaultsResult {
  readonly periods: readonly FaultPeriodResult[];
  readonly viewChanges: readonly ViewChangeResult[];
  /** The source of the metrics `outage`, `recovery` and `availability`. Absent in results before 0.12.0. */
  readonly service?: readonly ServiceResult[];
  /** The longest gaps between completions. At a low rate, most of them are not outages. */
  readonly outages: readonly OutageResult[];
  readonly closeUps: readonly CloseUpResult[];
}

/** The unsuccessful operations of one type, summed over replications. Latencies exclude them. */
export interface OperationFailures {
  readonly operation: string;
  /** All operations, successful or not. */
  readonly total: number;
  readonly failed: number;
  /** The part of `failed` in which no request timed out: the system aborted or rejected the operation. */
  readonly aborted: number;
  readonly unknown: number;
  /** Operations that a fault killed, or that were long overdue when the run ended. */
  readonly unanswered: number;
  /** Other offered requests that had not ended, estimated from the offered load. */
  readonly backlog: number;
  /** The part of `backlog` that a crashed or paused client never sent. Absent if zero, and in results before 0.28.0. */
  readonly unsent?: number;
  /** How many of these operations also fail without the `faults`. Absent if zero, and in results before 0.28.0. */
  readonly usual?: number;
  /** The HTTP statuses of failed requests. */
  readonly httpStatuses: readonly number[];
  /** The faults that raised the failure rate, lowered the throughput or were not recovered from. */
  readonly faults: readonly string[];
}

/** The counts behind the metric `success` with a deadline, summed over replications. */
export interface DeadlineResult {
  readonly operation: string;
  readonly deadlineNanos: number;
  /** The operations that succeeded within the deadline. A latency less than 0.1% below it may count as late. */
  readonly met: number;
  /** The operations that succeeded late, did not succeed, or were pending at the end and older than the deadline. */
  readonly missed: number;
}

export interface ExpectationResult {
  /** For a latency, the fraction of operations that did not succeed and so are excluded. Absent if zero. */
  readonly missingShare?: number;
  /** Set if the expectation limits the failures of an operation that never ended. */
  readonly withoutSamples?: true;
  /** Set if the operation had not recovered when the run ended, so that its outage or recovery has no end. */
  readonly notRecovered?: true;
  /** As written in the scenario: `append.p50 < 2ms`. */
  readonly expression: string;
  /**
   * The measured value: nanoseconds, a rate per second, a count, a fraction or GiB-seconds. Null if there was
   * nothing to measure.
   */
  readonly measured: number | null;
  readonly held: boolean;
}

/** A latency measured on the real system, compared with the simulated one. */
export interface MeasurementResult {
  readonly operation: string;
  readonly metric: Percentile | "mean";
  readonly measuredNanos: number;
  /** The mean of the replications' values. */
  readonly simulatedNanos: Estimate;
  /** The relative error of `simulatedNanos`: 0.1 means 10% higher than measured. */
  readonly difference: number;
  /**
   * The simulated percentile of the pooled samples, which reports show. Null if there are too few samples.
   * Absent for a mean, and in results before 0.10.0.
   */
  readonly pooledNanos?: PooledPercentile | null;
  /**
   * The scenario's `clockError` for this operation. If present, the simulated value includes that clock
   * error.
   */
  readonly clockErrorNanos?: number;
}

/** A `MeasuredValue` and its simulated counterpart. */
export interface MeasuredValueResult extends MeasuredValue {
  /** Null if the run has no such value. For a period, it comes from the first replication's time series. */
  readonly simulated: number | null;
  /** Present if `simulated` is null because the period has too few samples for its percentile. */
  readonly tooFewSamples?: true;
}

export interface ViolationResult {
  /** The invariant's name, such as `A3`. */
  readonly invariant: string;
  /** The invariant's description. */
  readonly rule: string;
  readonly replication: number;
  readonly atNanos: number;
  readonly message: string;
  /** The assumptions of the system's fault budget that the faults had broken by then. Absent if there are none. */
  readonly exceededBudget?: string;
}

/** Work that kept piling up at one resource. The load is not sustainable, even if latencies look good. */
export interface BacklogResult {
  /** The resource that the work waits for, such as `storage-1/disk` or `workers of Mail`. */
  readonly place: string;
  /** The growth of the backlog, in `unit`. */
  readonly growthPerSecond: number;
  /** Absent if the backlog is a number of calls, messages or records. */
  readonly unit?: "bytes";
  /** The fraction of the measured load that the resource keeps up with. Absent if the run does not show it. */
  readonly sustainableShare?: number;
  /** The throughput of the main operation if all workloads are scaled by `sustainableShare`. */
  readonly sustainable?: { readonly operation: string; readonly perSecond: number };
  /** Set if the backlog began after a fault. `growthPerSecond` is then its growth at the end of the run. */
  readonly afterFault?: true;
}

/** An amount of CPU time in the measured period. */
export interface CpuUsage {
  /** CPU seconds per second. */
  readonly busyCores: Estimate;
  /** The CPU time divided by the completions of the main operation. Absent if there were none. */
  readonly nanosPerRequest?: Estimate;
}

/** The busy time of a group of hosts by kind of work. It follows from the cost constants, and is not validated. */
export interface CpuTimeResult {
  /** `worker nodes` or `other hosts`. */
  readonly hosts: string;
  /** The completions of the main operation, summed over replications. */
  readonly requests: number;
  readonly total: CpuUsage;
  /** Every kind in a fixed order, including those that took no time. */
  readonly kinds: readonly (CpuUsage & { readonly kind: string })[];
}

export interface Violated {
  /** The names of the violated invariants. Absent if all held or none were checked. */
  readonly violated?: readonly string[];
}

/** The facts about one or more replications that an assessment needs. */
export interface RunHealth extends Violated {
  /** The main operation. Absent if the run has no operations, and in runs of earlier versions. */
  readonly main?: string;
  /** Absent if all operations succeeded, and in runs of earlier versions. */
  readonly failures?: readonly OperationFailures[];
  /**
   * Offered and served requests per second. Absent if the offered load was served, and in runs of earlier
   * versions.
   */
  readonly shortfall?: { readonly offeredPerSecond: number; readonly servedPerSecond: number };
  /** Absent if no work piled up, and in runs of earlier versions. */
  readonly backlog?: BacklogResult;
  /** Absent if no asynchronous call ended or failed, and in runs of earlier versions. */
  readonly asyncCalls?: readonly AsyncCallResult[];
  /** The effect of faults on each operation. Empty without faults, and absent in runs before 0.12.0. */
  readonly service?: readonly ServiceResult[];
  /** The largest change of each operation that a fault has affected. Absent without faults, and before 0.28.0. */
  readonly changes?: readonly WindowChange[];
  /** Why the scenario's recordings do not support this load. It continues the words "The load". */
  readonly extrapolation?: string;
}

/** The figures of one operation in one run. */
export type OperationFigures = {
  readonly operation: string;
  readonly count: number;
  readonly failed: number;
  readonly unknown: number;
  readonly throughputPerSecond: number;
  readonly meanNanos: number;
  readonly maxNanos: number;
} & ByStoredPercentile<number>;

/** The summary of a run that comparisons and sweeps store, because a full result can take megabytes. */
export interface RunFigures extends RunHealth {
  readonly operations: readonly OperationFigures[];
  /** The run's warnings, except those that `failures` repeats. Absent if there are none, and in earlier versions. */
  readonly warnings?: readonly string[];
  /** The kind and subject of each of the `warnings`. Absent if there are none, and in earlier versions. */
  readonly warningDetails?: readonly WarningDetail[];
  /** The counts for each deadline of `success` that the run measured. Absent if it measured none. */
  readonly deadlines?: readonly DeadlineResult[];
}

/** The time series and the faults of one run, which a study under faults keeps for its charts. */
export interface RunTimeline {
  readonly seed: number;
  readonly warmupNanos: number;
  readonly bins: TimeBins;
  readonly periods: readonly FaultPeriodResult[];
}

/** One replication, evaluated as a run of its own. The `replication` in its `service` is therefore 0. */
export interface ReplicationSummary extends RunFigures {
  /** The replication's digest, as the only element. */
  readonly digests: readonly string[];
  readonly events: number;
  readonly violationCounts: Readonly<Record<string, number>>;
  /** The totals of all functions. Absent if no function has instance settings. */
  readonly instances?: {
    readonly [Name in Exclude<keyof InstanceFigures, "coldShare" | "memoryGibSeconds">]: number;
  };
}

export interface VariedSettings {
  /**
   * The variant's value of each field that the study varies, by path, even if it is the scenario's own value or the
   * default. Absent if there are none, and in results before 0.23.0.
   */
  readonly variedSettings?: Readonly<Record<string, unknown>>;
}

export interface VariantResult extends VariedSettings {
  /** The variant's name; `base` when the scenario has no variants. */
  readonly variant: string;
  /** The fields that the variant overrides, with paths and values as written. */
  readonly settings: Readonly<Record<string, unknown>>;
  readonly replications: number;
  /** One per replication, in seed order. */
  readonly digests: readonly string[];
  readonly seeds: readonly number[];
  /** The figures that `compare` pairs, in seed order. Absent for one replication, and in results of earlier versions. */
  readonly runs?: readonly ReplicationSummary[];
  readonly events: number;
  readonly operations: readonly OperationResult[];
  /** The operation that reports are about. Absent if there are no operations, and in results of earlier versions. */
  readonly main?: string;
  /** In the scenario's order. Absent if there is only one workload, and in results of earlier versions. */
  readonly workloads?: readonly WorkloadResult[];
  /** Absent if all operations succeeded, and in results of earlier versions. */
  readonly failures?: readonly OperationFailures[];
  readonly stations: readonly StationResult[];
  /** Worker nodes come first. Absent if the system does not run applications, and in results of earlier versions. */
  readonly cpuTime?: readonly CpuTimeResult[];
  /** A description of the bottleneck, or a statement that there is none. */
  readonly bottleneck: string;
  /**
   * Offered and served requests per second. Absent if the offered load was served, or if there are
   * closed-loop clients.
   */
  readonly shortfall?: { readonly offeredPerSecond: number; readonly servedPerSecond: number };
  /** Absent if no work piled up, if the run was overloaded, and in results of earlier versions. */
  readonly backlog?: BacklogResult;
  /** Absent if no function has instance settings. */
  readonly instances?: InstancesResult;
  /** Absent if no call has a timeout or retries, and no service rejected a call. */
  readonly calls?: readonly CallResult[];
  /** Absent if no asynchronous call ended or failed, and in results of earlier versions. */
  readonly asyncCalls?: readonly AsyncCallResult[];
  /** Why the scenario's recordings do not support this load. It continues the words "The load". */
  readonly extrapolation?: string;
  readonly messages: readonly MessageResult[];
  readonly caches: readonly CacheResult[];
  /** The models' other counters, summed over replications. */
  readonly counters: Readonly<Record<string, number>>;
  readonly series: SeriesResult;
  readonly anatomy: readonly AnatomyResult[];
  /** Absent if the scenario has no faults and no reconfigurations. */
  readonly faults?: FaultsResult;
  /** The windows of each replication. Absent without faults and late workloads, and in results before 0.28.0. */
  readonly windows?: readonly WindowResult[];
  /** The operations of function code in the first replication. Only with `operationFaults`, and not in checked mode. */
  readonly operationTrace?: OperationsExplanation;
  /** One entry for each operation and each deadline of a `success` expectation. Absent if there is none. */
  readonly deadlines?: readonly DeadlineResult[];
  readonly expectations: readonly ExpectationResult[];
  /** Absent if the scenario lists no measurements of a real system. */
  readonly measurements?: readonly MeasurementResult[];
  /** The measurements other than percentiles and means of the whole run. Absent if there are none. */
  readonly measuredValues?: readonly MeasuredValueResult[];
  /** The first violations of each invariant in each replication. */
  readonly violations: readonly ViolationResult[];
  /** The total number of violations, by invariant. */
  readonly violationCounts: Readonly<Record<string, number>>;
  /**
   * Conditions that make the results unreliable, such as no steady state or operations still pending at the
   * end.
   */
  readonly warnings: readonly string[];
  /** The kind and subject of each of the `warnings`. Absent if there are none, and in earlier versions. */
  readonly warningDetails?: readonly WarningDetail[];
}

/** The results of a scenario, by variant: the content of `result.json`. Times are in nanoseconds. */
export interface ScenarioResult {
  readonly format: "bokisim-result-1";
  readonly bokisimVersion: string;
  readonly scenario: string;
  readonly summary: string;
  readonly file: string;
  /** The scenario's text and the command line's overrides. With the same version, they reproduce the run. */
  readonly source?: ScenarioSource;
  readonly seed: number;
  readonly warmupNanos: number;
  /** The pilot results from which the warm-up was chosen. Present only with `warmup: auto`. */
  readonly settled?: readonly SettledSeries[];
  readonly durationNanos: number;
  readonly checked: boolean;
  readonly invariantsChecked: boolean;
  /** Set if the system has no invariants to check. */
  readonly withoutInvariants?: true;
  readonly variants: readonly VariantResult[];
  /**
   * If the command was interrupted, the numbers of finished and planned runs. Variants with no finished run
   * are omitted.
   */
  readonly stopped?: { readonly runsDone: number; readonly runs: number };
  /** Whether all expectations and invariants held in all variants. */
  readonly held: boolean;
}

/**
 * The calls to one target in the measured time, summed over replications. `rejected` and `wasted` cover all its
 * calls. The other counts cover those that have a timeout or retries.
 */
export interface CallResult {
  /** A function, `store-NAME`, or `client-NAME` for the requests of a workload. */
  readonly target: string;
  readonly calls: number;
  /** First attempts and retries. */
  readonly attempts: number;
  /** The attempts that timed out. */
  readonly timeouts: number;
  /** The retries that a budget did not allow. */
  readonly retriesDenied: number;
  /** The calls whose last attempt failed or timed out. */
  readonly failed: number;
  /** The attempts that found the target's queue full. */
  readonly rejected: number;
  /** The attempts that the target finished after their caller, or a caller further up, had timed out. */
  readonly wasted: number;
}

/**
 * The asynchronous calls to one function, in the measured time of all replications. A call is in at most one of
 * `succeeded`, `failed`, `lost` and `retrying`, and in none while its first attempt is queued or running.
 */
export interface AsyncCallResult {
  readonly target: string;
  readonly succeeded: number;
  /** The calls whose last attempt failed, or that the runtime dropped after it had accepted them. */
  readonly failed: number;
  /** The calls that the runtime lost to a crash, a broken connection or a timeout. They may have taken effect. */
  readonly lost: number;
  /** The calls that had failed at least once, and had not ended when the run did. */
  readonly retrying: number;
  /** The failed attempts for which the runtime scheduled another one. */
  readonly retries: number;
}
