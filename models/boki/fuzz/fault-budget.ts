/**
 * The fault budget: the failures that Boki is designed to survive (docs/models/boki-recovery.md, "Failures").
 *
 * The budget counts the nodes that permanently lose state at any time in the run, through a crash or a
 * damaged disk. Pauses, partitions, message loss, clock skew, and slow CPUs or links destroy no state, so any
 * number of them is allowed as long as they end.
 *
 * - Sequencers: a seal needs ceil(R/2) of a metalog's R replicas, so floor(R/2) may lose their state.
 * - Storage nodes: a record has Ru replicas, so Ru - 1 may lose their state. With the journal, a crash loses
 *   nothing.
 * - Disks: a node counts toward the Ru - 1, even with the journal, if a write is permanently corrupted or is
 *   lost after a successful sync. A failed write is harmless because the record is still in memory or is
 *   retransmitted. A failed read is retried. A torn write happens only on power loss before a sync, when
 *   nothing depends on it. Misdirected writes go undetected, so no budget covers them and campaigns do not
 *   generate them.
 * - Engines: any number may lose their state if indexes are rebuilt. Otherwise an index has Ri replicas, so
 *   Ri - 1 may lose their state.
 * - The controller recovers all its state from ZooKeeper. ZooKeeper's log stands for a quorum that always
 *   survives.
 *
 * A rolling restart is within the budget too, although every node may lose its state.
 */

import type { Fault, Selector, TimedFault } from "../../../sim/faults/fault.ts";
import { CASE_BOKI, CASE_CLUSTER, type LogCase } from "./case.ts";
import { isRollingRestart } from "./rolling-restart.ts";

type Deployment = Pick<LogCase, "population" | "settings">;

export interface FaultBudget {
  readonly sequencers: number;
  readonly storages: number;
  readonly engines: number;
}

export function budgetOf({ population, settings }: Deployment): FaultBudget {
  const { engines, spareEngines } = { ...CASE_CLUSTER, ...population };
  const { metalogReplicas, userlogReplicas, indexReplicas, indexRebuild } = { ...CASE_BOKI, ...settings };
  return {
    sequencers: Math.floor(metalogReplicas / 2),
    storages: userlogReplicas - 1,
    engines: indexRebuild ? engines + spareEngines : Math.min(indexReplicas, engines) - 1,
  };
}

/** The processes of each role that lose state under a fault plan. */
interface Victims {
  readonly sequencers: ReadonlySet<string>;
  readonly storages: ReadonlySet<string>;
  readonly engines: ReadonlySet<string>;
  /** Whether the plan has a target that is not given by name, or a target or fault that no budget covers. */
  readonly others: boolean;
}

/** Whether a case's faults are within the budget that Boki is designed to survive. */
export function isWithinBudget(subject: LogCase): boolean {
  if (isRollingRestart(subject)) return true;
  const budget = budgetOf(subject);
  const victims = victimsOf(subject);
  return (
    !victims.others &&
    leavesEnough(subject) &&
    victims.sequencers.size <= budget.sequencers &&
    victims.storages.size <= budget.storages &&
    victims.engines.size <= budget.engines
  );
}

/** Whether enough nodes remain to form a view without those that stay down. */
export function leavesEnough({
  population,
  settings,
  staysDown,
}: Deployment & Pick<LogCase, "staysDown">): boolean {
  const counts = { ...CASE_CLUSTER, ...population };
  const boki = { ...CASE_BOKI, ...settings };
  const { metalogReplicas, physicalLogs, userlogReplicas, indexReplicas } = boki;
  const sequencersOnline = boki.offlineBackups ? Math.floor(metalogReplicas / 2) + 1 : metalogReplicas;
  const left = (role: string, nodes: number): number =>
    nodes - staysDown.filter((name) => name.startsWith(`${role}-`)).length;
  return (
    left("sequencer", counts.sequencers + counts.spareSequencers) >=
      Math.max(sequencersOnline, physicalLogs) &&
    left("storage", counts.storages + counts.spareStorages) >= userlogReplicas &&
    left("engine", counts.engines + counts.spareEngines) >= indexReplicas
  );
}

export function victimsOf({
  faults,
  settings,
  staysDown,
}: Pick<LogCase, "faults" | "settings" | "staysDown">): Victims {
  const sequencers = new Set<string>();
  const storages = new Set<string>();
  const engines = new Set<string>();
  let others = false;
  const journal = settings.journal ?? CASE_BOKI.journal;
  for (const { fault } of [...faults.timed, ...(faults.repeated ?? [])] as readonly Pick<
    TimedFault,
    "fault"
  >[]) {
    if (fault.kind === "disk" && (fault.rule.misdirectedShare ?? 0) > 0) others = true;
    for (const name of namesOf(fault.of) ?? [""]) {
      // Only storage nodes have a journal, and it helps only if the node restarts.
      const remembers = journal && name.startsWith("storage-") && !staysDown.includes(name);
      if (!losesState(fault, remembers)) continue;
      if (name.startsWith("sequencer-")) sequencers.add(name);
      else if (name.startsWith("storage-")) storages.add(name);
      else if (name.startsWith("engine-")) engines.add(name);
      else if (name !== "controller") others = true;
    }
  }
  return { sequencers, storages, engines, others };
}

/**
 * Returns the names of a fault's targets, or undefined if they are resolved only when the fault is injected.
 */
function namesOf({ names, role, part }: Selector): readonly string[] | undefined {
  return names !== undefined && role === undefined && part === undefined ? names : undefined;
}

function losesState(fault: Fault, journal: boolean): boolean {
  switch (fault.kind) {
    case "crash":
      return !(journal && fault.disk !== "lost");
    case "disk": {
      const { unsyncedLossShare = 0, corruptShare = 0 } = fault.rule;
      return unsyncedLossShare > 0 || corruptShare > 0;
    }
    default:
      return false;
  }
}

/** Whether the sequencers that a reconfiguration names, if any, can form a view. */
export function fitsCluster(
  { sequencers: named }: LogCase["reconfigurations"][number],
  { population, settings }: Deployment,
): boolean {
  const { sequencers, spareSequencers } = { ...CASE_CLUSTER, ...population };
  const { metalogReplicas, physicalLogs } = { ...CASE_BOKI, ...settings };
  return (
    named === undefined ||
    (new Set(named).size >= Math.max(metalogReplicas, physicalLogs) &&
      named.every((id) => id <= sequencers + spareSequencers))
  );
}
