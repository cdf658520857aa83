/** The laws that CPU scheduling must obey, on every runtime and for steps from 10 us to 1 s. */

import fc from "fast-check";
import { describe, expect, test } from "vitest";
import { throttlingSentences } from "../../../../../reports/documents/run/throttling.ts";
import { run, service, steady } from "./service.ts";

const RUNTIMES = ["rpc", "openfaas", "nightcore", "nightcore-boki", "lambda"];
const seconds = (nanos) => `${Math.ceil(nanos)}ns`;
const poisson = (perSecond, more = {}) => ({
  name: "users",
  arrival: { poisson: { rate: `${perSecond}/s` } },
  ...more,
});

/** A time whose logarithm is uniform. */
const timeBetween = (least, most) =>
  fc.noBias(fc.nat(1_000)).map((i) => Math.round(least * (most / least) ** (i / 1_000)));

/** Each shape spends `nanos` of CPU time in its own way. */
const SHAPES = {
  single: (nanos) => [{ cpu: seconds(nanos) }],
  loop: (nanos) => [{ repeat: { times: 20, steps: [{ cpu: seconds(nanos / 20) }] } }],
  bursts: (nanos) => [
    { cpu: seconds(nanos / 2) },
    { sleep: seconds(nanos / 4) },
    { cpu: seconds(nanos / 2) },
  ],
  parallel: (nanos) => [{ parallel: [[{ cpu: seconds(nanos / 2) }], [{ cpu: seconds(nanos / 2) }]] }],
  work: (nanos) => [{ work: { compute: nanos / 1_000 } }],
};

/** A chain of services. Their CPU times are within a factor of 30 of each other. */
const chains = fc
  .record({
    scale: timeBetween(300e3, 1e9),
    services: fc.array(
      fc.record({
        language: fc.constantFrom("go", "cpp", "node", "python"),
        shape: fc.constantFrom(...Object.keys(SHAPES)),
        divisor: timeBetween(1, 30),
      }),
      { minLength: 1, maxLength: 3 },
    ),
  })
  .map(({ scale, services }) =>
    services.map((each) => ({ ...each, nanos: Math.round(scale / each.divisor) })),
  );

function applicationOf(chain, more = {}) {
  const functions = chain.map(({ language, shape, nanos }, i) => {
    const call = i + 1 < chain.length ? [{ call: `s${i + 1}.Do` }] : [];
    const steps = SHAPES[language === "cpp" && shape === "parallel" ? "single" : shape](nanos);
    return [`s${i}`, service([...steps, ...call], { language, ...more })];
  });
  return { name: "chain", functions: Object.fromEntries(functions), requests: { do: { call: "s0.Do" } } };
}

/** Without these, the demand of a request would not be known exactly. */
const EXACT = {
  costs: { factorGo: 1, factorNode: 1, factorPython: 1, collectionGo: "0us", collectionNode: "0us" },
  nightcore: { callTimeout: "0s" },
};
/** No runtime spends more CPU time than this on one call, apart from the function's code. */
const OVERHEAD_NANOS_MAX = 600e3;

const totalOf = (chain) => chain.reduce((sum, { nanos }) => sum + nanos, 0);

describe.each(RUNTIMES)("on %s", (system) => {
  test("a load below the capacity is served, and the utilisation is throughput times demand", () => {
    const load = fc.noBias(fc.integer({ min: 65, max: 85 }));
    fc.assert(
      fc.property(chains, fc.noBias(fc.constantFrom(1, 2, 4, 8)), load, (chain, cores, percent) => {
        const overhead = chain.length * OVERHEAD_NANOS_MAX;
        const isSingleThreaded = ({ language }) => language === "node" || language === "python";
        const gap = Math.max(
          (totalOf(chain) + overhead) / cores,
          ...chain.filter(isSingleThreaded).map(({ nanos }) => nanos + OVERHEAD_NANOS_MAX),
        );
        const perSecond = (1e7 * percent) / gap;
        const duration = (1_500 * 1e9) / perSecond;
        const { request, stations, unfinished } = run(system, applicationOf(chain, { workers: 64 }), {
          ...EXACT,
          warmup: seconds(2e9 + duration / 10),
          duration: seconds(duration),
          cluster: { coresPerNode: cores },
          workload: [poisson(perSecond)],
        });
        expect(request.count).toBeGreaterThan(1_350);
        expect(unfinished + request.failed).toBeLessThan(60);
        const busyNanos = stations
          .filter(({ kind, station }) => kind === "cores" && /^(node|environments)-/.test(station))
          .reduce((sum, { utilisation, servers }) => sum + utilisation.mean * servers * duration, 0);
        expect(busyNanos / request.count).toBeGreaterThan(0.97 * totalOf(chain));
        expect(busyNanos / request.count).toBeLessThan(1.03 * totalOf(chain) + overhead);
      }),
      { numRuns: 8, endOnFailure: true },
    );
  });

  test("more cores or a higher limit never slow a lone request", () => {
    const limits = fc.uniqueArray(fc.constantFrom(0.1, 0.5, 1, 1.1, 2, 2.5), { minLength: 2, maxLength: 2 });
    const nodes = fc.uniqueArray(fc.constantFrom(1, 2, 3, 4, 8), { minLength: 2, maxLength: 2 });
    const ascending = (pair) => pair.toSorted((a, b) => a - b);
    fc.assert(
      fc.property(chains, limits.map(ascending), nodes.map(ascending), (chain, [low, high], [few, many]) => {
        // The gap is no multiple of a quota's period, and outlasts the request at the lowest limit.
        const gap = 317e6 + 15 * totalOf(chain);
        const medianOf = (coresPerNode, cores) =>
          run(system, applicationOf(chain, { cores, workers: 16 }), {
            ...EXACT,
            warmup: seconds(2e9 + 2 * gap),
            duration: seconds(21 * gap),
            cluster: { coresPerNode, siblingSlowdown: 1.6 },
            lambda: { delay: "0ms" },
            workload: steady(1e9 / gap),
          }).request.p50Nanos;
        // A hyperthread that spins, or a cold cache, can slow each step of up to 500 us.
        const atMost = (nanos) => 1.02 * nanos + chain.length * 400e3;
        expect(medianOf(many)).toBeLessThan(atMost(medianOf(few)));
        expect(medianOf(8, high)).toBeLessThan(atMost(medianOf(8, low)));
        expect(medianOf(8)).toBeLessThan(atMost(medianOf(8, high)));
      }),
      { numRuns: 8, endOnFailure: true },
    );
  });

  test("a call overlaps the CPU time of a parallel branch", () => {
    for (const language of ["go", "node"]) {
      const functions = {
        front: service([{ parallel: [[{ cpu: "50ms" }], [{ call: "back.Do" }]] }], { language }),
        back: service([{ sleep: "50ms" }]),
      };
      const application = { name: "app", functions, requests: { do: { call: "front.Do" } } };
      const { request } = run(system, application, { workload: steady(2), lambda: { delay: "0ms" } });
      expect(request.p50Nanos / 50e6).toBeCloseTo(1, 0.8);
    }
  });

  test("two branches compute one after the other in Node.js, and at the same time in Go", () => {
    const medianOf = (language) =>
      run(system, applicationOf([{ language, shape: "parallel", nanos: 100e6 }], { workers: 16 }), {
        workload: steady(2),
        lambda: { delay: "0ms" },
      }).request.p50Nanos;
    expect(medianOf("node") / 100e6).toBeCloseTo(1, 1);
    expect(medianOf("go") / 50e6).toBeCloseTo(1, 1);
  });
});

describe.each(["rpc", "openfaas", "nightcore"])("on %s, a short request beside long ones", (system) => {
  function shortP99(language, isSameProcess, steps) {
    const long = { steps };
    const short = { steps: [{ cpu: "1ms" }] };
    const functions = isSameProcess
      ? { a: { language, workers: 32, methods: { Long: long, Short: short } } }
      : { a: { language, workers: 32, methods: { Long: long } }, b: { language, methods: { Short: short } } };
    const requests = { long: { call: "a.Long" }, short: { call: `${isSameProcess ? "a" : "b"}.Short` } };
    const mixes = { long: { long: "100%" }, short: { short: "100%" } };
    const { operations } = run(
      system,
      { name: "mixed", functions, requests, mixes },
      {
        ...EXACT,
        warmup: "3s",
        duration: "30s",
        cluster: { coresPerNode: 1 },
        // The test is about the scheduler, so launching a worker should not take the core for long.
        ...(system === "nightcore" && { costs: { ...EXACT.costs, launchCpp: "100us" } }),
        workload: [poisson(50, { mix: "short" }), poisson(2, { name: "reports", mix: "long" })],
      },
    );
    return operations.find(({ operation }) => operation === "request short").p99Nanos.mean;
  }

  test.each(["single", "loop", "work"])("waits milliseconds for another process (%s)", (shape) => {
    for (const language of ["go", "cpp", "node"])
      expect(shortP99(language, false, SHAPES[shape](200e6)), language).toBeLessThan(30e6);
  });

  test("waits for its own process only if the runtime does not preempt", () => {
    expect(shortP99("go", true, SHAPES.single(200e6))).toBeLessThan(50e6);
    expect(shortP99("node", true, SHAPES.single(200e6))).toBeGreaterThan(180e6);
  });
});

describe("a CPU limit", () => {
  const limited = (language, cores, replicas, workload) =>
    run("rpc", applicationOf([{ language, shape: "single", nanos: 5e6 }], { cores, replicas }), {
      duration: "10s",
      warmup: "1s",
      workload,
    });
  const stationOf = ({ stations }, name) => stations.find(({ station }) => station === name);

  test("takes no more of the node's cores than the work needs", () => {
    const result = limited("go", 0.25, 16, [poisson(300)]);
    expect(stationOf(result, "node-1/cores").utilisation.mean * 8).toBeCloseTo(1.5, 0.7);
    expect(result.request.p50Nanos).toBeLessThan(6e6);
  });

  test("is reported as throttling exactly if bursts exceed the quota, and for as long as they do", () => {
    fc.assert(
      fc.property(
        fc.constantFrom("go", "node", "python"),
        fc.constantFrom(0.2, 0.3, 0.5, 0.8),
        fc.boolean(),
        (language, cores, isSaturated) => {
          // A steady load of half the limit never has a full quota of work in one period.
          const closedLoop = [{ name: "users", arrival: { closedLoop: { clients: 4 } } }];
          const result = limited(language, cores, 1, isSaturated ? closedLoop : steady(100 * cores));
          const { throttledShare, utilisation } = stationOf(result, "node-1/s0");
          // Go's two threads use up the quota in half the time.
          const threads = language === "go" ? 2 : 1;
          expect(throttledShare.mean).toBeCloseTo(isSaturated ? 1 - cores / threads : 0, 1.5);
          expect(utilisation.mean).toBeCloseTo(isSaturated ? 1 : 0.5, 0.8);
          expect(result.bottleneck.includes("node-1/s0 is the bottleneck")).toBe(isSaturated);
          expect(throttlingSentences({ variants: [result] })).toHaveLength(isSaturated ? 1 : 0);
        },
      ),
      { numRuns: 12, endOnFailure: true },
    );
  });
});
