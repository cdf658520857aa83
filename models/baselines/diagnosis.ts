/** Explains why a baseline still fails requests at the end of a run. */

import type { Simulation } from "../../sim/simulation.ts";
import type { Application } from "../applications/application.ts";
import { type HealthChecks, isHealthy } from "../applications/health-checks.ts";
import { processesOfService } from "../applications/hosting/service-selector.ts";

export function diagnoseReplicas(simulation: Simulation, { functions }: Application): string | undefined {
  const services = functions.map(({ name }) => ({
    name,
    up: processesOfService(simulation, name).map((replica) => simulation.isUp(replica)),
  }));
  const dead = services.filter(({ up }) => !up.includes(true)).map(({ name }) => name);
  if (dead.length > 0) return `No replica of ${dead.join(", ")} is up. Replicas do not move to other nodes.`;
  const damaged = services.find(({ up }) => up.includes(false));
  if (damaged === undefined || hasRemovedReplica(simulation)) return undefined;
  return `Calls still go to a dead replica of ${damaged.name}, because no health check has removed it. healthCheck.detectionTime sets how long that takes.`;
}

/** Clients, front ends and proxies all keep their checks in `health`. */
const hasRemovedReplica = (simulation: Simulation): boolean =>
  simulation.processes.some(({ address }) => {
    const health = (simulation.stateOf(address) as { readonly health?: HealthChecks } | undefined)?.health;
    return (
      health !== undefined && [...health.unanswered.keys()].some((replica) => !isHealthy(health, replica))
    );
  });
