/** Generates small fault scenarios for every built-in system. Each choice shrinks towards the simplest one. */

import { join } from "node:path";
import fc from "fast-check";

const APPS = join(import.meta.dirname, "../../../../scenarios/apps");
const oneOf = fc.constantFrom;
const ms = (millis) => `${millis}ms`;

export const WARMUP_MS = 500;

const KINDS = {
  pause: (of) => ({ pause: of }),
  crash: (of) => ({ crash: of }),
  lostDisk: (of) => ({ crash: { of, host: "on", disk: "lost" } }),
  partition: (of) => ({ partition: of }),
  oneWay: (of) => ({ partition: { of, shape: "oneWay" } }),
  delay: (of) => ({ delay: { of, by: "20ms" } }),
  shortDelay: (of) => ({ delay: { of, by: "1ms" } }),
  slowCpu: (of) => ({ slowCpu: { of, factor: "5x" } }),
  reset: (of) => ({ reset: of }),
  loss: (of) => ({ loss: { of, share: "10%" } }),
  packetLoss: (of) => ({ packetLoss: { of, share: "5%" } }),
  duplicate: (of) => ({ duplicate: { of, share: "20%" } }),
  corrupt: (of) => ({ corrupt: { of, share: "2%" } }),
  reorder: (of) => ({ reorder: of }),
  bandwidth: (of) => ({ bandwidth: { of, slow: "100x" } }),
  slowDisk: (of) => ({ disk: { of, slow: "20x" } }),
  stalledDisk: (of) => ({ disk: { of, stalled: "on" } }),
  clock: (of) => ({ clock: { of, offset: "200ms" } }),
};

function faultsOn(targets) {
  const once = fc.record({
    // Round times make faults coincide with each other and with paced requests.
    at: fc.oneof(oneOf(1000, 1500, 2100, 2600), fc.integer({ min: 1000, max: 2600 })).map(ms),
    for: oneOf("400ms", "1ms", "100ms", "1500ms", undefined),
  });
  const recurring = fc.record({
    every: oneOf("700ms", "300ms", "exponential 700ms"),
    for: oneOf("50ms", "200ms"),
    from: oneOf("1s"),
    until: oneOf("3s", undefined),
  });
  const fault = fc
    .tuple(
      fc.oneof({ arbitrary: once, weight: 5 }, { arbitrary: recurring, weight: 1 }),
      fc.oneof(oneOf("pause", "crash", "crash", "partition"), oneOf("crash", ...Object.keys(KINDS))),
      oneOf(...targets, "client-w0"),
    )
    .map(([time, kind, of]) => ({
      ...time,
      ...(kind === "reset" && { for: undefined }),
      ...KINDS[kind](of),
    }));
  return fc.oneof(fc.tuple(fault), fc.array(fault, { minLength: 1, maxLength: 3 }));
}

/** `latencyMs` sizes a closed loop, so that it sends about `rate` requests per second. */
function arrivalOf(rate, latencyMs, isApplication) {
  const clients = Math.max(3, Math.ceil((rate * latencyMs) / 500));
  const periodMs = Math.round((1000 * clients) / rate);
  const open = [
    { poisson: { rate: `${rate}/s` } },
    { closedLoop: { clients, think: ms(Math.max(1, periodMs - latencyMs)) } },
  ];
  if (!isApplication) return oneOf(...open, { paced: { clients, interval: ms(periodMs) } });
  const steps = [
    { from: "0s", rate: `${rate}/s` },
    { from: "2s", rate: `${2 * rate}/s` },
    { from: "3500ms", rate: `${rate / 2}/s` },
  ];
  return oneOf(...open, { constantRate: { rate: `${rate}/s` } }, { poisson: { rate: steps } });
}

const named = (workloads) => workloads.map((each, i) => ({ name: `w${i}`, ...each }));

/** A system whose clients call its operations directly. */
function direct(fields, mixes, targets, rates = [60, 150, 60, 150, 12]) {
  const workload = (mix, i) =>
    oneOf(...rates).chain((rate) =>
      fc.record({
        arrival: arrivalOf(rate, 4, false),
        mix: oneOf(mix),
        start: i === 0 ? oneOf(undefined) : oneOf(undefined, undefined, "1800ms"),
      }),
    );
  return fc.record({
    fields,
    workload: oneOf(...mixes).chain((each) => fc.tuple(...each.map(workload)).map(named)),
    faults: faultsOn(targets),
  });
}

const mixesOf = (write, read) => [
  [{ [write]: 1 }],
  [{ [write]: 1, [read]: 1 }],
  [{ [write]: 1 }, { [read]: 1 }],
];
const CUTS = { localCut: "4ms", globalCut: "4ms" };

const boki = direct(
  fc.record({
    cluster: fc.record({ engines: oneOf(2, 3), storages: oneOf(3, 4), spareSequencers: oneOf(0, 1) }),
    reconfigure: oneOf(...Array(5), [{ at: "1700ms" }]),
    boki: oneOf("300ms", "1s").map((zookeeperSessionTimeout) => ({ ...CUTS, zookeeperSessionTimeout })),
  }),
  mixesOf("append", "readPrev"),
  ["primary", "any backup", "storage-1", "engine-2", "engines", "controller", "zookeeper", "gateway"],
);

const others = [
  ["raft", "append", "read", ["leader", "any follower", "nodes"]],
  ["corfu", "append", "read", ["leader", "storage-1", "manager-1"]],
  ["scalog", "append", "read", ["leader", "storage-1"], { reportEvery: "4ms", cutEvery: "4ms" }],
  ["erwin", "append", "read", ["leader", "storage-1", "replica-2"]],
  ["replicated-kv", "put", "get", ["leader", "server-1"]],
  ["replicated-counter", "add", "readStale", ["leader", "server-1"]],
  ["boki-queue", "push", "pop", ["log-1"]],
  ["boki-store", "change", "look", ["log-1"]],
  ["boki-flow", "buy", "move", ["worker-1", "store-1", "log-1"]],
  ["beldi", "buy", "move", ["worker-1", "store-1"]],
  ["abd", "write", "read", ["replica-1", "replicas"]],
  ["paxos", "write", "read", ["server-1", "servers"]],
  ["two-phase-commit", "transact", "transact", ["coordinator-1", "participant-1"]],
].map(([system, write, read, targets, settings]) =>
  direct(oneOf({ system, settings }), mixesOf(write, read), targets),
);

/** At this rate, the second before the first fault can replace the twin. */
const busy = direct(oneOf({ system: "abd" }), [[{ write: 1 }]], ["replica-1", "replicas"], [3000]);

/** Each kind has a name, its work, its latency and its rate. `Render` overloads its cores. */
const PING = ["Ping", { cpu: "200us" }, 1, 100];
const SEARCH = ["Search", { sleep: "60ms" }, 60, 40];
const EXPORT = ["Export", { sleep: "900ms" }, 900, 6];
const RENDER = ["Render", { cpu: "500ms" }, 500, 12];

function applicationOf(system, kinds) {
  const each = (entry) => Object.fromEntries(kinds.map(entry));
  const workers = system === "nightcore" ? { minWorkers: 16 } : {};
  return {
    name: "generated",
    functions: each(([kind, step]) => [
      kind,
      { language: "go", ...workers, methods: { Run: { steps: [step] } } },
    ]),
    requests: each(([kind]) => [kind.toLowerCase(), { call: `${kind}.Run` }]),
    mixes: {
      ...each(([kind]) => [kind.toLowerCase(), { [kind.toLowerCase()]: 1 }]),
      all: each(([kind, , , rate]) => [kind.toLowerCase(), rate]),
    },
  };
}

const POLICIES = oneOf({}, {}, { timeout: "2s" }, { timeout: "2s", retry: { attempts: 3 } });

const applications = fc
  .tuple(
    oneOf("nightcore", "nightcore", "rpc", "openfaas", "lambda"),
    oneOf([PING], [PING, SEARCH], [PING, EXPORT], [PING, SEARCH, EXPORT], [PING, RENDER], [EXPORT]),
    oneOf(false, false, true),
  )
  .chain(([system, kinds, isMixed]) => {
    const workload = (mix, rate, latencyMs) =>
      fc
        .tuple(arrivalOf(rate, latencyMs, true), POLICIES)
        .map(([arrival, policy]) => ({ arrival, mix, ...policy }));
    const workloads = isMixed
      ? [workload("all", kinds.length === 1 ? kinds[0][3] : 100, 100)]
      : kinds.map(([kind, , latencyMs, rate]) => workload(kind.toLowerCase(), rate, latencyMs));
    const services = kinds.map(([kind]) => `service ${kind}`);
    const hasNodes = system !== "lambda";
    return fc.record({
      fields: oneOf({ system, ...(hasNodes && { cluster: { nodes: 2, coresPerNode: 2 } }) }),
      application: oneOf(applicationOf(system, kinds)),
      workload: fc.tuple(...workloads).map(named),
      faults: faultsOn([...services, ...(hasNodes ? ["node-2", "node-2"] : [])]),
    });
  });

const onLog = (file, fields, workload, targets) =>
  fc.record({
    fields: oneOf({
      system: "nightcore-boki",
      application: join(APPS, file),
      cluster: { nodes: 2 },
      boki: { ...CUTS, engineCache: "on", zookeeperSessionTimeout: "500ms" },
      ...fields,
    }),
    workload: workload.map(named),
    faults: faultsOn([...targets, "engine-2", "engines", "primary", "storage-1"]),
  });

const calls = (mix, rate, latencyMs) =>
  fc
    .tuple(arrivalOf(rate, latencyMs, true), POLICIES)
    .map(([arrival, policy]) => [{ arrival, mix, ...policy }]);

const libraries = [
  onLog("ledger.yaml", {}, calls("branch", 60, 8), ["service Account", "service Audit"]),
  onLog("accounts.yaml", {}, calls("transfers", 30, 20), ["service Bank"]),
  onLog("travel.yaml", {}, calls("bookings", 6, 200), ["service Hotel"]),
  onLog(
    "queues.yaml",
    {
      nightcore: { callTimeout: "0s" },
      variables: { producerInterval: 40e6, consumerInterval: 20e6, messages: 60, shards: 2 },
    },
    oneOf("10ms", undefined).map((stop) => [
      { arrival: { closedLoop: { clients: 2 } }, mix: "boki-producers", stop },
      { arrival: { closedLoop: { clients: 2 } }, mix: "boki-consumers" },
    ]),
    ["service Consumer", "any running worker of Consumer", "client-w1"],
  ),
];

/** Gives a scenario's content, and that of its application if it has a generated one. */
export const faultScenarios = fc
  .record({
    system: fc.oneof(
      { arbitrary: applications, weight: 4 },
      { arbitrary: boki, weight: 2 },
      { arbitrary: fc.oneof(...others, busy), weight: 3 },
      { arbitrary: fc.oneof(...libraries), weight: 1 },
    ),
    seed: fc.integer({ min: 1, max: 1000 }),
    replications: oneOf(1, 1, 1, 1, 1, 1, 1, 2),
    relation: oneOf("untouched", "order", "longer"),
  })
  .map(({ system: { fields, application, ...parts }, relation, ...rest }) => ({
    relation,
    application,
    // JSON drops the fields that are undefined.
    scenario: JSON.parse(
      JSON.stringify({
        name: "audited",
        warmup: ms(WARMUP_MS),
        duration: "5s",
        ...rest,
        ...fields,
        ...(application && { application: "app.yaml" }),
        ...parts,
      }),
    ),
  }));
