/** Nightcore as a `System`. The roles are in the folders next to this file (docs/models/nightcore.md). */

import type { ApplicationScenario } from "../applications/hosting/scenario.ts";
import { applicationRows } from "../applications/hosting/service-selector.ts";
import {
  HOST_SCALING,
  hostsApplications,
  programMethods,
  storeFaults,
} from "../applications/hosting/system.ts";
import { dynamodbLimit } from "../applications/hosting/throttled-keys.ts";
import { callTimeoutWarnings } from "../applications/hosting/warnings.ts";
import { type Warning, warning } from "../system/run/warning.ts";
import type { FuzzTarget, Scaling, UntimedFault } from "../system/system.ts";
import { COSTS } from "./deployment/costs.ts";
import { RUNTIME_PHASES } from "./deployment/phases.ts";
import { type NightcoreScenario, startNightcore } from "./deployment/start.ts";
import { RUNTIME_PICTURE } from "./engine/picture.ts";
import { nightcoreCore } from "./explore/core.ts";
import type { RuntimeCase } from "./fuzz/case.ts";
import { NIGHTCORE_FUZZING } from "./fuzz/fuzzing.ts";
import { RUNTIME_INVARIANTS } from "./invariants/violations.ts";
import { NIGHTCORE_SETTINGS } from "./protocol/config.ts";
import { BUGS } from "./protocol/mutations.ts";
import { CRASH_CAUSES, type CrashCause, crashCounter } from "./protocol/observations.ts";

export const NIGHTCORE_SCALING: Scaling = {
  ...HOST_SCALING,
  stations: {
    ...HOST_SCALING.stations,
    threads: {
      ...HOST_SCALING.stations.threads,
      gateway: ["nightcore.gatewayThreads"],
      engine: ["nightcore.engineThreads", "cluster.nodes"],
    },
  },
};

/** Faults from which Nightcore recovers in less than a second, even on a single node. */
export const TRANSIENT_FAULTS: readonly UntimedFault[] = [
  { crash: "any running worker" },
  { crash: "any idle worker" },
  { pause: "any engine" },
  { reset: "any engine" },
  { partition: "any engine" },
  { delay: { of: "any engine", by: "5ms" } },
  { slowCpu: { of: "any engine", factor: "10x" } },
  { pause: "gateway" },
];

/** See `System.methodsCrashedBy`. An operation cannot be tied to a node, so a fault `on node N` has no methods. */
export function methodsCrashedBy({ application }: ApplicationScenario, { crash }: UntimedFault): string[] {
  const match = typeof crash === "string" ? /\brunning workers?(?: of (\S+))?$/.exec(crash) : null;
  return match === null ? [] : programMethods(application, match[1]);
}

/** Warns about engines that aborted without a fault, as the released code does in some situations. */
export function engineAborts(counters: ReadonlyMap<string, number>): Warning[] {
  return Object.entries(CRASH_CAUSES).flatMap(([cause, text]) => {
    const count = counters.get(crashCounter(cause as CrashCause)) ?? 0;
    if (count === 0) return [];
    return [
      warning(
        "engineAbort",
        cause,
        `An engine aborted ${count === 1 ? "once" : `${count} times`} because ${text}.`,
      ),
    ];
  });
}

const hosting = hostsApplications({ costs: COSTS, hasLog: false, observesHandlers: true });

export const nightcore: FuzzTarget<RuntimeCase, NightcoreScenario> = {
  ...hosting,
  name: "nightcore",
  summary: "Nightcore, a serverless runtime with microsecond overheads",
  settings: NIGHTCORE_SETTINGS,
  phases: RUNTIME_PHASES,
  decisions: ["pickNode", "concurrencyLimit"],
  exploredDecisions: { pickNode: { nodes: 2 }, concurrencyLimit: { workers: 2 } },
  invariants: RUNTIME_INVARIANTS,
  mutations: BUGS,

  start: startNightcore,
  scaling: NIGHTCORE_SCALING,
  warnings: (counters) => [...engineAborts(counters), ...callTimeoutWarnings(counters)],
  throttlingLimit: dynamodbLimit,
  fuzz: NIGHTCORE_FUZZING,
  explored: nightcoreCore,
  presentation: { ...hosting.presentation, picture: RUNTIME_PICTURE },
  methodsCrashedBy,
  faultRoles: ({ network }) => ({ rowsOf: applicationRows, detectionNanos: network.keepAliveNanos }),
  scenarioFaults: (scenario) => [
    ...TRANSIENT_FAULTS,
    ...storeFaults(scenario),
    ...(scenario.cluster.nodes > 1 ? [{ crash: "any engine" }] : []),
  ],
};
