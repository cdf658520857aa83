/**
 * Erwin, a log with lazy ordering (LazyLog, SOSP'24): an append is answered when it is durable, and ordered before somebody reads it.
 *
 * Clients give each record to all sequencing replicas at once, which keep it in memory: 2 hops. In the background the leader of the replicas gives records
 * their positions and has shards store them. Who needs the position of a record, or reads what has just been appended, waits for that.
 *
 * This is the variant in which records go through the replicas as a whole. Left out: a second batch that begins before the first has ended.
 */

import type { Address, CostModel } from "../../../sim/machine.ts";
import { MILLISECOND, SECOND } from "../../../sim/units.ts";
import { sequentialRole } from "../../system/coroutines.ts";
import { MESSAGE_COSTS } from "../../system/costs.ts";
import { defineSystem } from "../../system/definition.ts";
import { LOG_WORK_COSTS, MACHINE_COSTS } from "../../system/hardware.ts";
import type { PhaseTable } from "../../system/phases.ts";
import { fitted } from "../../system/provenance.ts";
import { count, onOff, size, time } from "../../system/settings.ts";
import { auxiliaryOf } from "../auxiliary.ts";
import { latestInput, readInput, trimInput } from "../log-clients.ts";
import { ERWIN_PROMISES, erwinChecks } from "./checks.ts";
import { manage } from "./controller.ts";
import type { ErwinMessage, View } from "./messages.ts";
import { MUTATIONS, type Mutation } from "./mutations.ts";
import { append, type ErwinTopology, place, read, tail, trim } from "./operations.ts";
import { type ReplicaState, replica } from "./replica.ts";
import { ON_DISK, shard } from "./shard.ts";

const PAPER = "LazyLog, SOSP'24";

const settings = {
  replicas: count(3, "Sequencing replicas, each of which has to have a record before it is acknowledged.", {
    min: 2,
    source: PAPER,
    fuzzValues: [2, 3],
  }),
  spares: count(1, "Replicas that take the place of failed ones.", { fuzzValues: [0, 1] }),
  shards: count(2, "Groups of storage servers, to which positions go in turn.", {
    min: 1,
    fuzzValues: [1, 2, 3],
  }),
  shardReplicas: count(3, "Storage servers in a shard.", {
    min: 1,
    source: PAPER,
    fuzzValues: [1, 2, 3],
    formerName: "copies",
  }),
  durable: onOff(true, "Storage servers answer when records are on disk; off: when they are in memory.", {
    fuzzValues: [true, false],
  }),
  recordSize: size(4_096, "What a record takes in messages and on disk.", { source: PAPER }),
  memory: size(512 << 20, "How much a replica has room for until it is ordered; further appends wait.", {
    min: 1,
    source: PAPER,
    fuzzValues: [512 << 20, 16_384],
  }),
  resendEvery: time(100 * MILLISECOND, "How often what may have been lost is sent again.", {
    min: 1_000,
    fuzzValues: [5 * MILLISECOND],
  }),
  requestTimeout: time(
    100 * MILLISECOND,
    "How long a client waits for an answer before it looks for a newer view.",
    {
      fuzzValues: [MILLISECOND, 10 * MILLISECOND],
      formerName: "patience",
    },
  ),
  retryWait: time(MILLISECOND, "How long a client waits for a newer view before it tries again.", {
    min: 1_000,
  }),
  operationTimeout: time(10 * SECOND, "After this a client gives an operation up.", { formerName: "giveUp" }),
  probeEvery: time(100 * MILLISECOND, "How often the controller looks whether all replicas answer.", {
    fuzzValues: [5 * MILLISECOND, 50 * MILLISECOND],
  }),
  detection: time(SECOND, "A replica that has not answered the controller for so long has failed.", {
    source: "as in the other logs",
    fuzzValues: [50 * MILLISECOND, 200 * MILLISECOND],
  }),
  agreement: time(
    14 * MILLISECOND,
    "What it takes to agree on a new view.",
    fitted(`${PAPER}: appends resume after 15 ms, of which the protocol takes 0.6 ms`),
  ),
  appendCost: time(
    1_000,
    "CPU time of a sequencing replica for an append, messages included; its bytes come on top.",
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

/** What a storage node of Boki takes for the same, so that the two differ by their protocols. */
const storageCosts: Partial<CostModel<ErwinMessage>> = {
  receiveNanos(message) {
    const taken = MESSAGE_COSTS.receiveNanos(message);
    if (message.kind === "store" || message.kind === "copy")
      return taken + LOG_WORK_COSTS.storeRecord * message.records.length;
    return message.kind === "read" ? taken + LOG_WORK_COSTS.readRecord : taken;
  },
};

const SHARD = "order: records to the shards";
const COPIES = "order: copies in the shard";
const DROP = "order: replicas drop the records";

const phases: PhaseTable = {
  append: { way: "replicas" },
  added: { way: "replicas" },
  store: { way: SHARD },
  stored: { way: SHARD },
  copy: { way: COPIES },
  copied: { way: COPIES },
  synced: { way: COPIES, waiting: "write to disk", takesUp: ["store", "copy"] },
  collect: { way: DROP },
  collected: { way: DROP, waiting: "wait for the batch before it", takesUp: ["append"], sends: ["store"] },
  where: { way: "position" },
  placed: { way: "position" },
  trim: { way: "trim" },
  trimmed: { way: "trim" },
  stable: { way: DROP, waiting: "wait for the order", takesUp: ["read"], sends: ["content"] },
  askEnd: { way: "tail" },
  end: { way: "tail" },
  read: { way: "look at a server" },
  content: { way: "look at a server" },
  badEpoch: { way: "newer view" },
  getProjection: { way: "newer view" },
  projection: { way: "newer view" },
  "#client": { way: "client", waiting: "wait for others: time-outs, a newer view" },
};

export const erwin = defineSystem({
  name: "erwin",
  summary: "Erwin (LazyLog): appends are answered when they are durable, and ordered before they are read",
  settings,

  build({ settings, mutation: named, add }): ErwinTopology {
    const mutation = named as Mutation | undefined;
    const { durable, recordSize: recordBytes } = settings;
    const several = (length: number, one: (index: number) => Address) =>
      Array.from({ length }, (_, index) => one(index));
    const shards = several(settings.shards, () => 0).map(() => {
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
    const first: View = { epoch: 0, members };
    const replicas = several(settings.replicas + settings.spares, () =>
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
    const auxiliary = add("auxiliary", { machine: auxiliaryOf<View>(), config: { first, replaces: false } });
    add("controller", {
      machine: sequentialRole(manage),
      config: {
        auxiliary,
        replicas,
        shards,
        members: settings.replicas,
        probeEveryNanos: settings.probeEvery,
        detectionNanos: settings.detection,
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
      patienceNanos: settings.requestTimeout,
      retryWaitNanos: settings.retryWait,
      giveUpNanos: settings.operationTimeout,
    };
  },

  operations: {
    append: { description: "Append a record, and do not wait for its position.", run: append },
    place: { description: "Append a record, and wait for its position.", run: place },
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
      description: "Give up the start of the log, up to a position that the client knows to be ordered.",
      input: trimInput,
      run: trim,
    },
  },

  invariants: ERWIN_PROMISES,
  check: ({ topology, stateOf, reportViolation }) =>
    erwinChecks({
      ...topology,
      has: (address, id) => (stateOf(address) as ReplicaState | undefined)?.log.has(id) === true,
      reportViolation,
    }),
  mutations: MUTATIONS,
  phases,

  // A view may shrink to two replicas. Storage servers have to come back with what they had.
  mayCrash: ({ durable, shards, shardReplicas }) => ({
    replica: 1,
    controller: 1,
    storage: durable ? shards * shardReplicas : 0,
  }),
});
