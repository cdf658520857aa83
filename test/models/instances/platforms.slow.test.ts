/** Function instances on Nightcore and OpenFaaS, from the scenario file to the results. */

import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterAll, describe, expect, test } from "vitest";
import { runTraced } from "../../../experiments/replication/replication.ts";
import type { ReplicationSpec } from "../../../experiments/replication/spec.ts";
import { loadAny } from "../../../scenarios/systems/load.ts";
import { MILLISECOND, SECOND } from "../../../sim/units.ts";

const folder = mkdtempSync(join(tmpdir(), "bokisim-"));
afterAll(() => rmSync(folder, { recursive: true }));

const NAMES = ["Left", "Right", "Quick", "Slow", "Outer", "Sender", "Mixed"];
const functionOf = (language: string, ...steps: object[]) => ({ language, methods: { run: { steps } } });

writeFileSync(
  join(folder, "app.yaml"),
  JSON.stringify({
    name: "instances",
    functions: {
      Left: functionOf("go", { sleep: "10ms" }),
      Right: functionOf("cpp", { sleep: "10ms" }),
      Quick: functionOf("go", { cpu: "100us" }),
      Slow: functionOf("cpp", { sleep: "100ms" }),
      Outer: functionOf("go", { call: "Quick.run" }),
      Sender: functionOf("go", { callAsync: "Slow.run" }),
      Mixed: functionOf("go", { call: "Slow.run" }, { callAsync: "Quick.run" }, { call: "Outer.run" }),
    },
    requests: Object.fromEntries(NAMES.map((name) => [name, { call: `${name}.run` }])),
    mixes: Object.fromEntries(NAMES.map((name) => [name, { [name]: 1 }])),
  }),
);

/** Returns a workload of evenly spaced or Poisson requests. */
const calls = (request: string, rate: string, kind = "constantRate") => ({
  name: request.toLowerCase(),
  mix: request,
  arrival: { [kind]: { rate } },
});

function run(system: string, fields: object, more: Partial<ReplicationSpec> = {}) {
  const check = system === "openfaas" ? "off" : "on";
  const text = JSON.stringify({
    name: "test",
    system,
    application: "app.yaml",
    warmup: "0s",
    check,
    ...fields,
  });
  const scenario = loadAny(text, join(folder, "test.yaml"));
  const result = runTraced({ scenario, seed: 1, replication: 0, mode: "fast", ...more });
  expect(result.violations).toEqual([]);
  return {
    ...result,
    requests: result.operations.find(({ operation }) => operation === "request")!,
    of: (fn: string) => result.instances!.find(({ name }) => name === fn)!,
  };
}

describe.each(["nightcore", "openfaas"])("instances on %s", (system) => {
  test("Poisson calls find no warm instance with probability exp(-rate × keepAlive)", () => {
    const quick = run(system, {
      duration: "2000s",
      instances: { memory: "1GiB", scaling: { keepAlive: "1s" } },
      workload: [calls("Quick", "1/s", "poisson")],
    }).of("Quick");
    // Four standard deviations for 2,000 calls.
    expect(Math.abs(quick.coldCalls / quick.calls - Math.exp(-1))).toBeLessThan(0.045);
    const meanInstances = (quick.busyGibSeconds + quick.idleGibSeconds) / 2_000;
    expect(Math.abs(meanInstances - (1 - Math.exp(-1)))).toBeLessThan(0.045);
  });

  test("the histogram learns to pre-warm for calls that a short keep-alive misses", () => {
    const [short, long, histogram] = [
      { keepAlive: "5s" },
      { keepAlive: "20s" },
      { histogram: { bin: "1s", range: "60s" } },
    ].map((scaling) => {
      const instances = { coldStart: "100ms", scaling };
      return run(system, { duration: "500s", instances, workload: [calls("Quick", "0.1/s")] }).of("Quick");
    });
    expect(short!.coldCalls).toBe(short!.calls);
    expect([long!.coldCalls, histogram!.coldCalls]).toEqual([1, 1]);
    expect(histogram!.idleGibSeconds).toBeLessThan(0.5 * long!.idleGibSeconds);
  });

  test("Knative scales to the calls in flight divided by its target", () => {
    const { series, requests } = run(system, {
      warmup: "15s",
      duration: "5s",
      instances: {
        coldStart: "200ms",
        concurrency: 0,
        scaling: { knative: { target: 2, stableWindow: "6s" } },
      },
      workload: [calls("Slow", "50/s")],
    });
    // 5 calls in flight, at 70% of 2 per instance.
    expect(series.instances!.busy.at(-2)! + series.instances!.idle.at(-2)!).toBeCloseTo(4, 3);
    expect(requests.maxNanos).toBeLessThan(150 * MILLISECOND);
  });

  test("callers that fill the memory do not deadlock with their callee", () => {
    const { requests, series } = run(system, {
      duration: "5s",
      instances: { coldStart: "100ms", memory: "1GiB", nodeMemory: "2GiB" },
      workload: [{ name: "load", mix: "Outer", arrival: { closedLoop: { clients: 3, think: "100ms" } } }],
    });
    expect(requests.count).toBeGreaterThan(30);
    const { starting, busy, idle } = series.instances!;
    expect(Math.max(...busy.map((count, i) => count + starting[i]! + idle[i]!))).toBeCloseTo(3, 3);
  });

  test.each(["lru", "greedyDual"])("%s evicts only if the functions do not fit in memory", (evict) => {
    const [small, large] = ["1GiB", "2GiB"].map((nodeMemory) =>
      run(system, {
        duration: "10s",
        instances: { coldStart: "10ms", memory: "1GiB", nodeMemory, scaling: { evict } },
        workload: [calls("Left", "1/s"), calls("Right", "1/s")],
      }),
    );
    expect([large!.of("Left").evicted, large!.of("Left").coldCalls]).toEqual([0, 1]);
    // Both functions are called every second, and only one of them can be warm.
    expect(small!.of("Left").evicted + small!.of("Right").evicted).toBeGreaterThanOrEqual(9);
    expect(small!.requests.count).toBeGreaterThanOrEqual(large!.requests.count - 1);
  });

  test("maxInstances limits the throughput, and further calls wait or are rejected", () => {
    const [queue, reject] = ["queue", "reject"].map((overflow) =>
      run(system, {
        duration: "2s",
        instances: { maxInstances: 2, overflow },
        workload: [calls("Slow", "100/s")],
      }),
    );
    for (const { requests, of } of [queue!, reject!]) {
      expect(of("Slow").started).toBe(2);
      expect(requests.count).toBeGreaterThan(32);
      expect(requests.count).toBeLessThanOrEqual(40);
    }
    expect([queue!.requests.failed, queue!.of("Slow").rejected]).toEqual([0, 0]);
    expect(queue!.requests.maxNanos).toBeGreaterThan(SECOND);
    const saturated = queue!.occupancy.pools.find(({ name }) => name === "instances of Slow")!;
    expect([saturated.countMax, saturated.busy.at(-1)]).toEqual([2, 2]);
    expect(saturated.waiting.at(-1)).toBeGreaterThan(100);
    expect(reject!.requests.failed).toBeGreaterThan(150);
    expect(reject!.requests.maxNanos).toBeLessThan(150 * MILLISECOND);
  });

  test("warm instances run more calls at a time than a function has workers at first", () => {
    const { requests, of } = run(system, {
      warmup: "500ms",
      duration: "1s",
      instances: { coldStart: "100ms" },
      workload: [calls("Slow", "200/s")],
    });
    expect(of("Slow").coldCalls).toBe(0);
    expect(requests.p99Nanos).toBeLessThan(115 * MILLISECOND);
  });

  test("minInstances are warm from the start, on every node", () => {
    const quick = run(system, {
      duration: "10s",
      cluster: { nodes: 3 },
      instances: { coldStart: "1s", memory: "1GiB", minInstances: 1, scaling: { keepAlive: "0s" } },
      workload: [calls("Quick", "1/s")],
    }).of("Quick");
    expect(quick.coldCalls).toBe(0);
    expect(quick.busyGibSeconds + quick.idleGibSeconds).toBeCloseTo(30, 0);
  });

  test("an asynchronous call keeps its instance until it ends, and does not delay its caller", () => {
    const { requests, of, instances } = run(system, {
      duration: "10s",
      instances: { functions: { Slow: { coldStart: "300ms", memory: "1GiB" } } },
      workload: [calls("Sender", "1/s")],
    });
    expect(instances!.map(({ name }) => name)).toEqual(["Slow"]);
    expect(requests.maxNanos).toBeLessThan(50 * MILLISECOND);
    expect(of("Slow").busyGibSeconds).toBeGreaterThan(1.1);
  });

  test("a call times out during a long cold start", () => {
    const { requests } = run(system, {
      duration: "5s",
      nightcore: { callTimeout: "500ms" },
      instances: { functions: { Quick: { coldStart: "1min" } } },
      workload: [calls("Outer", "1/s")],
    });
    expect(requests.count).toBe(0);
    expect(requests.failed + requests.unknown).toBeGreaterThanOrEqual(4);
  });
});

describe.each(["nightcore", "nightcore-boki", "openfaas"])("cold starts on %s", (system) => {
  test("add up over nested calls, and are a phase of the critical path", () => {
    const instances = {
      scaling: { keepAlive: "0s" },
      functions: { Outer: { coldStart: "300ms" }, Quick: { coldStart: "200ms" } },
    };
    const { trace } = run(
      system,
      { duration: "3s", instances, workload: [calls("Outer", "10/s")] },
      { trace: { of: "operations", window: undefined, sample: { share: 1 } } },
    );
    expect(trace!.operations.length).toBeGreaterThan(20);
    for (const { phases, complete } of trace!.operations) {
      expect(complete).toBe(true);
      expect(phases["cold start"]! / MILLISECOND).toBeCloseTo(500, -1);
    }
  });

  test("that outlast the run violate no invariant", () => {
    const { of } = run(system, {
      duration: "15s",
      instances: { functions: { Quick: { coldStart: "20s" } } },
      workload: [calls("Outer", "0.5/s")],
    });
    expect(of("Quick").coldCalls).toBeGreaterThanOrEqual(4);
  });
});

const NIGHTCORE_CRASHES = ["any engine", "node-1", "any launcher of Slow", "any running worker", "gateway"];

test.each([
  ...NIGHTCORE_CRASHES.map((target) => ["nightcore", target, 1] as const),
  ["nightcore-boki", "any launcher of Slow", 1],
  ...["gateway", "watchdog-1.Slow", "worker-1.Slow"].map((target) => ["openfaas", target, 1] as const),
  ["openfaas", "node-1", 2],
] as const)("on %s, every call ends and frees its instance after a crash of %s", (system, crash, nodes) => {
  const rate = [
    { from: "0s", rate: "8/s" },
    { from: "4s", rate: "0/s" },
  ];
  const fields = {
    // The gateway notices a host that lost power only after 10 s.
    duration: nodes > 1 ? "30s" : "9s",
    cluster: { nodes },
    instances: { coldStart: "150ms", maxInstances: 2, scaling: { keepAlive: "100ms" } },
    workload: [{ name: "load", mix: "Mixed", arrival: { constantRate: { rate } } }],
    faults: ["350ms", "2s"].map((at) => ({ at, for: "300ms", crash })),
  };
  const { requests, stuck, series, digest } = run(system, fields);
  expect(stuck).toEqual([]);
  expect(requests.count).toBeGreaterThan(3);
  expect(requests.failed + requests.unknown).toBeGreaterThan(0);
  const { starting, busy, idle } = series.instances!;
  expect([starting.at(-1), busy.at(-1), idle.at(-1)]).toEqual([0, 0, 0]);
  expect(run(system, fields, { mode: "checked" }).digest).toBe(digest);
});
