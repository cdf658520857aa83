/**
 * CORFU, a shared log whose clients drive the protocol (Balakrishnan et al., NSDI'12).
 *
 * A client gets a token (a log position) from the sequencer, then writes its record to each replica of that
 * position's chain in order: 2 + 2R hops for R replicas. A client that fails before it finishes leaves a
 * hole, which a reader fills after a timeout. When a storage unit or the sequencer fails, a manager seals the
 * units and installs a new projection (manager.ts).
 *
 * Not modelled: trimming single positions, flash wear, and reserving several positions in one request. A
 * chain that found no spare unit stays short until the next failure.
 */

import type { CostModel } from "../../../sim/machine.ts";
import { tabulate } from "../../../sim/structures/short-arrays.ts";
import { MILLISECOND, SECOND } from "../../../sim/units.ts";
import { MESSAGE_COSTS } from "../../system/constants/costs.ts";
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
import { CORFU_INVARIANTS, corfuChecks } from "./checks.ts";
import { manage } from "./manager.ts";
import type { SequencerMessage, UnitMessage } from "./messages.ts";
import { type CorfuMutation, MUTATIONS } from "./mutations.ts";
import { append, type CorfuTopology, read, tail, trim } from "./operations.ts";
import type { Projection } from "./projection.ts";
import { type CorfuSequencerState, sequencer } from "./sequencer.ts";
import { ON_DISK, storage } from "./storage.ts";

const PAPER = "CORFU, NSDI'12";

const settings = {
  chains: count(2, "Number of replica chains. Positions are assigned to chains round-robin.", {
    min: 1,
    fuzzValues: [1, 2, 3],
  }),
  replicas: count(3, "Storage units per chain, which is the number of replicas of each record.", {
    min: 1,
    fuzzValues: [2, 3],
  }),
  spares: count(2, "Spare storage units that replace failed ones.", { fuzzValues: [0, 1, 2] }),
  sequencers: count(2, "Number of sequencers. One is active and the others are standbys.", {
    min: 1,
    fuzzValues: [1, 2],
  }),
  managers: count(1, "Number of managers. Each one detects failures and reconfigures the log.", {
    min: 1,
    fuzzValues: [1, 2],
  }),
  durable: onOff(
    true,
    "Storage units acknowledge a write once it is on disk. If off, once it is in memory.",
    {
      source: `${PAPER}: records are on flash when they are acknowledged`,
      fuzzValues: [true, false],
    },
  ),
  recordSize: size(4_096, "Size of a record in messages and on disk.", {
    source: `${PAPER}: an entry is one flash page, into which clients pack small records`,
  }),
  requestTimeout: requestTimeoutSetting("checks for a newer projection and retries", [
    10 * MILLISECOND,
    100 * MILLISECOND,
  ]),
  timeoutBackoff: {
    ...TIMEOUT_BACKOFF,
    description:
      "Each time a trim times out, it multiplies its request timeout by this factor. Other operations keep theirs.",
  },
  fillWait: time(100 * MILLISECOND, "How long a reader waits at a hole before it fills it.", {
    source: "Tango, SOSP'13; CorfuDB waits 10 s",
    fuzzValues: [MILLISECOND, 20 * MILLISECOND, 100 * MILLISECOND],
  }),
  retryWait: time(
    MILLISECOND,
    "Wait before a client retries. It doubles while a reader waits at a hole, and grows after an operation has taken 1s.",
    { min: 1_000 },
  ),
  operationTimeout: OPERATION_TIMEOUT,
  probeEvery: time(100 * MILLISECOND, "How often a manager probes the sequencer and the storage units.", {
    fuzzValues: [5 * MILLISECOND, 50 * MILLISECOND],
  }),
  detection: time(SECOND, "A manager declares a node failed if it has not replied for this long.", {
    source: `${PAPER}: the timeout of an appending client`,
    fuzzValues: [10 * MILLISECOND, 100 * MILLISECOND],
  }),
  detectionAttempts: DETECTION_ATTEMPTS,
  agreement: time(25 * MILLISECOND, "Time to reach consensus on a new projection.", fitted(PAPER)),
  tokenCost: time(
    1_800,
    "Sequencer CPU time per token or tail request, including message handling.",
    fitted("Tango, SOSP'13: 570,000 positions per second"),
  ),
};

/**
 * Charges a token's whole cost when the request is received, because the source reports only tokens per
 * second.
 */
const sequencerCosts = (tokenNanos: number): Partial<CostModel<SequencerMessage>> => ({
  receiveNanos: (message) =>
    message.kind === "token" || message.kind === "checkTail"
      ? tokenNanos
      : MESSAGE_COSTS.receiveNanos(message),
  sendNanos: (message) =>
    message.kind === "position" || message.kind === "tail" ? 0 : MESSAGE_COSTS.sendNanos(message),
});

const storageCosts = storageCostsOf(({ kind }: UnitMessage) => (kind === "write" ? 1 : 0));

const TOKEN = "token from the sequencer";
const WRITE = "chain write";
const READ = "read from a replica";
const CHANGE = "fetch a new projection";

const phases: PhaseTable = {
  token: { way: TOKEN },
  position: { way: TOKEN },
  checkTail: { way: "tail" },
  tail: { way: "tail" },
  write: { way: WRITE },
  written: { way: WRITE },
  overwritten: { way: WRITE },
  synced: { way: WRITE, waiting: "disk write", takesUp: ["write"], sends: ["written", "overwritten"] },
  read: { way: READ },
  content: { way: READ },
  unwritten: { way: READ },
  trim: { way: "trim" },
  trimmed: { way: "trim" },
  badEpoch: { way: CHANGE },
  getProjection: { way: CHANGE },
  projection: { way: CHANGE },
  "#client": { way: "client", waiting: "wait for a hole, a timeout or a new projection" },
};

export const corfu = defineSystem({
  name: "corfu",
  summary: "CORFU: a sequencer assigns positions, and clients write records to chains of storage units",
  settings,

  conflicts({ requestTimeout, fillWait, operationTimeout }) {
    const waits = [
      ["requestTimeout", requestTimeout, "operations would time out before their first retry"],
      ["fillWait", fillWait, "reads would time out before they may fill a hole"],
    ] as const;
    return waits
      .filter(([, nanos]) => operationTimeout <= nanos)
      .map(([related, , message]) => ({ field: "operationTimeout" as const, related: [related], message }));
  },

  build({ settings, mutation: named, add, addDynamicRole, lowLevel }): CorfuTopology {
    const mutation = named as CorfuMutation | undefined;
    const { chains, replicas, spares, durable, recordSize: recordBytes } = settings;
    const sequencers = tabulate(settings.sequencers, (index) =>
      add("sequencer", {
        machine: sequencer,
        config: { isFirst: index === 0 },
        costs: sequencerCosts(settings.tokenCost),
      }),
    );
    addDynamicRole("leader", (stateOf) =>
      inLatestEpoch(sequencers, (address) => (stateOf(address) as CorfuSequencerState | undefined)?.epoch),
    );
    const units = tabulate(chains * replicas + spares, () =>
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
    const writer = { requestTimeoutNanos: settings.requestTimeout, recordBytes, mutation };
    const register = add("auxiliary", {
      machine: auxiliaryOf<Projection>(),
      config: { first, replaces: mutation === "projectionReplaced" },
    });
    lowLevel.markFaultTolerant(register);
    tabulate(settings.managers, () =>
      add("manager", {
        machine: sequentialRole(manage),
        config: {
          ...writer,
          auxiliary: register,
          sequencers,
          replicas,
          probeEveryNanos: settings.probeEvery,
          detectionNanos: settings.detection,
          detectionAttempts: settings.detectionAttempts,
          agreementNanos: settings.agreement,
        },
      }),
    );
    return {
      ...writer,
      auxiliary: register,
      first,
      fillWaitNanos: settings.fillWait,
      timeoutBackoff: settings.timeoutBackoff,
      retryWaitNanos: settings.retryWait,
      operationTimeoutNanos: settings.operationTimeout,
    };
  },

  operations: {
    append: { description: "Append a record.", run: append },
    ...readAndTrimOperations(
      { read, tail, trim },
      { read: "Read the client's next unread position or a random known one, and fill it if it is a hole." },
    ),
  },

  invariants: CORFU_INVARIANTS,
  check: ({ topology, reportViolation }) => corfuChecks(topology.first, reportViolation),
  mutations: MUTATIONS,
  phases,

  explore: {
    defaults: {
      mix: ["append", "latest"],
      // With no delay, filling a hole and agreeing on a projection need no timeout.
      settings: {
        chains: 1,
        replicas: 2,
        spares: 0,
        sequencers: 1,
        detectionAttempts: 1,
        fillWait: 0,
        agreement: 0,
      },
    },
    finishAnytime: true,
    assumptions: [
      NO_OPERATION_TIMEOUT,
      "Each round of a manager after its first counts as a timeout.",
      "A reader fills a hole only if `fillWait` is 0.",
    ],
  },

  // At least one unit of each chain must keep its data. A durable unit keeps it through a crash, unless its
  // disk is lost too.
  canRecover: isLogRecoverable,
  mustRecover: { operations: ["append", "latest"] },
  mayCrash: ({ replicas, sequencers, managers }) => ({
    storage: replicas - 1,
    sequencer: sequencers,
    manager: managers,
  }),
});
