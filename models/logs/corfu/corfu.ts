/**
 * CORFU: a shared log whose clients do the work (Balakrishnan et al., NSDI'12).
 *
 * A sequencer hands out positions, and the client that has one writes its record there, to each replica of a chain in turn: 2 + 2R hops for R
 * replicas. A client that fails in between leaves a hole, which a reader fills after a while. When a storage unit or the sequencer fails, the units
 * are sealed and a new projection says who serves the log from then on (manager.ts).
 *
 * Left out: trimming, wear of flash, and clients that take several positions at a time. A chain for which there was no spare unit stays shorter until
 * somebody else fails.
 */

import type { Address, CostModel } from "../../../sim/machine.ts";
import { MILLISECOND, SECOND } from "../../../sim/units.ts";
import { sequentialRole } from "../../system/coroutines.ts";
import { MESSAGE_COSTS } from "../../system/costs.ts";
import { defineSystem } from "../../system/definition.ts";
import { LOG_WORK_COSTS } from "../../system/hardware.ts";
import type { PhaseTable } from "../../system/phases.ts";
import { fitted } from "../../system/provenance.ts";
import { count, onOff, size, time } from "../../system/settings.ts";
import { auxiliaryOf } from "../auxiliary.ts";
import { latestInput, readInput, trimInput } from "../log-clients.ts";
import { CORFU_PROMISES, corfuChecks } from "./checks.ts";
import { manage } from "./manager.ts";
import type { SequencerMessage, StorageMessage } from "./messages.ts";
import { MUTATIONS, type Mutation } from "./mutations.ts";
import { append, type CorfuTopology, read, tail, trim } from "./operations.ts";
import type { Projection } from "./projection.ts";
import { sequencer } from "./sequencer.ts";
import { ON_DISK, storage } from "./storage.ts";

const PAPER = "CORFU, NSDI'12";

const settings = {
  chains: count(2, "Chains of storage units, to which positions go in turn.", {
    min: 1,
    fuzzValues: [1, 2, 3],
  }),
  replicas: count(3, "Storage units in a chain: copies of each record.", { min: 1, fuzzValues: [2, 3] }),
  spares: count(2, "Storage units that take the place of failed ones.", { fuzzValues: [0, 1, 2] }),
  sequencers: count(2, "Sequencers: one at work, and those that take its place.", {
    min: 1,
    fuzzValues: [1, 2],
  }),
  managers: count(1, "Managers, each of which replaces who has failed.", { min: 1, fuzzValues: [1, 2] }),
  durable: onOff(true, "Storage units answer a write when it is on disk; off: when it is in memory.", {
    source: `${PAPER}: records are on flash when they are acknowledged`,
    fuzzValues: [true, false],
  }),
  recordSize: size(4_096, "What a record takes in messages and on disk.", {
    source: `${PAPER}: an entry is a page of flash, into which clients pack small records`,
  }),
  requestTimeout: time(
    100 * MILLISECOND,
    "How long a client waits for an answer before it looks for a newer projection and tries again.",
    { fuzzValues: [10 * MILLISECOND, 100 * MILLISECOND], formerName: "patience" },
  ),
  fillWait: time(100 * MILLISECOND, "How long a reader waits at a hole before it fills it.", {
    source: "Tango, SOSP'13; CorfuDB waits 10 s",
    fuzzValues: [MILLISECOND, 20 * MILLISECOND, 100 * MILLISECOND],
  }),
  retryWait: time(MILLISECOND, "The first wait before something is tried again.", { min: 1_000 }),
  operationTimeout: time(10 * SECOND, "After this a client gives an operation up.", { formerName: "giveUp" }),
  probeEvery: time(100 * MILLISECOND, "How often a manager looks whether everybody answers.", {
    fuzzValues: [5 * MILLISECOND, 50 * MILLISECOND],
  }),
  detection: time(SECOND, "Who has not answered a manager for so long has failed.", {
    source: `${PAPER}: an appender's time-out`,
    fuzzValues: [10 * MILLISECOND, 100 * MILLISECOND],
  }),
  agreement: time(25 * MILLISECOND, "What it takes to agree on a new projection.", fitted(PAPER)),
  tokenCost: time(
    1_800,
    "CPU time of the sequencer for a position or a tail, messages included.",
    fitted("Tango, SOSP'13: 570,000 positions per second"),
  ),
};

/** Taking the request in is all that a position costs: what was measured is positions a second. */
const sequencerCosts = (tokenNanos: number): Partial<CostModel<SequencerMessage>> => ({
  receiveNanos: (message) =>
    message.kind === "token" || message.kind === "askTail" ? tokenNanos : MESSAGE_COSTS.receiveNanos(message),
  sendNanos: (message) =>
    message.kind === "position" || message.kind === "tail" ? 0 : MESSAGE_COSTS.sendNanos(message),
});

/** What a storage node of Boki takes for the same, so that the two differ by their protocols. */
const storageCosts: Partial<CostModel<StorageMessage>> = {
  receiveNanos(message) {
    const taken = MESSAGE_COSTS.receiveNanos(message);
    if (message.kind === "write") return taken + LOG_WORK_COSTS.storeRecord;
    return message.kind === "read" ? taken + LOG_WORK_COSTS.readRecord : taken;
  },
};

const TOKEN = "position from the sequencer";
const WRITE = "writes, replica after replica";
const READ = "look at a replica";
const CHANGE = "newer projection";

const phases: PhaseTable = {
  token: { way: TOKEN },
  position: { way: TOKEN },
  askTail: { way: "tail" },
  tail: { way: "tail" },
  write: { way: WRITE },
  written: { way: WRITE },
  overwritten: { way: WRITE },
  synced: { way: WRITE, waiting: "write to disk", takesUp: ["write"], sends: ["written", "overwritten"] },
  read: { way: READ },
  content: { way: READ },
  unwritten: { way: READ },
  trim: { way: "trim" },
  trimmed: { way: "trim" },
  badEpoch: { way: CHANGE },
  getProjection: { way: CHANGE },
  projection: { way: CHANGE },
  "#client": { way: "client", waiting: "wait for others: holes, time-outs, new projections" },
};

export const corfu = defineSystem({
  name: "corfu",
  summary: "CORFU: a sequencer hands out positions, and clients write them to chains of storage units",
  settings,

  conflicts({ requestTimeout, fillWait, operationTimeout }) {
    const waits = [
      ["requestTimeout", requestTimeout, "clients give up before they have tried again"],
      ["fillWait", fillWait, "readers give up before they may fill a hole"],
    ] as const;
    return waits
      .filter(([, nanos]) => operationTimeout <= nanos)
      .map(([related, , message]) => ({ field: "operationTimeout", related: [related], message }));
  },

  build({ settings, mutation: named, add }): CorfuTopology {
    const mutation = named as Mutation | undefined;
    const { chains, replicas, spares, durable, recordSize: recordBytes } = settings;
    const several = (length: number, one: (index: number) => Address) =>
      Array.from({ length }, (_, index) => one(index));
    const sequencers = several(settings.sequencers, (index) =>
      add("sequencer", {
        machine: sequencer,
        config: { isFirst: index === 0 },
        costs: sequencerCosts(settings.tokenCost),
      }),
    );
    const units = several(chains * replicas + spares, () =>
      add("storage", {
        machine: storage,
        config: { durable, recordBytes, mutation },
        hasDisk: true,
        onDisk: ON_DISK,
        costs: storageCosts,
      }),
    );
    const first: Projection = {
      epoch: 0,
      ranges: [
        {
          from: 0,
          chains: Array.from({ length: chains }, (_, i) => units.slice(i * replicas, (i + 1) * replicas)),
        },
      ],
      sequencer: sequencers[0]!,
      next: 0,
      spares: units.slice(chains * replicas),
    };
    const writer = { patienceNanos: settings.requestTimeout, recordBytes, mutation };
    const register = add("auxiliary", {
      machine: auxiliaryOf<Projection>(),
      config: { first, replaces: mutation === "projectionReplaced" },
    });
    several(settings.managers, () =>
      add("manager", {
        machine: sequentialRole(manage),
        config: {
          ...writer,
          auxiliary: register,
          sequencers,
          replicas,
          probeEveryNanos: settings.probeEvery,
          detectionNanos: settings.detection,
          agreementNanos: settings.agreement,
        },
      }),
    );
    return {
      ...writer,
      auxiliary: register,
      first,
      fillWaitNanos: settings.fillWait,
      retryWaitNanos: settings.retryWait,
      giveUpNanos: settings.operationTimeout,
    };
  },

  operations: {
    append: { description: "Append a record.", run: append },
    read: {
      description: "Read the next position, or one that the client knows of; fill it if it is a hole.",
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

  invariants: CORFU_PROMISES,
  check: ({ topology, reportViolation }) => corfuChecks(topology.first, reportViolation),
  mutations: MUTATIONS,
  phases,

  // One unit of each chain has to keep what it has. With disks all of them do, unless a disk is lost as well.
  mayCrash: ({ replicas, sequencers, managers }) => ({
    storage: replicas - 1,
    sequencer: sequencers,
    manager: managers,
  }),
});
