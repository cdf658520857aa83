import { describe, expect, test } from "vitest";
import { NETWORK_DEFAULTS } from "../../../../models/boki/protocol/config.ts";
import { counter } from "../../../../models/libraries/state-machines/counter.ts";
import { keyValues } from "../../../../models/libraries/state-machines/key-values.ts";
import type { ServerState } from "../../../../models/libraries/state-machines/server-state.ts";
import { defineStateMachine } from "../../../../models/public/define-state-machine.ts";
import { DISK_DEFAULTS } from "../../../../models/system/constants/hardware.ts";
import type { TimedFault } from "../../../../sim/faults/fault.ts";
import { MICROSECOND, MILLISECOND } from "../../../../sim/units.ts";
import { failuresOf } from "../../logs/cases.ts";
import { type RunOptions, runLog } from "../../logs/log-run.ts";

const HOP = 100 * MICROSECOND;
const LOAD_NANOS = 40 * MILLISECOND;
const always = <Value>(value: Value) => ({ kind: "constant", value }) as const;
/** CPU work and transmission are free, and each message takes one hop. */
const FREE = {
  free: true,
  network: { ...NETWORK_DEFAULTS, coresPerHost: 8, latency: always(HOP) },
  disk: { ...DISK_DEFAULTS, syncLatency: always(0), bytesPerSecond: 1e18 },
} as const;

const client = (name: string, mix: Record<string, number>) => ({
  name,
  mix,
  startNanos: 2 * MILLISECOND,
  stopNanos: LOAD_NANOS,
  arrival: { kind: "closedLoop", clients: 1, think: always(HOP) } as const,
});
const run = (options: RunOptions<typeof counter.settings>) =>
  runLog(counter, {
    ...FREE,
    untilNanos: 2 * LOAD_NANOS,
    ...options,
    settings: { requestTimeout: 2 * MILLISECOND, ...options.settings },
  });
const crash = (name: string): TimedFault => ({
  atNanos: 15 * MILLISECOND,
  forNanos: 4 * MILLISECOND,
  fault: { kind: "crash", of: { names: [name] }, wholeHost: true },
});
const serversOf = ({ simulation, topology }: ReturnType<typeof run>) =>
  topology.hosts[0]!.map((server) => simulation.stateOf(server) as ServerState);

describe("on Raft", () => {
  const hopsOf = (operation: string, servers: number) => {
    const { simulation } = run({ settings: { servers }, clients: [client("a", { [operation]: 1 })] });
    const results = simulation.recorder.results();
    const { sumNanos, count, maxNanos } = results.find(({ name }) => name === operation)!;
    return { most: maxNanos / HOP, mean: Math.round(sumNanos / count / HOP) };
  };

  test("an update takes 2 hops and an append, plus a read if another server made the previous update", () => {
    expect(hopsOf("add", 1)).toEqual({ most: 6, mean: 6 });
    expect(hopsOf("add", 3)).toEqual({ most: 8, mean: 7 });
  });

  test("a query takes 2 hops and a tail request, and a stale query only 2 hops", () => {
    expect(hopsOf("read", 3).mean).toBe(6);
    expect(hopsOf("readStale", 3)).toEqual({ most: 2, mean: 2 });
  });
});

describe("a server that has lost its replicas", () => {
  const options = {
    clients: [client("a", { add: 1 }), client("b", { add: 1, read: 1 })],
    faults: { timed: [crash("server-1")] },
  };

  test.each([
    ["replays the whole log if there are no snapshots", { snapshotEvery: 0 }],
    ["replays the log from the newest snapshot", { snapshotEvery: 4 * MILLISECOND }],
    [
      "finds snapshots in the trimmed log",
      { snapshotEvery: 4 * MILLISECOND, snapshotsIn: "log", snapshotSize: 8_192 },
    ],
  ] as const)("%s, and rebuilds the same state", (_, settings) => {
    const result = run({ ...options, settings });
    const [first, ...others] = serversOf(result).map(({ replicas }) => replicas.get(0)!);
    expect(first!.state).toEqual({ total: expect.any(Number) });
    expect(others.map(({ state }) => state)).toEqual([first!.state, first!.state]);
    expect([first!.next > 0, result.violated]).toEqual([settings.snapshotEvery > 0, []]);
    expect(result.outputs("comeBack")).toHaveLength(1);
  });

  test("recovers identically in fast and checked mode", () => {
    const settings = { snapshotEvery: 4 * MILLISECOND };
    expect(run({ ...options, settings, mode: "checked" }).digest).toBe(run({ ...options, settings }).digest);
  });
});

test("all invariants hold in fuzzed cases", () => {
  expect([...failuresOf("replicated-kv", 30), ...failuresOf("replicated-counter", 10)]).toEqual([]);
});

test("conflicting settings, including the log's, are reported by name", () => {
  const conflicts = (given: object) =>
    keyValues.conflicts!({
      ...Object.fromEntries(
        Object.entries(keyValues.settings).map(([name, { byDefault }]) => [name, byDefault]),
      ),
      ...given,
    } as never).map(({ field }) => field);
  expect([
    conflicts({}),
    conflicts({ servers: 2 }),
    conflicts({ servers: 2, replicas: 4 }),
    conflicts({ recordSize: 100 }),
    conflicts({ raftHeartbeat: 600 * MILLISECOND }),
    conflicts({ log: "corfu", corfuFillWait: 20_000 * MILLISECOND }),
  ]).toEqual([[], [], ["replicas"], ["commandSize"], ["raftElectionTimeout"], ["operationTimeout"]]);
});

test("an invalid definition is rejected with an explanation", () => {
  const define = (more: object) => () =>
    defineStateMachine({
      name: "clicks",
      summary: "Clicks",
      initial: () => ({ total: 0 }),
      commands: { click: { description: "Click.", apply: (state: { total: number }) => ++state.total } },
      ...more,
    });
  expect(define({})).not.toThrow();
  expect(define({ commands: {} })).toThrow("the state machine clicks has no commands");
  expect(define({ queries: { click: {} } })).toThrow(/command and a query .* click/);
  expect(define({ initial: () => 0 })).toThrow(/initial state .* is 0/);
  const { violated } = runLog(define({})(), {
    clients: [client("a", { click: 1 })],
    untilNanos: LOAD_NANOS,
  });
  expect(violated).toEqual([]);
  const apply = () => new Date(0);
  const dated = define({ commands: { click: { description: "Click.", apply } } })();
  expect(() => runLog(dated, { clients: [client("a", { click: 1 })] })).toThrow(
    "click must return plain data",
  );
});
