/** The resources of services, and the warnings about them. */

import fc from "fast-check";
import { expect, test } from "vitest";
import { saturatedStation } from "../../../../../experiments/bottlenecks/bottleneck.ts";
import { scalingStepsFor } from "../../../../../experiments/inputs/system-queries.ts";
import { assess, healthOf } from "../../../../../experiments/run/health.ts";
import { applicationOf, load, run, service, steady } from "./service.ts";

const direct = (back, more) => ({
  name: "app",
  functions: { back },
  requests: { do: { call: "back.Do" } },
  ...more,
});
const warningsOf = (...args) =>
  (load(...args).remarks ?? []).map(({ path, message }) => `${path} ${message}`);

test.each(["rpc", "openfaas", "nightcore"])(
  "on %s, a saturated service has the throughput of its resources",
  (system) => {
    const resources = fc.record({
      replicas: fc.integer({ min: 1, max: 3 }),
      cores: fc.constantFrom(0.25, 1, 1.5, 2, 4),
      workers: fc.constantFrom(1, 2, 3, 8),
      language: fc.constantFrom("go", "java", "python", "cpp"),
    });
    fc.assert(
      fc.property(
        resources,
        fc.constantFrom("cpu", "sleep"),
        fc.integer({ min: 1, max: 2 }),
        ({ language, ...own }, work, nodes) => {
          const replicas = system === "nightcore" ? nodes : own.replicas;
          const cores = system === "nightcore" && language === "cpp" ? Infinity : own.cores;
          const computing = work === "cpu" ? Math.min(cores, language === "python" ? 1 : Infinity) : Infinity;
          const perSecond = 10 * replicas * Math.min(own.workers, computing);
          const { request } = run(system, direct(service([{ [work]: "100ms" }], { language })), {
            warmup: "5s",
            duration: "20s",
            services: { back: own },
            nightcore: { balancing: "leastLoad" },
            cluster: { nodes, coresPerNode: 32 },
            workload: [{ name: "users", arrival: { closedLoop: { clients: 60 } } }],
          });
          expect(request.count / 20 / perSecond).toBeCloseTo(1, 1);
        },
      ),
      { numRuns: 15, endOnFailure: true },
    );
  },
);

test.each(["rpc", "openfaas"])(
  "%s applies workers.max and pools, and names the workers as the bottleneck",
  (system) => {
    for (const limit of [{ workers: { max: 2 } }, { pools: { back: 2 } }]) {
      const { request, bottleneck } = run(system, direct(service([{ sleep: "200ms" }])), limit);
      expect(request.count).toBe(48);
      expect(bottleneck).toContain("Workers of back");
    }
  },
);

test("a service that saturates its cores is the bottleneck on its node, and its resources are the first fix", () => {
  const application = applicationOf(service([{ cpu: "100ms" }], { replicas: 1, cores: 1, workers: 50 }));
  const fields = { cluster: { nodes: 2 }, services: { front: { replicas: 1 } } };
  const station = saturatedStation(run("rpc", application, fields).stations);
  expect(station.station).toBe("node-2/back");
  expect(scalingStepsFor(station, load("rpc", application, fields))[0]).toEqual({
    path: "services.back.replicas",
    from: 1,
    to: 2,
  });
});

test.each([
  { replicas: 3, cores: 2 },
  { replicas: 6, language: "python" },
])("busy replicas with %j starve no thread of their node", (resources) => {
  const application = applicationOf(service([{ cpu: "exponential 10ms" }], resources));
  application.functions.front.methods.Do.steps.unshift({ cpu: "1ms" });
  const { request } = run("rpc", application, {
    duration: "20s",
    workload: [{ name: "users", arrival: { poisson: { rate: "480/s" } } }],
  });
  expect(request.p99Nanos).toBeLessThan(300e6);
});

test("Lambda gives CPU in proportion to memory, up to one core", () => {
  fc.assert(
    fc.property(fc.integer({ min: 128, max: 3_000 }), (memory) => {
      const { request } = run("lambda", direct(service([{ cpu: "100ms" }, { sleep: "50ms" }])), {
        instances: { memory: `${memory}MiB` },
        lambda: { delay: "0ms" },
      });
      expect(request.p50Nanos / 1e6 / (50 + 100 * Math.max(1, 1_769 / memory))).toBeCloseTo(1, 1.5);
    }),
    { numRuns: 10 },
  );
});

test("the default client does not hide Lambda's throttling", () => {
  const { request, bottleneck } = run("lambda", direct(service([{ sleep: "2s" }])), {
    warmup: "2s",
    duration: "4s",
    workload: steady(700),
  });
  expect(request.failed / (request.failed + request.count)).toBeCloseTo(2 / 7, 1);
  expect(request.p99Nanos).toBeLessThan(2.1e9);
  expect(bottleneck).toContain("concurrency limit");
});

test.each(["rpc", "openfaas", "nightcore", "lambda"])(
  "on %s, a setting has a warning exactly if it changes nothing",
  (system) => {
    for (const language of ["go", "cpp"]) {
      const application = (more) => applicationOf(service([{ cpu: "80ms" }], { language, ...more }));
      const digestOf = (own, fields) =>
        run(system, application(own), { duration: "1s", ...fields }).digests[0];
      const settings = [
        ...[
          { replicas: 2 },
          { cores: 0.5 },
          { workers: 1 },
          { workers: 1, queueLimit: 0 },
          { errorRate: 1 },
        ].flatMap((each) => [
          [each, {}],
          [{}, { services: { back: each } }],
        ]),
        [{ minWorkers: 1, maxWorkers: 1 }, {}],
        ...[
          { workers: { max: 1 } },
          { workers: { min: 9 } },
          { pools: { back: 1 } },
          { cluster: { nodes: 2 } },
          { services: { back: { timeout: "1ms" } } },
          { services: { front: { timeout: "1ms" } } },
        ].map((each) => [{}, each]),
      ];
      const plain = digestOf({}, {});
      for (const [own, fields] of settings)
        expect(
          warningsOf(system, application(own), fields).length > 0,
          JSON.stringify([language, own, fields]),
        ).toBe(digestOf(own, fields) === plain);
    }
  },
);

test.each([
  ["rpc", { services: { back: { replicas: 3, cores: 4 } } }, /needs 12 cores on one node/],
  ["lambda", { instances: { coldStart: "1s" } }, /sets no memory for back/],
  [
    "lambda",
    { faults: [{ at: "1s", partition: { of: "service back", from: "service front" } }] },
    /name only the callee/,
  ],
])("%s warns about %j", (system, fields, message) => {
  expect(warningsOf(system, applicationOf(service([{ cpu: "1ms" }])), fields).join()).toMatch(message);
});

test.each([
  [{ services: { bakc: { cores: 1 } } }, /did you mean "back"/],
  [{ services: { back: { queueLimit: 5 } } }, /needs "workers"/],
  [{ services: { back: { timeout: 5 } } }, /services.back.timeout/],
  [{ services: { back: { retry: { attempts: 0 } } } }, /at least 1/],
  [{ stores: { db: { timeout: "1s" } } }, /no store "db"/],
  [{ faults: [{ at: "1s", crash: "back" }] }, /did you mean "service back"/],
  [{ faults: [{ at: "1s", crash: "service bakc" }] }, /no function "bakc"/],
  [{ faults: [{ at: "1s", crash: "server-2.back" }] }, /no process/],
])("%j is an error", (fields, message) => {
  expect(() => load("rpc", applicationOf(service([])), fields)).toThrow(message);
});

test("a run is an extrapolation exactly if its total load exceeds the highest recorded one at some time", () => {
  const rate = fc.integer({ min: 1, max: 40 });
  const workload = fc.record({ rates: fc.tuple(rate, rate, rate), stop: fc.integer({ min: 1, max: 3 }) });
  fc.assert(
    fc.property(
      fc.array(fc.integer({ min: 5, max: 70 }), { maxLength: 3 }),
      fc.array(workload, { minLength: 1, maxLength: 2 }),
      (recorded, workloads) => {
        const result = run(
          "rpc",
          direct(service([]), { recorded: { rates: recorded.map((each) => `${each}/s`) } }),
          {
            workload: workloads.map(({ rates, stop }, i) => ({
              name: `w${i}`,
              stop: `${stop}s`,
              arrival: {
                poisson: { rate: rates.map((each, second) => ({ from: `${second}s`, rate: `${each}/s` })) },
              },
            })),
          },
        );
        const totals = [0, 1, 2].map((second) =>
          workloads.reduce((sum, { rates, stop }) => sum + (second < stop ? rates[second] : 0), 0),
        );
        const isBeyond = totals.some((total) => recorded.every((each) => 10 * total > 11 * each));
        expect(assess([healthOf(result)]).some(({ kind }) => kind === "extrapolation")).toBe(isBeyond);
      },
    ),
    { numRuns: 40 },
  );
});

test("the load of a closed loop is measured", () => {
  const application = direct(service([{ sleep: "100ms" }]), { recorded: { rates: ["25/s"] } });
  const of = (clients) =>
    run("rpc", application, { workload: [{ name: "users", arrival: { closedLoop: { clients } } }] })
      .extrapolation;
  expect(of(2)).toBeUndefined();
  expect(of(3)).toMatch(/25\/s.*assumed/);
});
