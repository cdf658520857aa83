/** What deploying an application takes, whichever system runs its functions. */

import type { Address, Observed, Programs } from "../../sim/machine.ts";
import type { Nanos } from "../../sim/units.ts";
import { PROCESSORS } from "../system/hardware.ts";
import { count, counts, defaultsOf, type ValuesOf } from "../system/settings.ts";
import type { Application, RequestSpec } from "./application.ts";
import type { Load } from "./load.ts";
import type { NetworkConfig } from "./network.ts";

const CORES = { min: 1, max: 1_024 };

/** Machines and what is kept between them; the published machines of one worker server. */
export const CLUSTER_SETTINGS = {
  nodes: count(1, "Worker servers; each runs every function.", { min: 1, max: 1_000 }),
  coresPerNode: count(8, "Processor cores of a worker server.", { source: "c5.2xlarge", ...CORES }),
  ...PROCESSORS,
  gatewayCores: count(8, "Processor cores of the gateway's machine, which web servers share.", CORES),
  serviceCores: count(8, "Processor cores of the machines of stores and queues.", CORES),
  machineCores: counts({}, "Cores of single machines of the application, by their names.", CORES),
  webServers: count(4, "Processes of the web server, with one thread each.", { min: 1, max: 1_024 }),
  gatewayConnections: count(
    512,
    "Connections that a web server's process and a queue's consumer keep to the gateway.",
    { min: 1, max: 65_536 },
  ),
  storeConnections: count(64, "Connections that a process keeps to each store and queue.", {
    min: 1,
    max: 65_536,
  }),
  prefetch: count(64, "Messages that a queue's consumer may have without having acknowledged them.", {
    min: 1,
    max: 1_000_000,
  }),
};

export type ClusterConfig = ValuesOf<typeof CLUSTER_SETTINGS>;

export const CLUSTER_DEFAULTS: ClusterConfig = defaultsOf(CLUSTER_SETTINGS);

/** Clients that do the same. */
export interface ClientsConfig {
  readonly name: string;
  readonly load: Load;
  /** Instead of the application's: shares of its requests. */
  readonly mix?: readonly number[];
  /** Instead of the application's requests: this one, as an operation by its name alone. */
  readonly own?: RequestSpec;
  /** The last request may begin so long after the end of the start-up; undefined: the load does not end. */
  readonly stopNanos?: Nanos;
}

export interface DeploymentConfig {
  readonly seed: number | string;
  readonly mode: "fast" | "checked";
  readonly application: Application;
  readonly cluster: ClusterConfig;
  readonly network: NetworkConfig;
  /** Overrides by name, in nanoseconds, of the costs of the system and of applications. */
  readonly costs: Readonly<Partial<Record<string, number>>>;
  readonly clients: readonly ClientsConfig[];
  /** Function code that the application names (`run`). */
  readonly programs?: Programs;
  /** Without queueing and CPU costs a step takes no time; what remains are the delays of links and timers. */
  readonly free?: boolean;
  readonly history?: boolean;
  /** Simultaneous events take a random order, drawn from the seed. */
  readonly shuffleTies?: boolean;
  /** A run of more events throws. */
  readonly eventsMax?: number;
  /** Keep the moment and the latency of every completed operation. */
  readonly completions?: boolean;
  readonly warmupNanos?: Nanos;
  readonly seriesIntervalNanos?: Nanos;
  readonly observer?: (at: Address, observation: Observed, nowNanos: Nanos) => void;
}
