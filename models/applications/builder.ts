/** What building a deployment is made of: machines by name, and processes with what the deployment gives all of them. */

import type { Address } from "../../sim/machine.ts";
import type { ProcessOptions } from "../../sim/process.ts";
import { type Host, Simulation } from "../../sim/simulation.ts";
import type { SimulationOptions } from "../../sim/simulation-options.ts";
import { type Processors, processorsOf } from "../systems/machines.ts";
import type { DeploymentConfig } from "./deployment.ts";
import type { NetworkConfig, Place, Routing } from "./network.ts";

export interface Builder {
  readonly simulation: Simulation;
  /** The machine of this name; it is made when it is first asked for. Without `processors` each core is one of its own, and what waits goes to any. */
  machine(name: string, cores: number, processors?: Processors): Host;
  /** `keeps`: the connections that the process keeps to servers, and which of its kind it is; default: none. */
  add(
    role: string,
    host: Host,
    options: Omit<ProcessOptions, "role" | "host" | "wakeLatency" | "cpuJitter">,
    keeps?: Pick<Place, "connections" | "index">,
  ): Address;
}

const KEEPS_NONE = { connections: 0, index: 0 };

/** `free`: no step takes any time. */
export function createBuilder(
  { programs, ...options }: Omit<SimulationOptions, "routing"> & Pick<DeploymentConfig, "programs">,
  network: NetworkConfig,
  routing: Routing,
  free: boolean,
): Builder {
  const places: Place[] = [];
  const hosts = new Map<string, Host>();
  const simulation = new Simulation({
    ...options,
    routing: (from, to) => routing(places[from.address]!, places[to.address]!),
  });
  const { bitsPerSecond, wakeLatency, cpuJitter } = network;
  return {
    simulation,
    machine(name, cores, processors) {
      let host = hosts.get(name);
      if (host === undefined) {
        host = simulation.addHost({
          ...{ name, cores, ...(processors && processorsOf(processors)) },
          bitsPerSecond: free ? 0 : bitsPerSecond,
        });
        hosts.set(name, host);
      }
      return host;
    },
    add(role, host, { costs, ...rest }, { connections, index } = KEEPS_NONE) {
      places.push({ role, host: host.index, connections, index });
      if (free || costs === undefined) return simulation.addProcess({ ...rest, programs, role, host });
      // A load generator that costs nothing keeps its timetable; what it measures is the system.
      const isIdeal = role === "client" && costs.idle === undefined;
      const scheduling = isIdeal ? {} : { wakeLatency, cpuJitter };
      return simulation.addProcess({ ...rest, ...scheduling, programs, role, host, costs });
    },
  };
}
