/** The configuration for deploying an application, whichever system runs its functions. */

import type { Address, Observed, Programs } from "../../sim/machine.ts";
import type { AnyMachine } from "../../sim/processes/interpreter.ts";
import type { Nanos } from "../../sim/units.ts";
import { RECONNECT_NANOS } from "../stores/messages.ts";
import { PROCESSORS } from "../system/constants/hardware.ts";
import { count, counts, defaultsOf, onOff, time, type ValuesOf } from "../system/settings.ts";
import type { Application, CallPolicy, RequestSpec } from "./application.ts";
import type { Load } from "./client/load.ts";
import type { NetworkConfig } from "./network.ts";

const CORES = { min: 1, max: 1_024 };

/** Hosts and connection pools. The defaults are the Nightcore paper's setup with one worker node. */
export const CLUSTER_SETTINGS = {
  nodes: count(1, "Number of worker nodes. By default, each node runs every function.", {
    min: 1,
    max: 1_000,
  }),
  coresPerNode: count(8, "CPU cores of each worker node.", { source: "c5.2xlarge", ...CORES }),
  ...PROCESSORS,
  gatewayCores: count(8, "CPU cores of the gateway's host, which also runs the web servers.", CORES),
  serviceCores: count(8, "CPU cores of each host that runs stores or queues.", CORES),
  machineCores: counts({}, "CPU cores of individual hosts that the application names, by host name.", CORES),
  webServers: count(4, "Number of single-threaded web server processes.", { min: 1, max: 1_024 }),
  gatewayConnections: count(
    512,
    "Connections from each web server process and each queue consumer to the gateway.",
    { min: 1, max: 65_536 },
  ),
  storeConnections: count(64, "Connections from each process to each store and queue.", {
    min: 1,
    max: 65_536,
  }),
  dynamodbTableLimits: onOff(
    false,
    "Whether each DynamoDB table has the limits of a new on-demand table: 4,000 writes and 12,000 reads per second.",
  ),
  reconnectWaitNanos: time(
    RECONNECT_NANOS,
    "How long a client, server or function waits before it reopens a broken connection.",
    { min: 1_000 },
  ),
  prefetch: count(64, "Maximum number of unacknowledged messages that a queue consumer may hold.", {
    min: 1,
    max: 1_000_000,
  }),
};

export type ClusterConfig = ValuesOf<typeof CLUSTER_SETTINGS>;

export const CLUSTER_DEFAULTS: ClusterConfig = defaultsOf(CLUSTER_SETTINGS);

/** A group of clients that generate one load. */
export interface ClientsConfig {
  readonly name: string;
  readonly load: Load;
  /** Overrides the application's request weights. */
  readonly mix?: readonly number[];
  /** Replaces the application's requests with this one, which is measured only under its own name. */
  readonly own?: RequestSpec;
  /** See `ClientConfig.initialMemory`. */
  readonly initialMemory?: object;
  /** When the load stops, counted from the end of start-up. Default: never. */
  readonly stopNanos?: Nanos;
  /** The load stops after this many requests, not counting retries. Default: unlimited. */
  readonly requestsMax?: number;
  /** Default: no timeout and no retries. */
  readonly policy?: CallPolicy;
  /** Replaces the load generator, for a client that a test controls. It receives a `ClientConfig`. @internal */
  readonly machine?: AnyMachine;
}

export interface DeploymentConfig {
  readonly seed: number | string;
  readonly mode: "fast" | "checked";
  readonly application: Application;
  readonly cluster: ClusterConfig;
  readonly network: NetworkConfig;
  /** Overrides of the system's and the application's CPU costs, by name, in nanoseconds. */
  readonly costs: Readonly<Partial<Record<string, number>>>;
  readonly clients: readonly ClientsConfig[];
  /** The programs that the application's `run` steps can name. */
  readonly programs?: Programs;
  /** Disables CPU costs and the queueing that they cause. Only link latencies and timers then take time. */
  readonly free?: boolean;
  readonly history?: boolean;
  /** Orders simultaneous events randomly, based on the seed. */
  readonly shuffleTies?: boolean;
  /** The run throws if it exceeds this many events. */
  readonly eventsMax?: number;
  /** Records the end time and latency of every completed operation. */
  readonly completions?: boolean;
  readonly warmupNanos?: Nanos;
  readonly seriesIntervalNanos?: Nanos;
  readonly observer?: (at: Address, observation: Observed, nowNanos: Nanos) => void;
}
