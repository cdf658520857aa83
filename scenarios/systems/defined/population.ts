/** Who there is in a deployment of a system that is described in one value: only the system knows, so it is built once for that. */

import { createSystem } from "../../../models/system/deployment.ts";
import { DISK_DEFAULTS, HOST_NETWORK_DEFAULTS } from "../../../models/system/hardware.ts";
import type { AnySystem } from "./known.ts";

/** Names of processes by their role, without clients. What the system throws when it is built comes out of this. */
export function rolesIn(
  system: AnySystem,
  settings: Readonly<Record<string, unknown>>,
): Map<string, readonly string[]> {
  const { simulation } = createSystem(system, {
    seed: 0,
    mode: "fast",
    settings,
    mutation: undefined,
    clients: [],
    check: false,
    free: true,
    network: { ...HOST_NETWORK_DEFAULTS, coresPerHost: 1 },
    disk: DISK_DEFAULTS,
  });
  const roles = new Map<string, string[]>();
  for (const { role, name } of simulation.processes) {
    const names = roles.get(role);
    if (names === undefined) roles.set(role, [name]);
    else names.push(name);
  }
  return roles;
}
