import { describe, expect, test } from "vitest";
import { capacityBars } from "../../../reports/charts/capacity.ts";
import { missedTargets } from "../../../reports/charts/capacity-probes.ts";
import { bandOverSeeds } from "../../../reports/charts/load-curves.ts";
import { throughputLatency } from "../../../reports/charts/throughput-latency.ts";
import { chartSvg } from "../../../reports/render/svg.ts";
import { capacityOf, capacityVariant } from "../questions-fixture.ts";
import { expectWellFormed } from "../well-formed.ts";

const observations = (seed, ...points) => points.map(([offered, value]) => ({ seed, offered, value }));

describe("a band over seeds", () => {
  test("interpolates seeds that ran at different loads, within the range of all of them", () => {
    const band = bandOverSeeds([
      ...observations(1, [300, 30], [100, 10]),
      ...observations(2, [200, 40], [400, 80]),
    ]);
    expect(band).toEqual([
      { offered: 200, mean: 30, low: 20, high: 40, seeds: 2 },
      { offered: 300, mean: 45, low: 30, high: 60, seeds: 2 },
    ]);
  });

  test("keeps every load if the seeds have none in common", () => {
    const band = bandOverSeeds([...observations(1, [100, 1]), ...observations(2, [200, 2])]);
    expect(band.map(({ mean, seeds }) => [mean, seeds])).toEqual([
      [1, 1],
      [2, 1],
    ]);
  });
});

/** A variant that no load passes, with two seeds at the same two loads. */
const never = (name, probeOf, more = {}) => ({
  variant: name,
  perSecond: null,
  curve: [],
  searches: [1, 2].map((seed) => ({
    seed,
    kind: "never",
    perSecond: null,
    probes: [1_000, 10].map((perSecond) => ({ perSecond, held: false, ...probeOf(seed) })),
  })),
  ...more,
});
const failing = never(
  "failing",
  (seed) => ({ measured: [{ expression: "p99<20ms", value: 5e6 }], failedShare: seed / 10 }),
  { failures: { faults: [], allowedShare: 0.01, loads: [] } },
);
const slow = never("slow", (seed) => ({
  measured: [
    { expression: "p99<20ms #1", value: 1e6 },
    { expression: "p99<20ms #2", value: seed * 30e6 },
    { expression: "p99<20ms #3", value: null },
  ],
  stoppedAfterNanos: 1e8,
}));

describe("the charts of a capacity search", () => {
  const result = capacityOf(capacityVariant("fine", 2_000, ["request"]), failing, slow);

  test("show for each variant without a capacity what misses the target", async () => {
    const charts = missedTargets(result);
    const [failures, latency] = charts;
    expect(failures.rows).toMatchObject(
      [10, 1_000].map((offered) => ({ variant: "failing", offered, mean: 0.15 })),
    );
    expect(latency.rows).toMatchObject(
      [10, 1_000].map((offered) => ({ variant: "slow", offered, low: 30e6, high: 60e6 })),
    );
    for (const chart of charts) expectWellFormed(await chartSvg(chart));
  });

  test("list a variant without a capacity, but give it no bar or curve", async () => {
    const bars = capacityBars(result);
    expect(bars.rows.map(({ capacity }) => capacity)).toEqual([2_000, null, null]);
    expect(await chartSvg(bars)).toContain(">slow<");
    expect(await chartSvg(throughputLatency(result)[0])).not.toContain(">slow<");
  });

  test("draw a target only in the chart of its operation", async () => {
    const bounds = [{ expression: "append.p99.9 < 9ms", latencyNanos: 9e6 }];
    const charts = throughputLatency({
      ...capacityOf(capacityVariant("A", 2_000, ["append", "trim"])),
      bounds,
    });
    const svgs = await Promise.all(charts.map((chart) => chartSvg(chart)));
    expect(svgs.map((svg) => svg.includes("append.p99.9"))).toEqual([true, false]);
  });
});
