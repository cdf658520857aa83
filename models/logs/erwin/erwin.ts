/**
 * Erwin, a shared log with lazy ordering (LazyLog, SOSP'24). An append is acknowledged once the record is
 * replicated. The record gets its position later, before any client reads it.
 *
 * A client sends each record to all sequencing replicas in parallel, and they keep it in memory: 2 hops. In
 * the background, the leader replica assigns positions and writes the records to the shards. A client that
 * needs a record's position, or reads near the tail, waits for this background ordering.
 *
 * This is the paper's black-box variant, in which whole records pass through the sequencing replicas. Not
 * modelled: overlapping batches.
 */

import type { Address, CostModel } from "../../../sim/machine.ts";
import { tabulate } from "../../../sim/structures/short-arrays.ts";
import { MILLISECOND, SECOND } from "../../../sim/units.ts";
import { MESSAGE_COSTS } from "../../system/constants/costs.ts";
import { MACHINE_COSTS } from "../../system/constants/hardware.ts";
import { fitted } from "../../system/constants/provenance.ts";
import { sequentialRole } from "../../system/coroutines.ts";
import { defineSystem } from "../../system/definition.ts";
import type { PhaseTable } from "../../system/phases.ts";
import { count, onOff, size, time } from "../../system/settings.ts";
import { auxiliaryOf } from "../auxiliary.ts";
import {
  NO_OPERATION_TIMEOUT,
  OPERATION_TIMEOUT,
  readAndTrimOperations,
  requestTimeoutSetting,
  storageCostsOf,
  TIMEOUT_BACKOFF,
} from "../definitions.ts";
import { inLatestEpoch } from "../latest-epoch.ts";
import { isLogRecoverable } from "../recoverable.ts";
import { DETECTION_ATTEMPTS } from "../retry.ts";
import { ERWIN_INVARIANTS, erwinChecks } from "./checks.ts";
import { manage } from "./controller.ts";
import type { ErwinMessage, ErwinView } from "./messages.ts";
import { type ErwinMutation, MUTATIONS } from "./mutations.ts";
import { append, type ErwinTopology, place, read, tail, trim } from "./operations.ts";
import { type ReplicaState, replica } from "./replica.ts";
import { ON_DISK, shard } from "./shard.ts";

const PAPER = "LazyLog, SOSP'24";

const settings = {
  replicas: count(
    3,
    "Number of sequencing replicas. An append is acknowledged once all of them have the record.",
    {
      min: 2,
      source: PAPER,
      fuzzValues: [2, 3],
    },
  ),
  spares: count(1, "Spare sequencing replicas that replace failed ones.", { fuzzValues: [0, 1] }),
  shards: count(2, "Number of storage shards. Positions are assigned to shards round-robin.", {
    min: 1,
    fuzzValues: [1, 2, 3],
  }),
  shardReplicas: count(3, "Storage servers per shard.", {
    min: 1,
    source: PAPER,
    fuzzValues: [1, 2, 3],
    formerName: "copies",
  }),
  durable: onOff(
    true,
    "Storage servers acknowledge records once they are on disk. If off, once they are in memory.",
    {
      fuzzValues: [true, false],
    },
  ),
  recordSize: size(4_096, "Size of a record in messages and on disk.", { source: PAPER }),
  memory: size(
    512 << 20,
    "Memory for unordered records on each sequencing replica. Appends wait while it is full.",
    {
      min: 1,
      source: PAPER,
      fuzzValues: [512 << 20, 16_384],
    },
  ),
  resendEvery: time(
    100 * MILLISECOND,
    "How often the leader resends its unacknowledged batch and the stable position.",
    {
      min: 1_000,
      fuzzValues: [5 * MILLISECOND],
    },
  ),
  requestTimeout: requestTimeoutSetting("checks for a newer view and retries"),
  timeoutBackoff: TIMEOUT_BACKOFF,
  timeoutsPerOperation: count(
    25,
    "Limits the backoff: the timeout of a retry is at most `operationTimeout` divided by this number.",
    { min: 1, max: 1_000_000 },
  ),
  retryWait: time(MILLISECOND, "Initial backoff before a client retries when there is no newer view yet.", {
    min: 1_000,
  }),
  operationTimeout: OPERATION_TIMEOUT,
  probeEvery: time(100 * MILLISECOND, "How often the controller probes the sequencing replicas.", {
    fuzzValues: [5 * MILLISECOND, 50 * MILLISECOND],
  }),
  detection: time(SECOND, "The controller declares a replica failed if it has not replied for this long.", {
    source: "as in the other logs",
    fuzzValues: [50 * MILLISECOND, 200 * MILLISECOND],
  }),
  detectionAttempts: DETECTION_ATTEMPTS,
  agreement: time(
    14 * MILLISECOND,
    "Time to reach consensus on a new view.",
    fitted(`${PAPER}: appends resume after 15 ms, of which the protocol takes 0.6 ms`),
  ),
  appendCost: time(
    1_000,
    "CPU time per append on a sequencing replica, including message handling but not the per-byte cost.",
    fitted(`${PAPER}: a million appends of 100 B per second`),
  ),
};

const replicaCosts = (appendNanos: number): Partial<CostModel<ErwinMessage>> => ({
  receiveNanos: (message) =>
    message.kind === "append"
      ? appendNanos + Math.round(MACHINE_COSTS.perByte * MESSAGE_COSTS.sizeBytes(message))
      : MESSAGE_COSTS.receiveNanos(message),
  sendNanos: (message) => (message.kind === "added" ? 0 : MESSAGE_COSTS.sendNanos(message)),
});

const storageCosts = storageCostsOf((message: ErwinMessage) =>
  message.kind === "store" || message.kind === "copy" ? message.records.length : 0,
);

const SHARD = "ordering: write to the shards";
const REPLICATION = "ordering: replication within the shard";
const DROP = "ordering: garbage collection on the replicas";

const phases: PhaseTable = {
  append: { way: "replicas" },
  added: { way: "replicas" },
  store: { way: SHARD },
  stored: { way: SHARD },
  copy: { way: REPLICATION },
  copied: { way: REPLICATION },
  synced: { way: REPLICATION, waiting: "disk write", takesUp: ["store", "copy"] },
  collect: { way: DROP },
  collected: { way: DROP, waiting: "wait for the previous batch", takesUp: ["append"], sends: ["store"] },
  getPosition: { way: "position" },
  placed: { way: "position" },
  trim: { way: "trim" },
  trimmed: { way: "trim" },
  stable: {
    way: DROP,
    waiting: "wait for the position to become stable",
    takesUp: ["read"],
    sends: ["content"],
  },
  checkTail: { way: "tail" },
  tail: { way: "tail" },
  read: { way: "read from a server" },
  content: { way: "read from a server" },
  badEpoch: { way: "fetch a new view" },
  getProjection: { way: "fetch a new view" },
  projection: { way: "fetch a new view" },
  "#client": { way: "client", waiting: "wait for a timeout or a new view" },
};

export const erwin = defineSystem({
  name: "erwin",
  summary:
    "Erwin (LazyLog): appends are acknowledged once replicated, and ordered lazily before they are read",
  settings,

  build({ settings, mutation: named, add, addDynamicRole, lowLevel }): ErwinTopology {
    const mutation = named as ErwinMutation | undefined;
    const { durable, recordSize: recordBytes } = settings;
    const shards = tabulate(settings.shards, () => {
      const members: Address[] = [];
      const config = { members, durable, recordBytes, mutation };
      for (let i = 0; i < settings.shardReplicas; i++) {
        members.push(
          add("storage", {
            machine: shard,
            config,
            hasDisk: true,
            onDisk: ON_DISK,
            inOrder: true,
            costs: storageCosts,
          }),
        );
      }
      return members;
    });
    const members: Address[] = [];
    const first: ErwinView = { epoch: 0, members };
    const replicas = tabulate(settings.replicas + settings.spares, () =>
      add("replica", {
        machine: replica,
        config: {
          first,
          shards,
          resendNanos: settings.resendEvery,
          recordBytes,
          memoryBytes: settings.memory,
          mutation,
        },
        costs: replicaCosts(settings.appendCost),
      }),
    );
    members.push(...replicas.slice(0, settings.replicas));
    addDynamicRole("leader", (stateOf) =>
      inLatestEpoch(replicas, (address) => {
        const state = stateOf(address) as ReplicaState | undefined;
        return state?.isLeading ? state.view.epoch : undefined;
      }),
    );
    const auxiliary = add("auxiliary", {
      machine: auxiliaryOf<ErwinView>(),
      config: { first, replaces: false },
    });
    lowLevel.markFaultTolerant(auxiliary);
    add("controller", {
      machine: sequentialRole(manage),
      config: {
        auxiliary,
        replicas,
        shards,
        members: settings.replicas,
        probeEveryNanos: settings.probeEvery,
        detectionNanos: settings.detection,
        detectionAttempts: settings.detectionAttempts,
        agreementNanos: settings.agreement,
      },
    });
    return {
      auxiliary,
      first,
      replicas,
      shards,
      recordBytes,
      mutation,
      requestTimeoutNanos: settings.requestTimeout,
      timeoutBackoff: settings.timeoutBackoff,
      requestTimeoutMaxNanos: settings.operationTimeout / settings.timeoutsPerOperation,
      retryWaitNanos: settings.retryWait,
      operationTimeoutNanos: settings.operationTimeout,
    };
  },

  backgroundWork: ({ topology, stateOf }) => [
    {
      kind: "queue",
      name: "ordering",
      sample() {
        const states = topology.replicas.map((address) => stateOf(address) as ReplicaState | undefined);
        const leader = states.find((state) => state?.isLeading);
        const started = Math.max(...states.map((state) => state?.next ?? 0));
        return { waiting: leader?.log.size ?? 0, started };
      },
    },
  ],

  operations: {
    append: { description: "Append a record without waiting for its position.", run: append },
    place: { description: "Append a record and wait for its position.", run: place },
    ...readAndTrimOperations(
      { read, tail, trim },
      { trim: "Trim the log up to a random position that the client knows to be stable." },
    ),
  },

  invariants: ERWIN_INVARIANTS,
  check: ({ topology, stateOf, reportViolation }) =>
    erwinChecks({
      ...topology,
      has: (address, id) => (stateOf(address) as ReplicaState | undefined)?.log.has(id) === true,
      reportViolation,
    }),
  mutations: MUTATIONS,
  phases,

  explore: {
    defaults: {
      clients: 1,
      operations: 2,
      mix: ["place", "latest"],
      // With no delay, agreeing on a view needs no timeout.
      settings: { replicas: 2, spares: 1, shards: 1, shardReplicas: 1, detectionAttempts: 1, agreement: 0 },
    },
    finishAnytime: true,
    assumptions: [NO_OPERATION_TIMEOUT, "Each round of the controller after its first counts as a timeout."],
  },

  // A view may shrink to two replicas. Storage servers may crash only if they restart with their data.
  canRecover: isLogRecoverable,
  mustRecover: { operations: ["append", "latest"] },
  mayCrash: ({ durable, shards, shardReplicas }) => ({
    replica: 1,
    controller: 1,
    storage: durable ? shards * shardReplicas : 0,
  }),
});
