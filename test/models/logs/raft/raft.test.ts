import { describe, expect, test } from "vitest";
import { NETWORK_DEFAULTS } from "../../../../models/boki/protocol/config.ts";
import { raftChecks } from "../../../../models/logs/raft/checks.ts";
import { entryAt, lastIndex } from "../../../../models/logs/raft/log.ts";
import { raft } from "../../../../models/logs/raft/raft.ts";
import type { RaftNodeState } from "../../../../models/logs/raft/state.ts";
import { DISK_DEFAULTS } from "../../../../models/system/constants/hardware.ts";
import type { ValuesOf } from "../../../../models/system/settings.ts";
import type { TimedFault } from "../../../../sim/faults/fault.ts";
import { MICROSECOND, MILLISECOND } from "../../../../sim/units.ts";
import { failuresOf } from "../cases.ts";
import { type RunOptions, runLog } from "../log-run.ts";

const HOP = 100 * MICROSECOND;
const WRITE = 30 * MICROSECOND;
const always = <Value>(value: Value) => ({ kind: "constant", value }) as const;

/** CPU work and transmission are free, each message takes one hop, and all syncs take the same time. */
const FREE = {
  free: true,
  network: { ...NETWORK_DEFAULTS, coresPerHost: 8, latency: always(HOP) },
  disk: { ...DISK_DEFAULTS, syncLatency: always(WRITE), bytesPerSecond: 1e18 },
} as const;
const QUICK = { heartbeat: MILLISECOND, electionTimeout: 10 * MILLISECOND, requestTimeout: 2 * MILLISECOND };
const LOAD_NANOS = 100 * MILLISECOND;

const client = (name: string, mix: Record<string, number>) => ({
  name,
  mix,
  startNanos: 2 * MILLISECOND,
  stopNanos: LOAD_NANOS,
  arrival: { kind: "closedLoop", clients: 1, think: always(HOP) } as const,
});
const run = (options: RunOptions<typeof raft.settings>) =>
  runLog(raft, {
    ...FREE,
    untilNanos: 3 * LOAD_NANOS,
    ...options,
    settings: { ...QUICK, ...options.settings },
  });
const down = (name: string, fromNanos: number, forNanos: number): TimedFault => ({
  atNanos: fromNanos,
  forNanos,
  fault: { kind: "crash", of: { names: [name] }, wholeHost: true },
});
const nodesOf = ({ simulation, topology }: ReturnType<typeof run>) =>
  topology.nodes.map((node) => simulation.stateOf(node) as RaftNodeState);

describe("the latency of an operation is", () => {
  const latencies = (mix: Record<string, number>, settings: Partial<ValuesOf<typeof raft.settings>>) =>
    run({ settings, clients: [client("a", mix)] })
      .simulation.recorder.results()
      .map(({ name, count, sumNanos, maxNanos }) => [name, count > 50, sumNanos / count, maxNanos]);

  test.each([3, 5])("4 hops for an append to %i nodes in memory", (nodes) => {
    expect(latencies({ append: 1 }, { nodes, durable: false })).toEqual([["append", true, 4 * HOP, 4 * HOP]]);
  });

  test("longer by one disk write if the nodes are durable", () => {
    const expected = 4 * HOP + WRITE;
    expect(latencies({ append: 1 }, {})).toEqual([["append", true, expected, expected]]);
  });

  test("4 hops for a tail, which ReadIndex confirms with a majority", () => {
    expect(latencies({ tail: 1 }, {})).toEqual([["tail", true, 4 * HOP, 4 * HOP]]);
  });
});

describe("when a node fails", () => {
  const logsOf = (result: ReturnType<typeof run>) =>
    nodesOf(result).map(({ log }) => {
      const ids = [];
      for (let index = log.snapshot.below; index <= lastIndex(log); index++) ids.push(entryAt(log, index).id);
      return ids;
    });

  test("a new leader is elected after one to two election timeouts, and the old leader's log is repaired", () => {
    const result = run({
      clients: [client("a", { append: 1 }), client("b", { append: 1 })],
      faults: { timed: [down("node-1", 20 * MILLISECOND, 30 * MILLISECOND)] },
    });
    const states = nodesOf(result);
    expect(states.map(({ role }) => role).sort()).toEqual(["follower", "follower", "leader"]);
    expect(states[0]!.role).toBe("follower");
    const { maxNanos } = result.simulation.recorder.results()[0]!;
    expect(maxNanos).toBeGreaterThan(QUICK.electionTimeout - QUICK.heartbeat);
    expect(maxNanos).toBeLessThan(2 * QUICK.electionTimeout + 2 * QUICK.requestTimeout);
    const [first, second, third] = logsOf(result);
    expect(first!.length).toBeGreaterThan(100);
    expect([second, third]).toEqual([first, first]);
    expect(result.violated).toEqual([]);
  });

  test("and the others trim entries that it lacks, it gets a snapshot", () => {
    const options = {
      clients: [client("a", { append: 8, trim: 1 })],
      faults: { timed: [down("node-3", 5 * MILLISECOND, 60 * MILLISECOND)] },
    };
    const result = run(options);
    const [first, , third] = nodesOf(result);
    // This node no longer holds the earlier entries. The others still hold them, but never read them.
    expect([first!.log.from, third!.log.from > 10]).toEqual([0, true]);
    expect([third!.log.snapshot, lastIndex(third!.log)]).toEqual([
      first!.log.snapshot,
      lastIndex(first!.log),
    ]);
    expect(result.violated).toEqual([]);
    expect(run({ ...options, mode: "checked" }).digest).toBe(result.digest);
  });

  test("permanently, because it was not durable, the others continue", () => {
    const result = run({
      settings: { durable: false },
      clients: [client("a", { append: 1 })],
      faults: { timed: [down("node-1", 20 * MILLISECOND, MILLISECOND)] },
    });
    expect(nodesOf(result)[0]!.status).toBe("dataLost");
    expect(result.outputs("append").length).toBeGreaterThan(100);
    expect(result.violated).toEqual([]);
  });
});

test("all invariants hold in fuzzed cases", () => {
  expect(failuresOf("raft", 80)).toEqual([]);
});

test("the checker reports samePrefix (Log Matching) for logs that diverge and then agree again", () => {
  const violated: string[] = [];
  const { observe } = raftChecks([0, 1], (invariant) => violated.push(invariant));
  const entry = { term: 3, id: 7 };
  observe(0, { kind: "added", index: 5, entry, prevLogTerm: 2 }, 0);
  observe(1, { kind: "added", index: 5, entry, prevLogTerm: 2 }, 0);
  expect(violated).toEqual([]);
  observe(1, { kind: "added", index: 5, entry, prevLogTerm: 1 }, 0);
  expect(violated).toEqual(["samePrefix"]);
});

test("settings conflict if one late heartbeat would depose the leader, or if clients could never retry", () => {
  const conflicts = (given: object) =>
    raft.conflicts!({ ...QUICK, operationTimeout: LOAD_NANOS, ...given } as never).map(({ field }) => field);
  expect([
    conflicts({}),
    conflicts({ heartbeat: 5 * MILLISECOND }),
    conflicts({ operationTimeout: MILLISECOND }),
  ]).toEqual([[], ["electionTimeout"], ["operationTimeout"]]);
});
