/** Cold starts and memory cost, from a simulated platform to the results of run, compare and sweep. */

import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { compare, simulate, sweep } from "bokisim";
import { afterAll, expect, test } from "vitest";
import { sweepColumns } from "../../reports/documents/studies/sweep-columns.ts";

const folder = mkdtempSync(join(tmpdir(), "bokisim-instances-"));
afterAll(() => rmSync(folder, { recursive: true }));
const APPLICATION = `name: one
functions: { Notes: { language: go, methods: { Get: { steps: [{ sleep: 10ms }] } } } }
requests: { get: { call: Notes.Get } }
mixes: { all: { get: 100% } }
`;
writeFileSync(join(folder, "app.yaml"), APPLICATION);
writeFileSync(join(folder, "recorded.yaml"), APPLICATION.replace("10ms", "recorded"));

const scenario = (rest, application = "app.yaml") => ({
  file: join(folder, "scenario.yaml"),
  text: `name: cold\nsystem: lambda\napplication: ${application}\n${rest}`,
});

const EVERY_TEN_SECONDS = `
warmup: 100s
duration: 200s
instances: { coldStart: 1s, memory: 1GiB, scaling: { keepAlive: 2s } }
workload: [{ name: users, arrival: { constantRate: { rate: 0.1/s } } }]
`;

test("compare reports each variant's cold starts and memory in the measured time", async () => {
  const variants =
    "variants: [{ name: short }, { name: long, set: { instances.scaling: { keepAlive: 1min } } }]";
  const result = await compare(scenario(EVERY_TEN_SECONDS + variants), {
    replicationsMin: 2,
    replicationsMax: 2,
    jobs: 1,
  });
  const [short, long] = result.variants.map(({ instances }) => instances);
  expect([short.coldShare.mean, long.coldShare.mean]).toEqual([1, 0]);
  // Each of 20 calls holds 1 GiB for 1 s of start-up and 2 s of keep-alive.
  expect(short.idleGibSeconds.mean).toBeCloseTo(40);
  expect(short.busyGibSeconds.mean).toBeCloseTo(20.2, 0);
  expect(long.memoryGibSeconds.mean).toBeCloseTo(200);
});

test("a sweep exports the instances of each run, also when it resumes from its journal", async () => {
  const options = {
    over: ["instances.scaling.keepAlive=2s,1min"],
    seeds: 1,
    jobs: 1,
    journal: join(folder, "journal.jsonl"),
  };
  await sweep(scenario(EVERY_TEN_SECONDS), options);
  const columns = sweepColumns(await sweep(scenario(EVERY_TEN_SECONDS), options));
  expect(new Set(columns.find(({ name }) => name === "instances.coldCalls").values)).toEqual(
    new Set([20, 0]),
  );
});

test("calls that wait for a slow cold start when the run ends are not failures", async () => {
  const rest = `
warmup: 10s
duration: 30s
instances: { coldStart: 4s, scaling: { keepAlive: 1ms } }
workload: [{ name: users, arrival: { constantRate: { rate: 1/s } } }]
`;
  const [variant] = (await simulate(scenario(rest), { jobs: 1 })).variants;
  expect([variant.failures, variant.warnings]).toEqual([undefined, []]);
});

test("a function that rejects calls is named as the bottleneck", async () => {
  const rest = `
duration: 1s
instances: { maxInstances: 1 }
workload: [{ name: users, arrival: { constantRate: { rate: 200/s } } }]
`;
  const [variant] = (await simulate(scenario(rest), { jobs: 1 })).variants;
  expect(variant.instances.total.rejected.mean).toBeGreaterThan(50);
  expect(variant.bottleneck).toMatch(/Instances of Notes/);
});

test("a recording whose latency changes is not expected to reach a steady state", async () => {
  const rows = Array.from({ length: 200 }, (_, i) => `${i},${i < 100 ? 10 : 100}`);
  writeFileSync(join(folder, "calls.csv"), `time_s,duration_ms\n${rows.join("\n")}\n`);
  const rest = "workload: [{ name: day, arrival: { file: calls.csv } }]";
  const [variant] = (await simulate(scenario(rest, "recorded.yaml"), { jobs: 1 })).variants;
  const medians = variant.series.operations[0].p50Nanos.filter((each) => each !== null);
  expect(medians.at(-1)).toBeGreaterThan(2 * medians[0]);
  expect(variant.warnings).toEqual([]);
});
