/**
 * The settings of a Boki deployment. Every flag of the released code is declared here with its released
 * default. The shipped scenarios set the values that the paper's experiments used.
 */

import { type Bytes, MEBIBYTE, MICROSECOND, MILLISECOND, SECOND } from "../../../sim/units.ts";
import {
  CORES_PER_HOST,
  HOST_NETWORK_SETTINGS,
  MACHINES,
  PROCESSORS,
} from "../../system/constants/hardware.ts";
import { assumed, fitted } from "../../system/constants/provenance.ts";
import { flag, ioThreads } from "../../system/constants/released.ts";
import {
  count,
  defaultsOf,
  factor,
  fraction,
  oneOf,
  onOff,
  size,
  time,
  times,
  type ValuesOf,
} from "../../system/settings.ts";

/** A sequencer id takes 10 bits of a logspace id. Other node ids have 16 bits. */
const SEQUENCERS_MAX = 1_023;
const NODES_MAX = 65_535;

/** A worker id has 14 bits. */
const WORKERS_MAX = 16_383;
const PUBLISHED = "the paper's deployment";

/** The number of processes of each role. Each node runs on a dedicated host. */
export const CLUSTER_SETTINGS = {
  engines: count(8, "Number of LogBook engines. Each has function workers on its host.", {
    source: PUBLISHED,
    min: 1,
    max: NODES_MAX,
  }),
  storages: count(3, "Number of storage nodes.", { source: PUBLISHED, min: 1, max: NODES_MAX }),
  sequencers: count(
    3,
    "Number of sequencers. Each physical log has one as its primary, and others replicate its metalog.",
    { source: PUBLISHED, min: 1, max: SEQUENCERS_MAX },
  ),
  spareEngines: count(0, "Number of spare engines outside the view. A spare replaces an engine that fails.", {
    max: 1_024,
  }),
  spareStorages: count(0, "Number of spare storage nodes outside the view.", { max: 1_024 }),
  spareSequencers: count(0, "Number of spare sequencers outside the view.", { max: 1_024 }),
  workersPerEngine: count(
    64,
    "Function workers per engine, which is the number of calls that an engine can run concurrently.",
    {
      source: "32 for each of the two functions in the paper's queue experiment",
      min: 1,
      max: WORKERS_MAX,
    },
  ),
  coresPerHost: count(CORES_PER_HOST, "CPU cores per host.", {
    source: "c5d.2xlarge",
    min: 1,
    max: 1_024,
  }),
  ...PROCESSORS,
};

export type ClusterConfig = ValuesOf<typeof CLUSTER_SETTINGS>;

export const CLUSTER_DEFAULTS: ClusterConfig = defaultsOf(CLUSTER_SETTINGS);

/**
 * The rules by which the log survives restarts. A case file that omits one of them gets `inCases`, because
 * stored cases must keep their timing.
 */
export const RESTART_SETTINGS = {
  offlineBackups: onOff(
    true,
    "If no spare can replace a failed sequencer, keep it in the next view as a backup, provided that a quorum is online.",
    { source: "our choice; the released controller accepts such a list from the operator", inCases: false },
  ),
  indexRebuild: onOff(
    true,
    "Rebuild the index of an earlier view from the storage nodes when a read needs it and no engine has it.",
    { source: "our choice; the released code has no such mechanism", inCases: false },
  ),
  syncAtViewEnd: onOff(
    true,
    "A storage node syncs its database when a view has ended, so that a later power loss cannot lose its records.",
    { source: "our choice; the released code never syncs", inCases: false },
  ),
  restartCutDelayNanos: time(
    0,
    "Time from the restart of a storage node or sequencer until its first cut. Appends wait if they need that node.",
    { source: "our choice; the released code starts its timers 1 s after every boot", inCases: SECOND },
  ),
  retransmitBackoffMax: count(
    16,
    "The gap between retransmissions doubles up to this multiple of `repairInterval`. 1 disables the backoff.",
    { source: "our choice", min: 1, max: 1_024, inCases: 1 },
  ),
};

/** The defaults of `RESTART_SETTINGS` in scenarios. */
export const RESTART_DEFAULTS: ValuesOf<typeof RESTART_SETTINGS> = defaultsOf(RESTART_SETTINGS);

/** The values of `RESTART_SETTINGS` under `profile: published` that no defect implies. */
export const RELEASED_RESTARTS = { restartCutDelayNanos: SECOND, syncAtViewEnd: false } as const;

/**
 * Boki's settings. In a scenario, the unit moves from the name to the value: `localCutNanos` is written
 * `localCut: 1ms`.
 */
export const BOKI_SETTINGS = {
  localCutNanos: time(MILLISECOND, "Interval at which a storage node reports its progress.", {
    source: flag("slog_local_cut_interval_us"),
    min: 1,
  }),
  globalCutNanos: time(MILLISECOND, "Interval at which the primary sequencer makes a cut.", {
    source: flag("slog_global_cut_interval_us"),
    min: 1,
  }),
  metalogReplicas: count(
    3,
    "Replicas of each metalog, including the primary. With 1, a cut commits immediately, and the metalog is lost if the primary crashes.",
    { source: "controller flag", min: 1, max: SEQUENCERS_MAX },
  ),
  userlogReplicas: count(3, "Number of storage nodes that store each shard.", {
    source: "controller flag",
    min: 1,
    max: NODES_MAX,
  }),
  indexReplicas: count(3, "Number of engines that index each physical log.", {
    source: "controller flag",
    min: 1,
    max: NODES_MAX,
  }),
  physicalLogs: count(1, "Number of physical logs that the LogBooks are spread over.", {
    source: flag("num_phylogs"),
    min: 1,
    max: SEQUENCERS_MAX,
  }),
  hashTokens: count(128, "Number of tokens in the hash ring that maps LogBooks to physical logs.", {
    source: "default of the released code",
    min: 1,
    max: 1_000_000,
  }),
  sealTailEntries: count(32, "Maximum number of metalog entries in a seal report.", {
    source: flag("slog_num_tail_metalog_entries"),
    min: 1,
  }),
  flushIntervalNanos: time(MILLISECOND, "Interval at which a storage node writes records to its database.", {
    source: flag("slog_storage_bgthread_interval_ms"),
    min: 1,
  }),
  maxLiveRecords: count(
    65_536,
    "Records per log that a storage node keeps in memory before it evicts flushed ones.",
    { source: flag("slog_storage_max_live_entries"), min: 1 },
  ),
  engineCache: onOff(false, "Enable the record cache on each engine.", { source: "engine flag" }),
  engineCacheBytes: size(1_024 * MEBIBYTE, "Capacity of each engine's record cache.", {
    source: "engine flag",
  }),
  cacheEntriesMax: count(
    1_048_576,
    "Maximum number of entries in the cache of an engine or storage node, regardless of their size. A record and its auxiliary data count separately.",
    { source: "default of the cache library that the released code uses", min: 1 },
  ),
  auxData: onOff(
    true,
    "Keep auxiliary data in the engine's cache. When off, `setAuxData` succeeds without storing anything, and records are still cached.",
    { source: "our choice, to isolate the effect of auxiliary data" },
  ),
  propagateAuxData: onOff(false, "Also send auxiliary data to the storage nodes that hold its record.", {
    source: "engine flag",
  }),
  storageAuxCacheBytes: size(1_024 * MEBIBYTE, "Capacity of each storage node's cache of auxiliary data.", {
    source: "storage node flag",
  }),
  databaseCacheBytes: size(
    1_024 * MEBIBYTE,
    "Capacity of the database's block cache, per log and storage node.",
    {
      source: "RocksDB configuration of the released code",
    },
  ),
  // 16 GiB of memory, minus 4 GiB for auxiliary data, 1 GiB for the block cache and 1 GiB for everything
  // else.
  pageCacheBytes: size(
    10_240 * MEBIBYTE,
    "Operating system page cache for the database files of a storage node. Reads that miss it go to the disk.",
    { source: "memory that the processes leave free on a c5d.2xlarge" },
  ),
  blockingReadLimitNanos: time(SECOND, "How long a blocking read waits for a record.", {
    source: "constant in the released code",
    min: 1,
  }),
  engineThreads: ioThreads("an engine"),
  storageThreads: ioThreads("a storage node"),
  sequencerThreads: ioThreads("a sequencer"),
  gatewayThreads: ioThreads("the gateway"),
  gatewayBalancing: oneOf(
    ["roundRobin", "random"],
    "How the gateway chooses the engine for an external call.",
    {
      source: "the paper's experiments; the released default is `random`",
    },
  ),
  connectionsPerPeer: count(8, "TCP connections per I/O thread and peer.", {
    source: "default of the released code",
    min: 1,
    max: 1_024,
  }),
  remoteIndexShare: fraction(
    0,
    "Fraction of reads that use a remote index even if the engine has a local one.",
    {
      source: "test flag of the released code",
    },
  ),
  zookeeperSessionTimeoutNanos: time(
    4 * SECOND,
    "ZooKeeper session timeout. A silent session expires at ZooKeeper's next tick. Ticks are 2 s apart, or half the timeout if that is shorter.",
    {
      source: "the released code requests 2 s, but ZooKeeper's minimum is two ticks of 2 s",
      // With a shorter timeout, pings would dominate the run and still arrive too late.
      min: MILLISECOND,
    },
  ),
  // The journal covers only records. Metalog entries are always kept in memory.
  journal: onOff(
    false,
    "Order a record only once it is durable on all its storage nodes. When off, it only has to be in their memory.",
    { source: "the authors' later design" },
  ),
  repairIntervalNanos: time(
    20 * MILLISECOND,
    "Interval at which a node retransmits overdue messages and fetches missing data.",
    { source: "our choice; the released code never retransmits", min: 1 },
  ),
  ...RESTART_SETTINGS,
  readRetryNanos: time(
    50 * MILLISECOND,
    "Time after which a read without a result is retried on another node.",
    { source: "our choice; the released code waits forever", min: 1 },
  ),
  operationTimeoutNanos: time(
    10 * SECOND,
    "Time after which a function stops waiting for a log operation. The operation's outcome is then unknown.",
    { source: "our choice, longer than replacing a node takes; the released code waits forever", min: 1 },
  ),
  appendRetries: count(4, "How many times a function retries an append that a view change discarded.", {
    source: "the released worker library",
    max: 20,
  }),
  appendRetryWaitNanos: time(
    5 * MILLISECOND,
    "Wait before the first retry of a discarded append. It doubles with each retry.",
    { source: "the released worker library", min: 1 },
  ),
  callTimeoutFactor: factor(
    2,
    "An open-loop client of the log waits for a call for this multiple of `operationTimeout`.",
    { source: "our choice", min: 1, max: 1_000 },
  ),
  failurePauseNanos: time(
    10 * MILLISECOND,
    "How long a looping client of the log pauses after a failed operation or call.",
    { source: "our choice", min: 1_000 },
  ),
  unflushedRecordsMax: count(
    10_000,
    "Back-pressure threshold: a storage node withholds progress reports when more than this many records are unflushed.",
    { source: "the authors' later design", min: 1, max: 1e9 },
  ),
  unflushedRecordsTarget: count(
    1_000,
    "A storage node under back-pressure resumes progress reports when at most this many records are unflushed.",
    {
      source: "the authors' later design",
      max: 1e9,
    },
  ),
  appendBytesMax: size(
    2_496,
    "Maximum size of an append, including 8 bytes per tag. A record larger than the default does not fit in a pipe message and goes through shared memory.",
    // The maximum is the largest message that the simulated pipes and links carry in one piece.
    { source: "the released worker library", min: 1, max: MEBIBYTE },
  ),
};

export type BokiConfig = ValuesOf<typeof BOKI_SETTINGS>;

/** The defaults of the released flags. */
export const BOKI_DEFAULTS: BokiConfig = defaultsOf(BOKI_SETTINGS);

/** The latencies of the network, the pipes and ZooKeeper, and the hosts' scheduling delays. */
export const NETWORK_SETTINGS = {
  latency: MACHINES.latency,
  bitsPerSecond: HOST_NETWORK_SETTINGS.bitsPerSecond,
  pipeLatency: times(
    { kind: "constant", value: MICROSECOND },
    "One-way latency of the pipe between a function worker and its engine.",
    assumed("The CPU time of both ends is charged separately."),
  ),
  zookeeperDelay: times(
    { kind: "lognormal", median: 900 * MICROSECOND, sigma: 0.6 },
    "One-way latency of a message to or from ZooKeeper. A change reaches a node after five messages: a notification, then round trips to list and to read.",
    fitted("In the authors' logs, the median time from publishing a view to installing it is 6.6 ms."),
  ),
  wakeLatency: MACHINES.wakeLatency,
  cpuJitter: MACHINES.cpuJitter,
};

export type NetworkConfig = ValuesOf<typeof NETWORK_SETTINGS>;

export const NETWORK_DEFAULTS: NetworkConfig = defaultsOf(NETWORK_SETTINGS);

export const AUX_BYTES_MAX: Bytes = 2_496;
