import type { Address } from "../../../sim/machine.ts";
import { MICROSECOND, MILLISECOND, SECOND } from "../../../sim/units.ts";
import { defineSystem } from "../../system/definition.ts";
import type { PhaseTable } from "../../system/phases.ts";
import { count, onOff, size, time } from "../../system/settings.ts";
import {
  NO_OPERATION_TIMEOUT,
  OPERATION_TIMEOUT,
  readAndTrimOperations,
  requestTimeoutSetting,
  SUSPECT_TIMEOUTS,
  storageCostsOf,
  TIMEOUT_BACKOFF,
} from "../definitions.ts";
import { ON_DISK as NODE_ON_DISK } from "../raft/log.ts";
import { isObsolete } from "../raft/obsolete.ts";
import { addRaftRoles } from "../raft/roles.ts";
import { isLogRecoverable } from "../recoverable.ts";
import { SCALOG_INVARIANTS, scalogChecks } from "./checks.ts";
import type { DataServerMessage } from "./messages.ts";
import { MUTATIONS, type ScalogMutation } from "./mutations.ts";
import { append, read, type ScalogTopology, tail, trim } from "./operations.ts";
import { type OrdererState, orderer } from "./orderer.ts";
import { ON_DISK as SERVER_ON_DISK } from "./segments.ts";
import { storage } from "./storage.ts";

const settings = {
  shards: count(2, "Number of shards. The storage servers of a shard replicate each other's records.", {
    min: 1,
    fuzzValues: [1, 2, 3],
  }),
  replicas: count(3, "Storage servers per shard, which is the number of replicas of each record.", {
    min: 1,
    fuzzValues: [1, 2, 3],
  }),
  orderers: count(3, "Number of nodes in the ordering group, which commits the cuts to a Raft log.", {
    min: 1,
    fuzzValues: [1, 3],
  }),
  durable: onOff(
    true,
    "Records are reported, and cuts are committed, once they are on disk. If off, once they are in memory.",
    {
      fuzzValues: [true, false],
    },
  ),
  recordSize: size(4_096, "Size of a record in messages and on disk.", { source: "Scalog, NSDI'20" }),
  reportEvery: time(100 * MICROSECOND, "How often a storage server reports its record counts.", {
    source: "Scalog, NSDI'20; the released configuration has 1 s",
    min: 1_000,
    fuzzValues: [20 * MICROSECOND, MILLISECOND],
  }),
  cutEvery: time(100 * MICROSECOND, "How often the ordering group creates a cut.", {
    source: "Scalog, NSDI'20; the released configuration has 1 s",
    min: 1_000,
    fuzzValues: [20 * MICROSECOND, MILLISECOND],
  }),
  heartbeat: time(
    100 * MILLISECOND,
    "Interval between the heartbeats of the storage servers and of the ordering leader.",
    {
      min: 1_000,
      fuzzValues: [4 * MILLISECOND],
    },
  ),
  detection: time(
    SECOND,
    "If a server has not reported for this long, it is declared failed and its shard is finalized.",
    {
      fuzzValues: [20 * MILLISECOND, 100 * MILLISECOND],
    },
  ),
  electionTimeout: time(
    SECOND,
    "An ordering node starts an election after hearing from no leader for one to two times this long.",
    {
      fuzzValues: [10 * MILLISECOND, 50 * MILLISECOND],
    },
  ),
  requestTimeout: requestTimeoutSetting("asks the other servers of the shard"),
  timeoutBackoff: TIMEOUT_BACKOFF,
  suspectTimeouts: SUSPECT_TIMEOUTS,
  retryWait: time(MILLISECOND, "Initial backoff before a client retries.", { min: 1_000 }),
  operationTimeout: OPERATION_TIMEOUT,
};

const storageCosts = storageCostsOf((message: DataServerMessage) => {
  if (message.kind === "replicate") return message.ids.length;
  return message.kind === "append" ? 1 : 0;
});

const REPLICATION = "replication within the shard";
const ORDER = "consensus on the cut";

const phases: PhaseTable = {
  append: { way: "request to a server" },
  appended: { way: "reply" },
  replicate: { way: REPLICATION },
  report: [
    {
      at: "storage",
      way: "report",
      waiting: "wait for the next report",
      takesUp: ["append", "replicate", "synced"],
      sends: ["report"],
    },
    { way: "report" },
  ],
  cut: { way: ORDER, waiting: "wait for the next cut", takesUp: ["report"] },
  batch: { way: ORDER, takesUp: ["cut"], sends: ["appendEntries"] },
  appendEntries: { way: ORDER },
  appendAck: { way: ORDER },
  cuts: { way: "cut" },
  synced: [
    { at: "storage", way: REPLICATION, waiting: "disk write", takesUp: ["append", "replicate"] },
    { way: ORDER, waiting: "disk write of the cut", takesUp: ["appendEntries", "cut"] },
  ],
  trim: { way: "trim" },
  trimmed: { way: "trim" },
  checkTail: { way: "tail" },
  tail: { way: "tail" },
  read: { way: "read from a server" },
  content: { way: "read from a server" },
  wrongShard: { way: "redirect to another shard" },
  lagging: { way: "read from a lagging server" },
  locate: { way: "locate the record after a timeout" },
  "#client": { way: "client", waiting: "wait for a timeout or a new leader" },
};

export const scalog = defineSystem({
  name: "scalog",
  summary: "Scalog: records are replicated within shards first, then ordered by periodic cuts",
  settings,

  conflicts: ({ heartbeat, electionTimeout, detection }) =>
    (["electionTimeout", "detection"] as const)
      .filter((field) => ({ electionTimeout, detection })[field] <= 2 * heartbeat)
      .map((field) => ({
        field,
        related: ["heartbeat" as const],
        message: "a single late heartbeat would be treated as a failure",
      })),

  build({ settings, mutation: named, add, addDynamicRole }): ScalogTopology {
    const mutation = named as ScalogMutation | undefined;
    const { durable, recordSize: recordBytes, heartbeat: heartbeatNanos } = settings;
    const nodes: Address[] = [];
    const shards: Address[][] = Array.from({ length: settings.shards }, () => []);
    for (let index = 0; index < settings.orderers; index++) {
      nodes.push(
        add("orderer", {
          machine: orderer,
          config: {
            raft: {
              nodes,
              isFirst: index === 0,
              durable,
              recordBytes,
              heartbeatNanos,
              electionTimeoutNanos: settings.electionTimeout,
              mutation: mutation === "tailUnconfirmed" ? mutation : undefined,
            },
            shards,
            heartbeatNanos,
            mutation,
            cutEveryNanos: settings.cutEvery,
            detectionNanos: settings.detection,
          },
          hasDisk: true,
          onDisk: NODE_ON_DISK,
          inOrder: true,
        }),
      );
    }
    addRaftRoles(addDynamicRole, nodes, ({ raft }: OrdererState) => raft);
    for (const [shard, members] of shards.entries()) {
      for (let slot = 0; slot < settings.replicas; slot++) {
        members.push(
          add("storage", {
            machine: storage,
            config: {
              shard,
              members,
              slot,
              orderers: nodes,
              heartbeatNanos,
              durable,
              recordBytes,
              mutation,
              reportEveryNanos: settings.reportEvery,
            },
            hasDisk: true,
            onDisk: SERVER_ON_DISK,
            inOrder: true,
            costs: storageCosts,
          }),
        );
      }
    }
    return {
      nodes,
      shards,
      recordBytes,
      mutation,
      requestTimeoutNanos: settings.requestTimeout,
      timeoutBackoff: settings.timeoutBackoff,
      suspectTimeouts: settings.suspectTimeouts,
      retryWaitNanos: settings.retryWait,
      operationTimeoutNanos: settings.operationTimeout,
    };
  },

  operations: {
    append: { description: "Append a record.", run: append },
    ...readAndTrimOperations({ read, tail, trim }),
  },

  invariants: SCALOG_INVARIANTS,
  check: ({ topology, reportViolation }) => scalogChecks(topology.shards, reportViolation),
  mutations: MUTATIONS,
  phases,

  explore: {
    defaults: { clients: 1, mix: ["append"], settings: { shards: 1, replicas: 2, orderers: 1 } },
    timers: { report: "prompt", cut: "prompt" },
    obsolete: { orderer: ({ raft }: OrdererState, message) => isObsolete(raft, message) },
    finishAnytime: true,
    assumptions: [
      NO_OPERATION_TIMEOUT,
      "No shard is finalized, no server abandons a silent leader, and no leader steps down because of CheckQuorum.",
    ],
  },

  // Durable nodes recover their state from disk, so all of them may crash. Otherwise a storage server may
  // crash only if clients have another shard to move to.
  canRecover: isLogRecoverable,
  mustRecover: { operations: ["append", "latest"] },
  mayStayDown: ({ orderers }) => ({ orderer: Math.floor((orderers - 1) / 2) }),
  mayCrash: ({ shards, replicas, orderers, durable }) => ({
    storage: durable ? shards * replicas : shards > 1 ? replicas - 1 : 0,
    orderer: durable ? orderers : Math.floor((orderers - 1) / 2),
  }),
});
