import { describe, expect, test } from "vitest";
import { watchInstances } from "../../../experiments/replication/watch-instances.ts";
import { evaluateExpectations } from "../../../experiments/run/expectations.ts";
import { instancesResult } from "../../../experiments/run/instances.ts";
import { comparisonCharts, variantCharts } from "../../../reports/charts/all.ts";
import { timeUnit } from "../../../reports/charts/common/parts.ts";
import { formatMeasured } from "../../../reports/documents/measured.ts";
import { coldStartSentences, instancesTable } from "../../../reports/documents/run/instances.ts";
import { formatDuration } from "../../../reports/render/format.ts";
import { chartSvg } from "../../../reports/render/svg.ts";
import { expectationErrors } from "../../../scenarios/format/common-rules.ts";
import { parseExpectation } from "../../../scenarios/format/expectation-text.ts";
import { SECOND } from "../../../sim/units.ts";
import { quickstartResult } from "../fixture.ts";
import { expectWellFormed } from "../well-formed.ts";

const totals = (name, fields = {}) => ({
  name,
  memoryBytes: 2 ** 29,
  calls: 1000,
  coldCalls: 10,
  rejected: 0,
  started: 10,
  startingSeconds: 0.001,
  evicted: 0,
  busyGibSeconds: 100,
  idleGibSeconds: 900,
  ...fields,
});

const TWO_RUNS = instancesResult([
  { instances: [totals("Notes"), totals("Rare", { calls: 0, coldCalls: 0 })] },
  {
    instances: [
      totals("Notes", { coldCalls: 30, idleGibSeconds: 1100 }),
      totals("Rare", { calls: 0, coldCalls: 0 }),
    ],
  },
]);

/** Returns a variant with 10,000 requests and as many calls. */
function variantWith(variant, coldCalls, idleGibSeconds) {
  const [base] = quickstartResult().variants;
  const series = {
    intervalNanos: 3600 * SECOND,
    starting: [1, 0, 0, 0],
    busy: [1, 2, 1, 0],
    idle: [0, 3, 4, 1],
  };
  return {
    ...base,
    variant,
    replications: 1,
    operations: [{ ...base.operations[0], operation: "request", count: 10_000 }],
    instances: instancesResult([
      { instances: [totals("Notes", { calls: 10_000, coldCalls, idleGibSeconds })] },
    ]),
    series: { ...base.series, instances: series },
  };
}

const resultOf = (...variants) => ({ ...quickstartResult(), variants });

test("totals exclude the warm-up, even if it ends within an interval, and the series includes it", () => {
  const simulation = { nowNanos: 0, run: (untilNanos) => (simulation.nowNanos = untilNanos) };
  // Each second has one call. One instance starts for 2 s and is then busy, and three are idle.
  const usage = (nowNanos) => {
    const seconds = nowNanos / SECOND;
    const times = { busySeconds: seconds, startingSeconds: Math.min(2, seconds), idleSeconds: 3 * seconds };
    return [{ ...totals("Notes"), ...times, calls: seconds }];
  };
  const running = { simulation, startUpNanos: 0, sections: { instances: { functions: ["Notes"], usage } } };
  const watcher = watchInstances(running, 3 * SECOND, 5 * SECOND);
  for (const seconds of [5, 10]) {
    watcher.run(seconds * SECOND);
    watcher.sample();
  }
  expect(watcher.totals()).toMatchObject([
    { calls: 7, coldCalls: 0, busyGibSeconds: 3.5, idleGibSeconds: 10.5 },
  ]);
  expect(watcher.series).toMatchObject({ starting: [0.4, 0], busy: [0.6, 1], idle: [3, 3] });
});

test("figures are means over replications with intervals, and a function without calls has no rate", () => {
  const { coldShare, memoryGibSeconds } = TWO_RUNS.total;
  expect(coldShare.mean).toBeCloseTo(0.02);
  expect(memoryGibSeconds.mean).toBe(2100);
  expect(memoryGibSeconds.high).toBeCloseTo(2100 + 12.706 * 100, 0);
  expect(TWO_RUNS.functions[1].coldShare).toBeNull();
});

test("a table of 1,000 functions has the total and the functions with the most cold starts", () => {
  const functions = Array.from({ length: 1000 }, (_, i) => totals(`f${i}`, { coldCalls: i }));
  const { rows } = instancesTable({ instances: instancesResult([{ instances: functions }]) }, 2);
  expect(rows.map(([name]) => name)).toEqual(["all functions", "f999", "f998"]);
});

describe("expectations on instances", () => {
  test.each([
    ["instances.coldStarts < 1%", false, "2.0%"],
    ["instances.Notes.coldStarts <= 2.5%", true, "2.0%"],
    ["instances.Rare.coldStarts < 1%", false, "no data"],
    ["instances.memory < 1GiB*h", true, "2,100 GiB·s"],
    ["instances.Notes.idleMemory < 500GiB*s", false, "1,000 GiB·s"],
    ["instances.busyMemory = 204800MiB*s", true, "200 GiB·s"],
    ["instances.rejected = 0", true, "0"],
  ])("%s", (text, held, shown) => {
    const [result] = evaluateExpectations([parseExpectation(text, []).value], [], undefined, [], TWO_RUNS);
    expect([result.held, formatMeasured(result)]).toEqual([held, shown]);
  });

  const errorsOf = (text, functions) => expectationErrors([text], ["request"], [], {}, functions);

  test.each([
    ["instances.coldstart < 1%", '"coldStarts"'],
    ["instances.Note.coldStarts < 1%", '"Notes"'],
    ["coldStarts < 1%", "instances.coldStarts"],
    ["instances.coldStarts < 1", "1%"],
    ["instances.memory < 500", "500GiB*s"],
  ])("%s is rejected with a suggestion", (text, suggested) => {
    expect(errorsOf(text, ["Notes"])[0].message).toContain(suggested);
  });

  test("need a function with instance settings", () => {
    expect(errorsOf("instances.coldStarts < 1%", [])).toHaveLength(1);
    expect(errorsOf("instances.coldStarts < 1%", ["Notes"])).toEqual([]);
  });

  test("do not hide an operation that is called instances", () => {
    expect(parseExpectation("instances.p99 < 1ms", ["instances"]).ok).toBe(true);
  });
});

test("the summary blames cold starts for the p99 only if more than 1% of requests can have met one", () => {
  expect(coldStartSentences(resultOf(variantWith("base", 90, 0)))).toEqual([]);
  expect(coldStartSentences(resultOf(variantWith("base", 300, 0)))).toHaveLength(1);
});

test("the summary does not blame cold starts for a p99 that is much shorter than a start", () => {
  const variant = variantWith("base", 300, 0);
  const instances = { ...variant.instances, startMeanNanos: SECOND };
  expect(coldStartSentences(resultOf({ ...variant, instances }))).toEqual([]);
});

test("the charts have a point for each variant, with labels apart, and the instances in each state", async () => {
  const result = resultOf(variantWith("short", 300, 900), variantWith("long", 20, 1000));
  const [tradeOff, compared] = comparisonCharts(result);
  expect(tradeOff.rows).toMatchObject([
    { variant: "short", memory: 1000 },
    { variant: "long", memory: 1100 },
  ]);
  expect(Math.abs(tradeOff.rows[0].offset - tradeOff.rows[1].offset)).toBeGreaterThan(11);
  expect(compared.rows[0].instances).toBe((2 + 5 + 5 + 1) / 4);
  const stacked = variantCharts(result, result.variants[0]).find(({ name }) => name === "instances");
  expect(stacked.rows).toContainEqual(expect.objectContaining({ state: "idle", time: 2, instances: 4 }));
  for (const chart of [tradeOff, compared, stacked]) expectWellFormed(await chartSvg(chart));
});

test("long times are shown in minutes and hours", () => {
  const seconds = [300, 1800, 3600, 5400, 86_400];
  expect(seconds.map((each) => formatDuration(each * SECOND))).toEqual([
    "300 s",
    "30 min",
    "1 h",
    "90 min",
    "24 h",
  ]);
  expect(seconds.map((each) => timeUnit(each * SECOND).symbol)).toEqual(["s", "min", "min", "min", "h"]);
});
