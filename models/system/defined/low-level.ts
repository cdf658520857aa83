/**
 * Direct access to the simulation while a system is built. `Deployment.add` gives every process the same kind
 * of host, threads and links; a built-in model that is embedded in another system brings its calibrated ones.
 */

import type { Address } from "../../../sim/machine.ts";
import type { LinkProfile } from "../../../sim/network/network.ts";
import type { ProcessOptions } from "../../../sim/processes/process.ts";
import type { Distribution } from "../../../sim/random/distribution.ts";
import type { Host } from "../../../sim/simulation.ts";
import type { Processors } from "../constants/hardware.ts";

/** Chooses the link between two processes by their roles. Returns undefined for the default link. */
export type RoleRouting = (sender: string, receiver: string, sameHost: boolean) => LinkProfile | undefined;

export interface LowLevelDeployment {
  readonly seed: number | string;
  /** Steps cost no CPU time in this run. */
  readonly free: boolean;
  /** One-way latency between hosts. */
  readonly latency: Distribution;
  /** Adds a host with the run's core count, line rate and disk. */
  addHost(name: string, hasDisk: boolean, processors?: Processors): Host;
  /** Adds a process. Its costs and threads are ignored if the run is `free`. */
  addProcess(options: Omit<ProcessOptions, "wakeLatency" | "cpuJitter">): Address;
  route(routing: RoleRouting): void;
  /** Declares that a process stands for a fault-tolerant service. Crashing it causes a warning. */
  markFaultTolerant(address: Address): void;
  /** Declares that the system assumes that a process never crashes. A scenario that crashes it is rejected. */
  markNeverFailing(address: Address): void;
}
