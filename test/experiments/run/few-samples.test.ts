/** Every command reports a percentile that has too few samples. The runs here have about 100 appends each. */

import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { expect, onTestFinished, test } from "vitest";
import { capacity, compare, simulate, sweep } from "../../../experiments/library.ts";
import { questionOf } from "../../../experiments/sweep/question.ts";
import { percentiles } from "../../../reports/charts/percentiles.ts";
import { briefOperationsTable } from "../../../reports/documents/run/operation-tables.ts";
import { operationColumns } from "../../../reports/documents/run/operations.ts";
import { capacitySentences } from "../../../reports/documents/studies/capacity.ts";
import { verdicts } from "../../../reports/documents/studies/comparison.ts";
import { sweepSummaryOf } from "../../../reports/documents/studies/sweep.ts";
import { TOO_FEW } from "../../../reports/render/format.ts";
import { styled } from "../../../reports/render/table-description.ts";

const scenario = (more = "") => ({
  file: "short.yaml",
  text: `name: short
duration: 50ms
warmup: 20ms
cluster: { engines: 3, workersPerEngine: 2 }
workload: [{ name: writers, arrival: { poisson: { rate: 2k/s } }, mix: { append: 100% } }]
${more}`,
});

/** A warning names the number of samples that the percentile needs. */
const warnings = (sentences: readonly string[], needed: string) =>
  sentences.filter((each) => each.includes(`${needed} samples`));

test("a run omits the percentile, keeps its verdict and warns", async () => {
  const result = await simulate(scenario("replications: 2\nexpect: [append.p99 < 1s]"), { jobs: 1 });
  const variant = result.variants[0]!;
  expect(result.held).toBe(true);
  expect(warnings(variant.warnings, "500")).toHaveLength(1);
  const { columns, rows, notes } = briefOperationsTable(variant);
  const cell = (title: string) => styled(rows[0]![columns.findIndex((each) => each.title === title)]!).text;
  expect(cell("p99")).toBe(TOO_FEW);
  expect(cell("p50")).toMatch(/\d/);
  expect(notes).toHaveLength(1);
  expect(new Set(percentiles(variant)!.rows.map(({ percentile }) => percentile))).toEqual(
    new Set(["p50", "p90", "max"]),
  );
  const exported = (name: string) => operationColumns(result).find((each) => each.name === name)!.values[0];
  expect(exported("pooledP50Nanos")).toBe(variant.operations[0]!.pooled!.p50Nanos!.value);
  expect(exported("pooledP99Nanos")).toBeNull();
  expect(exported("p99Nanos")).toBeGreaterThan(0);
});

test("with one replication, the pooled percentile equals the replication's", async () => {
  const [append] = (await simulate(scenario(), { jobs: 1 })).variants[0]!.operations;
  for (const field of ["p50Nanos", "p75Nanos", "p90Nanos"] as const)
    expect(append!.pooled![field]!.value).toBe(append![field]!.mean);
});

test("a comparison warns", async () => {
  const variants = "variants: [{ name: a }, { name: b, set: { boki.globalCut: 1ms } }]";
  const result = await compare(scenario(variants), { replicationsMin: 2, replicationsMax: 2, jobs: 1 });
  expect(warnings(verdicts(result), "500")).toHaveLength(1);
});

test("a sweep warns for the p99 and not for the p50", async () => {
  const directory = mkdtempSync(join(tmpdir(), "bokisim-samples-"));
  onTestFinished(() => rmSync(directory, { recursive: true }));
  const journal = join(directory, "journal.jsonl");
  const result = await sweep(scenario(), { over: ["boki.globalCut=300us,1ms"], seeds: 1, jobs: 1, journal });
  const sentences = (metric: string) => sweepSummaryOf(result, questionOf(result, metric)).sentences;
  expect(warnings(sentences("append.p99"), "500")).toHaveLength(1);
  expect(warnings(sentences("append.p50"), "")).toEqual([]);
});

test("a capacity search warns", async () => {
  const result = await capacity(scenario(), {
    slo: ["append.p99.9 < 8ms"],
    precision: 0.3,
    seeds: 1,
    jobs: 1,
  });
  expect(result.variants[0]!.perSecond).not.toBeNull();
  expect(warnings(capacitySentences(result), "5,000")).toHaveLength(1);
});
