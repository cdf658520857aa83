/** Faults of one service or store, and health checks. */

import fc from "fast-check";
import { describe, expect, test } from "vitest";
import { RUNTIMES } from "../../../../../scenarios/systems/runtime/scenario.ts";
import { applicationOf, run, service, steady } from "./service.ts";

const withStore = (db, call) =>
  applicationOf(service([{ store: { to: "db", command: "get" } }]), call, { stores: { db } });
const GENERIC = { kind: "generic", latency: "5ms" };
const ON_NODE = { kind: "redis", machine: "node-1" };

describe.each(RUNTIMES)("on %s", (system) => {
  const addedMillis = (application, fault) => {
    const [plain, faulty] = [[], [{ at: "0s", ...fault }]].map(
      (faults) => run(system, application, { faults, workload: steady(4) }).request.p50Nanos,
    );
    return (faulty - plain) / 1e6;
  };

  test.each(["service back", "service front", "store-db"])("a delay of %s is added once", (of) => {
    expect(addedMillis(withStore(ON_NODE), { delay: { of, by: "200ms" } })).toBeCloseTo(200, -1);
  });

  test("slowCpu multiplies the latency of a generic store", () => {
    expect(addedMillis(withStore(GENERIC), { slowCpu: { of: "store-db", factor: "20x" } })).toBeCloseTo(
      95,
      -1,
    );
  });

  test.each(["service back", "store-db"])("requests wait for %s until its partition ends", (partition) => {
    const { request, unfinished } = run(system, withStore(ON_NODE), {
      faults: [{ at: "1s", for: "2s", partition }],
      workload: steady(100, { stop: "4s" }),
    });
    expect(request.maxNanos / 1e9).toBeCloseTo(2, 0.5);
    expect(request.failed + request.unknown + unfinished).toBe(0);
  });

  test("a request that times out during a partition never arrives", () => {
    const { timeouts, wasted } = run(system, withStore(GENERIC), {
      stores: { db: { timeout: "100ms" } },
      faults: [{ at: "1s", for: "2s", partition: "store-db" }],
    }).callsTo("store-db");
    expect(timeouts).toBeGreaterThan(35);
    expect(wasted).toBeLessThan(3);
  });
});

describe.each(["rpc", "openfaas"])("the health checks of %s", (system) => {
  const replica = (name) => `${system === "rpc" ? "server" : "worker"}-2.${name}`;

  test("end the failures within the detection time, and not much earlier", () => {
    const faults = fc.tuple(
      fc.constantFrom("crash", "pause", "partition"),
      fc.constantFrom("node-2", replica("back"), replica("front")),
    );
    fc.assert(
      fc.property(
        faults,
        fc.integer({ min: 2, max: 4 }),
        fc.integer({ min: 1, max: 4 }),
        ([kind, target], nodes, seconds) => {
          const { edgesNanos, operations } = run(system, applicationOf(service([])), {
            duration: "14s",
            cluster: { nodes },
            healthCheck: { detectionTime: `${seconds}s` },
            faults: [{ at: "1s", [kind]: target }],
            workload: steady(100, { timeout: "200ms" }),
          }).series.bins;
          const last = operations[0].unsuccessfulPerSecond.findLastIndex((rate) => rate > 0);
          expect(last < 0 ? 0 : edgesNanos[last] / 1e9).toBeLessThanOrEqual(1 + seconds);
          // A client notices by itself that a server refuses connections.
          if (system !== "rpc" || kind !== "crash" || target !== replica("front"))
            expect(edgesNanos[last + 1] / 1e9).toBeGreaterThan(1 + 0.75 * seconds);
        },
      ),
      { numRuns: 12, endOnFailure: true },
    );
  });

  test.each([
    ["800ms", {}, true],
    ["1200ms", {}, false],
    ["10s", {}, false],
    ["1200ms", { timeout: "2s" }, true],
    ["3s", { timeout: "off" }, true],
  ])("keep a replica that is %s late with %j: %s", (by, healthCheck, staysInUse) => {
    const { operations, edgesNanos } = run(system, applicationOf(service([]), { timeout: "300ms" }), {
      duration: "16s",
      cluster: { nodes: 2 },
      healthCheck: { detectionTime: "2s", ...healthCheck },
      faults: [{ at: "1s", delay: { of: replica("back"), by } }],
    }).series.bins;
    const last = operations[0].unsuccessfulPerSecond.findLastIndex((rate) => rate > 0);
    if (staysInUse) expect(edgesNanos[last] / 1e9).toBeGreaterThan(14);
    else expect(edgesNanos[last] / 1e9).toBeLessThanOrEqual(3);
  });

  test.each([
    ["100%", false],
    ["1%", true],
  ])("keep a replica that loses %s of its packets: %s", (share, staysInUse) => {
    const { counters } = run(system, applicationOf(service([]), { timeout: "300ms" }), {
      duration: "10s",
      cluster: { nodes: 2 },
      faults: [{ at: "1s", packetLoss: { of: replica("back"), share } }],
    });
    expect(counters["healthCheck.replicaRemoved"] === undefined).toBe(staysInUse);
  });

  test("add no latency or CPU time, even with many replicas", () => {
    const many = { replicas: 25 };
    const [plain, faulty] = [
      [],
      [{ at: "1s", for: "1ms", slowCpu: { of: replica("back"), factor: "1x" } }],
    ].map((faults) =>
      run(system, applicationOf(service([{ cpu: "1ms" }], many)), {
        faults,
        services: { front: many },
        workload: steady(300),
      }),
    );
    expect(faulty.request).toEqual(plain.request);
    expect(faulty.cpuTime).toEqual(plain.cpuTime);
  });

  test("use a replica again after it has restarted", () => {
    const { series } = run(system, applicationOf(service([{ cpu: "10ms" }])), {
      cluster: { nodes: 2 },
      healthCheck: { detectionTime: "500ms" },
      faults: [{ at: "1s", for: "2s", crash: "node-2" }],
    });
    const [first, second] = ["node-1/back", "node-2/back"].map((name) =>
      series.stations
        .find(({ station }) => station === name)
        .utilisation.slice(4e9 / series.intervalNanos)
        .reduce((sum, each) => sum + each),
    );
    expect(second / first).toBeCloseTo(1, 0.3);
  });

  test.each([
    [{ healthCheck: { detectionTime: "off" } }, replica("back"), /healthCheck.detectionTime/],
    [{}, "service back", /No replica of back/],
  ])("cannot help with %j after a crash of %s, and the report says why", (fields, crash, reason) => {
    const { faults } = run(system, applicationOf(service([])), {
      duration: "20s",
      cluster: { nodes: 2 },
      faults: [{ at: "1s", crash }],
      ...fields,
    });
    expect(faults.service[0].reason).toMatch(reason);
  });
});
