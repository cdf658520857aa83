import { describe, expect, test } from "vitest";
import { START_UP_NANOS } from "../../../../models/boki/deployment/cluster.ts";
import { viewOfJoined } from "../../../../models/boki/protocol/identifiers.ts";
import { machineChecks } from "../../../../models/libraries/state-machines/checks.ts";
import { counter } from "../../../../models/libraries/state-machines/counter.ts";
import { MUTATIONS_OF_LISTS } from "../../../../models/libraries/state-machines/mutations.ts";
import { fuzzTargetOf } from "../../../../models/registry.ts";
import { defaultsOf } from "../../../../models/system/settings.ts";
import { drawCase } from "../../../../scenarios/cases/generate-case.ts";
import { runCase } from "../../../../scenarios/cases/run-case.ts";
import { MILLISECOND } from "../../../../sim/units.ts";
import { runLog } from "../../logs/log-run.ts";

const LOAD_MILLIS = 200;

const client = (name, mix) => ({
  name,
  mix,
  startNanos: 0,
  stopNanos: LOAD_MILLIS * MILLISECOND,
  arrival: { kind: "closedLoop", clients: 1, think: { kind: "constant", value: MILLISECOND } },
});

const fault = (kind, name, atMillis, forMillis, more = {}) => ({
  atNanos: START_UP_NANOS + atMillis * MILLISECOND,
  ...(forMillis !== undefined && { forNanos: forMillis * MILLISECOND }),
  fault: { kind, of: { names: [name] }, ...more },
});

function run({ settings = {}, faults = [], ...options } = {}) {
  const result = runLog(counter, {
    free: true,
    clients: [client("a", { add: 1 }), client("b", { add: 1, read: 1, readStale: 1 })],
    faults: { timed: faults },
    untilNanos: START_UP_NANOS + 2 * LOAD_MILLIS * MILLISECOND,
    settings: {
      log: "boki",
      bokiZookeeperSessionTimeout: 30 * MILLISECOND,
      requestTimeout: 5 * MILLISECOND,
      ...settings,
    },
    ...options,
  });
  const servers = result.topology.hosts[0].map((address) => result.simulation.stateOf(address));
  return { ...result, servers };
}

/** Checks that every operation succeeded and that every replica has applied each `add` exactly once. */
function expectConverged({ violated, simulation, servers }) {
  expect(violated).toEqual([]);
  const { history } = simulation.recorder;
  expect(history.filter(({ type }) => type !== "invoke" && type !== "ok")).toEqual([]);
  expect(simulation.recorder.pending()).toEqual([]);
  const adds = history.filter(({ type, name }) => type === "invoke" && name === "add");
  expect(adds.length).toBeGreaterThan(20);
  const total = adds.reduce((sum, { value }) => sum + value.input, 0);
  expect(servers.map(({ replicas }) => replicas.get(0).state.total)).toEqual(servers.map(() => total));
}

describe("a state machine on Boki's log", () => {
  test("runs each server on the host of an engine, with Boki's costs", () => {
    const result = run({ free: false });
    expectConverged(result);
    const hostOf = (name) => result.simulation.processes.find((process) => process.name === name).host;
    for (const id of [1, 2, 3]) expect(hostOf(`server-${id}`)).toBe(hostOf(`engine-${id}`));
  });

  test("reads through remote indexes when there are more servers than index replicas", () => {
    const result = run({ settings: { servers: 5, replicas: 5 } });
    expectConverged(result);
    expect(result.simulation.recorder.counts().get("readIndex.remote")).toBeGreaterThan(0);
  });

  test.each(["sequencer-1", "storage-1", "engine-4"])("continues in a new view after %s is lost", (name) => {
    const result = run({ faults: [fault("crash", name, 40, undefined, { wholeHost: true })] });
    expectConverged(result);
    expect(result.servers.map(({ applied }) => viewOfJoined(applied))).toEqual([1, 1, 1]);
  });

  test("opens a new call when a server's engine restarts without the server", () => {
    const result = run({ faults: [fault("crash", "engine-1", 40, 10)] });
    expectConverged(result);
    expect(result.outputs("comeBack")).toEqual([]);
  });

  test("recovers when a server restarts many times within the engine's processing time", () => {
    const faults = Array.from({ length: 6 }, (_, i) => fault("crash", "server-1", 40 + i / 10, 0.05));
    expectConverged(run({ free: false, faults: [fault("pause", "engine-1", 39, 5), ...faults] }));
  });

  test("replays the log across views after a server's host has crashed", () => {
    const faults = [fault("crash", "server-1", 40, 80, { wholeHost: true })];
    const result = run({ faults, settings: { snapshotEvery: 0 } });
    expectConverged(result);
    expect(result.outputs("comeBack")).toHaveLength(1);
    expect(viewOfJoined(result.servers[0].applied)).toBeGreaterThan(0);
  });

  test.each([
    ["store", []],
    ["log", []],
    ["store", [fault("crash", "sequencer-1", 30)]],
    ["log", [fault("crash", "sequencer-1", 30)]],
  ])("does not mistake trimmed records for a gap (snapshots in the %s, case %#)", (snapshotsIn, more) => {
    const result = run({
      faults: [fault("pause", "server-1", 20, 130), ...more],
      settings: { snapshotEvery: 10 * MILLISECOND, snapshotsIn, snapshotSize: 4_096 },
    });
    expectConverged(result);
    expect(result.servers[0].restoredAt).toBeGreaterThan(0);
  });

  test("does not answer a query from an engine whose index lags", () => {
    const from = { names: ["sequencer-1"] };
    const faults = [fault("partition", "engine-1", 20, 150, { shape: "symmetric", from })];
    const readers = { ...client("b", { read: 1 }), arrival: { kind: "constantRate", perSecond: 1_000 } };
    expectConverged(run({ faults, clients: [client("a", { add: 1 }), readers] }));
  });

  test("has the same digest in checked mode", () => {
    const options = {
      faults: [fault("crash", "sequencer-1", 5)],
      settings: { bokiZookeeperSessionTimeout: 100 * MILLISECOND, snapshotEvery: 20 * MILLISECOND },
      clients: [{ ...client("a", { add: 1, read: 1 }), stopNanos: 10 * MILLISECOND }],
    };
    expect(run({ ...options, mode: "checked" }).digest).toBe(run(options).digest);
  });

  test("rejects more replicas than nodes", () => {
    const conflicts = (given) =>
      counter.conflicts({ ...defaultsOf(counter.settings), log: "boki", ...given }).map(({ field }) => field);
    expect(conflicts({})).toEqual([]);
    expect(conflicts({ bokiStorages: 2, bokiSequencers: 1 })).toEqual([
      "bokiMetalogReplicas",
      "bokiUserlogReplicas",
    ]);
    expect(conflicts({ bokiIndexReplicas: 5 })).toEqual(["bokiIndexReplicas"]);
    expect(conflicts({ bokiIndexReplicas: 5, servers: 5 })).toEqual([]);
  });
});

test("the checker reports a server that skips a record which another has applied", () => {
  const violated = [];
  const { observe } = machineChecks({ initial: () => ({}), commands: {} }, 1, (name) => violated.push(name));
  observe(1, { kind: "gap", position: 0, end: 10 });
  observe(1, { kind: "record", position: 10, commands: [] });
  observe(2, { kind: "gap", position: 0, end: 10 });
  expect(violated).toEqual([]);
  observe(3, { kind: "gap", position: 0, end: 11 });
  expect(violated).toEqual(["agreed"]);
});

describe("fuzzing on Boki's log", () => {
  function* verdicts(mutation, runs, settings = {}) {
    const system = fuzzTargetOf({ system: "replicated-kv" });
    const given = { settings: { log: "boki", ...settings } };
    const campaign = { system: "replicated-kv", seed: 1, mutation, calm: false, given };
    for (let index = 0; index < runs; index++) {
      const built = [];
      const verdict = runCase(system, drawCase(system, campaign, index), {
        onBuilt: (simulation) => built.push(simulation),
      });
      const [simulation] = built;
      const zooKeeper = simulation.stateOf(
        simulation.processes.find(({ role }) => role === "zookeeper").address,
      );
      yield { ...verdict, views: zooKeeper.log.filter(({ phase }) => phase === "new").length };
    }
  }

  test("violates no invariant and completes every operation, although views change", () => {
    // A long run can delay messages for most of the default timeout.
    const all = [...verdicts("none", 40, { operationTimeout: 60_000 * MILLISECOND })];
    expect(all.flatMap(({ failures }) => failures)).toEqual([]);
    expect(all.filter(({ requests }) => requests.failed + requests.unknown > 0)).toEqual([]);
    expect(all.filter(({ views }) => views > 1).length).toBeGreaterThan(4);
  });

  test.each(Object.entries(MUTATIONS_OF_LISTS))("finds %s", (mutation, { breaks }) => {
    const found = verdicts(mutation, 500).some(({ failures }) =>
      failures.some(({ name }) => name === breaks[0]),
    );
    expect(found).toBe(true);
  });
});
