/**
 * What cases of the log add to those of all systems: calls of functions, each with its operations, and orders of the operator. Operations name records
 * relative to what their call knows ("the newest"), so that they keep their sense when others are left out.
 */

import { MICROSECOND, MILLISECOND, type Nanos } from "../../../sim/units.ts";
import { type Case, EMPTY, LATENCY } from "../../system/fuzz/case.ts";
import type { Processors } from "../../system/hardware.ts";
import type { Reconfiguration } from "../control/operator.ts";
import { processNames } from "../deployment/role-selectors.ts";
import {
  BOKI_DEFAULTS,
  type BokiConfig,
  CLUSTER_DEFAULTS,
  type ClusterConfig,
  type NetworkConfig,
} from "../protocol/config.ts";
import type { DefectId } from "../protocol/defects.ts";

/**
 * A place in the log, as a call knows it: the record `back` places before the newest it has appended or read, moved by
 * `plus` seqnums. A call that knows nothing, or too little, means the beginning of the log.
 */
export type Place = "start" | "end" | { readonly back: number; readonly plus?: number };

/** An operation that can be one of several at once. */
export type LogOperation =
  | { readonly op: "append"; readonly tags: readonly number[]; readonly dataBytes?: number }
  | {
      readonly op: "readNext" | "readPrev" | "readNextBlock";
      readonly tag: number;
      readonly at: Place;
    }
  | { readonly op: "checkTail"; readonly tag: number }
  /** Attaches aux data to a record; without one that the call knows nothing is done. */
  | { readonly op: "setAuxData"; readonly at: Place }
  /** Gives up the records below a place: all of the LogBook's (tag 0), or as far as the tag goes. */
  | { readonly op: "trim"; readonly tag: number; readonly at: Place };

/** What a call does next. */
export type Operation =
  | LogOperation
  | { readonly op: "sleep"; readonly nanos: Nanos }
  | { readonly op: "all"; readonly operations: readonly LogOperation[] }
  /** A nested call on the same engine; it begins with what this one knows, and this one learns what it has seen. */
  | { readonly op: "invoke"; readonly operations: readonly Operation[] };

/** A function call from outside. */
export interface CaseCall {
  /** From the moment the cluster is up. */
  readonly atNanos: Nanos;
  readonly logBook: number;
  readonly operations: readonly Operation[];
}

/** A case of the log. */
export interface LogCase extends Case {
  readonly system: "boki";
  readonly population: Partial<CaseCluster>;
  readonly settings: Partial<BokiConfig>;
  readonly network: Partial<NetworkConfig>;
  readonly requests: readonly CaseCall[];
  /** Defects of the released code that are switched on: unlike mutations there may be several. */
  readonly defects: readonly DefectId[];
  /** What the operator orders. */
  readonly reconfigurations: readonly Reconfiguration[];
  /** When faults are over and the last call was made, everything must finish within this. */
  readonly settleNanos: Nanos;
}

/** Processors are those of any deployment; there are as many function workers as calls can need. */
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

/** Small caches and short timers: what a deployment sees in hours happens within milliseconds. @internal */
export const CASE_BOKI: BokiConfig = {
  ...BOKI_DEFAULTS,
  localCutNanos: 100 * MICROSECOND,
  globalCutNanos: 100 * MICROSECOND,
  engineCache: true,
  propagateAuxData: true,
  blockingReadLimitNanos: 3 * MILLISECOND,
  zookeeperSessionTimeoutNanos: 30 * MILLISECOND,
  repairIntervalNanos: 4 * MILLISECOND,
  readRetryNanos: 10 * MILLISECOND,
  operationTimeoutNanos: 100 * MILLISECOND,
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
};

/** Log operations, nested ones included. @internal */
export function countOf(operations: readonly Operation[]): number {
  return operations.reduce((sum, each) => {
    if (each.op === "sleep") return sum;
    return sum + ("operations" in each ? countOf(each.operations) : 1);
  }, 0);
}

/** Processes that a fault may be aimed at by name. */
export function namesIn({ population }: Pick<LogCase, "population">): string[] {
  const cluster = { ...CLUSTER_DEFAULTS, ...CASE_CLUSTER, ...population, workersPerEngine: 0 };
  return Object.values(processNames(cluster, [])).flat();
}
