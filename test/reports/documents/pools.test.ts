import { describe, expect, test } from "vitest";
import type { PoolSeries, ScenarioResult } from "../../../experiments/result/result.ts";
import { comparisonCharts, variantCharts } from "../../../reports/charts/all.ts";
import { comparePoolSizes } from "../../../reports/charts/pool-sizes.ts";
import { poolsTable } from "../../../reports/documents/run/pools.ts";
import { renderHtml } from "../../../reports/render/html.ts";
import { chartSvg } from "../../../reports/render/svg.ts";
import { renderTable } from "../../../reports/render/table.ts";
import { quickstartResult } from "../fixture.ts";
import { expectWellFormed } from "../well-formed.ts";

/** Pools are sampled every 250 ms. The fixture's warm-up is one second. */
function withPools(functions: PoolSeries["functions"]): ScenarioResult {
  const result = quickstartResult();
  const [base] = result.variants;
  const pools = { intervalNanos: 250_000_000, functions };
  return { ...result, variants: [{ ...base!, series: { ...base!.series, pools } }] };
}

const TEXT = {
  name: "Text",
  workers: [4, 4, 5, 6, 8, 9, 12, 11],
  running: [0, 9, 9, 9, 2, 4, 6, 8],
  waiting: [0, 90, 0, 0, 0, 1, 3, 0],
};
const pools = withPools([
  TEXT,
  { name: "Media", workers: [4, 4, 4, 4, 4, 4, 4, 4], running: [], waiting: [] },
]);

describe("worker pools", () => {
  test("are reported with their initial, post-warm-up, final and peak sizes, and their calls in the measured period", () => {
    expect(poolsTable(pools, pools.variants[0]!).rows).toEqual([
      ["Text", "4", "8", "11", "12", "5.00", "1.00", "3"],
      ["Media", "4", "4", "4", "4", "0", "0", "0"],
    ]);
  });

  test("are a table in the terminal and on the page", () => {
    expect(renderTable(pools, { colour: false, details: true })).toMatch(
      /initial workers.*\n +Text +4 +8 +11 +12 /,
    );
    expect(renderHtml(pools)).toMatch(/Workers<\/h3>[\s\S]*peak waiting[\s\S]*Text/);
  });

  test("are drawn over time, labelled by function", async () => {
    const chart = variantCharts(pools, pools.variants[0]!).find(({ name }) => name === "pool-sizes")!;
    const svg = await chartSvg(chart);
    expectWellFormed(svg);
    for (const words of [chart.title, ">Text<", ">Media<", ">workers<"]) expect(svg).toContain(words);
  });

  test("are limited to the largest ones, with a note, if there are many functions", () => {
    const many = withPools(
      Array.from({ length: 11 }, (_, i) => ({ ...TEXT, name: `F${i}`, workers: [1, i + 1, i + 1] })),
    );
    const chart = variantCharts(many, many.variants[0]!).find(({ name }) => name === "pool-sizes")!;
    expect([...new Set(chart.rows.map((row) => row.function))]).toEqual(
      Array.from({ length: 8 }, (_, i) => `F${i + 3}`),
    );
    expect(chart.description).toContain("3 functions with smaller pools are not drawn");
  });

  test("are omitted if there are none", () => {
    const result = quickstartResult();
    expect(poolsTable(result, result.variants[0]!).rows).toEqual([]);
    expect(renderTable(result, { colour: false, details: true })).not.toContain("initial workers");
    expect(variantCharts(result, result.variants[0]!).map(({ name }) => name)).not.toContain("pool-sizes");
  });

  test("can be compared for thousands of functions and many variants", () => {
    const functions = Array.from({ length: 4_000 }, (_, i) => ({ ...TEXT, name: `F${i}`, workers: [1, 1] }));
    const [few] = withPools(functions).variants;
    const [more] = withPools(functions.with(-1, { ...TEXT, name: "F3999", workers: [1, 2] })).variants;
    const variants = Array.from({ length: 60 }, (_, i) => ({
      ...(i === 0 ? more! : few!),
      variant: `v${i}`,
    }));
    expect(comparePoolSizes({ ...pools, variants })?.title).toContain("F3999");
  });

  test("are drawn with one line per variant for the function whose final pools differ most", async () => {
    const [base] = pools.variants;
    const frozen = withPools([{ ...TEXT, workers: TEXT.workers.map(() => 4) }]).variants[0]!;
    const result: ScenarioResult = {
      ...pools,
      variants: [
        { ...base!, variant: "grows" },
        { ...frozen, variant: "frozen" },
      ],
    };
    const chart = comparisonCharts(result).find(({ name }) => name === "compare-pool-sizes")!;
    expect(chart.title).toBe("Workers of Text over time, by variant");
    const svg = await chartSvg(chart);
    expectWellFormed(svg);
    for (const words of [chart.title, ">grows<", ">frozen<"]) expect(svg).toContain(words);
    const same = { ...pools, variants: [base!, { ...base!, variant: "again" }] };
    expect(comparisonCharts(same).map(({ name }) => name)).not.toContain("compare-pool-sizes");
  });
});
