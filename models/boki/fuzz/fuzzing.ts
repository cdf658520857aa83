/** How Boki's log is fuzzed: case generation, the fault budget, coverage marks and shrinking. */

import { FAULT_KINDS } from "../../system/fuzz/fault-kinds.ts";
import type { Fuzzing } from "../../system/fuzz/fuzzing.ts";
import { RECOVERY_RULES } from "../../system/fuzz/recovery.ts";
import { PUBLISHED_DEFECTS } from "../protocol/defects.ts";
import {
  CASE_BOKI,
  CASE_CLUSTER,
  countOf,
  EMPTY_LOG_CASE,
  type LogCase,
  namesIn,
  type Operation,
  type Place,
  startUpOf,
} from "./case.ts";
import { deploy } from "./deploy.ts";
import { describeForTimeline } from "./describe-operation.ts";
import { fitsCluster, isWithinBudget } from "./fault-budget.ts";
import { SCENARIO_USE } from "./from-scenario.ts";
import { drawParts } from "./generate.ts";
import { MARKS } from "./marks.ts";
import { drawLost, risksOf } from "./risks.ts";
import { drawRollingRestart } from "./rolling-restart.ts";
import { vary } from "./variations.ts";

/** Pairs of a node count and a setting that must not exceed it, because replicas need distinct nodes. */
export const REPLICAS_OF = [
  ["sequencers", "metalogReplicas"],
  ["sequencers", "physicalLogs"],
  ["storages", "userlogReplicas"],
  ["engines", "indexReplicas"],
] as const;

export const BOKI_FUZZING: Fuzzing<LogCase> = {
  empty: EMPTY_LOG_CASE,
  startUpOf,
  published: { defects: PUBLISHED_DEFECTS },
  failures: { abort: "no node aborts", ...RECOVERY_RULES },
  endless: { name: "L1", alone: true },
  writes: ["append"],
  marks: MARKS,
  sometimes: Object.keys(MARKS),
  sizeOf: ({ requests, population }) => ({
    operations: requests.reduce((sum, { operations }) => sum + countOf(operations), 0),
    nodes: Object.values({ ...CASE_CLUSTER, ...population }).reduce((sum, nodes) => sum + nodes, 0),
  }),

  validate(subject) {
    const { settings } = normalize(subject);
    return JSON.stringify(settings) === JSON.stringify(subject.settings)
      ? undefined
      : {
          path: ["population"],
          message:
            "each role needs at least as many nodes as it has replicas; add nodes or lower the replica count",
        };
  },

  scenarioUse: SCENARIO_USE,
  draw: drawParts,
  fillsSpan: true,
  faultModel: () => ({
    byDefault: FAULT_KINDS.filter((kind) => kind !== "clientCrash" && kind !== "lateMessage"),
    declared: [],
    unavailable: {
      clientCrash: "the log's clients are function workers, which crash with their host",
      lateMessage: "Boki uses TCP connections, which end with their process",
    },
  }),
  risks: risksOf,
  schedule: drawRollingRestart,
  vary,
  longRuns: {
    share: 0.1,
    timeouts: [10, 20],
    timeScaleOf: ({ settings }) => ({ ...CASE_BOKI, ...settings }).zookeeperSessionTimeoutNanos,
    // Crashes come only from `risks`, which keeps them within the fault budget.
    exposure: (subject) => ({
      // Boki does not guarantee that the gateway delivers a call.
      servers: namesIn(subject).filter((name) => name !== "gateway" && name !== "operator"),
      clients: [],
      actions: ["isolate", "cutSome", "delayStep", "dropStep", "pause"],
    }),
  },
  lose: drawLost,
  survives: isWithinBudget,
  // Beyond the fault budget, the log may stall, abort or lose records. It must still never return a wrong
  // result.
  clearLoss: new Set(["L1", "L2", "L3", "D1", "S2", "abort"]),
  deploy,
  describe: describeForTimeline,
  otherEvents: ({ reconfigurations }) =>
    reconfigurations.map(({ atNanos }) => ({
      fromNanos: atNanos,
      untilNanos: undefined,
      who: "operator",
      what: "requests a view change",
      result: "",
    })),

  population: Object.fromEntries(
    Object.entries(CASE_CLUSTER).map(([name, usual]) => [name, { usual, least: Math.min(1, usual) }]),
  ),
  lists: ["reconfigurations", "requests"],
  isExpensive: true,
  namesIn,
  repair: normalize,
  simplifications: ({ thresholds }) =>
    thresholds === undefined ? [] : [({ thresholds: _, ...rest }) => rest],
  simpler: {
    logBook: () => [1],
    tags: (tags: readonly number[]) => [[], tags.slice(1)],
    op: (op: Operation["op"]) => (op === "readNextBlock" ? ["readNext"] : []),
    at: (at: Place) => (at === "start" ? [] : ["start", { back: 0 }]),
    // Inlines a nested call or a concurrent batch as sequential operations.
    operations: (operations: readonly Operation[]) =>
      operations.flatMap((each, i) =>
        "operations" in each ? [operations.toSpliced(i, 1, ...each.operations)] : [],
      ),
  },
};

/**
 * Makes a case valid: caps replica counts at the node counts, and disables forced remote reads if there is
 * only one index replica. A reconfiguration loses a list of sequencers that no longer fits.
 */
export function normalize(subject: LogCase): LogCase {
  const cluster = { ...CASE_CLUSTER, ...subject.population };
  const boki = { ...CASE_BOKI, ...subject.settings };
  const settings: Record<string, unknown> = { ...subject.settings };
  for (const [nodes, replicas] of REPLICAS_OF)
    if (boki[replicas] > cluster[nodes]) settings[replicas] = cluster[nodes];
  if (boki.remoteIndexShare > 0 && Math.min(boki.indexReplicas, cluster.engines) < 2)
    settings.remoteIndexShare = 0;
  const reconfigurations = subject.reconfigurations.map((each) =>
    fitsCluster(each, { ...subject, settings }) ? each : { atNanos: each.atNanos },
  );
  return { ...subject, settings, reconfigurations };
}
