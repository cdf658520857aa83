/** The settings of a function's instances (docs/models/instances.md), as plain data. */

import type { Distribution } from "../../sim/random/distribution.ts";
import { type Bytes, MEBIBYTE, type Nanos, SECOND } from "../../sim/units.ts";

export const OVERFLOWS = ["queue", "reject"] as const;
export type Overflow = (typeof OVERFLOWS)[number];

export const EVICTION_ORDERS = ["lru", "greedyDual"] as const;
export type EvictionOrder = (typeof EVICTION_ORDERS)[number];

export interface KeepAliveSpec {
  readonly kind: "keepAlive";
  readonly idleNanos: Nanos;
}

export interface HistogramSpec {
  readonly kind: "histogram";
  readonly binNanos: Nanos;
  readonly rangeNanos: Nanos;
  /** The quantiles of the idle time at which the keep-alive window begins and ends. */
  readonly head: number;
  readonly tail: number;
  readonly margin: number;
  readonly minSamples: number;
  /** The smallest coefficient of variation of the bin counts at which the histogram is used. */
  readonly minVariation: number;
  /** The fraction of out-of-range idle times from which the forecast is used. */
  readonly outOfRange: number;
  readonly forecastMargin: number;
}

export interface KnativeSpec {
  readonly kind: "knative";
  /** The calls per instance to aim for. Undefined means `concurrency`, or 100 if that is unlimited. */
  readonly target: number | undefined;
  readonly utilization: number;
  readonly stableWindowNanos: Nanos;
  readonly panicWindowNanos: Nanos;
  readonly panicThreshold: number;
  readonly maxScaleUpRate: number;
  readonly maxScaleDownRate: number;
  readonly scaleDownDelayNanos: Nanos;
  readonly scaleToZeroGraceNanos: Nanos;
}

export interface EvictSpec {
  readonly kind: "evict";
  readonly order: EvictionOrder;
}

export type ScalingSpec = KeepAliveSpec | HistogramSpec | KnativeSpec | EvictSpec;

/** All limits apply to one node. */
export interface InstanceSpec {
  /** The time that an instance needs to start, in nanoseconds. */
  readonly coldStart: Distribution;
  readonly memoryBytes: Bytes;
  readonly minInstances: number;
  /** 0 means unlimited. */
  readonly maxInstances: number;
  /** The calls that one instance serves at the same time. 0 means unlimited. */
  readonly concurrency: number;
  /** Whether a call beyond `maxInstances` queues or fails. If absent, the platform decides. */
  readonly overflow?: Overflow;
  readonly scaling: ScalingSpec;
  /** The memory that the instances of all functions share, so it is the same for all. Default: unlimited. */
  readonly nodeMemoryBytes?: Bytes;
  /**
   * Set if the node's memory is limited and other functions wait for this one. Its first instance may then
   * exceed the memory, because callers that fill the node would otherwise wait forever.
   */
  readonly overcommits?: true;
}

/** The part of a function that concerns its instances. */
export interface ScaledFunction {
  readonly name: string;
  readonly instances?: InstanceSpec;
}

export const INSTANCE_DEFAULTS: InstanceSpec = {
  coldStart: { kind: "constant", value: 0 },
  memoryBytes: 128 * MEBIBYTE,
  minInstances: 0,
  maxInstances: 0,
  concurrency: 1,
  scaling: { kind: "keepAlive", idleNanos: 600 * SECOND },
};

/** Converts a limit in which 0 means unlimited to a number that can be compared. */
export const limitOf = (limit: number): number => (limit === 0 ? Infinity : limit);

/** Overrides some settings of a function. One that has none and is given none stays without instances. */
export function withInstanceSettings(
  { instances }: { readonly instances?: InstanceSpec },
  given: Partial<InstanceSpec>,
): { readonly instances?: InstanceSpec } {
  if (instances === undefined && Object.keys(given).length === 0) return {};
  return { instances: { ...INSTANCE_DEFAULTS, ...instances, ...given } };
}
