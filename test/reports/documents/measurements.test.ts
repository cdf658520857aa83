import { describe, expect, test } from "vitest";
import type { ScenarioResult } from "../../../experiments/result/result.ts";
import type { Chart } from "../../../reports/charts/common/chart.ts";
import { latencyCdf, latencyCdfByVariant } from "../../../reports/charts/latency-cdf.ts";
import { measuredByVariant, percentiles } from "../../../reports/charts/percentiles.ts";
import { measurementSummary, measurementsTable } from "../../../reports/documents/run/measurements.ts";
import { renderHtml } from "../../../reports/render/html.ts";
import { chartSvg } from "../../../reports/render/svg.ts";
import { renderTable } from "../../../reports/render/table.ts";
import { quickstartResult } from "../fixture.ts";

function measured(): ScenarioResult {
  const result = quickstartResult();
  const [base] = result.variants;
  const of = (metric: "p50" | "p99", measuredNanos: number, mean: number) => ({
    operation: "request",
    metric,
    measuredNanos,
    simulatedNanos: { mean, low: mean - 20_000, high: mean + 20_000 },
    difference: mean / measuredNanos - 1,
  });
  return {
    ...result,
    variants: [
      { ...base!, measurements: [of("p50", 2_000_000, 2_150_000), of("p99", 8_000_000, 5_000_000)] },
    ],
  };
}

describe("measurements", () => {
  test("are hollow markers on the distributions at their percentiles", async () => {
    const [only] = measured().variants;
    const operation = only!.operations[0]!.operation;
    const here = { ...only!, measurements: only!.measurements!.map((each) => ({ ...each, operation })) };
    const diamonds = async (chart: Chart): Promise<number> =>
      (await chartSvg(chart)).split("mark-symbol role-mark").length - 1;
    expect(await diamonds(latencyCdf(measured(), here)!)).toBe(1);
    expect(await diamonds(latencyCdf(quickstartResult(), quickstartResult().variants[0]!)!)).toBe(0);
    const two = { ...measured(), variants: [here, { ...here, variant: "other" }] };
    const [ofOperation] = latencyCdfByVariant(two);
    expect(ofOperation!.description).toContain("Diamonds");
    expect(await diamonds(ofOperation!)).toBe(1);
  });

  test("appear next to the simulated values, with the difference", () => {
    expect(measurementsTable(measured()).rows).toEqual([
      ["request p50", "2.000 ms", { text: "2.150 ms", interval: "±0.020" }, { text: "+7.5%" }],
      [
        "request p99",
        "8.000 ms",
        { text: "5.000 ms", interval: "±0.020" },
        { text: "−37.5%", tone: "warning" },
      ],
    ]);
    expect(measurementSummary(measured())).toBe(
      "1 of 1 medians within 10%, 0 of 1 99th percentiles within 25%",
    );
  });

  test("appear in the terminal and on the page only if there are any", () => {
    const table = renderTable(measured(), { colour: false, details: false });
    expect(table).toMatch(/measured +simulated/);
    expect(table).toMatch(/request p99 +8\.000 ms +5\.000 ms ±0\.020 +−37\.5%/);
    expect(renderHtml(measured())).toContain("Measured and simulated");
    expect(renderHtml(quickstartResult())).not.toContain("Measured and simulated");
    expect(renderTable(quickstartResult(), { colour: false, details: false })).not.toMatch(
      /measured +simulated/,
    );
  });

  test("of a very long file fill a shortened table, whose summary counts them all", () => {
    const result = measured();
    const measuredValues = Array.from({ length: 200_000 }, (_, i) => ({
      operation: "request",
      metric: "throughput" as const,
      value: 100,
      period: { fromNanos: i, untilNanos: i + 1e9 },
      simulated: i % 2 ? 100 : 200,
    }));
    const long = { ...result, variants: [{ ...result.variants[0]!, measurements: [], measuredValues }] };
    const text = renderTable(long, { colour: false, details: false });
    expect(text.split("\n").length).toBeLessThan(300);
    expect(text).toContain("and 199800 more, in result.json");
    expect(text).toContain("100000 of 200000 throughputs");
  });

  test("are hollow markers on the percentile chart, and on one chart for all variants", async () => {
    const [only] = measured().variants;
    const operation = only!.operations[0]!.operation;
    const here = { ...only!, measurements: only!.measurements!.map((each) => ({ ...each, operation })) };
    const ofMeasured = ({ rows }: Chart) => rows.filter(({ what }) => what === "measured");
    const chart = percentiles(here)!;
    expect(ofMeasured(chart).map(({ row, percentile, text }) => [row, percentile, text])).toEqual([
      [operation, "p50", "2.000 ms"],
      [operation, "p99", "8.000 ms"],
    ]);
    expect(await chartSvg(chart)).toContain("hollow markers are measured");
    expect(await chartSvg(percentiles(quickstartResult().variants[0]!)!)).not.toContain(
      "hollow markers are measured",
    );
    expect(measuredByVariant(measured())).toBe(undefined);
    const two = { ...measured(), variants: [here, { ...here, variant: "other" }] };
    expect(ofMeasured(measuredByVariant(two)!).map(({ row }) => row)).toEqual(
      ["base", "base", "other", "other"].map((variant) => `${variant} · ${operation}`),
    );
  });
});
