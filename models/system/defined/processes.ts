/**
 * Lists the processes of a `defineSystem` value. Only its `build` knows them, so the deployment is built
 * once.
 */

import type { AnyDefinition } from "../definition.ts";
import { createSystem } from "../deployment.ts";
import { DISK_DEFAULTS, HOST_NETWORK_DEFAULTS } from "../hardware.ts";
import { USER_CODE_ERROR } from "../user-code-error.ts";

/** Returns the names of the processes by role, without clients. Errors thrown by `build` pass through. */
export function rolesIn(
  system: AnyDefinition,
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

/** Describes an error that a system threw while its processes were being listed. */
export function buildFailure(system: string, thrown: unknown): string {
  const reason =
    thrown instanceof Error ? thrown.message.replace(USER_CODE_ERROR, "") : JSON.stringify(thrown);
  return `${system} cannot be built with these settings: ${reason}`;
}
