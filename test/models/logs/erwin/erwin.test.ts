import { expect, test } from "vitest";
import { NETWORK_DEFAULTS } from "../../../../models/boki/protocol/config.ts";
import type { AuxiliaryState } from "../../../../models/logs/auxiliary.ts";
import { erwinChecks } from "../../../../models/logs/erwin/checks.ts";
import { erwin } from "../../../../models/logs/erwin/erwin.ts";
import type { ErwinView } from "../../../../models/logs/erwin/messages.ts";
import { DISK_DEFAULTS } from "../../../../models/system/constants/hardware.ts";
import { MICROSECOND, MILLISECOND } from "../../../../sim/units.ts";
import { failuresOf } from "../cases.ts";
import { type RunOptions, runLog } from "../log-run.ts";

const HOP = 100 * MICROSECOND;
const always = <Value>(value: Value) => ({ kind: "constant", value }) as const;

/** CPU work and transmission are free, and each message takes one hop. */
const run = (mix: Record<string, number>, options: RunOptions<typeof erwin.settings> = {}) =>
  runLog(erwin, {
    free: true,
    network: { ...NETWORK_DEFAULTS, coresPerHost: 8, latency: always(HOP) },
    disk: { ...DISK_DEFAULTS, syncLatency: always(30 * MICROSECOND), bytesPerSecond: 1e18 },
    untilNanos: 300 * MILLISECOND,
    clients: [
      {
        name: "a",
        mix,
        startNanos: 0,
        stopNanos: 100 * MILLISECOND,
        arrival: { kind: "closedLoop", clients: 1, think: always(20 * HOP) },
      },
    ],
    ...options,
    settings: {
      requestTimeout: 2 * MILLISECOND,
      probeEvery: MILLISECOND,
      detection: 6 * MILLISECOND,
      agreement: MILLISECOND,
      ...options.settings,
    },
  });

test("an append takes 2 hops, or 8 if the client waits for its position", () => {
  const latencies = (mix: Record<string, number>) =>
    run(mix, { settings: { durable: false } })
      .simulation.recorder.results()
      .map(({ name, count, sumNanos, maxNanos }) => [name, count > 20, sumNanos / count, maxNanos]);
  expect(latencies({ append: 1 })).toEqual([["append", true, 2 * HOP, 2 * HOP]]);
  // Client to replicas, round trips from the leader through a shard's primary to its backups and then to the
  // other replicas, and the reply. The request for the position overlaps with these.
  expect(latencies({ place: 1 })).toEqual([["place", true, 8 * HOP, 8 * HOP]]);
  expect(latencies({ tail: 1 })).toEqual([["tail", true, 2 * HOP, 2 * HOP]]);
});

test("a view change removes a failed replica and keeps all records", () => {
  const options = {
    faults: {
      timed: [
        {
          atNanos: 20 * MILLISECOND,
          forNanos: 500 * MILLISECOND,
          fault: { kind: "crash", of: { names: ["replica-1"] } } as const,
        },
      ],
    },
  };
  const mix = { append: 4, place: 2, read: 2, tail: 1 };
  const result = run(mix, options);
  const { projections } = result.simulation.stateOf(result.topology.auxiliary) as AuxiliaryState<ErwinView>;
  expect(projections.at(-1)!.members).toHaveLength(3);
  expect(projections.at(-1)!.members).not.toContain(result.topology.replicas[0]);
  expect(result.outputs("append").length).toBeGreaterThan(10);
  expect(result.violated).toEqual([]);
  expect(run(mix, { ...options, mode: "checked" }).digest).toBe(result.digest);
});

test("a storage server that loses power before its first sync serves again after a restart", () => {
  const crash = { kind: "crash", of: { names: ["storage-1"] }, wholeHost: true } as const;
  const timed = [{ atNanos: 10 * MICROSECOND, forNanos: MILLISECOND, fault: crash }];
  const { outputs } = run({ place: 1 }, { faults: { timed }, settings: { resendEvery: MILLISECOND } });
  expect(outputs("place").length).toBeGreaterThan(10);
});

test("the checker reports a storage server that forgets its trim point", () => {
  const restart = { kind: "crash", of: { role: "storage" } } as const;
  const faults = { timed: [{ atNanos: 50 * MILLISECOND, forNanos: 1_000, fault: restart }] };
  const client = {
    name: "a",
    mix: { place: 2, read: 4, trim: 1 },
    startNanos: 0,
    stopNanos: 100 * MILLISECOND,
  };
  const clients = [{ ...client, arrival: { kind: "closedLoop", clients: 1, think: always(HOP) } } as const];
  const options = { faults, clients, settings: { resendEvery: MILLISECOND } };
  expect(run({}, options).violated).toEqual([]);
  expect(run({}, { ...options, mutation: "trimsInMemory" }).violated).toEqual(["gone"]);
});

test("appends wait for ordering while the replicas' memory is full", () => {
  const client = { name: "a", mix: { append: 1 }, startNanos: 0, stopNanos: 10 * MILLISECOND };
  const clients = [{ ...client, arrival: { kind: "closedLoop", clients: 40, think: always(0) } } as const];
  const appends = (memory: number) => {
    const { simulation, violated } = run({}, { clients, settings: { memory } });
    expect(violated).toEqual([]);
    return simulation.recorder.results()[0]!;
  };
  const [roomy, full] = [appends(1 << 29), appends(10 * 4_096)];
  expect(roomy.maxNanos).toBe(2 * HOP);
  expect(full.maxNanos).toBeGreaterThan(8 * HOP);
  // Each ordered batch frees memory for the same number of appends.
  expect(full.count).toBeLessThan(roomy.count / 8);
});

test("all invariants hold in fuzzed cases", () => {
  expect(failuresOf("erwin", 60)).toEqual([]);
});

test("the checker reports unchanged for an overwritten stable record, and kept for a lost record", () => {
  const violated: string[] = [];
  const { observe, finish } = erwinChecks({
    first: { epoch: 0, members: [0] },
    shards: [[1]],
    replicas: [0],
    has: () => false,
    reportViolation: (invariant) => violated.push(invariant),
  });
  observe(0, { kind: "added", id: 7, epoch: 0 }, 0);
  observe(1, { kind: "stored", records: [[5, 0]] }, 0);
  observe(0, { kind: "next", next: 1 }, 0);
  observe(0, { kind: "stable", below: 1, members: [0] }, 0);
  expect(violated).toEqual([]);
  observe(1, { kind: "stored", records: [[6, 0]] }, 0);
  const operation = { operation: 1, name: "append", process: 2, timeNanos: 1 };
  finish(
    [
      { ...operation, type: "invoke", value: { id: 7 } },
      { ...operation, type: "ok", value: {} },
    ],
    1,
  );
  expect(violated).toEqual(["unchanged", "kept"]);
});
