import pc from "picocolors";
import { expect, test } from "vitest";
import type { CpuUsage, VariantResult } from "../../../experiments/result/result.ts";
import { comparisonCharts, variantCharts } from "../../../reports/charts/all.ts";
import { cpuTimeTables } from "../../../reports/documents/run/cpu-time.ts";
import { chartSvg } from "../../../reports/render/svg.ts";
import { textTable } from "../../../reports/render/text-table.ts";
import { quickstartResult } from "../fixture.ts";
import { expectWellFormed } from "../well-formed.ts";

const result = quickstartResult();
const base = result.variants[0]!;

/** A variant that serves 1,000 requests per second, or none, with these microseconds of each kind. */
function variantOf(variant: string, code: number, tcp: number, requests = 1_000): VariantResult {
  const usage = (micros: number): CpuUsage => ({
    busyCores: { mean: micros / 1_000, low: null, high: null },
    ...(requests > 0 && { nanosPerRequest: { mean: micros * 1_000, low: null, high: null } }),
  });
  const kinds = [
    { kind: "application code", ...usage(code) },
    { kind: "runtime", ...usage(0) },
    { kind: "TCP", ...usage(tcp) },
  ];
  const cpuTime = [{ hosts: "worker nodes", requests, total: usage(code + tcp), kinds }];
  return { ...base, variant, main: "request", cpuTime };
}

const [pipes, sockets] = [variantOf("pipes", 300, 0), variantOf("sockets", 300, 100)];

const cpuTimeText = (variants) =>
  cpuTimeTables(variants)
    .map((table) => textTable(table, pc.createColors(false)))
    .join("\n");

test("one variant's table has the time, the cores and the share of each kind that took time", () => {
  const text = cpuTimeText([sockets]);
  expect(text).toMatch(/TCP +100.0 us +0.100 +25.0%\n +total +400.0 us +0.400 +100.0%/);
  expect(text).not.toContain("runtime");
  expect(text).toContain("not validated");
});

test("variants are side by side, and continue in another table if they do not fit", () => {
  expect(cpuTimeText([pipes, sockets])).toMatch(/code +300.0 us 100.0% +300.0 us +75.0%\n +TCP +– /);
  const many = Array.from({ length: 9 }, (_, i) => variantOf(`a rather long variant name ${i}`, 300, i));
  const text = cpuTimeText(many);
  for (const { variant } of many) expect(text).toContain(variant);
  for (const line of text.split("\n")) expect(line.length).toBeLessThanOrEqual(110);
});

test("variants are compared by busy cores if one of them completed no request", () => {
  const text = cpuTimeText([sockets, variantOf("stalled", 50, 0, 0)]);
  expect(text).toMatch(/busy cores of worker nodes[\s\S]*total +0.400 100.0% +0.050 100.0%/);
});

test("the chart stacks the result's numbers", async () => {
  const charts = comparisonCharts({ ...result, variants: [pipes, sockets] });
  const chart = charts.find(({ name }) => name === "compare-cpu-time")!;
  expect(chart.rows.map(({ variant, kind, start, end }) => [variant, kind, start, end])).toEqual([
    ["pipes", "application code", 0, 300_000],
    ["sockets", "application code", 0, 300_000],
    ["sockets", "TCP", 300_000, 400_000],
  ]);
  expectWellFormed(await chartSvg(chart));
});

test("a result of an earlier version has neither tables nor a chart", () => {
  expect(cpuTimeText([base])).toBe("");
  expect(variantCharts(result, base).map(({ name }) => name)).not.toContain("cpu-time");
});
