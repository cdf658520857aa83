/** Turns the definition of a state machine into a system: servers that replicate it through a shared log. */

import type { Address } from "../../../sim/machine.ts";
import { MICROSECOND, MILLISECOND, SECOND } from "../../../sim/units.ts";
import type { Bug } from "../../system/bugs.ts";
import type { SystemDefinition } from "../../system/definition.ts";
import { defineSystem } from "../../system/definition.ts";
import type { PhaseTable } from "../../system/phases.ts";
import { cost, count, oneOf, size, time } from "../../system/settings.ts";
import { machineChecks } from "./checks.ts";
import { chosenLog, LOG_REPLIES, LOG_SETTINGS, LOG_TIMERS } from "./logs.ts";
import { MUTATIONS, type Mutation } from "./mutations.ts";
import { operationsOf, type Topology } from "./operations.ts";
import { createServer } from "./server.ts";
import type { ServerState } from "./server-state.ts";
import { snapshots } from "./snapshot-store.ts";
import { allInvariantsOf } from "./state-invariants.ts";
import { expectMachine, type StateMachine } from "./state-machine.ts";

const OWN_SETTINGS = {
  servers: count(3, "Servers that hold replicas, in addition to the log's nodes.", {
    min: 1,
    max: 1_000,
    fuzzValues: [1, 2, 3],
  }),
  machines: count(1, "State machines on the log, each with its own state.", {
    min: 1,
    max: 10_000,
    fuzzValues: [1, 2, 5],
  }),
  replicas: count(3, "Replicas of each state machine, each on a different server.", {
    min: 1,
    fuzzValues: [1, 2, 3],
    formerName: "copies",
  }),
  commandSize: size(
    512,
    "Size of a command in messages and records. A record holds as many commands as fit.",
    {
      min: 1,
      source: "CORFU, NSDI'12: commands of 512 B",
    },
  ),
  applyCost: cost(1 * MICROSECOND, "CPU time to apply a command on each replica."),
  maxAppendsInFlight: count(
    2,
    "Appends that a server has in flight at most. Further commands are batched into the next record.",
    {
      min: 1,
      fuzzValues: [1, 2, 8],
      formerName: "appendsAtOnce",
    },
  ),
  maxReadsInFlight: count(64, "Reads that a server has in flight at most.", {
    min: 1,
    fuzzValues: [1, 8],
    formerName: "readsAtOnce",
  }),
  followEvery: time(
    10 * MILLISECOND,
    "How often a server polls the log's tail, which bounds the age of stale reads.",
    {
      min: 1_000,
      fuzzValues: [10 * MILLISECOND, 100 * MILLISECOND],
    },
  ),
  snapshotEvery: time(
    SECOND,
    "How often each state machine is snapshotted and the log trimmed. With 0s there are no snapshots, and a restarted server replays the whole log.",
    { fuzzValues: [0, 5 * MILLISECOND, 50 * MILLISECOND] },
  ),
  snapshotsIn: oneOf(
    ["store", "log"],
    "Where snapshots are kept: in a separate store, or in the log, where every server reads them.",
    { fuzzValues: ["store", "log"] },
  ),
  snapshotSize: size(65_536, "Size of a snapshot in messages and on disk."),
};

const { log, ...others } = LOG_SETTINGS;
const settings = { log, ...OWN_SETTINGS, ...others };

/** A single Raft node is the smallest log. Exploring the logs themselves covers their replication. */
const EXPLORED_SETTINGS = {
  log: "raft",
  raftNodes: 1,
  durable: false,
  servers: 2,
  snapshotEvery: 0,
} as const;

const phases: PhaseTable = {
  update: { way: "request to a server" },
  query: { way: "request to a server" },
  answer: { way: "reply" },
  ...Object.fromEntries(
    Object.entries(LOG_REPLIES).flatMap(([way, kinds]) =>
      kinds.map((kind) => [kind, { way, takesUp: ["update", "query"], sends: ["answer"] }]),
    ),
  ),
  "#client": { way: "client", waiting: "wait for another server" },
  "#server": { way: "server", waiting: "wait for a log timeout or a hole" },
};

/**
 * Returns a system that replicates a state machine through a shared log (docs/guides/state-machines.md).
 *
 *     export default defineStateMachine({
 *       name: "counter",
 *       summary: "A counter",
 *       initial: () => ({ total: 0 }),
 *       commands: { add: { description: "Add one.", apply: (state) => ++state.total } },
 *       queries: { read: { description: "Read it.", evaluate: (state) => state.total } },
 *     });
 *
 * `mutations` lists the server bugs that can be injected.
 */
export function defineStateMachine<State extends object>(
  machine: StateMachine<State>,
  mutations: Readonly<Record<string, Bug>> = MUTATIONS,
): SystemDefinition<typeof settings, Topology> {
  expectMachine(machine);
  // Each further operation multiplies the states, so exploration starts with one command and one query.
  const [command] = Object.keys(machine.commands);
  const [query = command] = Object.keys(machine.queries ?? {});
  return defineSystem<typeof settings, Topology>({
    name: machine.name,
    summary: machine.summary,
    settings,
    conflicts(values) {
      const { servers, replicas, commandSize, recordSize } = values;
      return [
        ...(replicas > servers && replicas !== OWN_SETTINGS.replicas.byDefault
          ? [
              {
                field: "replicas" as const,
                related: ["servers" as const],
                message: `there are only ${servers} servers`,
              },
            ]
          : []),
        ...(commandSize > recordSize
          ? [{ field: "commandSize" as const, message: "a command is larger than a log record" }]
          : []),
        ...(chosenLog(values).conflicts() as never[]),
      ];
    },
    startUpNanos: (values) => chosenLog(values).startUpNanos,
    build(deployment) {
      const { settings: values, mutation, add } = deployment;
      const { servers, machines, commandSize, recordSize, snapshotEvery, snapshotSize } = values;
      const replicas = Math.min(values.replicas, servers);
      const hosts: Address[][] = Array.from({ length: machines }, () => []);
      const log = chosenLog(values);
      const attachServer = log.build(deployment);
      const config = {
        readyNanos: log.startUpNanos,
        machinesOnLog: machines,
        snapshots: snapshotEvery === 0 ? undefined : values.snapshotsIn === "log" ? "log" : addStore(),
        snapshotEveryNanos: snapshotEvery,
        snapshotBytes: snapshotSize,
        requestTimeoutNanos: values.requestTimeout,
        followEveryNanos: values.followEvery,
        applyNanos: values.applyCost,
        recordBytes: recordSize,
        commandBytes: commandSize,
        commandsPerRecord: Math.floor(recordSize / commandSize),
        maxAppendsInFlight: values.maxAppendsInFlight,
        maxReadsInFlight: values.maxReadsInFlight,
        mutation: mutation as Mutation | undefined,
      } as const;
      const server = createServer(machine, log.client);
      for (let index = 0; index < servers; index++) {
        // Replicas are placed round-robin, so those of one state machine are on different servers.
        const own = hosts.flatMap((_, number) =>
          (index - ((number * replicas) % servers) + servers) % servers < replicas ? [number] : [],
        );
        const address = attachServer(index, (topology, placement) =>
          add("server", {
            machine: server,
            config: { ...config, log: topology, machines: own },
            ...placement,
          }),
        );
        for (const number of own) hosts[number]!.push(address);
      }
      return {
        hosts,
        commandBytes: commandSize,
        patienceNanos: values.requestTimeout,
        giveUpNanos: values.operationTimeout,
        timeoutBackoff: values.timeoutBackoff,
        suspectNanos: values.suspectTimeouts * values.requestTimeout,
      };

      function addStore(): Address {
        return add("snapshots", {
          machine: snapshots,
          config: { machines, snapshotBytes: snapshotSize },
          hasDisk: true,
          name: "snapshots",
        });
      }
    },
    operations: operationsOf(machine),
    invariants: allInvariantsOf(machine),
    check: ({ topology, reportViolation, stateOf }) =>
      machineChecks(machine, topology.hosts.length, reportViolation, () =>
        [...new Set(topology.hosts.flat())].map((at) => [at, stateOf(at) as ServerState | undefined]),
      ),
    mutations,
    phases,
    // A server can rebuild its state from the log and the snapshots, so only the log limits crashes of
    // servers.
    mayCrash(values) {
      const inLog = chosenLog(values).mayCrash();
      return { ...inLog, server: inLog.server ?? values.servers, snapshots: 1 };
    },
    explore: {
      defaults: {
        settings: EXPLORED_SETTINGS,
        clients: 1,
        script: [command!, query!],
        timeouts: 0,
        choices: 2,
      },
      timers: { ...LOG_TIMERS, "server.follow": "never" },
      assumptions: [
        "Servers read the log's tail when they start and for queries, but do not poll it.",
        "The log keeps the assumptions of its own exploration. Operations never give up.",
      ],
    },
  });
}
