/**
 * Resource pools: limited sets of function workers, consumer threads or client connections. They are not
 * stations of the kernel, but requests can queue for them.
 */

/** The properties of a pool that stay fixed during a run. */
export interface PoolTraits {
  /** A display name, such as `function workers` or `connections of visitors`. */
  readonly name: string;
  readonly kind: "workers" | "connections" | "calls" | "consumers";
  /** The maximum size, or undefined if the pool is unbounded. */
  readonly countMax?: number | undefined;
  /** Whether the pool can queue work that no client waits for, so that no latency shows its backlog. */
  readonly background?: boolean;
  /** For a pool of function workers: the function. */
  readonly fn?: string;
  /** The functions that a request may call while it holds a slot of this pool. Undefined means any. */
  readonly calls?: readonly string[] | undefined;
}

/** A snapshot of a pool. Taking one does not change the run or its digest. */
export interface ResourcePool extends PoolTraits {
  readonly count: number;
  readonly busy: number;
  /** The number of calls, requests or messages that wait for a slot. */
  readonly waiting: number;
  /** The running total of those that got a slot, if the model keeps one. Only its increases have a meaning. */
  readonly started?: number | undefined;
}
