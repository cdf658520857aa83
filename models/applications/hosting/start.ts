/** The parts of starting a run that are the same for every system that hosts applications. */

import type { Simulation } from "../../../sim/simulation.ts";
import type { ResourcePool } from "../../system/resource-pools.ts";
import type { Running, RunOptions } from "../../system/run/running.ts";
import { stopLoad } from "../client/control.ts";
import type { DeploymentConfig } from "../deployment.ts";
import { functionPrograms } from "../program-registry.ts";
import { checkProgress } from "../progress/check.ts";
import { applicationResourcePools } from "../resource-pools.ts";
import { placeReplicas } from "../resources.ts";
import { describeCalls } from "./call-messages.ts";
import { blockedTrims } from "./collectors.ts";
import { hostGroups } from "./host-groups.ts";
import { type ExecutionsOf, loopingSince, runningPrograms } from "./running-programs.ts";
import type { ApplicationScenario } from "./scenario.ts";
import { throttledKeys } from "./throttled-keys.ts";
import { tablesNeverWritten } from "./unwritten-tables.ts";

export function deploymentOf(scenario: ApplicationScenario, options: RunOptions): DeploymentConfig {
  const { application, cluster, network, costs, clients, warmupNanos } = scenario;
  const { seed, mode, completions, history, seriesIntervalNanos } = options;
  return {
    application,
    cluster,
    network,
    costs,
    clients,
    warmupNanos,
    seed,
    mode,
    completions,
    history,
    seriesIntervalNanos,
    programs: functionPrograms(
      {
        seed,
        workflows: scenario.workflows,
        store: application.stores.find(({ kind }) => kind === "dynamodb")?.name,
      },
      scenario.collection,
    ),
  };
}

/**
 * Returns the members of `Running` that concern the application. `workers` lists the system's own pools, and
 * `inWorker` reads the state of its workers.
 */
export function runningApplication(
  simulation: Simulation,
  scenario: ApplicationScenario,
  workers: () => readonly ResourcePool[] = () => [],
  inWorker?: ExecutionsOf,
): Pick<
  Running,
  | "simulation"
  | "resourcePools"
  | "poolOf"
  | "hostGroups"
  | "describeCall"
  | "userCodeWarnings"
  | "programs"
  | "loopingSince"
  | "stopLoad"
  | "checkProgress"
> {
  const { application, cluster } = scenario;
  const programs = () => runningPrograms(simulation, inWorker);
  const others = applicationResourcePools(simulation, application);
  const resourcePools = () => [...workers(), ...others()];
  const placement = placeReplicas(application.functions, cluster.nodes);
  const placed = new Map(
    application.functions.map(({ name, cores, workers }, fn) => [
      name,
      { nodes: placement[fn]!, isLimited: (cores ?? workers) !== undefined },
    ]),
  );
  return {
    simulation,
    resourcePools,
    poolOf: (station, role) => runtimePool(station, role, placed),
    hostGroups: () => hostGroups(simulation),
    describeCall: describeCalls(simulation, application),
    programs,
    checkProgress: (healedNanos, twinAt) =>
      checkProgress(scenario, { simulation, programs, resourcePools }, healedNanos, twinAt),
    loopingSince: (nanos) => loopingSince(simulation, programs(), nanos),
    stopLoad: () => stopLoad(simulation),
    userCodeWarnings: () => [
      ...tablesNeverWritten(simulation, application),
      ...throttledKeys(simulation, application),
      ...blockedTrims(simulation, scenario.collection),
    ],
  };
}

/** The node of each replica of a function, and whether the function has `cores` or `workers`. */
interface Placed {
  readonly nodes: readonly number[];
  readonly isLimited: boolean;
}

/**
 * Returns the report row that groups a station, or undefined if it is not grouped. For example,
 * `worker-2.Text.7/handlers` and `server-2.Text/handlers` go in `node-2/Text` if they run on that node.
 * All watchdogs of a node share one row, and so do all its launchers.
 */
export function runtimePool(
  station: string,
  role: string,
  placed?: ReadonlyMap<string, Placed>,
): string | undefined {
  if (station.endsWith("/cores")) return undefined;
  const [, kind, replica, fn] =
    /^(worker|server|watchdog|launcher)-(\d+)\.([^/]+?)(?:\.\d+)?\//.exec(station) ?? [];
  if (kind === undefined || kind !== role) return undefined;
  const { nodes, isLimited } = placed?.get(fn!) ?? {};
  const node = nodes?.[Number(replica) - 1] ?? replica;
  // I/O threads are mostly idle, and would hide that the function's cores are saturated.
  if (isLimited && station.includes("/io")) return `node-${node}/io`;
  return kind === "worker" || kind === "server" ? `node-${node}/${fn}` : `node-${node}/${kind}s`;
}
