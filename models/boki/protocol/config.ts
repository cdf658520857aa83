/**
 * The configuration of a Boki deployment, as plain numbers. Every flag of the released system is declared here; the
 * defaults are the released flags, and scenarios set the values of the published experiments.
 */

import { type Bytes, MEBIBYTE, MICROSECOND, MILLISECOND, SECOND } from "../../../sim/units.ts";
import { CORES_PER_HOST, HOST_NETWORK_SETTINGS, MACHINES, PROCESSORS } from "../../system/hardware.ts";
import { assumed, fitted } from "../../system/provenance.ts";
import { flag, ioThreads } from "../../system/released.ts";
import {
  count,
  defaultsOf,
  fraction,
  oneOf,
  onOff,
  size,
  time,
  times,
  type ValuesOf,
} from "../../system/settings.ts";

/** Numbers of sequencers are part of a log space of 10 bits, those of other nodes have 16. */
const SEQUENCERS_MAX = 1_023;
const NODES_MAX = 65_535;

/** A worker's number has 14 bits. */
const WORKERS_MAX = 16_383;
const PUBLISHED = "the published deployment";

/** How many processes of each role there are; each runs on a host of its own. */
export const CLUSTER_SETTINGS = {
  engines: count(8, "LogBook engines, each with function workers on its host.", {
    source: PUBLISHED,
    min: 1,
    max: NODES_MAX,
  }),
  storages: count(3, "Storage nodes.", { source: PUBLISHED, min: 1, max: NODES_MAX }),
  sequencers: count(
    3,
    "Sequencers: one is the primary of each physical log, others hold copies of its metalog.",
    { source: PUBLISHED, min: 1, max: SEQUENCERS_MAX },
  ),
  spareEngines: count(0, "Engines beyond those of a view; one takes the place of an engine that fails.", {
    max: 1_024,
  }),
  spareStorages: count(0, "Storage nodes beyond those of a view.", { max: 1_024 }),
  spareSequencers: count(0, "Sequencers beyond those of a view.", { max: 1_024 }),
  workersPerEngine: count(
    64,
    "Function workers on the host of each engine: as many calls run there at a time.",
    {
      source: "32 of each of the two functions of the queue experiment",
      min: 1,
      max: WORKERS_MAX,
    },
  ),
  coresPerHost: count(CORES_PER_HOST, "Processor cores of each host.", {
    source: "c5d.2xlarge",
    min: 1,
    max: 1_024,
  }),
  ...PROCESSORS,
};

export type ClusterConfig = ValuesOf<typeof CLUSTER_SETTINGS>;

export const CLUSTER_DEFAULTS: ClusterConfig = defaultsOf(CLUSTER_SETTINGS);

/** The settings of Boki. Names are those that the models have for them; a scenario says `localCut: 1ms`. */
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
    "Copies of a metalog, the primary's counted. With 1 a cut commits at once, and is lost with its primary.",
    { source: "flag of the controller", min: 1, max: SEQUENCERS_MAX },
  ),
  userlogReplicas: count(3, "Storage nodes that hold the records of a shard.", {
    source: "flag of the controller",
    min: 1,
    max: NODES_MAX,
  }),
  indexReplicas: count(3, "Engines that index the records of a physical log.", {
    source: "flag of the controller",
    min: 1,
    max: NODES_MAX,
  }),
  physicalLogs: count(1, "Physical logs that the LogBooks are spread over.", {
    source: flag("num_phylogs"),
    min: 1,
    max: SEQUENCERS_MAX,
  }),
  hashTokens: count(128, "Tokens of the hash ring that maps LogBooks to physical logs.", {
    source: "default of the release",
    min: 1,
    max: 1_000_000,
  }),
  sealTailEntries: count(32, "Metalog entries in a seal report.", {
    source: flag("slog_num_tail_metalog_entries"),
    min: 1,
  }),
  flushIntervalNanos: time(MILLISECOND, "Interval at which a storage node writes records to its database.", {
    source: flag("slog_storage_bgthread_interval_ms"),
    min: 1,
  }),
  maxLiveRecords: count(
    65_536,
    "Records that a storage node keeps in memory for each log before it evicts written ones.",
    { source: flag("slog_storage_max_live_entries"), min: 1 },
  ),
  engineCache: onOff(false, "Cache of records on the engines.", { source: "flag of the engine" }),
  engineCacheBytes: size(1_024 * MEBIBYTE, "Capacity of that cache.", { source: "flag of the engine" }),
  cacheEntriesMax: count(
    1_048_576,
    "Entries that a cache of an engine or a storage node holds at most, however small; a record and its auxiliary data are two.",
    { source: "default of the library that the release takes for its caches", min: 1 },
  ),
  propagateAuxData: onOff(false, "Send auxiliary data on to the storage nodes of its record.", {
    source: "flag of the engine",
  }),
  storageAuxCacheBytes: size(1_024 * MEBIBYTE, "Cache of auxiliary data on a storage node.", {
    source: "flag of the storage node",
  }),
  databaseCacheBytes: size(1_024 * MEBIBYTE, "Block cache of a storage node's database for each log.", {
    source: "the release's set-up of RocksDB",
  }),
  // Of 16 GiB: those of the aux cache, the block cache and one for everything else are taken.
  pageCacheBytes: size(
    10_240 * MEBIBYTE,
    "Memory in which the system of a storage node keeps files of the database; reads beyond it go to the disk.",
    { source: "what the processes of a c5d.2xlarge leave free" },
  ),
  blockingReadLimitNanos: time(SECOND, "How long a blocking read waits for a record.", {
    source: "constant of the release",
    min: 1,
  }),
  engineThreads: ioThreads("an engine"),
  storageThreads: ioThreads("a storage node"),
  sequencerThreads: ioThreads("a sequencer"),
  gatewayThreads: ioThreads("the gateway"),
  gatewayBalancing: oneOf(["roundRobin", "random"], "Which engine gets a call from outside.", {
    source: "the experiments; the default of the release is `random`",
  }),
  connectionsPerPeer: count(8, "TCP connections per I/O thread and peer.", {
    source: "default of the release",
    min: 1,
    max: 1_024,
  }),
  remoteIndexShare: fraction(0, "Share of reads that ask a remote index even where there is a local one.", {
    source: "test flag of the release",
  }),
  zookeeperSessionTimeoutNanos: time(
    4 * SECOND,
    "Silence after which ZooKeeper gives up a session, at the next tick of its clock: every 2 s, or half of this if that is less.",
    {
      source: "the release asks for 2 s, and ZooKeeper grants no less than two ticks of 2 s",
      // Below this there would be nothing but signs of life, and none in time.
      min: MILLISECOND,
    },
  ),
  // Metalog entries are in memory either way.
  journal: onOff(
    false,
    "Records count only once they are on a disk of each of their storage nodes; off: once those have them in memory.",
    { source: "later design of the authors" },
  ),
  repairIntervalNanos: time(
    20 * MILLISECOND,
    "How often a node looks after what is overdue, and sends or asks again.",
    { source: "ours: the release sends nothing twice", min: 1 },
  ),
  readRetryNanos: time(
    50 * MILLISECOND,
    "A read without a result for this long is asked again, of another node.",
    { source: "ours: the release waits for ever", min: 1 },
  ),
  operationTimeoutNanos: time(
    10 * SECOND,
    "A function stops waiting for an operation of the log after this long, and does not know what became of it.",
    { source: "ours, longer than it takes to replace a node: the release waits for ever", min: 1 },
  ),
  unflushedRecordsMax: count(
    10_000,
    "A storage node withholds its progress from this many records that the database lacks.",
    { source: "later design of the authors", min: 1, max: 1e9 },
  ),
  unflushedRecordsTarget: count(1_000, "It reports again when only this many are left.", {
    source: "later design of the authors",
    max: 1e9,
  }),
  appendBytesMax: size(
    2_496,
    "The largest append, 8 bytes for each tag counted. Beyond the default a record no longer fits a pipe message and goes by shared memory.",
    // What the simulated pipes and links still take as one message.
    { source: "the worker library of the release", min: 1, max: MEBIBYTE },
  ),
};

export type BokiConfig = ValuesOf<typeof BOKI_SETTINGS>;

/** The defaults of the released flags. */
export const BOKI_DEFAULTS: BokiConfig = defaultsOf(BOKI_SETTINGS);

/** Delays between hosts, inside an engine's host and of ZooKeeper, and the scheduling of the machines. */
export const NETWORK_SETTINGS = {
  latency: MACHINES.latency,
  bitsPerSecond: HOST_NETWORK_SETTINGS.bitsPerSecond,
  pipeLatency: times(
    { kind: "constant", value: MICROSECOND },
    "A crossing of the pipe between a function worker and its engine.",
    assumed("With the CPU time of both ends, this is near the 3.4 us reported for 1 KiB through a pipe."),
  ),
  zookeeperDelay: times(
    { kind: "lognormal", median: 900 * MICROSECOND, sigma: 0.6 },
    "A message to or from ZooKeeper. A node is notified of a change, lists what there is and reads what is new: five messages.",
    fitted(
      "In the authors' logs, a view takes 6.6 ms at the median from its publication to its installation.",
    ),
  ),
  wakeLatency: MACHINES.wakeLatency,
  cpuJitter: MACHINES.cpuJitter,
};

export type NetworkConfig = ValuesOf<typeof NETWORK_SETTINGS>;

export const NETWORK_DEFAULTS: NetworkConfig = defaultsOf(NETWORK_SETTINGS);

export const AUX_BYTES_MAX: Bytes = 2_496;
