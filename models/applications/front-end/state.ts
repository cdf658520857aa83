/** The configuration and state of a front end (front-end.ts). */

import type { Address, Effects } from "../../../sim/machine.ts";
import type { Fifo } from "../../../sim/structures/fifo.ts";
import type { InFlight } from "../../../sim/structures/in-flight.ts";
import type { Bytes, Nanos } from "../../../sim/units.ts";
import type { Amount, Code, StoreSpec } from "../application.ts";
import type { RetryingCaller } from "../call-policy.ts";
import type { Connections } from "../connections.ts";
import type { Exchanges } from "../exchanges.ts";
import type { HostTimer } from "../execution-host.ts";
import type { HEALTH_CHECK, HealthCheckConfig, HealthChecks } from "../health-checks.ts";
import type { ApplicationMessage } from "../messages.ts";
import type { Execution } from "../tasks.ts";
import type { HandOffs, HandOffTimer } from "./hand-offs.ts";

/** A server that the front end sends requests to, and the size of its connection pool. */
export interface Upstream {
  readonly address: Address;
  readonly connections: number;
}

export interface FrontEndConfig {
  /**
   * The code to run. A web server indexes it by kind of request. A function server indexes it by method, with
   * undefined for the methods of other functions. A consumer has a single entry.
   */
  readonly codes: readonly (Code | undefined)[];
  readonly runtimes: readonly Upstream[];
  /**
   * For each method, the index of its runtime and its number there (`httpRequest.target`). With `replicas`,
   * that many consecutive runtimes serve the method, and calls go to them round-robin.
   */
  readonly methods: readonly {
    readonly runtime: number;
    readonly target: number;
    readonly replicas?: number;
  }[];
  readonly stores: readonly (Upstream & Pick<StoreSpec, "name" | "kind" | "measured">)[];
  readonly queues: readonly Upstream[];
  /** A call fails if it has no response after this long. 0 disables the timeout. */
  readonly callTimeoutNanos: Nanos;
  /** The maximum number of concurrent runs; further requests wait in FIFO order. 0 means unlimited. */
  readonly threads: number;
  /** The function's name, for a function server. */
  readonly service?: string;
  /** Limits the calls that run, and those that wait in FIFO order. Further calls fail with 503. */
  readonly admission?: { readonly workers: number; readonly queueLimit: number | undefined };
  /** Default: replicas are not checked. */
  readonly healthCheck?: HealthCheckConfig | undefined;
  /** The response size for each entry of `codes`. Default: the output size of the code's last call. */
  readonly outputs?: readonly (Amount | undefined)[];
  /** The number of calls between two garbage collections (garbage.ts). Default: no collections. */
  readonly callsPerCollection?: number;
  /** Whether separate I/O threads read requests and write responses. */
  readonly handsOver?: boolean;
  /** See `ExecutionHost.hasOneCorePerCall`. */
  readonly hasOneCorePerCall?: boolean;
  /** The delay before a broken connection is reopened. Default: `RECONNECT_NANOS`. */
  readonly reconnectWaitNanos?: Nanos;
}

export type Request = Extract<ApplicationMessage, { kind: "httpRequest" }>;
export type Deliver = Extract<ApplicationMessage, { kind: "deliver" }>;

/** The source of a run, which is notified when the run ends. */
export type Origin =
  | {
      readonly kind: "client";
      readonly client: Address;
      readonly exchange: number;
      readonly connection: number;
    }
  | { readonly kind: "queue"; readonly queue: Address; readonly delivery: number }
  /** An asynchronous call. It has already been acknowledged, so no response is due. */
  | { readonly kind: "nobody" };

interface Run {
  readonly code: number;
  readonly origin: Origin;
  readonly execution: Execution;
  /** The output size of the last call that returned. */
  outputBytes: Bytes;
  /**
   * The request that the run's output was computed from. It differs from the run's own request only if a call
   * returned another request's output.
   */
  output: number;
}

export interface FrontEndState extends Exchanges, RetryingCaller {
  readonly config: FrontEndConfig;
  /**
   * The connection pools, created on first use. Peers are numbered in this order: runtimes, stores, queues.
   */
  readonly peers: Map<number, Connections>;
  readonly runs: InFlight<Run>;
  /** When this incarnation booted. */
  readonly bornNanos: Nanos;
  /** The requests and deliveries that wait for a thread. */
  readonly backlog: Fifo<{ readonly from: Address; readonly message: Request | Deliver }>;
  /** The `ifFirst` steps that have been reached. */
  readonly seen: Set<number>;
  /** The number of calls of each method, for round-robin over its replicas. */
  readonly calls: Map<number, number>;
  readonly handOffs: HandOffs;
  nextRun: number;
  nextExchange: number;
  timeoutArmed: boolean;
  /** With `admission`: the calls that hold a worker. */
  admitted: number;
  readonly health: HealthChecks | undefined;
}

export const CALL_TIMEOUT = "callTimeout";
/** For example, `sleep 17 0` wakes task 0 of run 17. */
export const SLEEP = "sleep ";
/** A numeric timer reopens the connections to the peer with that index. */
export type FrontEndTimer =
  | HostTimer
  | typeof HEALTH_CHECK
  | HandOffTimer
  | typeof CALL_TIMEOUT
  | `${typeof SLEEP}${number} ${number}`
  | number;
export type FrontEndEffects = Effects<ApplicationMessage, FrontEndTimer>;
