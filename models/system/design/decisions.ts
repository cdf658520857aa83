/** The decisions of Boki and Nightcore that a design can replace (docs/reference/designs.md). */

import type { Nanos } from "../../../sim/units.ts";

/** The input of `orderedCount`. */
export interface ShardReports {
  /** For each storage replica of the shard, the number of records that it has reported. */
  readonly replicaCounts: readonly number[];
}

/** The input of `reportDelay` and `cutDelay`. */
export interface PendingBatch {
  /** The log's unordered records on this storage node, or the records that a cut would order now. */
  readonly records: number;
  /** The time until the next tick of `localCut` or `globalCut`. */
  readonly untilTickNanos: Nanos;
  /** Returns a random integer in [0, options), from the run's streams. */
  choose(options: number): number;
}

/** The input of `readReplica`. */
export interface ReplicaChoice {
  /** The numbers of the storage nodes that hold the record, such as 3 for `storage-3`. */
  readonly replicas: readonly number[];
  /** The number of the engine that asks. */
  readonly engine: number;
  /** The engine's round-robin position in `replicas`. */
  readonly turn: number;
  /** Returns a random integer in [0, options), from the run's streams. */
  choose(options: number): number;
}

/** The input of `pickNode`. */
export interface NodeChoice {
  /** The numbers of the nodes that can take the call, such as 2 for `engine-2`. Nightcore lists them as they connected. */
  readonly nodes: readonly number[];
  /** For each of `nodes`, the calls that the gateway has sent to it and that have not ended. */
  readonly loads: readonly number[];
  /** The call's LogBook, from the workload's `logBooks` or the application's `logBook`. */
  readonly logBook: number;
  /** A counter that rises by one with each call of this function. */
  readonly turn: number;
  /** Returns a random integer in [0, options), from the run's streams. */
  choose(options: number): number;
}

/** The input of `concurrencyLimit`: one function on one node. */
export interface FunctionLoad {
  readonly functionName: string;
  /** The moving average of the arrival rate, or 0 until it is known. */
  readonly ratePerSecond: number;
  /** The moving average of the time that `limitTime` selects, or 0 until it is known. */
  readonly latencyNanos: number;
  /** Their rounded product, times `limitCoefficient`. Undefined until both are known, or without `concurrencyLimiter`. */
  readonly estimate: number | undefined;
  readonly minWorkers: number;
  readonly maxWorkers: number;
}

/** Each decision is a pure function, and the built-in rule applies if it is absent. */
export interface Decisions {
  /** Returns how many of a shard's records the primary may order. Default: the least of `replicaCounts`. */
  readonly orderedCount?: (reports: ShardReports) => number;
  /** Returns the time until a storage node reports its progress. Default: `untilTickNanos`. */
  readonly reportDelay?: (batch: PendingBatch) => Nanos;
  /** Returns the time until the primary makes a cut. Default: `untilTickNanos`. */
  readonly cutDelay?: (batch: PendingBatch) => Nanos;
  /** Returns the index in `replicas` of the storage node that serves a read. Default: `turn`. */
  readonly readReplica?: (choice: ReplicaChoice) => number;
  /** Returns the index in `nodes` of the node that gets an external call. Default: the scenario's balancing. */
  readonly pickNode?: (choice: NodeChoice) => number;
  /** Returns how many calls of a function may run at once. Default: `estimate`, within the pool's bounds. */
  readonly concurrencyLimit?: (load: FunctionLoad) => number;
}

export type DecisionName = keyof Decisions;

/** A change to Boki or Nightcore. */
export interface Design extends Decisions {
  /** The value of `design:` in a scenario: lower-case letters, digits and hyphens. */
  readonly name: string;
  /** The invariants that only restate a rule that this design changes. They are not checked. */
  readonly waives?: readonly string[];
}
