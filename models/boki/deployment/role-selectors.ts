/**
 * Resolves the selectors that fault plans use to pick processes, such as `primary` (`Selector.part` in
 * sim/faults/fault.ts). A selector is resolved when the fault is injected, so `primary` means the primary at
 * that time.
 *
 * The current view is read from ZooKeeper's log, which holds every published view and, unlike the controller,
 * never loses its state. Reading it has no side effects and does not change the run's digest.
 */

import type { Address } from "../../../sim/machine.ts";
import type { ZooKeeperState } from "../control/zookeeper.ts";
import type { ClusterConfig } from "../protocol/config.ts";
import { backupsOf, type View } from "../protocol/view.ts";
import type { Deployment } from "./cluster.ts";

/** Physical logs are numbered from 1. The default is log 1. */
const PART = /^(primary|backups)(?: of log ([1-9]\d*))?$/;
/**
 * `nodes` selects all engines, storage nodes and sequencers. `processes` adds the gateway, the controller and
 * the function workers.
 */
type Group = "nodes" | "processes";

interface Part {
  readonly part: "primary" | "backups" | Group;
  readonly log: number;
}

/**
 * Parses `primary` or `backups` (optionally followed by ` of log N`), `nodes` or `processes`. Returns
 * undefined for anything else.
 */
export function readPart(part: string): Part | undefined {
  if (part === "nodes" || part === "processes") return { part, log: 1 };
  const match = PART.exec(part);
  if (match === null) return undefined;
  return { part: match[1] as Part["part"], log: Number(match[2] ?? 1) };
}

/**
 * Roles that a fault can select only by name. ZooKeeper stands for a fault-tolerant ensemble, and the
 * operator and clients are outside the system.
 */
const SELECTED_ONLY_BY_NAME: ReadonlySet<string> = new Set(["zookeeper", "operator", "client"]);

/**
 * Returns the processes that a selector matches now. `primary` and `backups` follow the view's order, and
 * match nothing before the first view.
 */
export function holdersOf(
  part: string,
  deployment: Pick<Deployment, "simulation" | "zooKeeper" | "engines" | "storages" | "sequencers">,
): Address[] {
  const wanted = readPart(part);
  if (wanted === undefined)
    throw new Error(`unknown selector "${part}"; expected primary, backups, nodes or processes`);
  const { simulation, engines, storages, sequencers } = deployment;
  if (wanted.part === "nodes") return [...sequencers, ...storages, ...engines];
  if (wanted.part === "processes") {
    return simulation.processes
      .filter(({ role }) => !SELECTED_ONLY_BY_NAME.has(role))
      .map(({ address }) => address);
  }
  const state = simulation.stateOf(deployment.zooKeeper) as ZooKeeperState | undefined;
  return sequencersIn(wanted.part, wanted.log, state, sequencers);
}

/** Returns the primary or the backups of a physical log in the latest view that ZooKeeper holds. */
export function sequencersIn(
  part: "primary" | "backups",
  log: number,
  zooKeeper: ZooKeeperState | undefined,
  sequencers: readonly Address[],
): Address[] {
  const view = latestView(zooKeeper);
  // The primary of physical log k is the k-th sequencer of the view.
  const position = log - 1;
  const primary = view?.sequencers[position];
  if (view === undefined || primary === undefined || log > view.physicalLogs) return [];
  const ids = part === "primary" ? [primary] : backupsOf(view, position);
  return ids.map((id) => sequencers[id - 1]!);
}

function latestView(state: ZooKeeperState | undefined): View | undefined {
  const event = state?.log.findLast((each) => each.topic === "view" && each.phase === "new");
  return event?.topic === "view" && event.phase === "new" ? event.view : undefined;
}

/**
 * Returns the process names that `createDeployment` assigns, by role. Workers are omitted because there may
 * be too many to list.
 */
export function processNames(
  cluster: ClusterConfig,
  workloads: readonly string[],
): Readonly<Record<string, readonly string[]>> {
  const numbered = (role: string, count: number): string[] =>
    Array.from({ length: count }, (_, i) => `${role}-${i + 1}`);
  return {
    zookeeper: ["zookeeper"],
    controller: ["controller"],
    operator: ["operator"],
    gateway: ["gateway"],
    sequencer: numbered("sequencer", cluster.sequencers + cluster.spareSequencers),
    storage: numbered("storage", cluster.storages + cluster.spareStorages),
    engine: numbered("engine", cluster.engines + cluster.spareEngines),
    client: workloads.map((name) => `client-${name}`),
  };
}

/** Whether the deployment has a function worker with this name. `worker-3.17` is worker 17 of engine 3. */
export function isWorkerName(name: string, cluster: ClusterConfig): boolean {
  const [, engine, worker] = /^worker-([1-9]\d*)\.([1-9]\d*)$/.exec(name) ?? [];
  return (
    engine !== undefined &&
    Number(engine) <= cluster.engines + cluster.spareEngines &&
    Number(worker) <= cluster.workersPerEngine
  );
}
