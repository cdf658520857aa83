/**
 * A log on one replicated leader: Raft (Ongaro and Ousterhout, USENIX ATC'14), as most systems that need a log have it.
 *
 * Clients send their records to the leader, which copies its log to all other nodes and answers when most of them have it on disk: 4 hops and one
 * write. Nobody misses a follower. A leader that is gone is missed after one to two election timeouts, and until then nobody appends.
 *
 * Trimming drops the start of the log; whoever lacks that gets what is left of it, a snapshot. Left out: changes of the nodes, handing over the lead.
 */

import type { Address, CostModel } from "../../../sim/machine.ts";
import { MILLISECOND, SECOND } from "../../../sim/units.ts";
import { MESSAGE_COSTS } from "../../system/costs.ts";
import { defineSystem } from "../../system/definition.ts";
import { LOG_WORK_COSTS } from "../../system/hardware.ts";
import type { PhaseTable } from "../../system/phases.ts";
import { count, onOff, size, time } from "../../system/settings.ts";
import { latestInput, readInput, trimInput } from "../log-clients.ts";
import { RAFT_PROMISES, raftChecks } from "./checks.ts";
import { ON_DISK } from "./log.ts";
import type { RaftMessage } from "./messages.ts";
import { MUTATIONS, type Mutation } from "./mutations.ts";
import { node } from "./node.ts";
import { append, type RaftTopology, read, tail, trim } from "./operations.ts";

const ETCD = "etcd";

const settings = {
  nodes: count(3, "Nodes, each with a copy of the log; it goes on while more than half of them are up.", {
    min: 1,
    fuzzValues: [1, 3, 5],
  }),
  durable: onOff(true, "Nodes answer for entries when they are on disk; off: when they are in memory.", {
    source: ETCD,
    fuzzValues: [true, false],
  }),
  recordSize: size(4_096, "What a record takes in messages and on disk.", {
    source: "as in the other logs: a page",
  }),
  heartbeat: time(100 * MILLISECOND, "How often a leader lets the others hear from it.", {
    source: `${ETCD}: \`heartbeat-interval\``,
    min: 1_000,
    fuzzValues: [4 * MILLISECOND],
  }),
  electionTimeout: time(
    SECOND,
    "After one to two times as long without a leader a node stands for election.",
    { source: `${ETCD}: \`election-timeout\``, fuzzValues: [10 * MILLISECOND, 50 * MILLISECOND] },
  ),
  requestTimeout: time(
    100 * MILLISECOND,
    "How long a client waits for an answer before it asks the next node.",
    {
      fuzzValues: [MILLISECOND, 10 * MILLISECOND],
      formerName: "patience",
    },
  ),
  retryWait: time(
    MILLISECOND,
    "How long a client waits while nobody leads before it asks again; each time twice as long, up to `requestTimeout`.",
    { min: 1_000 },
  ),
  operationTimeout: time(10 * SECOND, "After this a client gives an operation up.", { formerName: "giveUp" }),
};

/** What a storage node of Boki takes for the same, so that the two differ by their protocols. */
const nodeCosts: Partial<CostModel<RaftMessage>> = {
  receiveNanos(message) {
    const taken = MESSAGE_COSTS.receiveNanos(message);
    if (message.kind === "propose") return taken + LOG_WORK_COSTS.storeRecord;
    if (message.kind === "entries") return taken + LOG_WORK_COSTS.storeRecord * message.entries.length;
    return message.kind === "read" ? taken + LOG_WORK_COSTS.readRecord : taken;
  },
};

const COPIES = "copies to the other nodes";
const LEADER = "way to the leader";

const phases: PhaseTable = {
  propose: { way: LEADER },
  accepted: { way: "answer" },
  ready: { way: "batch", waiting: "wait for the batch", takesUp: ["propose"], sends: ["entries"] },
  entries: { way: COPIES },
  matched: { way: COPIES },
  missing: { way: "repair of a log" },
  snapshot: { way: "repair of a log" },
  synced: {
    way: COPIES,
    waiting: "write to disk",
    takesUp: ["entries", "propose", "matched"],
    sends: ["matched", "entries", "accepted"],
  },
  refused: { way: "search for the leader" },
  askTail: { way: "tail" },
  tail: { way: "tail" },
  read: { way: "look at a node" },
  content: { way: "look at a node" },
  trimmed: { way: "look at a node" },
  behind: { way: "look at a node that is behind" },
  "#client": { way: "client", waiting: "wait for a leader" },
};

export const raft = defineSystem({
  name: "raft",
  summary: "A log on one replicated leader (Raft): what most systems use instead of a shared log",
  settings,

  conflicts({ heartbeat, electionTimeout, requestTimeout, operationTimeout }) {
    return [
      ...(electionTimeout <= 2 * heartbeat
        ? [
            {
              field: "electionTimeout" as const,
              related: ["heartbeat" as const],
              message: "a single heartbeat that is late would unseat the leader",
            },
          ]
        : []),
      ...(operationTimeout <= requestTimeout
        ? [
            {
              field: "operationTimeout" as const,
              related: ["requestTimeout" as const],
              message: "clients give up before they have tried again",
            },
          ]
        : []),
    ];
  },

  build({ settings, mutation, add }): RaftTopology {
    const { durable, recordSize: recordBytes } = settings;
    const nodes: Address[] = [];
    for (let index = 0; index < settings.nodes; index++) {
      nodes.push(
        add("node", {
          machine: node,
          config: {
            nodes,
            isFirst: index === 0,
            durable,
            recordBytes,
            heartbeatNanos: settings.heartbeat,
            electionTimeoutNanos: settings.electionTimeout,
            mutation: mutation as Mutation | undefined,
          },
          hasDisk: true,
          onDisk: ON_DISK,
          inOrder: true,
          costs: nodeCosts,
        }),
      );
    }
    return {
      nodes,
      recordBytes,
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

  invariants: RAFT_PROMISES,
  check: ({ topology, reportViolation }) => raftChecks(topology.nodes, reportViolation),
  mutations: MUTATIONS,
  phases,

  // Who has its disk has forgotten nothing.
  mayCrash: ({ nodes, durable }) => ({ node: durable ? nodes : Math.floor((nodes - 1) / 2) }),
});
