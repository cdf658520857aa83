/** Bottlenecks that occupy no station: DynamoDB's limits and the load generator. */

import fc from "fast-check";
import { expect, test } from "vitest";
import { ask, call, choose, defineFunctions, sleep } from "../../../api/functions.ts";
import { useFunctions } from "../../../models/applications/program-registry.ts";
import { run, service } from "../../scenarios/systems/runtime/services/service.ts";

const write = (key) => ask("tables", "update", { table: "views", key, add: { n: 1 } });
useFunctions(
  defineFunctions({
    "waits.hot": { run: () => write("home") },
    "waits.spread": {
      *run() {
        yield* write(yield* choose(1_000));
      },
    },
    "waits.callHot": { run: () => call("hot.Do") },
    "waits.sleep": { run: () => sleep(200e6) },
  }).functions,
);

const stores = { tables: { kind: "dynamodb" } };
const workload = (name, rate, more = {}) => ({
  name,
  mix: name,
  arrival: { constantRate: { rate, ...more } },
});

test("a hot key is blamed for exactly the pools that wait for it", () => {
  const steps = fc.constantFrom(
    [true, { run: "waits.hot" }],
    [true, { run: "waits.callHot" }],
    [true, { call: "hot.Do" }],
    [false, { run: "waits.sleep" }],
    [false, { sleep: "200ms" }],
  );
  fc.assert(
    fc.property(steps, fc.boolean(), fc.integer({ min: 1, max: 4 }), ([waits, step], ofWorkers, size) => {
      const application = {
        name: "app",
        stores,
        functions: {
          hot: service([{ run: "waits.hot" }]),
          small: service([step], ofWorkers ? { workers: size } : {}),
        },
        requests: { hot: { call: "hot.Do" }, small: { call: "small.Do" } },
        mixes: { hot: { hot: "100%" }, small: { small: "100%" } },
      };
      const { bottleneck, counters } = run("rpc", application, {
        duration: "1500ms",
        workload: [
          workload("hot", "3k/s", { connections: 5_000 }),
          workload("small", "100/s", ofWorkers ? {} : { connections: size }),
        ],
      });
      expect(counters["dynamodb.throttled"]).toBeGreaterThan(0);
      expect(bottleneck).toContain("of small");
      expect(bottleneck.includes("hot key"), bottleneck).toBe(waits);
    }),
    { numRuns: 14, seed: 111 },
  );
});

const only = (step) => ({
  name: "app",
  stores,
  functions: { f: service([step]) },
  requests: { do: { call: "f.Do" } },
});

test.each([true, false])("a table is named only if it has limits: %s", (dynamodbTableLimits) => {
  const { bottleneck } = run("rpc", only({ run: "waits.spread" }), {
    duration: "1s",
    cluster: { dynamodbTableLimits },
    workload: [{ name: "users", arrival: { constantRate: { rate: "10k/s" } } }],
  });
  expect(bottleneck.includes("The limit of a DynamoDB table"), bottleneck).toBe(dynamodbTableLimits);
});

test("the load generator is named if splitting its clients among several would raise the throughput", () => {
  const runOn = (generators, clients) =>
    run("rpc", only({ sleep: "4ms" }), {
      duration: "1s",
      workload: Array.from({ length: generators }, (_, i) => ({
        name: `users${i}`,
        arrival: { closedLoop: { clients: clients / generators, generator: "go" } },
      })),
    });
  const verdicts = [96, 304, 800].map((clients) => {
    const [one, four] = [runOn(1, clients), runOn(4, clients)];
    const isNamed = one.bottleneck.includes("load generator");
    expect(isNamed, one.bottleneck).toBe(one.request.count < 0.9 * four.request.count);
    return isNamed;
  });
  expect(new Set(verdicts).size).toBe(2);
});
