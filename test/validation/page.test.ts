/** The tables of docs/results/validation.md, and what other places derive from them. */

import { describe, expect, test } from "vitest";
import { summaryTable, updatePage } from "../../bench/validation/page.ts";
import { measuredScenarios } from "../../bench/validation/runs.ts";
import { read } from "../../build/docs/markdown.ts";
import { VALIDATED_UTILISATION_MAX } from "../../experiments/bottlenecks/validated-load.ts";
import { summaryOf } from "../../reports/documents/run/summary.ts";
import { quickstartResult } from "../reports/fixture.ts";

const cellsOf = (text: string): string[][] =>
  text
    .split("\n")
    .filter((line) => line.startsWith("| "))
    .map((line) => line.slice(2, -2).split(" | "));

describe("the generated tables", () => {
  const latency = (metric, difference) => ({
    operation: "request",
    metric,
    difference,
    measuredNanos: 2e6,
    simulatedNanos: { mean: 2e6 * (1 + difference) },
  });
  const point = (set, p50, p99) => ({
    set,
    group: "Nightcore",
    scenario: `a-${set}`,
    variant: "base",
    utilisation: 0.501,
    latencies: [latency("p50", p50), latency("p99", p99)],
  });
  const points = [
    point("validation", 0.05, -0.5),
    point("calibration", 0, 0.2),
    point("calibration", 0.2, 0),
  ];

  test("count the two sets separately", () => {
    const counts = cellsOf(summaryTable(points)).filter(([, group]) => group === "Nightcore");
    expect(counts).toEqual([
      ["validation", "Nightcore", "0 of 1", "1 of 1", "0 of 1"],
      ["calibration", "Nightcore", "1 of 2", "1 of 2", "2 of 2"],
    ]);
  });

  test("replace stale rows, mark misses and keep the surrounding text", () => {
    const page = updatePage("before\n<!-- generated: validation -->\nstale\n<!-- end -->\nafter", points, []);
    expect(page).toMatch(/^before\n[\s\S]*\nafter$/);
    expect(page).not.toContain("stale");
    expect(cellsOf(page).slice(2)).toEqual([
      ["`a-validation`", "base", "request", "51%", "2", "2.1", "+5%", "2", "1", "**-50%**"],
    ]);
  });
});

describe("docs/results/validation.md", () => {
  const rows = cellsOf(read("docs/results/validation.md")).filter((row) => row.length === 10);

  test("lists every scenario that has measurements (run `npm run validate` if not)", () => {
    const listed = new Set(rows.flatMap(([scenario]) => /^`(.+)`$/.exec(scenario)?.[1] ?? []));
    expect([...listed]).toEqual(measuredScenarios());
  });

  test("gives the threshold of the rough-estimate warning", () => {
    const validation = rows.filter(([scenario]) => scenario.startsWith("`validation-"));
    const missed = validation.filter((row) => row.join().includes("**")).map(([scenario]) => scenario);
    const accurate = validation.filter(([scenario]) => !missed.includes(scenario));
    const highest = Math.max(...accurate.map((row) => Number.parseInt(row[3], 10)));
    expect(VALIDATED_UTILISATION_MAX).toBe(highest / 100);
  });
});

describe("the summary of a run", () => {
  const result = quickstartResult();
  const at = (variant, mean) => ({
    ...result.variants[0],
    variant,
    stations: result.variants[0].stations.map((station, index) => ({
      ...station,
      utilisation: { mean: index === 1 ? mean : 0.1, low: null, high: null },
    })),
  });
  const caveats = (...variants) =>
    summaryOf({ ...result, variants }).sentences.filter((sentence) => sentence.includes("rough estimate"));

  test("calls latencies a rough estimate only above the validated utilisation", () => {
    expect(caveats(at("base", VALIDATED_UTILISATION_MAX))).toEqual([]);
    expect(caveats(at("base", VALIDATED_UTILISATION_MAX + 0.01))).toHaveLength(1);
  });

  test("names only the variants that are above it", () => {
    const [caveat] = caveats(at("light", 0.3), at("heavy", 0.95));
    expect(caveat).toContain("heavy");
    expect(caveat).not.toContain("light");
  });
});
