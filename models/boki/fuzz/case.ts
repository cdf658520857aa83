/**
 * The Boki-specific parts of a fuzz case: function calls with their operations, and the operator's
 * reconfigurations. An operation refers to records relative to what its call has seen ("the newest"), so it
 * stays meaningful when shrinking removes other operations.
 */

import { MICROSECOND, MILLISECOND, type Nanos } from "../../../sim/units.ts";
import type { Processors } from "../../system/constants/hardware.ts";
import { type Case, EMPTY, LATENCY } from "../../system/fuzz/case.ts";
import { caseDefaultsOf } from "../../system/settings.ts";
import type { Reconfiguration } from "../control/operator.ts";
import { START_UP_NANOS } from "../deployment/cluster.ts";
import { processNames } from "../deployment/role-selectors.ts";
import {
  BOKI_SETTINGS,
  type BokiConfig,
  CLUSTER_DEFAULTS,
  type ClusterConfig,
  type NetworkConfig,
} from "../protocol/config.ts";
import type { DefectId } from "../protocol/defects.ts";
import type { Thresholds } from "../protocol/thresholds.ts";

/**
 * A position in the log, relative to a call. `back` counts backwards from the newest record that the call has
 * appended or read, and `plus` is added to that record's seqnum. If the call has seen too few records, the
 * position is the start of the log.
 */
export type Place = "start" | "end" | { readonly back: number; readonly plus?: number };

/** An operation that can run concurrently with others in an `all`. */
export type LogOperation =
  | { readonly op: "append"; readonly tags: readonly number[]; readonly dataBytes?: number }
  | {
      readonly op: "readNext" | "readPrev" | "readNextBlock";
      readonly tag: number;
      readonly at: Place;
    }
  | { readonly op: "checkTail"; readonly tag: number }
  /** Attaches auxiliary data to a record. It does nothing if the call has not seen such a record. */
  | { readonly op: "setAuxData"; readonly at: Place }
  /**
   * Trims the LogBook below a position. Tag 0 trims all records; any other tag hides them only from reads of
   * that tag.
   */
  | { readonly op: "trim"; readonly tag: number; readonly at: Place };

/** One step of a call. */
export type Operation =
  | LogOperation
  | { readonly op: "sleep"; readonly nanos: Nanos }
  | { readonly op: "all"; readonly operations: readonly LogOperation[] }
  /**
   * A nested call on the same engine. It inherits the seqnums that the caller has seen, and returns those
   * that it sees.
   */
  | { readonly op: "invoke"; readonly operations: readonly Operation[] };

/** An external function call. */
export interface CaseCall {
  /** The time of the call, counted from the end of the cluster's start-up. */
  readonly atNanos: Nanos;
  readonly logBook: number;
  readonly operations: readonly Operation[];
}

/** A fuzz case for Boki's log. */
export interface LogCase extends Case {
  readonly system: "boki";
  readonly population: Partial<CaseCluster>;
  readonly settings: Partial<BokiConfig>;
  readonly network: Partial<NetworkConfig>;
  readonly requests: readonly CaseCall[];
  /** The enabled defects of the released code. A case may have several defects, but only one mutation. */
  readonly defects: readonly DefectId[];
  /** The operator's reconfigurations. */
  readonly reconfigurations: readonly Reconfiguration[];
  /**
   * All operations must finish within this time after the last fault has ended and the last call was sent.
   */
  readonly settleNanos: Nanos;
  /** The time that the cluster has to start, before the case's time 0. Default: 1.2 s, as in a scenario. */
  readonly startUpNanos?: Nanos;
  /** Lower sizes and intervals, with which a short run reaches batching, compaction and garbage collection. */
  readonly thresholds?: Thresholds;
}

/**
 * The cluster settings that a case can vary. CPUs have the default settings, and the number of workers is
 * derived from the calls.
 */
export type CaseCluster = Omit<ClusterConfig, "coresPerHost" | keyof Processors | "workersPerEngine">;

/** @internal */
export const CASE_CLUSTER: CaseCluster = {
  engines: 3,
  storages: 3,
  sequencers: 3,
  spareEngines: 0,
  spareStorages: 0,
  spareSequencers: 0,
};

/** The timers of a case are short, so that timeouts and recovery happen within milliseconds. @internal */
export const CASE_TIMERS = {
  localCutNanos: 100 * MICROSECOND,
  globalCutNanos: 100 * MICROSECOND,
  blockingReadLimitNanos: 3 * MILLISECOND,
  zookeeperSessionTimeoutNanos: 30 * MILLISECOND,
  repairIntervalNanos: 4 * MILLISECOND,
  readRetryNanos: 10 * MILLISECOND,
  operationTimeoutNanos: 100 * MILLISECOND,
} satisfies Partial<BokiConfig>;

/** The default settings of a case. @internal */
export const CASE_BOKI: BokiConfig = {
  ...caseDefaultsOf(BOKI_SETTINGS),
  ...CASE_TIMERS,
  engineCache: true,
  propagateAuxData: true,
};

/** @internal */
export const CASE_NETWORK: NetworkConfig = {
  latency: LATENCY,
  bitsPerSecond: 0,
  pipeLatency: { kind: "constant", value: MICROSECOND },
  zookeeperDelay: { kind: "exponential", mean: 300 * MICROSECOND, floor: 100 * MICROSECOND },
  wakeLatency: { kind: "constant", value: 0 },
  cpuJitter: { kind: "constant", value: 1 },
};

/** @internal */
export const EMPTY_LOG_CASE: LogCase = {
  ...EMPTY,
  system: "boki",
  defects: [],
  reconfigurations: [],
  settleNanos: 2_000 * MILLISECOND,
  startUpNanos: START_UP_NANOS,
};

/** @internal */
export const startUpOf = ({ startUpNanos = START_UP_NANOS }: LogCase): Nanos => startUpNanos;

/** Counts the log operations, including nested ones. @internal */
export function countOf(operations: readonly Operation[]): number {
  return operations.reduce((sum, each) => {
    if (each.op === "sleep") return sum;
    return sum + ("operations" in each ? countOf(each.operations) : 1);
  }, 0);
}

/** Returns the names of the processes that a fault can target. */
export function namesIn({ population }: Pick<LogCase, "population">): string[] {
  const cluster = { ...CLUSTER_DEFAULTS, ...CASE_CLUSTER, ...population, workersPerEngine: 0 };
  return Object.values(processNames(cluster, [])).flat();
}
