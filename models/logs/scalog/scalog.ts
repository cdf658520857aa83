/**
 * Scalog: records are copied first and ordered afterwards (Ding et al., NSDI'20). Boki's log belongs to the same family.
 *
 * A client gives its record to any storage server, which copies it to the others of its shard. All servers report how many records they have, and an
 * ordering group makes cuts of that: 7 hops for an append, and two waits of up to an interval. No append waits for a sequencer, and a shard more is more
 * throughput. When a server is gone its shard gets a last cut, and clients go on with the others.
 *
 * Left out: aggregators between servers and the ordering group, which pay from some 50 servers on; shards that join.
 */

import type { Address, CostModel } from "../../../sim/machine.ts";
import { MICROSECOND, MILLISECOND, SECOND } from "../../../sim/units.ts";
import { MESSAGE_COSTS } from "../../system/costs.ts";
import { defineSystem } from "../../system/definition.ts";
import { LOG_WORK_COSTS } from "../../system/hardware.ts";
import type { PhaseTable } from "../../system/phases.ts";
import { count, onOff, size, time } from "../../system/settings.ts";
import { latestInput, readInput, trimInput } from "../log-clients.ts";
import { ON_DISK as NODE_ON_DISK } from "../raft/log.ts";
import { SCALOG_PROMISES, scalogChecks } from "./checks.ts";
import type { StorageMessage } from "./messages.ts";
import { MUTATIONS, type Mutation } from "./mutations.ts";
import { append, read, type ScalogTopology, tail, trim } from "./operations.ts";
import { orderer } from "./orderer.ts";
import { ON_DISK as SERVER_ON_DISK } from "./segments.ts";
import { storage } from "./storage.ts";

const settings = {
  shards: count(2, "Groups of storage servers that have the same records.", {
    min: 1,
    fuzzValues: [1, 2, 3],
  }),
  replicas: count(3, "Storage servers in a shard: copies of each record.", { min: 1, fuzzValues: [1, 2, 3] }),
  orderers: count(3, "Nodes of the ordering group, which keeps the cuts in a log on a replicated leader.", {
    min: 1,
    fuzzValues: [1, 3],
  }),
  durable: onOff(
    true,
    "Servers report records, and cuts count, when they are on disk; off: when they are in memory.",
    {
      fuzzValues: [true, false],
    },
  ),
  recordSize: size(4_096, "What a record takes in messages and on disk.", { source: "Scalog, NSDI'20" }),
  reportEvery: time(100 * MICROSECOND, "How often a server reports how many records it has.", {
    source: "Scalog, NSDI'20; the released configuration has 1 s",
    min: 1_000,
    fuzzValues: [20 * MICROSECOND, MILLISECOND],
  }),
  cutEvery: time(100 * MICROSECOND, "How often the ordering group makes a cut.", {
    source: "Scalog, NSDI'20; the released configuration has 1 s",
    min: 1_000,
    fuzzValues: [20 * MICROSECOND, MILLISECOND],
  }),
  heartbeat: time(
    100 * MILLISECOND,
    "How often servers and the leader of the ordering group let others hear from them.",
    {
      min: 1_000,
      fuzzValues: [4 * MILLISECOND],
    },
  ),
  detection: time(
    SECOND,
    "A server that has been silent for so long is taken for lost, and its shard closed.",
    {
      fuzzValues: [20 * MILLISECOND, 100 * MILLISECOND],
    },
  ),
  electionTimeout: time(
    SECOND,
    "After one to two times as long without a leader the ordering group chooses another.",
    {
      fuzzValues: [10 * MILLISECOND, 50 * MILLISECOND],
    },
  ),
  requestTimeout: time(
    100 * MILLISECOND,
    "How long a client waits for an answer before it asks the others of the shard.",
    {
      fuzzValues: [MILLISECOND, 10 * MILLISECOND],
      formerName: "patience",
    },
  ),
  retryWait: time(MILLISECOND, "The first wait before something is tried again.", { min: 1_000 }),
  operationTimeout: time(10 * SECOND, "After this a client gives an operation up.", { formerName: "giveUp" }),
};

/** What a storage node of Boki takes for the same, so that the two differ by their protocols. */
const storageCosts: Partial<CostModel<StorageMessage>> = {
  receiveNanos(message) {
    const taken = MESSAGE_COSTS.receiveNanos(message);
    if (message.kind === "append") return taken + LOG_WORK_COSTS.storeRecord;
    if (message.kind === "replicate") return taken + LOG_WORK_COSTS.storeRecord * message.ids.length;
    return message.kind === "read" ? taken + LOG_WORK_COSTS.readRecord : taken;
  },
};

const COPIES = "copies to the others of the shard";
const ORDER = "agreement on the cut";

const phases: PhaseTable = {
  append: { way: "way to a server" },
  appended: { way: "answer" },
  replicate: { way: COPIES },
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
  ready: { way: ORDER, takesUp: ["cut"], sends: ["entries"] },
  entries: { way: ORDER },
  matched: { way: ORDER },
  cuts: { way: "cut" },
  synced: [
    { at: "storage", way: COPIES, waiting: "write to disk", takesUp: ["append", "replicate"] },
    { way: ORDER, waiting: "cut to disk", takesUp: ["entries", "cut"] },
  ],
  trim: { way: "trim" },
  trimmed: { way: "trim" },
  askTail: { way: "tail" },
  tail: { way: "tail" },
  read: { way: "look at a server" },
  content: { way: "look at a server" },
  elsewhere: { way: "look at a server of another shard" },
  behind: { way: "look at a server that is behind" },
  locate: { way: "search for the record" },
  "#client": { way: "client", waiting: "wait for others: time-outs, a new leader" },
};

export const scalog = defineSystem({
  name: "scalog",
  summary: "Scalog: records are copied in shards first, and ordered by periodic cuts afterwards",
  settings,

  conflicts: ({ heartbeat, electionTimeout, detection }) =>
    (["electionTimeout", "detection"] as const)
      .filter((field) => ({ electionTimeout, detection })[field] <= 2 * heartbeat)
      .map((field) => ({
        field,
        related: ["heartbeat"],
        message: "a single heartbeat that is late would be a failure",
      })),

  build({ settings, mutation: named, add }): ScalogTopology {
    const mutation = named as Mutation | undefined;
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
    for (const [shard, members] of shards.entries()) {
      for (let place = 0; place < settings.replicas; place++) {
        members.push(
          add("storage", {
            machine: storage,
            config: {
              shard,
              members,
              place,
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
      patienceNanos: settings.requestTimeout,
      retryWaitNanos: settings.retryWait,
      giveUpNanos: settings.operationTimeout,
    };
  },

  operations: {
    append: { description: "Append a record.", run: append },
    read: {
      description: "Read the next position, or one that the client knows of.",
      input: readInput,
      run: read,
    },
    latest: {
      description: "Ask where the log ends, and read the last position.",
      input: latestInput,
      run: read,
    },
    tail: { description: "Ask where the log ends.", run: tail },
    trim: {
      description: "Give up the start of the log, up to a position that the client knows of.",
      input: trimInput,
      run: trim,
    },
  },

  invariants: SCALOG_PROMISES,
  check: ({ topology, reportViolation }) => scalogChecks(topology.shards, reportViolation),
  mutations: MUTATIONS,
  phases,

  // Who has its disk has forgotten nothing. Otherwise clients need another shard to go to.
  mayCrash: ({ shards, replicas, orderers, durable }) => ({
    storage: durable ? shards * replicas : shards > 1 ? replicas - 1 : 0,
    orderer: durable ? orderers : Math.floor((orderers - 1) / 2),
  }),
});
