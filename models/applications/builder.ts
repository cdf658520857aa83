/** Builds a deployment: creates hosts by name, and adds processes with the options that they all share. */

import type { Address } from "../../sim/machine.ts";
import type { ProcessOptions } from "../../sim/processes/process.ts";
import { type Host, Simulation } from "../../sim/simulation.ts";
import type { SimulationOptions } from "../../sim/simulation-options.ts";
import { type Processors, processorsOf } from "../system/constants/hardware.ts";
import type { DeploymentConfig } from "./deployment.ts";
import { HEALTH_INPUTS, type HealthCheckConfig } from "./health-checks.ts";
import { MEASURED_CONNECTIONS } from "./measured-store.ts";
import type { Endpoint, NetworkConfig, Routing } from "./network.ts";

export interface Builder {
  readonly simulation: Simulation;
  /**
   * Returns the host with this name, creating it on first use. Without `processors`, its cores are
   * independent and share one run queue.
   */
  machine(name: string, cores: number, processors?: Processors): Host;
  /**
   * Adds a process. `keeps` gives its connections to each server (default: none) and its index within its
   * role.
   */
  add(
    role: string,
    host: Host,
    options: RoleOptions,
    keeps?: Pick<Endpoint, "connections" | "index">,
  ): Address;
  /** Adds a store whose latency was measured. It gets no link latency, wake-up latency or CPU jitter. */
  addMeasuredStore(host: Host, options: RoleOptions): Address;
  /**
   * Adds `count` processes that start on demand, each with `connections` connections. A number is appended to
   * each name.
   */
  addLazyProcesses(role: string, host: Host, options: RoleOptions, count: number, connections: number): void;
}

export type RoleOptions = Omit<ProcessOptions, "role" | "host" | "wakeLatency" | "cpuJitter">;

/**
 * Describes one process, or a run of processes with consecutive addresses. `index` is that of the process at
 * `first`.
 */
interface EndpointRange extends Endpoint {
  readonly first: Address;
}

const NO_CONNECTIONS = { connections: 0, index: 0 };

const MEASURED_LINK = { latency: { kind: "constant", value: 0 }, connections: MEASURED_CONNECTIONS } as const;

type BuilderOptions = Omit<SimulationOptions, "routing"> &
  Pick<DeploymentConfig, "programs"> & {
    readonly healthCheck?: HealthCheckConfig | undefined;
    /** Whether a process sends probes even without `healthCheck`. */
    readonly sendsProbes?: boolean;
  };

/** Creates a builder. With `free`, CPU work and data transfer take no simulated time. */
export function createBuilder(
  { programs, healthCheck, sendsProbes, ...options }: BuilderOptions,
  network: NetworkConfig,
  routing: Routing,
  free: boolean,
): Builder {
  const endpoints: EndpointRange[] = [];
  const endpointOf = ({ address }: { readonly address: Address }): Endpoint => {
    const { role, host, connections, index, first } = endpoints[address]!;
    return { role, host, connections, index: index + address - first };
  };
  const hosts = new Map<string, Host>();
  const measured = new Set<Address>();
  const simulation = new Simulation({
    ...options,
    routing(from, to) {
      const profile = routing(endpointOf(from), endpointOf(to));
      return measured.has(from.address) || measured.has(to.address)
        ? { ...profile, ...MEASURED_LINK }
        : profile;
    },
  });
  const { bitsPerSecond, wakeLatency, cpuJitter } = network;
  const completed = (role: string, host: Host, { costs, ...rest }: RoleOptions) => {
    if (free || costs === undefined) return { ...rest, programs, role, host };
    // An ideal load generator gets no wake-up latency or jitter, so that it measures only the system.
    const isIdeal = role === "client" && costs.idle === undefined;
    const outOfBand = healthCheck || sendsProbes ? HEALTH_INPUTS : undefined;
    return {
      ...rest,
      ...(isIdeal ? {} : { wakeLatency, cpuJitter }),
      programs,
      role,
      host,
      costs,
      outOfBand,
    };
  };
  return {
    simulation,
    machine(name, cores, processors) {
      let host = hosts.get(name);
      if (host === undefined) {
        host = simulation.addHost({
          name,
          cores,
          ...(processors && processorsOf(processors)),
          bitsPerSecond: free ? 0 : bitsPerSecond,
        });
        hosts.set(name, host);
      }
      return host;
    },
    add(role, host, options, { connections, index } = NO_CONNECTIONS) {
      endpoints.push({ role, host: host.index, connections, index, first: endpoints.length });
      return simulation.addProcess(completed(role, host, options));
    },
    addMeasuredStore(host, options) {
      const role = "store";
      measured.add(endpoints.length);
      endpoints.push({ role, host: host.index, ...NO_CONNECTIONS, first: endpoints.length });
      return simulation.addProcess({ ...options, programs, role, host });
    },
    addLazyProcesses(role, host, options, count, connections) {
      const all = { role, host: host.index, connections, index: 0, first: endpoints.length };
      for (let i = 0; i < count; i++) endpoints.push(all);
      simulation.addLazyProcesses(completed(role, host, options), count);
    },
  };
}
