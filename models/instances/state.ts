/** The state of an instance pool (pool.ts). Its parts refer to each other by number, never by reference. */

import type { Effects, Tagged } from "../../sim/machine.ts";
import type { Fifo } from "../../sim/structures/fifo.ts";
import { type Bytes, type Nanos, SECOND } from "../../sim/units.ts";
import type { InstanceUsage } from "../system/run/result-sections.ts";
import type { ScalingState } from "./scaling.ts";
import type { EvictionOrder, InstanceSpec, Overflow } from "./spec.ts";
import type { StartRate, TokenBucket } from "./token-bucket.ts";

export interface PoolConfig {
  /** Indexed by function. The pool ignores a function without instance settings. */
  readonly specs: readonly (InstanceSpec | undefined)[];
  /** The platform's default for `InstanceSpec.overflow`. */
  readonly overflow: Overflow;
  /** Limits how fast each function adds instances. Default: unlimited. */
  readonly startRate?: StartRate;
}

/** `coldStart` ends the start of an instance. `scaling` expires idle instances and runs a function's policy. */
export type PoolTimer =
  | { readonly kind: "coldStart"; readonly instance: number }
  | { readonly kind: "scaling"; readonly fn: number };

export type PoolEffects = Pick<Effects<Tagged, PoolTimer>, "now" | "setTimer" | "sample">;

export interface Instance {
  readonly fn: number;
  readonly startedNanos: Nanos;
  /** Undefined while the instance starts. */
  readyNanos: Nanos | undefined;
  idleSinceNanos: Nanos;
  /** The calls that run on the instance or wait for its start. */
  readonly calls: number[];
  uses: number;
}

export interface PoolCall {
  readonly fn: number;
  readonly arrivedNanos: Nanos;
  /** Whether the call got no ready instance when it arrived. */
  waited: boolean;
  /** Undefined while the call is queued. */
  instance: number | undefined;
}

export type Totals = {
  -readonly [Name in Exclude<keyof InstanceUsage, "starting" | "busy" | "idle" | "memoryBytes">]: number;
};

export interface FunctionState {
  readonly spec: InstanceSpec;
  /** All instances, including those that start. */
  size: number;
  starting: number;
  /** The ready instances without a call, longest idle first. */
  readonly idle: number[];
  /** The ready instances that have a call and room for another. */
  readonly partlyBusy: number[];
  /** The starting instances that have room for a call. */
  readonly joinable: number[];
  /** May still contain calls that have ended. */
  readonly queue: Fifo<number>;
  /** The calls in flight, including those that wait. */
  calls: number;
  readonly policy: ScalingState;
  /** When the pending `scaling` timer fires, or `FOREVER`. */
  timerAtNanos: Nanos;
  readonly tokens: TokenBucket;
  /** For greedy-dual eviction: the uses of the live instances, and the priority at the latest use. */
  uses: number;
  priority: number;
  readonly priorityPerUse: number;
  /** The instance-seconds of `totals` are counted up to `accruedNanos`. */
  readonly totals: Totals;
  accruedNanos: Nanos;
}

export interface InstancePool {
  readonly overflow: Overflow;
  readonly startRate: StartRate | undefined;
  readonly functions: (FunctionState | undefined)[];
  readonly instances: Map<number, Instance>;
  readonly calls: Map<number, PoolCall>;
  nextInstance: number;
  /** Undefined if the node's memory is unlimited. */
  freeBytes: Bytes | undefined;
  /** The functions whose queued calls wait for memory, in the order in which they began to wait. */
  readonly needMemory: Set<number>;
  readonly evictionOrder: EvictionOrder;
  /** The greedy-dual clock: the highest priority that has been evicted. */
  clock: number;
}

export const noTotals = (): Totals => ({
  calls: 0,
  coldCalls: 0,
  rejected: 0,
  started: 0,
  stopped: 0,
  evicted: 0,
  lifetimeSeconds: 0,
  busySeconds: 0,
  startingSeconds: 0,
  idleSeconds: 0,
});

/** Returns the length of an interval. A clock fault can move the time backwards, which counts as 0. */
export const secondsBetween = (fromNanos: Nanos, toNanos: Nanos): number =>
  Math.max(0, toNanos - fromNanos) / SECOND;
