/** Generic stores, lognormals given by percentiles, and Java. */

import { describe, expect, test } from "vitest";
import { runReplication } from "../../../../../experiments/replication/replication.ts";
import { TIMES } from "../../../../../scenarios/format/distribution-fields.ts";
import { loadAny } from "../../../../../scenarios/systems/load.ts";
import { loadApplication } from "../../../../../scenarios/systems/runtime/applications/load.ts";
import { RUNTIMES } from "../../../../../scenarios/systems/runtime/scenario.ts";
import { compile } from "../../../../../sim/random/sampling.ts";
import { streamFor } from "../../../../../sim/random/streams.ts";

const applicationOf = (steps, db = { kind: "generic", latency: "5ms" }, language = "java") =>
  JSON.stringify({
    name: "app",
    variables: { pages: 3 },
    stores: { db },
    functions: { F: { language, minWorkers: 4, maxWorkers: 4, methods: { Do: { steps } } } },
    requests: { do: { call: "F.Do" } },
  });

/** Returns the median latency in milliseconds. */
function medianOf(system, application, clients = 1) {
  const text = JSON.stringify({
    name: "measured",
    system,
    application: "app.yaml",
    warmup: "100ms",
    duration: "300ms",
    workload: [{ name: "clients", arrival: { closedLoop: { clients } } }],
    ...(system === "lambda" ? { lambda: { delay: "1ms" } } : {}),
  });
  const scenario = loadAny(text, "measured.yaml", { set: [], applications: { "app.yaml": application } });
  const result = runReplication({ scenario, seed: 1, replication: 0, mode: "fast" });
  return result.operations.find(({ operation }) => operation === "request").p50Nanos / 1e6;
}

const select = { store: { to: "db", command: "select" } };
const inParallel = (count) => [{ parallel: Array.from({ length: count }, () => [select]) }];

describe.each(RUNTIMES)("on %s", (system) => {
  test("a generic store adds its latency, or that of the step, and no network latency", () => {
    const without = medianOf(system, applicationOf([]));
    const report = { store: { to: "db", command: "report", latency: ["100us", "pages"] } };
    const steps = [select, { repeat: { times: 10, steps: [report] } }];
    const added = medianOf(system, applicationOf(steps)) - without;
    expect(added).toBeGreaterThan(7.9);
    // A round trip over the network would add more than 0.06 ms to each of the 11 requests.
    expect(added).toBeLessThan(8.6);
  });

  test("requests to a generic store queue only if it has a concurrency limit", () => {
    const db = { kind: "generic", latency: "20ms" };
    expect(medianOf(system, applicationOf(inParallel(100), db))).toBeLessThan(26);
    const limited = medianOf(system, applicationOf(inParallel(6), { ...db, concurrency: 2 }));
    expect(limited).toBeGreaterThan(59);
    expect(limited).toBeLessThan(63);
  });

  test("the calls of a Java function use several cores", () => {
    const application = applicationOf([{ cpu: "10ms" }]);
    expect(medianOf(system, application, 4)).toBeLessThan(1.7 * medianOf(system, application, 1));
  });
});

test.each([
  ["no latency", [select], { kind: "generic" }, "store.to"],
  ["a latency on another kind of store", [], { kind: "redis", latency: "1ms" }, "stores.db.latency"],
  ["a limit on another kind of store", [], { kind: "redis", concurrency: 1 }, "stores.db.concurrency"],
  [
    "a step's latency for MySQL",
    [{ store: { ...select.store, latency: "1ms" } }],
    { kind: "mysql" },
    "store.latency",
  ],
])("an application with %s is rejected", (_, steps, db, path) => {
  expect(() => loadApplication(applicationOf(steps, db), "app.yaml")).toThrow(path);
});

describe("a lognormal given by p50 and p99", () => {
  test.each([{}, { floor: "1500us" }])("has those percentiles with %o", (floor) => {
    const sampler = compile(TIMES.parse({ lognormal: { p50: "2ms", p99: "20ms", ...floor } }));
    const stream = streamFor("1", "lognormal");
    const samples = Float64Array.from({ length: 100_000 }, () => sampler.draw(stream)).sort();
    expect(samples[50_000] / 2e6).toBeCloseTo(1, 1);
    expect(samples[99_000] / 20e6).toBeCloseTo(1, 1);
  });

  test.each([
    { p50: "2ms" },
    { median: "2ms" },
    { median: "2ms", p99: "3ms" },
    { median: "2ms", sigma: 1, p50: "2ms", p99: "3ms" },
    { p50: "2ms", p99: "1ms" },
    { p50: "0ms", p99: "1ms" },
    { p50: "2ms", p99: "3ms", floor: "2ms" },
  ])("is rejected as %o", (lognormal) => {
    expect(TIMES.safeParse({ lognormal }).success).toBe(false);
  });
});
