import { describe, expect, test } from "vitest";
import type { ScenarioResult } from "../../../experiments/result/result.ts";
import { comparisonCharts, variantCharts } from "../../../reports/charts/all.ts";
import { pngOf } from "../../../reports/render/png.ts";
import { chartSvg } from "../../../reports/render/svg.ts";
import { faultsResult } from "../faults-fixture.ts";
import {
  emptyResult,
  failedResult,
  idleResult,
  namedVariantsResult,
  quantityVariantsResult,
  quickstartResult,
} from "../fixture.ts";
import { expectWellFormed } from "../well-formed.ts";

const firstVariantCharts = (result: ScenarioResult) => variantCharts(result, result.variants[0]!);

async function svgsOf(charts: ReturnType<typeof comparisonCharts>): Promise<Map<string, string>> {
  const svgs = new Map<string, string>();
  for (const chart of charts) svgs.set(chart.name, await chartSvg(chart));
  return svgs;
}

describe("the charts of a variant", () => {
  test("show only the most frequent operations if there are thousands", async () => {
    const whole = quickstartResult();
    const [only] = whole.variants;
    const many = Array.from({ length: 3_000 }, (_, i) => ({
      ...only!.operations[0]!,
      operation: `request ${i}`,
      count: i,
    }));
    const series = many.map(({ operation }) => ({ ...only!.series.operations[0]!, operation }));
    const variant = { ...only!, operations: many, series: { ...only!.series, operations: series } };
    const charts = firstVariantCharts({ ...whole, variants: [variant] });
    const throughput = charts.find(({ name }) => name === "throughput")!;
    expect(new Set(throughput.rows.map(({ operation }) => operation)).size).toBe(30);
    expect(throughput.description).toMatch(/ 30 most frequent/);
    expectWellFormed(await chartSvg(throughput));
  });

  test("are well-formed SVG with their title and labels", async () => {
    const charts = firstVariantCharts(quickstartResult());
    const svgs = await svgsOf(charts);
    const names = [
      "latency-cdf",
      "percentiles",
      "anatomy-append",
      "throughput",
      "latency",
      "utilisation",
      "utilisation-over-time",
      "queue-lengths",
      "messages",
    ];
    // A new chart is covered by the other tests and need not be listed here.
    expect([...svgs.keys()].filter((name) => names.includes(name))).toEqual(names);
    for (const chart of charts) {
      const svg = svgs.get(chart.name)!;
      expectWellFormed(svg);
      expect(svg).toContain(chart.title);
    }
    for (const name of ["latency-cdf", "throughput", "latency"]) {
      for (const operation of ["append", "readNext", "checkTail"])
        expect(svgs.get(name)).toContain(`>${operation}<`);
    }
    expect(svgs.get("latency-cdf")).toContain(">p99.9<");
    expect(svgs.get("utilisation")).toContain(">storage-3/io<");
    expect(svgs.get("utilisation-over-time")).toContain(">storage-3/io<");
    expect(svgs.get("queue-lengths")).toContain(">storage-3/io<");
    expect(svgs.get("anatomy-append")).toContain(">wait for the global cut<");
    expect(svgs.get("messages")).toContain(">replicate<");
  });

  test("are drawn for any operation names", async () => {
    const text = JSON.stringify(quickstartResult());
    const renamed = text
      .replaceAll('"append"', '"constructor"')
      .replaceAll('"checkTail"', '"if"')
      .replaceAll('"readNext"', '"\\u0000\\u001b[31m\u202e"');
    const svgs = await svgsOf(firstVariantCharts(JSON.parse(renamed)));
    for (const name of ["constructor", "if", "␀␛\\[31m�"])
      expect(svgs.get("latency-cdf")).toMatch(new RegExp(`>${name} ?<`));
  });

  test("are drawn without intervals and with failures", async () => {
    for (const svg of (await svgsOf(firstVariantCharts(failedResult()))).values()) expectWellFormed(svg);
  });

  test("are drawn for a single operation, station and message kind", async () => {
    const result = quickstartResult();
    const [full] = result.variants;
    const one = <T>(list: readonly T[]): T[] => list.slice(0, 1);
    const { series } = full!;
    const variant = {
      ...full!,
      operations: one(full!.operations),
      messages: one(full!.messages),
      stations: one(full!.stations),
      series: { ...series, operations: one(series.operations), stations: one(series.stations) },
    };
    const svgs = await svgsOf(variantCharts(result, variant));
    expect(svgs.size).toBe(firstVariantCharts(result).length);
    // Only the legend shows the station's name.
    expect(svgs.get("queue-lengths")).toContain(`>${variant.stations[0]!.station}<`);
  });

  test("are omitted for an empty result", () => {
    expect(firstVariantCharts(emptyResult())).toEqual([]);
  });

  test("are deterministic", async () => {
    const [chart] = firstVariantCharts(quickstartResult());
    expect(await chartSvg(chart!)).toBe(await chartSvg(chart!));
  });

  test("stay small with thousands of stations and intervals", () => {
    const result = quickstartResult();
    const [variant] = result.variants;
    const stations = Array.from({ length: 3_000 }, (_, index) => ({
      ...variant!.stations[index % variant!.stations.length]!,
      station: `node-${index}/io`,
    }));
    const series = {
      ...variant!.series,
      stations: stations.map(({ station, role }) => ({ station, role, utilisation: Array(1_000).fill(0.5) })),
    };
    const charts = variantCharts(result, { ...variant!, stations, series });
    for (const chart of charts) expect(chart.rows.length, chart.name).toBeLessThan(5_000);
  });
});

describe("the charts of a comparison", () => {
  test("are lines along the quantity that the variants change", async () => {
    const svgs = await svgsOf(comparisonCharts(quantityVariantsResult(5)));
    expect(svgs.get("compare-throughput")).toContain("global cut interval (ms)");
    expect(svgs.get("compare-throughput")).toContain("mark-line role-mark");
    expect(svgs.get("compare-latency")).toContain(">p99<");
    expect(svgs.has("compare-cdf-append")).toBe(true);
    for (const svg of svgs.values()) expectWellFormed(svg);
  });

  test("have one row per variant if the variants are not ordered", async () => {
    const svgs = await svgsOf(comparisonCharts(namedVariantsResult()));
    for (const name of ["compare-throughput", "compare-latency"]) {
      expect(svgs.get(name)).toContain(">remote index<");
      expect(svgs.get(name)).not.toContain("mark-line role-mark");
    }
    for (const svg of svgs.values()) expectWellFormed(svg);
  });

  test("leave out distributions when there are more variants than colours", () => {
    const namesOf = (variants: number): string[] =>
      comparisonCharts(quantityVariantsResult(variants)).map(({ name }) => name);
    const isDistribution = (name: string): boolean => name.startsWith("compare-cdf-");
    expect(namesOf(50)).toEqual(namesOf(5).filter((name) => !isDistribution(name)));
  });

  test("leave out the latency of an operation that never completed", async () => {
    const svgs = await svgsOf(comparisonCharts(idleResult()));
    expect(svgs.get("compare-throughput")).toContain(">idle<");
    expect(svgs.get("compare-latency")).not.toContain(">idle<");
    expect([...svgs.keys()].filter((name) => name.startsWith("compare-cdf-"))).toEqual([]);
  });

  test("have valid and distinct file names", () => {
    const result = quantityVariantsResult(2);
    const names = [
      "request GET /users/{id}",
      "request GET-users-id",
      "request get /users/id",
      "用".repeat(200),
    ];
    const variants = result.variants.map((variant) => ({
      ...variant,
      operations: names.map((operation) => ({ ...variant.operations[0]!, operation })),
    }));
    const files = comparisonCharts({ ...result, variants }).map(({ name }) => `${name}.svg`.toLowerCase());
    expect(files).toHaveLength(2 + names.length);
    expect(new Set(files)).toHaveLength(files.length);
    for (const file of files) {
      expect(file).not.toMatch(/[/{} ]/);
      expect(Buffer.byteLength(file)).toBeLessThan(256);
    }
  });

  test("are omitted for a single variant", () => {
    expect(comparisonCharts(quickstartResult())).toEqual([]);
  });
});

test("every chart has a tooltip and a data table", () => {
  const several = namedVariantsResult();
  const charts = [...firstVariantCharts(faultsResult()), ...comparisonCharts(several)];
  expect(charts.length).toBeGreaterThan(15);
  for (const { name, spec, columns, rows } of charts) {
    expect(JSON.stringify(spec), name).toContain('"tooltip":[');
    expect(Object.keys(columns).length, name).toBeGreaterThan(1);
    const calculated = (spec.transform ?? []).map(({ as }) => as);
    const tooltipFields = ({ data, encoding, layer = [] }) =>
      data ? [] : [...(encoding?.tooltip ?? []).map(({ field }) => field), ...layer.flatMap(tooltipFields)];
    const hovered = tooltipFields(spec).filter((field) => !calculated.includes(field));
    // An entirely empty field would mean that its name is misspelled.
    for (const field of [...Object.keys(columns), ...hovered])
      expect(
        rows.some((row) => row[field] !== undefined),
        name,
      ).toBe(true);
  }
});

describe("a result of one replication", () => {
  test("is compared without intervals, as bars, points and lines", async () => {
    for (const result of [quantityVariantsResult(4), namedVariantsResult()]) {
      const bare = structuredClone(result);
      const strip = (value: unknown): void => {
        if (typeof value !== "object" || value === null) return;
        if ("low" in value && "high" in value) Object.assign(value, { low: null, high: null });
        for (const each of Object.values(value)) strip(each);
      };
      strip(bare);
      for (const svg of (await svgsOf(comparisonCharts(bare))).values()) expectWellFormed(svg);
      for (const svg of (await svgsOf(firstVariantCharts(bare))).values()) expectWellFormed(svg);
    }
  });
});

describe("a PNG", () => {
  test("is deterministic, has twice the chart's size, and includes its text", async () => {
    const [chart] = firstVariantCharts(quickstartResult());
    const svg = await chartSvg(chart!);
    const png = Buffer.from(await pngOf(svg));
    expect(png.subarray(1, 4).toString()).toBe("PNG");
    const [, width, height] = /width="(\d+)" height="(\d+)"/.exec(svg)!.map(Number);
    // The header has the width and height, four bytes each.
    expect([png.readUInt32BE(16), png.readUInt32BE(20)]).toEqual([2 * width!, 2 * height!]);
    expect(png.equals(await pngOf(svg))).toBe(true);
    const withoutTexts = svg.replaceAll(/<text[^>]*>[^<]*<\/text>/g, "");
    expect((await pngOf(withoutTexts)).length).toBeLessThan(0.8 * png.length);
  });
});
