/** Tests the critical path of log operations: what each operation was waiting for at every moment. */

import fc from "fast-check";
import { describe, expect, test } from "vitest";
import { APPEND_PHASES, createAppendAnatomy } from "../../../models/boki/deployment/append-anatomy.ts";
import { createDeployment, START_UP_NANOS } from "../../../models/boki/deployment/cluster.ts";
import { LOG_PHASES } from "../../../models/boki/deployment/phases.ts";
import { BOKI_DEFAULTS, NETWORK_DEFAULTS } from "../../../models/boki/protocol/config.ts";
import type { WorkloadConfig } from "../../../models/boki/workload/config.ts";
import { OPERATION_NAMES } from "../../../models/boki/workload/operations.ts";
import { DISK_DEFAULTS } from "../../../models/system/constants/hardware.ts";
import type { Simulation } from "../../../sim/simulation.ts";
import { followPath, type Path } from "../../../sim/trace/critical-path.ts";
import type { TracedOperation } from "../../../sim/trace/records.ts";
import type { Tracer } from "../../../sim/trace/tracer.ts";
import { MICROSECOND, MILLISECOND } from "../../../sim/units.ts";
import { generatedSetup } from "./arbitrary.ts";
import { run, type Setup } from "./deployment.ts";
import { callsOf } from "./programs.ts";

interface Followed {
  readonly operation: TracedOperation;
  readonly path: Path;
  /** Nanoseconds by phase. */
  readonly phases: ReadonlyMap<string, number>;
}

/**
 * Enables tracing on a simulation that has not started, and computes each operation's critical path when it
 * completes.
 */
function follow(simulation: Simulation, followed: Followed[]): Tracer {
  const roleOf = (process: number) => simulation.processes[process]!.role;
  const tracer = simulation.trace({
    keyOf: LOG_PHASES.keyOf,
    onOperation(operation) {
      const path = followPath(tracer, operation, (process, kind, name) =>
        LOG_PHASES.dependencyOf(roleOf(process), kind, name),
      );
      const phases = new Map<string, number>();
      for (const { input, part, fromNanos, toNanos } of path.pieces) {
        const role = roleOf(tracer.processOf(input));
        const phase = LOG_PHASES.phaseOf(role, tracer.kindOf(input), tracer.nameOf(input), part);
        phases.set(phase, (phases.get(phase) ?? 0) + toNanos - fromNanos);
      }
      followed.push({ operation, path, phases });
    },
  });
  return tracer;
}

function followedIn(setup: Setup): Followed[] {
  const followed: Followed[] = [];
  run({ check: false, ...setup, prepare: ({ simulation }) => follow(simulation, followed) });
  return followed;
}

function expectWhole({ operation, path }: Followed): void {
  let atNanos = operation.startNanos;
  for (const piece of path.pieces) {
    const { fromNanos, toNanos } = piece;
    // Calling `expect` for every operation would take longer than simulating it.
    if (fromNanos !== atNanos || !Number.isInteger(toNanos) || toNanos <= fromNanos)
      expect.fail(`${JSON.stringify(piece)} does not follow ${atNanos}`);
    atNanos = toNanos;
  }
  expect(atNanos).toBe(operation.endNanos);
}

/** Returns the names of the phases with a nonzero duration, sorted. */
const named = ({ phases }: Followed): string[] => [...phases.keys()].sort();

describe("the segments of a critical path", () => {
  test("sum exactly to each operation's latency in generated clusters", () => {
    const names = new Set<string>();
    const shortened = generatedSetup.map((setup) => ({ ...setup, nanos: 15 * MILLISECOND }));
    fc.assert(
      fc.property(shortened, (setup) => {
        for (const each of followedIn(setup)) {
          names.add(each.operation.name);
          expectWhole(each);
          expect(each.path.complete).toBe(true);
          expect(each.phases.has("before the trace began")).toBe(false);
        }
      }),
      { numRuns: 40, seed: 5 },
    );
    expect([...names].sort()).toEqual([
      "append",
      "checkTail",
      "invoke",
      "readNext",
      "readNextBlock",
      "readPrev",
      "setAuxData",
    ]);
  });

  test("also sum to the latency under workloads that queue for threads and cores", () => {
    const workload = (arrival: WorkloadConfig["arrival"]): WorkloadConfig => ({
      name: "mixed",
      arrival,
      mix: Object.fromEntries(OPERATION_NAMES.map((name) => [name, 1])),
      logBooks: { count: 2, zipfExponent: 0.5 },
      tags: { count: 3, zipfExponent: 0.9 },
      tagsPerRecord: 1,
      recordBytes: { kind: "uniform", low: 1, high: 2_000 },
      auxBytes: { kind: "constant", value: 64 },
      readPosition: { kind: "recent", records: 10 },
      keepRecords: 20,
      nestedShare: 0.3,
      startNanos: 0,
    });
    const names = new Set<string>();
    for (const arrival of [
      { kind: "closedLoop", clients: 40, think: { kind: "constant", value: 0 } },
      { kind: "poisson", perSecond: 20_000 },
      { kind: "timetable", perSecond: 20_000, connections: 16, threads: 2 },
    ] as const) {
      const followed = followedIn({
        workloads: [workload(arrival)],
        free: false,
        cluster: { coresPerHost: 2 },
        nanos: 25 * MILLISECOND,
      });
      for (const each of followed) {
        names.add(each.operation.name);
        expectWhole(each);
      }
      // A delivery starts with its push, in another process. A long chain of queued steps may reach back
      // beyond the trace.
      const ownBegin = followed.filter(({ operation }) => operation.name !== "delivery");
      const complete = ownBegin.filter(({ path }) => path.complete).length;
      expect(complete / ownBegin.length).toBeGreaterThan(0.99);
    }
    expect([...names].sort()).toEqual([...OPERATION_NAMES, "delivery", "call mixed", "invoke"].sort());
  });

  test("also sum to the latency during faults and view changes", () => {
    const followed = followedIn({
      calls: callsOf(
        "mix",
        { rounds: 40, tags: 3, depth: 1, pauseNanos: MILLISECOND },
        { count: 8, logBooks: 3 },
      ),
      boki: { repairIntervalNanos: 3 * MILLISECOND, operationTimeoutNanos: 20 * MILLISECOND },
      reconfigurations: [{ atNanos: 8 * MILLISECOND }],
      faults: {
        timed: [
          {
            atNanos: 2 * MILLISECOND,
            forNanos: 10 * MILLISECOND,
            fault: { kind: "link", of: {}, rule: { lossShare: 0.05, duplicateShare: 0.1, reorder: true } },
          },
          {
            atNanos: 6 * MILLISECOND,
            forNanos: 2 * MILLISECOND,
            fault: { kind: "pause", of: { role: "storage" } },
          },
        ],
      },
      nanos: 60 * MILLISECOND,
    });
    expect(followed.length).toBeGreaterThan(100);
    for (const each of followed) expectWhole(each);
    expect(followed.some(({ path }) => path.pieces.some(({ part }) => part === "paused"))).toBe(true);
  });
});

describe("the critical path of an append", () => {
  test("follows the slowest replica's report and matches the append latency breakdown", () => {
    let compared = 0;
    fc.assert(
      fc.property(fc.integer({ min: 1, max: 1_000_000 }), fc.constantFrom(1, 2, 3), (seed, replicas) => {
        const anatomy = createAppendAnatomy(1, 0);
        const followed: Followed[] = [];
        const { simulation } = createDeployment({
          seed,
          mode: "fast",
          cluster: {
            engines: 3,
            storages: 3,
            sequencers: 3,
            workersPerEngine: 8,
            coresPerHost: 4,
            siblingSlowdown: 1.6,
            coldCachesNanos: 0,
            neighbourNoise: 0.12,
            runQueues: true,
            spareEngines: 0,
            spareStorages: 0,
            spareSequencers: 0,
          },
          boki: {
            ...BOKI_DEFAULTS,
            userlogReplicas: replicas,
            localCutNanos: 300 * MICROSECOND,
            connectionsPerPeer: 1,
          },
          network: {
            ...NETWORK_DEFAULTS,
            latency: { kind: "lognormal", median: 60 * MICROSECOND, sigma: 0.4 },
          },
          disk: DISK_DEFAULTS,
          costs: {},
          workloads: [
            {
              name: "appends",
              mix: { append: 1 },
              tagsPerRecord: 1,
              nestedShare: 0,
              startNanos: 0,
              logBooks: { count: 3, zipfExponent: 0.5 },
              tags: { count: 3, zipfExponent: 0.9 },
              arrival: { kind: "closedLoop", clients: 12, think: { kind: "exponential", mean: 200_000 } },
              recordBytes: { kind: "constant", value: 100 },
              auxBytes: { kind: "constant", value: 64 },
              readPosition: { kind: "anywhere" },
              keepRecords: 10,
            },
          ],
          mutation: 0,
          free: true,
          observer: anatomy.observe,
        });
        follow(simulation, followed);
        simulation.start();
        simulation.run(START_UP_NANOS + 15 * MILLISECOND);
        const appends = followed.filter(({ operation }) => operation.name === "append");
        expect(anatomy.appends.length).toBe(appends.length);
        anatomy.appends.forEach((phases, i) => {
          const ours = APPEND_PHASES.map((phase) => appends[i]!.phases.get(phase) ?? 0);
          expect(ours).toEqual(phases);
        });
        compared += appends.length;
      }),
      { numRuns: 8, seed: 1 },
    );
    expect(compared).toBeGreaterThan(1_000);
  });

  const appending = callsOf("appendOnly", { rounds: 40, width: 1, tag: 1 }, { count: 6, logBooks: 3 });
  const appendsOf = (all: readonly Followed[]) =>
    all.filter(({ operation }) => operation.name === "append" && operation.outcome === "ok");

  test("includes a disk wait when the journal is enabled", () => {
    // With one connection, metalog entries arrive in order, so none has to wait for an earlier one.
    const boki = { journal: true, connectionsPerPeer: 1 };
    const appends = appendsOf(followedIn({ calls: appending, boki }));
    expect(appends.length).toBeGreaterThan(100);
    for (const each of appends) {
      expectWhole(each);
      expect(each.phases.get("storage's journal")).toBeGreaterThan(20 * MICROSECOND);
      expect(each.path.pieces.some(({ part }) => part === "sync")).toBe(true);
    }
  });

  test("includes the repair wait if the record is lost, but not if it is merely retransmitted", () => {
    const boki = { repairIntervalNanos: 3 * MILLISECOND, userlogReplicas: 1 };
    const lossy = appendsOf(
      followedIn({
        calls: appending,
        boki,
        faults: {
          timed: [
            {
              atNanos: MILLISECOND,
              forNanos: MILLISECOND,
              fault: {
                kind: "link",
                of: { role: "engine" },
                to: { role: "storage" },
                rule: { lossShare: 0.5 },
              },
            },
          ],
        },
      }),
    );
    const repaired = lossy.filter(({ phases }) => phases.has("wait for the repair"));
    expect(repaired.length).toBeGreaterThan(1);
    for (const { phases } of repaired) {
      expect(phases.get("wait for the repair")).toBeLessThanOrEqual(2 * boki.repairIntervalNanos);
    }
    // The journal is much slower than the repair interval, so every record is retransmitted, but no append
    // depends on that.
    const slow = appendsOf(
      followedIn({
        calls: appending,
        boki: { ...boki, journal: true },
        nanos: 100 * MILLISECOND,
        faults: {
          timed: [
            {
              atNanos: 0,
              forNanos: 100 * MILLISECOND,
              fault: { kind: "disk", of: { role: "storage" }, rule: { slowdown: 40 } },
            },
          ],
        },
      }),
    );
    expect(slow.length).toBeGreaterThan(5);
    for (const { phases, operation } of slow) {
      expect(phases.has("wait for the repair")).toBe(false);
      const journal = phases.get("storage's journal")!;
      expect(journal / (operation.endNanos - operation.startNanos)).toBeGreaterThan(0.8);
    }
  });

  test("includes the next view and the retry back-off if a view change discards it", () => {
    const appends = appendsOf(
      followedIn({
        calls: appending,
        reconfigurations: [{ atNanos: 3 * MILLISECOND }],
        nanos: 60 * MILLISECOND,
      }),
    );
    const discarded = appends.filter(({ phases }) => phases.has("retry back-off"));
    expect(discarded.length).toBeGreaterThan(0);
    for (const each of discarded) {
      expectWhole(each);
      expect(each.path.complete).toBe(true);
      expect(named(each)).not.toContain("function sleeps");
      expect(named(each)).not.toContain("wait for the repair");
    }
    // An append that arrives after the view has ended is discarded immediately.
    const waited = discarded.filter(
      ({ phases }) => (phases.get("wait for the view") ?? 0) > 100 * MICROSECOND,
    );
    expect(waited.length).toBeGreaterThan(0);
  });

  test("includes a wait for a worker if all of its engine's workers are busy", () => {
    const followed = followedIn({
      cluster: { engines: 1, workersPerEngine: 2 },
      boki: { indexReplicas: 1 },
      workloads: [
        {
          name: "calls",
          mix: { append: 1 },
          tagsPerRecord: 1,
          nestedShare: 0,
          startNanos: 0,
          logBooks: { count: 1, zipfExponent: 0 },
          tags: { count: 1, zipfExponent: 0 },
          arrival: { kind: "poisson", perSecond: 6_000 },
          recordBytes: { kind: "constant", value: 100 },
          auxBytes: { kind: "constant", value: 64 },
          readPosition: { kind: "anywhere" },
          keepRecords: 10,
        },
      ],
      nanos: 20 * MILLISECOND,
    });
    const calls = followed.filter(({ operation }) => operation.name === "call calls");
    const waited = calls.filter(
      ({ phases }) => (phases.get("wait for a function worker") ?? 0) > MILLISECOND,
    );
    expect(calls.length).toBeGreaterThan(20);
    expect(waited.length).toBeGreaterThan(calls.length / 2);
  });
});

describe("the critical path of a read", () => {
  test("includes a wait for the index immediately after an append on the same engine", () => {
    const followed = followedIn({
      calls: callsOf("appendAndRead", { rounds: 10, tag: 1 }),
      boki: { remoteIndexShare: 0, indexReplicas: 3 },
    });
    const reads = followed.filter(({ operation }) => operation.name === "readPrev");
    const waited = reads.filter(({ phases }) => phases.has("wait for the index"));
    expect(waited.length).toBeGreaterThan(reads.length / 3);
    for (const each of waited) {
      expect(named(each)).toEqual(["engine to function", "function to engine", "wait for the index"]);
    }
  });
});
