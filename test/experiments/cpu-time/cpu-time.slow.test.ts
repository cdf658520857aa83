/** CPU time by kind of work, compared with the stations' busy time and with costs that are known by construction. */

import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import fc from "fast-check";
import { afterAll, expect, test } from "vitest";
import { startReplication } from "../../../experiments/replication/replication.ts";
import type { VariantResult } from "../../../experiments/result/result.ts";
import { variantResult } from "../../../experiments/run/run.ts";
import { loadAny } from "../../../scenarios/systems/load.ts";
import { sum } from "../../../sim/metrics/sum.ts";

const folder = mkdtempSync(join(tmpdir(), "bokisim-cpu-time-"));
afterAll(() => rmSync(folder, { recursive: true }));

const SYSTEMS = ["nightcore", "rpc", "openfaas", "lambda", "nightcore-boki"] as const;

/** A front function computes, queries a store and calls a back function. Work above 250 us is a computation. */
const deployments = fc.record({
  system: fc.constantFrom(...SYSTEMS),
  front: fc.constantFrom("cpp", "go", "node", "python"),
  back: fc.constantFrom("cpp", "go"),
  frontMicros: fc.constantFrom(7, 120, 900),
  backMicros: fc.constantFrom(30, 240, 1_500),
  calls: fc.integer({ min: 1, max: 3 }),
  payload: fc.constantFrom("100B", "8KiB"),
  nodes: fc.integer({ min: 1, max: 2 }),
  coresPerNode: fc.constantFrom(1, 2, 8),
  seed: fc.integer({ min: 1, max: 1_000 }),
});
type Deployment = typeof deployments extends fc.Arbitrary<infer Value> ? Value : never;

function start(deployment: Deployment, fields: Record<string, unknown>, backFields: object = {}) {
  const { system, front, back, frontMicros, backMicros, calls, payload, nodes, coresPerNode, seed } =
    deployment;
  const steps = [
    { cpu: `${frontMicros}us` },
    { store: { to: "cache", command: "get" } },
    ...(system === "nightcore-boki" ? [{ log: { operation: "append", tag: 1, size: "512B" } }] : []),
    ...Array.from({ length: calls }, () => ({ call: { to: "back.Run", input: payload } })),
  ];
  const application = {
    name: "app",
    stores: { cache: { kind: "redis", machine: "cache" } },
    functions: {
      front: { language: front, methods: { Run: { steps } } },
      back: { language: back, ...backFields, methods: { Run: { steps: [{ cpu: `${backMicros}us` }] } } },
    },
    requests: { run: { call: "front.Run" } },
    mixes: { all: { run: "100%" } },
  };
  writeFileSync(join(folder, "app.yaml"), JSON.stringify(application));
  const cluster = { nodes, coresPerNode, ...(fields.cluster as object) };
  const text = JSON.stringify({ name: "cpu", system, application: "app.yaml", ...fields, cluster });
  const scenario = loadAny(text, join(folder, "s.yaml"), { set: [] });
  const started = startReplication({ scenario, seed, replication: 0, mode: "fast" });
  const finish = (): VariantResult =>
    variantResult({ name: "base", settings: {}, scenario }, [started.finish().check()], undefined);
  return { started, finish };
}

const poisson = (rate: number): object[] => [{ name: "w", arrival: { poisson: { rate: `${rate}/s` } } }];

test("the kinds add up to the busy time of the cores, under noise and faults", () => {
  const conditions = fc.record({
    // Periods this short make the steps that straddle their ends a large part of the total.
    warmupMicros: fc.integer({ min: 0, max: 40_000 }),
    durationMicros: fc.integer({ min: 1_000, max: 30_000 }),
    rate: fc.constantFrom(500, 4_000),
    quota: fc.boolean(),
    fault: fc.constantFrom(
      undefined,
      { slowCpu: { of: "processes", factor: "9x" } },
      { crash: "service back" },
      { pause: "service back" },
    ),
  });
  const property = fc.property(deployments, conditions, (deployment, each) => {
    const { warmupMicros, durationMicros, rate, quota, fault } = each;
    const at = `${Math.floor(warmupMicros / 2)}us`;
    const { cpuTime, stations } = start(
      deployment,
      {
        warmup: `${warmupMicros}us`,
        duration: `${durationMicros}us`,
        workload: poisson(rate),
        faults: fault ? [{ at, for: `${Math.ceil((warmupMicros + durationMicros) / 2)}us`, ...fault }] : [],
      },
      quota && deployment.system !== "lambda" ? { cores: 0.2 } : {},
    ).finish();
    const busyCores = (hosts: RegExp): number =>
      sum(
        stations
          .filter(({ kind, station }) => kind === "cores" && hosts.test(station))
          .map(({ utilisation, servers }) => utilisation.mean * servers),
      );
    const expected = [busyCores(/^(node|environments)-/), busyCores(/^(?!node-|environments-|client-)/)];
    expect(cpuTime!.map(({ hosts }) => hosts)).toEqual(["worker nodes", "other hosts"]);
    for (const [i, { kinds, total }] of cpuTime!.entries()) {
      expect(sum(kinds.map((kind) => kind.busyCores.mean))).toBeCloseTo(expected[i]!, 4);
      expect(total.busyCores.mean).toBeCloseTo(expected[i]!, 4);
      expect(kinds.find(({ kind }) => kind === "other")!.busyCores.mean).toBe(0);
    }
  });
  fc.assert(property, { numRuns: 80, endOnFailure: true });
});

/** These costs depend on timing, or add to the application's code. */
const ZERO_COSTS = {
  collectionGo: "0ns",
  collectionNode: "0ns",
  clientRedis: "0ns",
  wakeRuntime: "0ns",
  leaveRuntime: "0ns",
  firstCallCpp: "0ns",
  firstCallShared: "0ns",
};

/** Returns the worker nodes' nanoseconds per request by kind, in a run whose requests all end in its measured time. */
function quietRun(
  deployment: Deployment,
  { costs = {}, jitter = 1, faults = [] as object[], backFields = {} },
): Map<string, number> {
  const { started, finish } = start(
    deployment,
    {
      warmup: "0s",
      duration: "600ms",
      workload: poisson(100),
      workers: { min: 4, max: 4 },
      cluster: { siblingSlowdown: 1, neighbourNoise: 0, coldCaches: "0ns" },
      network: { cpuJitter: jitter },
      nightcore: { engineThreads: 1 },
      costs: { ...ZERO_COSTS, ...costs },
      faults,
    },
    backFields,
  );
  started.advance(100e6);
  started.running.stopLoad!();
  const { cpuTime } = finish();
  expect(started.running.simulation.recorder.pending()).toEqual([]);
  return new Map(cpuTime![0]!.kinds.map(({ kind, nanosPerRequest }) => [kind, nanosPerRequest!.mean]));
}

test("application code takes its calls times their cost, times every factor on the CPU's speed", () => {
  const factors = fc.record({
    jitter: fc.constantFrom(1, 1.25),
    slowdown: fc.constantFrom(1, 2),
    memoryMib: fc.constantFrom(1_769, 1_024),
  });
  const property = fc.property(deployments, factors, (deployment, { jitter, slowdown, memoryMib }) => {
    const { system, frontMicros, backMicros, calls } = deployment;
    const faults = slowdown === 1 ? [] : [{ at: "0s", slowCpu: { of: "processes", factor: `${slowdown}x` } }];
    const backFields = system === "lambda" ? { memory: `${memoryMib}MiB` } : {};
    const backFactor = system === "lambda" ? 1_769 / memoryMib : 1;
    const expected = 1_000 * jitter * slowdown * (frontMicros + calls * backMicros * backFactor);
    const found = quietRun(deployment, { jitter, faults, backFields }).get("application code")!;
    expect(found / expected).toBeCloseTo(1, 3);
  });
  fc.assert(property, { numRuns: 40, endOnFailure: true });
});

const ON_NIGHTCORE = ["nightcore", "nightcore-boki"] as const;
/** A constant, its kind and the systems that charge it. Both functions are in Go, and payloads need a file. */
const CONSTANTS: readonly (readonly [string, string, readonly Deployment["system"][]])[] = [
  ["tcpSend", "TCP", SYSTEMS],
  ["tcpReceive", "TCP", SYSTEMS],
  ["clientRedis", "application code", SYSTEMS],
  ["overlay", "TCP", ["rpc"]],
  ["rpcGo", "RPC and HTTP libraries", ["rpc"]],
  ["httpGo", "RPC and HTTP libraries", ["openfaas", "lambda"]],
  ["proxyMessage", "runtime", ["openfaas"]],
  ["wakeRuntime", "thread wake-ups", SYSTEMS],
  ["leaveRuntime", "thread wake-ups", SYSTEMS],
  ["wakeReader", "thread wake-ups", ON_NIGHTCORE],
  ["pipeRead", "pipes and shared memory", ON_NIGHTCORE],
  ["pipeWrite", "pipes and shared memory", ON_NIGHTCORE],
  ["fileCreate", "pipes and shared memory", ON_NIGHTCORE],
  ["fileRead", "pipes and shared memory", ON_NIGHTCORE],
  ["dispatch", "runtime", ON_NIGHTCORE],
  ["libraryGo", "runtime", ON_NIGHTCORE],
  ["append", "shared log", ["nightcore-boki"]],
  ["complete", "shared log", ["nightcore-boki"]],
  ["workerResult", "shared log", ["nightcore-boki"]],
];

test.each(CONSTANTS)("raising %s moves only the kind %s", (constant, own, systems) => {
  const micros = fc.integer({ min: 40, max: 90 });
  for (const system of systems) {
    const property = fc.property(deployments, micros, (generated, raised) => {
      const deployment = { ...generated, system, front: "go", back: "go", payload: "8KiB" } as const;
      const before = quietRun(deployment, {});
      const after = quietRun(deployment, { costs: { [constant]: `${raised}us` } });
      const ownRise = after.get(own)! - before.get(own)!;
      expect(ownRise).toBeGreaterThan(10_000);
      // The log batches its messages, so their number depends on timing. Elsewhere only rounding remains.
      const batched = system === "nightcore-boki" ? ["TCP", "shared log"] : [];
      const toleranceOf = (kind: string): number => (batched.includes(kind) ? 0.1 * ownRise : 20);
      for (const [kind, nanos] of after)
        if (kind !== own) expect(Math.abs(nanos - before.get(kind)!), kind).toBeLessThan(toleranceOf(kind));
    });
    fc.assert(property, { numRuns: 2, endOnFailure: true });
  }
});

test("a system that does not run applications has no split", () => {
  const text = JSON.stringify({ name: "log", warmup: "0s", duration: "10ms", workload: poisson(1_000) });
  const scenario = loadAny(text, "log.yaml", { set: [] });
  const { measured } = startReplication({ scenario, seed: 1, replication: 0, mode: "fast" }).finish();
  expect(measured.cpuTime).toBeUndefined();
});
