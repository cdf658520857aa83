import { describe, expect, test } from "vitest";
import type { SweepResult } from "../../../experiments/sweep/result.ts";
import type { SweepPoint } from "../../../experiments/sweep/sweep-types.ts";
import { loadLatency } from "../../../reports/charts/load-sweep.ts";
import { shownOperations } from "../../../reports/documents/studies/load-sweep.ts";
import { renderSweep } from "../../../reports/documents/studies/sweep.ts";
import { renderSweepPage } from "../../../reports/export/sweep-files.ts";
import { chartSvg } from "../../../reports/render/svg.ts";
import { SWEEP, sweptRun } from "../questions-fixture.ts";

const point = (offeredPerSecond: number, p99Millis: number, measuredMillis?: number): SweepPoint => ({
  values: [`${offeredPerSecond}/s`],
  runs: [sweptRun(p99Millis, "a"), sweptRun(p99Millis, "b")],
  load: {
    offeredPerSecond,
    variant: "3,000/s",
    measured:
      measuredMillis === undefined
        ? []
        : [
            { operation: "append", metric: "p50", nanos: 1e6 },
            { operation: "append", metric: "p99", nanos: measuredMillis * 1e6 },
          ],
  },
});
const over = [{ path: "load", values: ["300/s", "2000/s", "3000/s"] }];
const LOADS: SweepResult = {
  ...SWEEP,
  over,
  stopped: false,
  points: [point(300, 2), point(2_000, 3, 3.1), point(3_000, 4, 8)],
};
const USUAL = { operation: "append", metric: "p99" } as const;
const told = (result: SweepResult, question = USUAL) =>
  renderSweep(result, question, false).replaceAll(/\s+/g, " ");

describe("a load sweep", () => {
  test("reports the agreement with measurements, the largest errors and the unmeasured range", () => {
    expect(told(LOADS)).toContain(
      "Simulated vs. measured latency: 2 of 2 medians within 10%, 1 of 2 99th percentiles within 25%. " +
        "Largest differences: +0.0% (append p50 at 2,000/s) and −50.0% (append p99 at 3,000/s). " +
        "There are no measurements below 2,000/s.",
    );
  });

  test("has one row per load with the simulated value, the measured value and their difference", () => {
    const text = renderSweep(LOADS, USUAL, false);
    expect(text).toMatch(
      /load +failures +append p50 +measured +difference +append p99 +measured +difference\n/,
    );
    expect(text).toMatch(/ 300\/s +<0\.1% +1\.000 ms ±0\.000 +2\.000 ms ±0\.000\n/);
    expect(text).toMatch(/3,000\/s .* 4\.000 ms ±0\.000 +8\.000 ms +−50\.0%\n/);
    expect(renderSweepPage(LOADS, USUAL)).toContain("−50.0%");
  });

  test("does not count points that have not been simulated as matches", () => {
    const [first, second, third] = LOADS.points;
    const points = [first!, second!, { ...third!, runs: [undefined, undefined] }];
    const text = told({ ...LOADS, points, stopped: true });
    expect(text).toContain("1 of 1 medians within 10%, 1 of 1 99th percentiles within 25%");
    expect(text).toContain("2 more measured latencies have not been simulated yet.");
    expect(text).toContain("not run");
  });

  test("reports the load at which the system becomes overloaded", () => {
    const short = { offeredPerSecond: 3_000, servedPerSecond: 2_000 };
    const runs = [{ ...sweptRun(4, "a"), shortfall: short }];
    const points = [...LOADS.points.slice(0, 2), { ...LOADS.points[2]!, runs }];
    expect(told({ ...LOADS, points })).toContain("overloaded at load=3000/s");
  });

  test("reports how latency rises if there are no measurements, and shows the requested metric", () => {
    const points = [point(300, 2), point(3_000, 4)];
    expect(told({ ...LOADS, points })).toContain("append p99: 2.000 ms at 300/s, 4.000 ms at 3,000/s.");
    const asked = shownOperations(LOADS, { operation: "append", metric: "p90", isChosen: true });
    expect(asked).toEqual([{ operation: "append", metrics: ["p90"] }]);
  });

  test("draws measured latencies as hollow markers on the same axes as simulated ones", async () => {
    const [shown] = shownOperations(LOADS, USUAL);
    const chart = loadLatency(LOADS, shown!)!;
    expect(chart.rows.filter(({ what }) => what === "measured")).toHaveLength(4);
    const svg = await chartSvg(chart);
    expect(svg).toContain("Latency of append vs. load, simulated (lines) and measured (hollow markers)");
  });
});
