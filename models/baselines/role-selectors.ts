/** The process names and roles that faults can target in the baselines (docs/models/baselines.md). */

import type { Address } from "../../sim/machine.ts";
import type { Simulation } from "../../sim/simulation.ts";
import type { FunctionSpec } from "../applications/application.ts";
import { numbered } from "../applications/services.ts";

export const BASELINES = ["rpc", "openfaas", "lambda"] as const;
export type Baseline = (typeof BASELINES)[number];

/** The roles that execute or forward calls. Stores, web servers and clients are the same in all systems. */
export const BASELINE_ROLES: Readonly<Record<Baseline, readonly string[]>> = {
  rpc: ["server"],
  openfaas: ["gateway", "watchdog", "worker"],
  lambda: ["gateway", "worker"],
};

/** Returns the names of the processes that execute or forward calls, in address order. */
export function baselineProcesses(
  system: Baseline,
  functions: readonly FunctionSpec[],
  nodes: number,
): string[] {
  const ofReplicas = (...roles: string[]) =>
    functions.flatMap(({ name, replicas = nodes }) =>
      numbered(replicas).flatMap((replica) => roles.map((role) => `${role}-${replica}.${name}`)),
    );
  switch (system) {
    case "rpc":
      return ofReplicas("server");
    case "openfaas":
      return ["gateway", ...ofReplicas("watchdog", "worker")];
    case "lambda":
      return ["gateway", ...functions.map(({ name }) => `worker-${name}`)];
  }
}

/**
 * Resolves `processes`, the baselines' only role selector, to all processes that execute or forward calls.
 */
export function selectBaselineProcesses({ processes }: Simulation, system: Baseline): Address[] {
  const roles = BASELINE_ROLES[system];
  return processes.filter(({ role }) => roles.includes(role)).map(({ address }) => address);
}
