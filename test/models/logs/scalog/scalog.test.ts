import { describe, expect, test } from "vitest";
import { NETWORK_DEFAULTS } from "../../../../models/boki/protocol/config.ts";
import { cutAfter, locationOf, positionAt } from "../../../../models/logs/scalog/cuts.ts";
import type { OrdererState } from "../../../../models/logs/scalog/orderer.ts";
import { scalog } from "../../../../models/logs/scalog/scalog.ts";
import type { DataServerState } from "../../../../models/logs/scalog/server.ts";
import { DISK_DEFAULTS } from "../../../../models/system/constants/hardware.ts";
import type { ValuesOf } from "../../../../models/system/settings.ts";
import type { TimedFault } from "../../../../sim/faults/fault.ts";
import { last, list, slice } from "../../../../sim/structures/list.ts";
import { MICROSECOND, MILLISECOND } from "../../../../sim/units.ts";
import { failuresOf } from "../cases.ts";
import { type RunOptions, runLog } from "../log-run.ts";

const HOP = 100 * MICROSECOND;
const always = <Value>(value: Value) => ({ kind: "constant", value }) as const;

/** CPU work and transmission are free, and each message takes one hop. */
const FREE = {
  free: true,
  network: { ...NETWORK_DEFAULTS, coresPerHost: 8, latency: always(HOP) },
  disk: { ...DISK_DEFAULTS, syncLatency: always(30 * MICROSECOND), bytesPerSecond: 1e18 },
} as const;
const QUICK = {
  heartbeat: MILLISECOND,
  detection: 10 * MILLISECOND,
  electionTimeout: 10 * MILLISECOND,
  requestTimeout: 2 * MILLISECOND,
  shards: 2,
  replicas: 2,
};

const client = (name: string, mix: Record<string, number>) => ({
  name,
  mix,
  startNanos: 2 * MILLISECOND,
  stopNanos: 100 * MILLISECOND,
  arrival: { kind: "closedLoop", clients: 2, think: { kind: "exponential", mean: HOP } } as const,
});
const run = (
  settings: Partial<ValuesOf<typeof scalog.settings>>,
  options: RunOptions<typeof scalog.settings>,
) =>
  runLog(scalog, { ...FREE, untilNanos: 300 * MILLISECOND, ...options, settings: { ...QUICK, ...settings } });
const down = (name: string, fromMillis: number, forMillis: number): TimedFault => ({
  atNanos: fromMillis * MILLISECOND,
  forNanos: forMillis * MILLISECOND,
  fault: { kind: "crash", of: { names: [name] }, wholeHost: true },
});

test("an append takes 7 hops and two waits of up to an interval", () => {
  const every = 300 * MICROSECOND;
  const { simulation } = run(
    { durable: false, reportEvery: every, cutEvery: every },
    { clients: [client("a", { append: 1 })] },
  );
  const { count, sumNanos, maxNanos } = simulation.recorder.results()[0]!;
  expect(count).toBeGreaterThan(100);
  expect(sumNanos / count).toBeGreaterThan(7 * HOP + 0.7 * every);
  expect(sumNanos / count).toBeLessThan(7 * HOP + 1.3 * every);
  expect(maxNanos).toBeLessThanOrEqual(7 * HOP + 2 * every);
});

test("an append that arrives before the first ordering leader is elected does not wait for a heartbeat", () => {
  const heartbeat = 50 * MILLISECOND;
  const first = { ...client("a", { append: 1 }), startNanos: 0 };
  const { simulation } = run(
    { heartbeat, detection: 3 * heartbeat, electionTimeout: 3 * heartbeat },
    { clients: [first] },
  );
  expect(simulation.recorder.results()[0]!.maxNanos).toBeLessThan(5 * MILLISECOND);
});

test("cuts determine the position of each record", () => {
  const first = cutAfter(undefined, [2, 1], []);
  const second = cutAfter(first, [3, 3], []);
  const cuts = list([first, second]);
  const locations = Array.from({ length: 7 }, (_, position) => locationOf(cuts, position));
  expect(locations.map((each) => each && [each.segment, each.index])).toEqual([
    [0, 0],
    [0, 1],
    [1, 0],

    [0, 2],
    [1, 1],
    [1, 2],
    undefined,
  ]);
  expect(locations.slice(0, 6).map((each) => positionAt(cuts, each!))).toEqual([0, 1, 2, 3, 4, 5]);
  expect(positionAt(cuts, { segment: 0, index: 3 })).toBeUndefined();
});

describe("when a server fails", () => {
  const clients = [client("a", { append: 4, read: 1 })];

  test("for long, its shard is finalized and clients move to the other shard", () => {
    const { simulation, topology, violated, outputs } = run(
      {},
      { clients, faults: { timed: [down("storage-1", 20, 500)] } },
    );
    const { cuts } = simulation.stateOf(topology.nodes[0]!) as OrdererState;
    expect(last(cuts)!.finalized).toEqual([0]);
    expect(outputs("append").length).toBeGreaterThan(100);
    expect(violated).toEqual([]);
  });

  test("briefly, it recovers its segment from its peers and the shard continues", () => {
    const options = { clients, faults: { timed: [down("storage-1", 20, 3)] } };
    const result = run({}, options);
    const [first, second] = result.topology.shards[0]!.map(
      (server) => result.simulation.stateOf(server) as DataServerState,
    );
    expect([first!.status, last(first!.cuts)!.finalized]).toEqual(["serving", []]);
    expect(slice(first!.segments[0]!.ids)).toEqual(slice(second!.segments[0]!.ids));
    expect(result.violated).toEqual([]);
    expect(run({}, { ...options, mode: "checked" }).digest).toBe(result.digest);
  });

  test("that leads the ordering group, appends wait for the next leader and none is lost", () => {
    const { simulation, violated, outputs } = run(
      {},
      { clients, faults: { timed: [down("orderer-1", 20, 500)] } },
    );
    const { maxNanos } = simulation.recorder.results().find(({ name }) => name === "append")!;
    expect(maxNanos).toBeGreaterThan(8 * MILLISECOND);
    expect(maxNanos).toBeLessThan(30 * MILLISECOND);
    expect(outputs("append").length).toBeGreaterThan(100);
    expect(violated).toEqual([]);
  });
});

test("all invariants hold in fuzzed cases", () => {
  expect(failuresOf("scalog", 60)).toEqual([]);
});
