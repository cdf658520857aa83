/** Applies Boki's fault budget (../fuzz/fault-budget.ts) to the faults that occurred in a run of a scenario. */

import type { FaultPeriod, TimedFault } from "../../../sim/faults/fault.ts";
import type { BrokenAssumption } from "../../system/run/fault-budget.ts";
import type { LogCase } from "../fuzz/case.ts";
import { budgetOf, type FaultBudget, victimsOf } from "../fuzz/fault-budget.ts";
import { isRollingRestart } from "../fuzz/rolling-restart.ts";
import type { BokiConfig } from "../protocol/config.ts";

interface DeployedLog extends Pick<LogCase, "population" | "network" | "defects"> {
  readonly settings: BokiConfig;
}

type Role = keyof FaultBudget;

const ROLES: readonly Role[] = ["sequencers", "storages", "engines"];
const LOG_PROCESS = /^((sequencer|storage|engine)-\d+|controller|zookeeper)$/;

/** See `System.brokenAssumptions`. */
export function brokenLogAssumptions(log: DeployedLog, periods: readonly FaultPeriod[]): BrokenAssumption[] {
  const budget = budgetOf(log);
  const staysDown = periods.flatMap(({ fault, struck, untilNanos }) =>
    fault.kind === "crash" && untilNanos === undefined ? relevantTargets(fault, struck) : [],
  );
  const subjectOf = (some: readonly FaultPeriod[]) => ({
    ...log,
    staysDown,
    faults: { timed: some.flatMap(namedFault) },
  });
  const isExcusedByTiming = isRollingRestart(subjectOf(periods));
  const lost = { sequencers: new Set<string>(), storages: new Set<string>(), engines: new Set<string>() };
  const broken = new Map<Role | "uncovered", BrokenAssumption>();
  for (const period of periods) {
    const victims = victimsOf(subjectOf([period]));
    for (const role of ROLES) {
      for (const name of victims[role]) lost[role].add(name);
      if (lost[role].size <= budget[role] || broken.has(role)) continue;
      const description = describeLoss(role, [...lost[role]], budget[role], log.settings);
      broken.set(role, { period, description, isExcusedByTiming });
    }
    if (victims.others && !broken.has("uncovered"))
      broken.set("uncovered", { period, description: describeUncovered(period), isExcusedByTiming });
  }
  return [...broken.values()];
}

/** Returns the fault as if it had named the processes that it selected, or nothing if the log needs none of them. */
function namedFault({ fault, struck, fromNanos, untilNanos }: FaultPeriod): TimedFault[] {
  const names = relevantTargets(fault, struck);
  if (names.length === 0) return [];
  const duration = untilNanos === undefined ? {} : { forNanos: untilNanos - fromNanos };
  return [{ atNanos: fromNanos, ...duration, fault: { ...fault, of: { names } } }];
}

/** Only storage nodes use their disks. The log does not depend on the state of workers, clients or the gateway. */
function relevantTargets({ kind }: FaultPeriod["fault"], struck: readonly string[]): readonly string[] {
  if (kind === "disk") return struck.filter((name) => name.startsWith("storage-"));
  return kind === "crash" ? struck.filter((name) => LOG_PROCESS.test(name)) : struck;
}

function describeLoss(role: Role, names: readonly string[], tolerated: number, boki: BokiConfig): string {
  const nodes = new Intl.ListFormat("en-GB").format(names.toSorted());
  const its = names.length === 1 ? "its" : "their";
  const limit = (replicas: number, what: string): string =>
    replicas === 1
      ? `${what} has only one replica`
      : `Boki survives the loss of ${tolerated} of the ${replicas} replicas of ${what}`;
  switch (role) {
    case "sequencers":
      return `${nodes} lost ${its} memory, but ${limit(boki.metalogReplicas, "the metalog")}`;
    case "storages": {
      const cause = boki.journal
        ? "had a lost or damaged disk, or stayed down"
        : "crashed or had a damaged disk";
      return `${nodes} ${cause}, but ${limit(tolerated + 1, "a record")}`;
    }
    case "engines":
      return `${nodes} lost ${its} memory with \`indexRebuild\` off, but ${limit(tolerated + 1, "an index")}`;
  }
}

const describeUncovered = ({ fault, struck }: FaultPeriod): string =>
  fault.kind === "disk"
    ? `the disk of ${relevantTargets(fault, struck)[0]} misdirected writes, which Boki cannot detect`
    : "ZooKeeper crashed, but Boki assumes that it never loses its state";
