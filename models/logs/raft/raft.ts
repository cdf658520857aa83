import type { Address } from "../../../sim/machine.ts";
import { MILLISECOND, SECOND } from "../../../sim/units.ts";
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
import { RAFT_INVARIANTS, raftChecks } from "./checks.ts";
import { ON_DISK } from "./log.ts";
import type { RaftMessage } from "./messages.ts";
import { MUTATIONS, type RaftMutation } from "./mutations.ts";
import { node } from "./node.ts";
import { isObsolete } from "./obsolete.ts";
import { append, type RaftTopology, read, tail, trim } from "./operations.ts";
import { RAFT_PICTURE } from "./picture.ts";
import { addRaftRoles } from "./roles.ts";
import type { RaftNodeState } from "./state.ts";

const ETCD = "etcd";

const settings = {
  nodes: count(
    3,
    "Number of nodes, each with a replica of the log. The log is available while a majority is up.",
    {
      min: 1,
      fuzzValues: [1, 3, 5],
    },
  ),
  durable: onOff(true, "Nodes acknowledge entries once they are on disk. If off, once they are in memory.", {
    source: ETCD,
    fuzzValues: [true, false],
  }),
  recordSize: size(4_096, "Size of a record in messages and on disk.", {
    source: "one page, as in the other logs",
  }),
  heartbeat: time(100 * MILLISECOND, "Interval between the leader's heartbeats.", {
    source: `${ETCD}: \`heartbeat-interval\``,
    min: 1_000,
    fuzzValues: [4 * MILLISECOND],
  }),
  electionTimeout: time(
    SECOND,
    "A node starts an election after hearing from no leader for one to two times this long.",
    { source: `${ETCD}: \`election-timeout\``, fuzzValues: [10 * MILLISECOND, 50 * MILLISECOND] },
  ),
  requestTimeout: requestTimeoutSetting("tries the next node"),
  timeoutBackoff: TIMEOUT_BACKOFF,
  suspectTimeouts: SUSPECT_TIMEOUTS,
  retryWait: time(
    MILLISECOND,
    "Initial backoff of a client while it cannot reach a leader. It doubles up to `requestTimeout`.",
    { min: 1_000 },
  ),
  operationTimeout: OPERATION_TIMEOUT,
};

const nodeCosts = storageCostsOf((message: RaftMessage) => {
  if (message.kind === "appendEntries") return message.entries.length;
  return message.kind === "propose" ? 1 : 0;
});

const REPLICATION = "replication to the followers";
const LEADER = "request to the leader";

const phases: PhaseTable = {
  propose: { way: LEADER },
  accepted: { way: "reply" },
  batch: { way: "batch", waiting: "wait for the next batch", takesUp: ["propose"], sends: ["appendEntries"] },
  appendEntries: { way: REPLICATION },
  appendAck: { way: REPLICATION },
  appendReject: { way: "log repair" },
  installSnapshot: { way: "log repair" },
  synced: {
    way: REPLICATION,
    waiting: "disk write",
    takesUp: ["appendEntries", "propose", "appendAck"],
    sends: ["appendAck", "appendEntries", "accepted"],
  },
  notLeader: { way: "redirect to the leader" },
  checkTail: { way: "tail" },
  tail: { way: "tail" },
  read: { way: "read from a node" },
  content: { way: "read from a node" },
  trimmed: { way: "read from a node" },
  lagging: { way: "read from a lagging node" },
  "#client": { way: "client", waiting: "wait for a leader" },
};

export const raft = defineSystem({
  name: "raft",
  summary: "Raft: a log replicated by a single leader, the usual alternative to a shared log",
  settings,

  conflicts({ heartbeat, electionTimeout, requestTimeout, operationTimeout }) {
    return [
      ...(electionTimeout <= 2 * heartbeat
        ? [
            {
              field: "electionTimeout" as const,
              related: ["heartbeat" as const],
              message: "a single late heartbeat would depose the leader",
            },
          ]
        : []),
      ...(operationTimeout <= requestTimeout
        ? [
            {
              field: "operationTimeout" as const,
              related: ["requestTimeout" as const],
              message: "operations would time out before their first retry",
            },
          ]
        : []),
    ];
  },

  build({ settings, mutation, add, addDynamicRole }): RaftTopology {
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
            mutation: mutation as RaftMutation | undefined,
          },
          hasDisk: true,
          onDisk: ON_DISK,
          inOrder: true,
          costs: nodeCosts,
        }),
      );
    }
    addRaftRoles(addDynamicRole, nodes, (state: RaftNodeState) => state);
    return {
      nodes,
      recordBytes,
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

  invariants: RAFT_INVARIANTS,
  check: ({ topology, reportViolation }) => raftChecks(topology.nodes, reportViolation),
  mutations: MUTATIONS,
  phases,
  presentation: { picture: RAFT_PICTURE },

  explore: {
    // The first election needs no timeout. Allowing one gives millions of states.
    defaults: { clients: 1, mix: ["append"], timeouts: 0 },
    obsolete: { node: isObsolete },
    finishAnytime: true,
    assumptions: [
      NO_OPERATION_TIMEOUT,
      "A leader never steps down because of CheckQuorum, and never probes a follower because of missed heartbeats.",
    ],
  },

  // Durable nodes recover their state from disk, so all of them may crash. Otherwise a majority must survive.
  mustRecover: { operations: ["append", "latest"] },
  mayStayDown: ({ nodes }) => ({ node: Math.floor((nodes - 1) / 2) }),
  mayCrash: ({ nodes, durable }) => ({ node: durable ? nodes : Math.floor((nodes - 1) / 2) }),
});
