/** Metric names are accepted consistently by every command. */

import { expect, test } from "vitest";
import { findCapacity } from "../../experiments/capacity/capacity.ts";
import { compareScenarios } from "../../experiments/compare/comparison.ts";
import { runScenario } from "../../experiments/run/run.ts";
import { questionOf } from "../../experiments/sweep/question.ts";
import type { SweepResult } from "../../experiments/sweep/result.ts";
import { parseExpectation } from "../../scenarios/format/expectation-text.ts";
import { parseMetric } from "../../scenarios/format/metrics.ts";
import { loadAny } from "../../scenarios/systems/load.ts";

const SCENARIO = `
name: percentiles
warmup: 10ms
duration: 60ms
cluster: { engines: 3, workersPerEngine: 8 }
workload: [{ name: all, arrival: { poisson: { rate: 3k/s } } }]
`;
const PERCENTILES = ["p50", "p75", "p90", "p95", "p99", "p99.9", "p999"];

test("each percentile can be expected, and is shown as written", async () => {
  const expected = PERCENTILES.map((each) => `append.${each} < 1s`);
  const scenario = loadAny(SCENARIO, "percentiles.yaml", { set: [`expect=${JSON.stringify(expected)}`] });
  const [variant] = (await runScenario(scenario, { jobs: 1, checked: false })).variants;
  const { expectations, operations } = variant!;
  expect(expectations.map(({ expression }) => expression)).toEqual(expected);
  const measured = expectations.map((each) => each.measured!);
  expect(measured).toEqual([...measured].sort((a, b) => a - b));
  expect(new Set(measured).size).toBe(PERCENTILES.length - 1);
  const append = operations.find(({ operation }) => operation === "append")!;
  expect([measured[1], measured[3]]).toEqual([append.p75Nanos!.mean, append.p95Nanos!.mean]);
});

test("an operation keeps the dots of its name", () => {
  expect(parseExpectation("handler v1.p99.9.p95 < 1s")).toMatchObject({
    value: { operation: "handler v1.p99.9", metric: "p95" },
  });
});

test.each(["p75", "p95", "p99.9"])("--metric append.%s is understood by compare and sweep", async (name) => {
  const metric = name === "p99.9" ? "p999" : name;
  const text = `${SCENARIO}variants: [{ name: a }, { name: b, set: { boki.globalCut: 2ms } }]`;
  const options = { precision: 1, replicationsMin: 2, replicationsMax: 2, jobs: 1, set: [] };
  const file = "percentiles.yaml";
  const compared = await compareScenarios([{ file, text }], "0", { ...options, metric: `append.${name}` });
  expect(compared.metric).toEqual({ operation: "append", metric });
  expect(compared.variants[1]!.compared[0]!.value.mean).toBeGreaterThan(0);
  expect(questionOf({ points: [] } as unknown as SweepResult, `append.${name}`).metric).toBe(metric);
});

test("a capacity SLO can use p99.9, for one operation or for all", async () => {
  const options = { precision: 0.9, seeds: 1, jobs: 1, set: [], curve: false };
  const slo = ["p99.9<1ns", "append.p95<1ns"];
  const found = await findCapacity(SCENARIO, "percentiles.yaml", "0", { ...options, slo });
  expect(found.slo).toEqual(slo);
});

test("a deadline may have a decimal point and spaces", () => {
  const wanted = { operation: "request v1.2", metric: "success", deadlineNanos: 1_500_000 };
  expect(parseMetric("request v1.2.success(1.5ms)")).toEqual({ ok: true, value: wanted });
  expect(parseExpectation("request v1.2.success ( 1.5 ms ) >= 99.9%")).toMatchObject({
    value: { ...wanted, comparison: ">=", value: 999 / 1000 },
  });
});

test.each([
  "success(abc)",
  "success()",
  "success(100)",
  "success(0ms)",
  "success(-1ms)",
  "p99(10ms)",
  "p99.9(10ms)",
])("%s is rejected because of its deadline", (metric) => {
  const rejected = { ok: false, reason: expect.stringContaining("deadline") };
  expect(parseMetric(`request.${metric}`)).toEqual(rejected);
  expect(parseExpectation(`request.${metric} > 99%`)).toEqual(rejected);
});

test("a bound on success needs a percent sign", () => {
  expect(parseExpectation("request.success > 99").ok).toBe(false);
});
