/**
 * Boki as the log of replicated state machines. Each server is a long-running function on the host of its own
 * engine. boki-client.ts has the operations.
 */

import { MICROSECOND, MILLISECOND } from "../../../sim/units.ts";
import { START_UP_NANOS } from "../../boki/deployment/cluster.ts";
import { addEmbeddedLog, embeddedWorkerCosts } from "../../boki/deployment/embedded.ts";
import { BOKI_DEFAULTS, BOKI_SETTINGS, CLUSTER_SETTINGS } from "../../boki/protocol/config.ts";
import { MESSAGE_COSTS } from "../../system/constants/costs.ts";
import type { Conflict } from "../../system/definition.ts";
import type { Setting, ValuesOf } from "../../system/settings.ts";
import { type BokiTopology, bokiClient } from "./boki-client.ts";
import type { SharedLog } from "./log.ts";
import { SHARED_SETTINGS } from "./shared-settings.ts";

const cutInterval = (setting: Setting<number>): Setting<number> => ({
  ...setting,
  byDefault: 300 * MICROSECOND,
  source: "the paper's experiments",
  fuzzValues: [100 * MICROSECOND, MILLISECOND],
});

/** With a spare of each role, the controller can form a new view while one node is down. */
const settings = {
  ...SHARED_SETTINGS,
  engines: {
    ...CLUSTER_SETTINGS.engines,
    description: "Engines. Each server needs its own, so there are at least as many as servers.",
    byDefault: 4,
    source: "one more than the index replicas",
    fuzzValues: [3, 4],
  },
  storages: { ...CLUSTER_SETTINGS.storages, fuzzValues: [3, 4] },
  sequencers: CLUSTER_SETTINGS.sequencers,
  spareStorages: { ...CLUSTER_SETTINGS.spareStorages, byDefault: 1, fuzzValues: [0, 1] },
  spareSequencers: { ...CLUSTER_SETTINGS.spareSequencers, byDefault: 1, fuzzValues: [0, 1] },
  metalogReplicas: BOKI_SETTINGS.metalogReplicas,
  userlogReplicas: { ...BOKI_SETTINGS.userlogReplicas, fuzzValues: [2, 3] },
  indexReplicas: { ...BOKI_SETTINGS.indexReplicas, fuzzValues: [2, 3] },
  localCut: cutInterval(BOKI_SETTINGS.localCutNanos),
  globalCut: cutInterval(BOKI_SETTINGS.globalCutNanos),
  engineCache: { ...BOKI_SETTINGS.engineCache, fuzzValues: [true, false] },
  engineThreads: BOKI_SETTINGS.engineThreads,
  storageThreads: BOKI_SETTINGS.storageThreads,
  // Generated faults last up to 100 ms. Sessions must expire sooner, or only crashes would change the view.
  zookeeperSessionTimeout: {
    ...BOKI_SETTINGS.zookeeperSessionTimeoutNanos,
    fuzzValues: [20 * MILLISECOND, 40 * MILLISECOND],
  },
  offlineBackups: fuzzedAtDefault(BOKI_SETTINGS.offlineBackups),
  indexRebuild: fuzzedAtDefault(BOKI_SETTINGS.indexRebuild),
  syncAtViewEnd: fuzzedAtDefault(BOKI_SETTINGS.syncAtViewEnd),
  restartCutDelay: fuzzedAtDefault(BOKI_SETTINGS.restartCutDelayNanos),
  retransmitBackoffMax: fuzzedAtDefault(BOKI_SETTINGS.retransmitBackoffMax),
} satisfies Record<string, Setting>;

/** Makes generated cases list the default, because a case that omits the setting gets another value. */
function fuzzedAtDefault<Value>(setting: Setting<Value>): Setting<Value> {
  return { ...setting, fuzzValues: [setting.byDefault] };
}

type Values = ValuesOf<typeof settings>;

const SERVER_COSTS = embeddedWorkerCosts(MESSAGE_COSTS);

export const bokiLog: SharedLog<typeof settings, BokiTopology> = {
  settings,
  conflicts,
  startUpNanos: START_UP_NANOS,
  client: bokiClient,

  build(deployment, servers) {
    const values = deployment.settings;
    const { storages, sequencers, spareStorages, spareSequencers } = values;
    const engines = addEmbeddedLog(
      deployment,
      // A spare engine would be outside the view, where its server could not append.
      {
        engines: Math.max(values.engines, servers),
        spareEngines: 0,
        storages,
        spareStorages,
        sequencers,
        spareSequencers,
      },
      {
        ...BOKI_DEFAULTS,
        metalogReplicas: values.metalogReplicas,
        userlogReplicas: values.userlogReplicas,
        indexReplicas: values.indexReplicas,
        localCutNanos: values.localCut,
        globalCutNanos: values.globalCut,
        engineCache: values.engineCache,
        engineThreads: values.engineThreads,
        storageThreads: values.storageThreads,
        zookeeperSessionTimeoutNanos: values.zookeeperSessionTimeout,
        offlineBackups: values.offlineBackups,
        indexRebuild: values.indexRebuild,
        syncAtViewEnd: values.syncAtViewEnd,
        restartCutDelayNanos: values.restartCutDelay,
        retransmitBackoffMax: values.retransmitBackoffMax,
        journal: values.durable,
        operationTimeoutNanos: values.operationTimeout,
      },
      "server",
    );
    return (index, add) => {
      const { address: engine, workers } = engines[index]!;
      const topology = {
        engine,
        recordBytes: values.recordSize,
        requestTimeoutNanos: values.requestTimeout,
        timeoutBackoff: values.timeoutBackoff,
        retryWaitNanos: values.retryWait,
        operationTimeoutNanos: values.operationTimeout,
      };
      const server = add(topology, { colocateWith: engine, costs: SERVER_COSTS });
      workers.push(server);
      return server;
    };
  },

  // Boki's fault budget (docs/models/boki-recovery.md, "Failures").
  mayCrash({ metalogReplicas, userlogReplicas, indexReplicas, durable, storages, spareStorages }, servers) {
    // A lost index is never rebuilt. A server's host is also an engine's, so the two roles share a budget.
    const engineHosts = indexReplicas - 1;
    const server = Math.min(servers, Math.ceil(engineHosts / 2));
    return {
      sequencer: Math.floor(metalogReplicas / 2),
      storage: durable ? storages + spareStorages : userlogReplicas - 1,
      server,
      engine: engineHosts - server,
    };
  },
};

function conflicts(values: Values, servers: number): Conflict<typeof settings>[] {
  const found: Conflict<typeof settings>[] = [];
  const replicas = [
    ["metalogReplicas", "sequencers", values.sequencers],
    ["userlogReplicas", "storages", values.storages],
    ["indexReplicas", "engines", Math.max(values.engines, servers)],
  ] as const;
  for (const [field, role, nodes] of replicas) {
    if (values[field] > nodes)
      found.push({
        field,
        related: [role],
        message: `${values[field]} replicas need as many ${role}, but there are only ${nodes}`,
      });
  }
  if (values.operationTimeout <= values.requestTimeout)
    found.push({
      field: "operationTimeout",
      related: ["requestTimeout"],
      message: "operations would time out before their first retry",
    });
  return found;
}
