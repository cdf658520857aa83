/** The fault target `service NAME`, which selects the processes that run a function's code on any runtime. */

import type { Address } from "../../../sim/machine.ts";
import type { Simulation } from "../../../sim/simulation.ts";
import type { FaultRoles } from "../../system/fault-roles.ts";

/** Returns the function that a selector's `part` names, or undefined if it is not of the form `service NAME`. */
export const serviceNamedBy = (part: string | undefined): string | undefined =>
  /^service (.+)$/.exec(part ?? "")?.[1];

/** Matches `server-2.Text`, `worker-2.Text`, Nightcore's `worker-2.Text.7` and Lambda's `worker-Text`. */
const CODE_PROCESS = /^(?:server|worker)-(?:\d+\.)?(.+?)(?:\.\d+)?$/;

export const processesOfService = ({ processes }: Simulation, service: string): Address[] =>
  processes.filter(({ name }) => CODE_PROCESS.exec(name)?.[1] === service).map(({ address }) => address);

/** Returns the processes of `service NAME`, or undefined for any other `part`. */
export function selectService(simulation: Simulation, part: string): Address[] | undefined {
  const service = serviceNamedBy(part);
  return service === undefined ? undefined : processesOfService(simulation, service);
}

/** Gives each function, store and queue its own row of a fault matrix, because they cannot replace each other. */
export const applicationRows: NonNullable<FaultRoles["rowsOf"]> = ({ name, role }) => {
  const service = CODE_PROCESS.exec(name)?.[1];
  if (service !== undefined) return [{ role: `${role}-${service}`, target: name }];
  return role === "store" || role === "queue" ? [{ role: name, target: name }] : undefined;
};
