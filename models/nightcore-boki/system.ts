/**
 * Nightcore with Boki's log as a `System`: the whole of Boki as its authors deployed it
 * (docs/models/nightcore-boki.md).
 */

import { COSTS as APPLICATION_COSTS } from "../applications/costs.ts";
import { applicationRows } from "../applications/hosting/service-selector.ts";
import { hostsApplications, storeFaults } from "../applications/hosting/system.ts";
import { dynamodbLimit } from "../applications/hosting/throttled-keys.ts";
import { callTimeoutWarnings } from "../applications/hosting/warnings.ts";
import { HISTORY_OBSERVATIONS } from "../boki/client/call-order.ts";
import { historyLines } from "../boki/client/history-lines.ts";
import { COSTS as LOG_COSTS } from "../boki/deployment/costs.ts";
import { logFaultRoles } from "../boki/deployment/fault-roles.ts";
import { COSTS as RUNTIME_COSTS } from "../nightcore/deployment/costs.ts";
import { NIGHTCORE_SETTINGS } from "../nightcore/protocol/config.ts";
import { engineAborts, methodsCrashedBy, NIGHTCORE_SCALING, TRANSIENT_FAULTS } from "../nightcore/system.ts";
import { DECISION_NAMES } from "../system/design/guard.ts";
import type { FuzzTarget } from "../system/system.ts";
import { brokenAssumptions } from "./broken-assumptions.ts";
import type { CombinedCase } from "./fuzz/case.ts";
import { COMBINED_FUZZING } from "./fuzz/fuzzing.ts";
import { COMBINED_MUTATIONS } from "./fuzz/mutations.ts";
import { COMBINED_INVARIANTS } from "./invariants.ts";
import { COMBINED_PHASES } from "./phases.ts";
import { COMBINED_PICTURE } from "./picture.ts";
import { type NightcoreBokiScenario, startNightcoreBoki } from "./start.ts";

const hosting = hostsApplications({ costs: RUNTIME_COSTS, hasLog: true, observesHandlers: true });
const { threads, cores, nic } = NIGHTCORE_SCALING.stations;

export const nightcoreBoki: FuzzTarget<CombinedCase, NightcoreBokiScenario> = {
  ...hosting,
  name: "nightcore-boki",
  summary: "Nightcore with Boki's shared log",
  settings: NIGHTCORE_SETTINGS,
  phases: COMBINED_PHASES,
  decisions: DECISION_NAMES,
  invariants: COMBINED_INVARIANTS,
  mutations: COMBINED_MUTATIONS,

  start: startNightcoreBoki,
  fuzz: COMBINED_FUZZING,
  constants: (scenario) => ({ ...hosting.constants(scenario), costs: unambiguousCosts() }),
  scaling: {
    stations: {
      threads: {
        ...threads,
        storage: ["boki.storageThreads", "log.storages"],
        sequencer: ["boki.sequencerThreads"],
      },
      cores: { ...cores, storage: ["log.coresPerHost", "log.storages"], sequencer: ["log.coresPerHost"] },
      nic: { ...nic, storage: ["log.storages"] },
      disk: { storage: ["log.storages"] },
    },
    otherwise: NIGHTCORE_SCALING.otherwise,
  },
  warnings: (counters) => [...engineAborts(counters), ...callTimeoutWarnings(counters)],
  throttlingLimit: dynamodbLimit,
  presentation: { ...hosting.presentation, picture: COMBINED_PICTURE },
  historyLines,
  historyObservations: HISTORY_OBSERVATIONS,
  methodsCrashedBy,
  brokenAssumptions,
  faultRoles({ log: { boki }, network }) {
    const log = logFaultRoles(boki);
    return {
      ...log,
      rowsOf: (process) => log.rowsOf(process) ?? applicationRows(process),
      detectionNanos: Math.max(log.detectionNanos, network.keepAliveNanos),
    };
  },
  // Replacing a crashed node of the log takes seconds, so a scenario that is long enough lists such crashes
  // itself.
  scenarioFaults: (scenario) => [
    ...TRANSIENT_FAULTS,
    ...storeFaults(scenario),
    { pause: "any storage" },
    { pause: "any sequencer" },
    { disk: { of: "any storage", slow: "20x" } },
  ],
};

/**
 * A field of `costs` sets the cost of that name in both models, so it cannot scale two different defaults.
 */
function unambiguousCosts(): Record<string, number> {
  const ofRuntime: Readonly<Record<string, number>> = { ...APPLICATION_COSTS, ...RUNTIME_COSTS };
  const ofLog: Readonly<Record<string, number>> = LOG_COSTS;
  const all = Object.entries({ ...ofLog, ...ofRuntime });
  return Object.fromEntries(all.filter(([name, value]) => (ofLog[name] ?? value) === value));
}
