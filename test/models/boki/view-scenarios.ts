/**
 * Deployments with successive view changes under load, to expose bugs that need a view change. The same
 * scenarios pass without a bug (invariants/views-clean.slow.test.ts).
 */

import type { NetworkConfig } from "../../../models/boki/protocol/config.ts";
import { MICROSECOND, MILLISECOND } from "../../../sim/units.ts";
import type { Call, Setup } from "./deployment.ts";
import { callsOf, type TurnoverArgs } from "./programs.ts";

/** By default, two physical logs on four nodes of each role, with enough time for all calls to finish. */
function views(setup: Setup, atMillis: readonly number[] = [10, 30, 50, 70]): Setup {
  return {
    nanos: 400 * MILLISECOND,
    stuckNanos: 200 * MILLISECOND,
    promptNanos: 200 * MILLISECOND,
    reconfigurations: atMillis.map((millis) => ({ atNanos: millis * MILLISECOND })),
    ...setup,
    cluster: { engines: 3, storages: 4, sequencers: 4, ...setup.cluster },
    boki: {
      physicalLogs: 2,
      zookeeperSessionTimeoutNanos: 100 * MILLISECOND,
      repairIntervalNanos: 5 * MILLISECOND,
      readRetryNanos: 10 * MILLISECOND,
      ...setup.boki,
    },
  };
}

/** Calls that append and read continuously. */
function turnover(args: Partial<TurnoverArgs> = {}, logBooks = 2): Call[] {
  return callsOf(
    "turnover",
    { rounds: 60, tag: 1, pauseNanos: 500 * MICROSECOND, ...args },
    { count: 9, logBooks },
  );
}

const MIX = { rounds: 40, tags: 3, depth: 1, pauseNanos: 4 * MILLISECOND };

const ANY_ORDER = {
  localCutNanos: 20 * MICROSECOND,
  globalCutNanos: 20 * MICROSECOND,
  connectionsPerPeer: 0,
};
const WILD: Partial<NetworkConfig> = { latency: { kind: "exponential", mean: MILLISECOND } };
const UNEVEN_ZOOKEEPER: Partial<NetworkConfig> = {
  latency: { kind: "exponential", mean: 500 * MICROSECOND },
  zookeeperDelay: { kind: "exponential", mean: 4 * MILLISECOND },
};
/** A network slow enough that messages of a view are still in flight when the next view is installed. */
const OUTRUN_BY_ZOOKEEPER: Partial<NetworkConfig> = {
  latency: { kind: "exponential", mean: 3 * MILLISECOND },
  zookeeperDelay: { kind: "constant", value: 300 * MICROSECOND },
};

export const VIEW_SCENARIOS = {
  "view changes, random operations": views({ calls: callsOf("mix", MIX, { count: 8 }) }, [20, 60, 61, 120]),
  "view changes, messages overtake each other": views(
    { calls: callsOf("mix", MIX, { count: 8 }), network: WILD, boki: ANY_ORDER },
    [20, 60, 61, 120],
  ),
  "view changes under appends and reads": views({ calls: turnover() }),
  "view changes before all nodes know, without retransmission": views({
    calls: turnover(),
    network: UNEVEN_ZOOKEEPER,
    boki: ANY_ORDER,
    defects: ["P9"],
  }),
  "view changes before index data arrives": views({
    calls: turnover(),
    network: OUTRUN_BY_ZOOKEEPER,
    boki: ANY_ORDER,
  }),
  "view changes before index data arrives, rare tags": views({
    calls: callsOf("mix", { rounds: 60, tags: 12, depth: 0, pauseNanos: 2 * MILLISECOND }, { count: 9 }),
    network: OUTRUN_BY_ZOOKEEPER,
    boki: ANY_ORDER,
  }),
  "view changes while the log is trimmed": views(
    { calls: turnover({ trimEvery: 1 }) },
    [10, 18, 26, 34, 42, 50, 58, 66, 74, 82],
  ),
  "trims concurrent with reads, messages overtake each other": views(
    {
      calls: turnover({ trimEvery: 3 }, 1),
      network: UNEVEN_ZOOKEEPER,
      cluster: { engines: 5 },
      boki: { ...ANY_ORDER, indexReplicas: 2, engineCache: false },
    },
    [],
  ),
  "an engine with an index dies": views(
    {
      calls: turnover(),
      cluster: { storages: 1, spareEngines: 1 },
      boki: {
        indexReplicas: 2,
        userlogReplicas: 1,
        physicalLogs: 1,
        zookeeperSessionTimeoutNanos: 20 * MILLISECOND,
        // A rebuild would mask a bug that loses an index.
        indexRebuild: false,
      },
      healedFromNanos: 60 * MILLISECOND,
      faults: {
        timed: [
          {
            atNanos: 20 * MILLISECOND,
            forNanos: 480 * MILLISECOND,
            fault: { kind: "crash", of: { names: ["engine-1"] }, wholeHost: true },
          },
        ],
      },
    },
    [],
  ),
  "all engines restart, one at a time": views(
    {
      calls: [
        ...turnover({ rounds: 12, trimEvery: 5 }),
        ...callsOf("turnover", { rounds: 3, tag: 1, pauseNanos: 0 }, { fromNanos: 200 * MILLISECOND }),
      ],
      boki: { indexReplicas: 2, physicalLogs: 1 },
      healedFromNanos: 190 * MILLISECOND,
      faults: {
        timed: [1, 2, 3].map((id) => ({
          atNanos: (10 + 40 * id) * MILLISECOND,
          forNanos: 2 * MILLISECOND,
          fault: { kind: "crash", of: { names: [`engine-${id}`] }, wholeHost: true },
        })),
      },
    },
    [],
  ),
  "backups are paused during a view change": views({
    calls: turnover({ pauseNanos: 0 }, 1),
    network: { zookeeperDelay: { kind: "constant", value: MILLISECOND } },
    cluster: { sequencers: 5 },
    boki: { physicalLogs: 1, metalogReplicas: 5 },
    reconfigurations: [10, 40].map((millis) => ({
      atNanos: millis * MILLISECOND,
      sequencers: [1, 2, 3, 4, 5],
    })),
    healedFromNanos: 51 * MILLISECOND,
    faults: {
      timed: [
        {
          atNanos: 8 * MILLISECOND,
          forNanos: 42 * MILLISECOND,
          fault: { kind: "pause", of: { names: ["sequencer-4", "sequencer-5"] } },
        },
      ],
    },
  }),
  "the primary sees the view change last": views(
    {
      calls: turnover({ pauseNanos: 0, trimEvery: 1 }),
      network: { zookeeperDelay: { kind: "constant", value: 300 * MICROSECOND } },
      cluster: { sequencers: 3 },
      boki: { physicalLogs: 1 },
      healedFromNanos: 40 * MILLISECOND,
      faults: {
        timed: [
          {
            atNanos: 9 * MILLISECOND,
            forNanos: 12 * MILLISECOND,
            fault: {
              kind: "link",
              of: { names: ["zookeeper"] },
              to: { part: "primary" },
              rule: { extraLatency: { kind: "constant", value: 4 * MILLISECOND } },
            },
          },
        ],
      },
    },
    [10, 30],
  ),
} satisfies Record<string, Setup>;
