/**
 * Lists the processes of a `defineSystem` value. Only its `build` knows them, so the deployment is built
 * but not run.
 */

import type { Address } from "../../../sim/machine.ts";
import type { Process } from "../../../sim/processes/process.ts";
import { type Distribution, largest } from "../../../sim/random/distribution.ts";
import { SECOND } from "../../../sim/units.ts";
import { DISK_DEFAULTS, HOST_NETWORK_DEFAULTS } from "../constants/hardware.ts";
import type { AnyDefinition } from "../definition.ts";
import type { FaultRoles } from "../fault-roles.ts";
import type { Settings } from "../settings.ts";
import type { FaultTargets } from "../system.ts";
import { USER_CODE_ERROR } from "../user-code/user-code-error.ts";
import { createSystem, type SystemDeployment } from "./deployment.ts";

type Values = Readonly<Record<string, unknown>>;

/** Returns the names of the processes by role, without clients. Errors thrown by `build` pass through. */
export const rolesIn = (system: AnyDefinition, settings: Values): Map<string, readonly string[]> =>
  namesBy(build(system, settings).simulation.processes, ({ role }) => role);

/** Returns `rolesIn`, and the names of the processes whose host has a disk. */
export function rolesAndDisksIn(
  system: AnyDefinition,
  settings: Values,
): { readonly roles: Map<string, readonly string[]>; readonly withDisk: readonly string[] } {
  const { processes } = build(system, settings).simulation;
  return {
    roles: namesBy(processes, ({ role }) => role),
    withDisk: processes.filter(({ host }) => host.disk !== undefined).map(({ name }) => name),
  };
}

export function faultTargetsIn(system: AnyDefinition, settings: Values): FaultTargets {
  const { simulation, dynamicRoles, faultTolerant, neverFailing } = build(system, settings);
  const nameOf = (address: Address): string => simulation.processes[address]!.name;
  return {
    hosts: namesBy(simulation.processes, ({ host }) => host.name),
    dynamicRoles: [...dynamicRoles.keys()],
    faultTolerant: faultTolerant.map(nameOf),
    neverFailing: neverFailing.map(nameOf),
  };
}

/** A longer time is a retention period or stands for "never". */
const TIMEOUT_NANOS_MAX = 60 * SECOND;

/**
 * A definition does not name its failure detector, so this assumes its longest time setting, apart from the clients'
 * deadline. A randomised timeout, such as Raft's, takes up to twice its setting.
 */
export function faultRolesIn(system: AnyDefinition, settings: Values): FaultRoles {
  const { dynamicRoles, faultTolerant, neverFailing = [] } = faultTargetsIn(system, settings);
  const times = Object.entries(system.settings as Settings).flatMap(([name, { kind }]) => {
    if (kind === "times") return largest(settings[name] as Distribution);
    return kind === "time" && name !== "operationTimeout" ? (settings[name] as number) : [];
  });
  return {
    dynamic: dynamicRoles,
    neverCrashing: [...faultTolerant, ...neverFailing],
    detectionNanos: 2 * Math.max(0, ...times.filter((nanos) => nanos <= TIMEOUT_NANOS_MAX)),
  };
}

const namesBy = (processes: readonly Process[], keyOf: (process: Process) => string): Map<string, string[]> =>
  new Map([...Map.groupBy(processes, keyOf)].map(([key, own]) => [key, own.map(({ name }) => name)]));

function build(system: AnyDefinition, settings: Values): SystemDeployment {
  return createSystem(system, {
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
}

/** Describes an error that a system threw while its processes were being listed. */
export function buildFailure(system: string, thrown: unknown): string {
  const reason =
    thrown instanceof Error ? String(thrown.message).replace(USER_CODE_ERROR, "") : JSON.stringify(thrown);
  return `${system} cannot be built with these settings: ${reason}`;
}
