/** The conclusions about faults that depend on what Boki's model knows: reasons, view changes and queues. */

import { expect, test } from "vitest";
import { simulate } from "../../../api/index.ts";
import { load } from "../../../experiments/library.ts";
import { LiveRun } from "../../../play/worker/live-run.ts";
import { comparisonCharts } from "../../../reports/charts/all.ts";
import { phasesOf } from "../../../reports/documents/faults/faults.ts";
import { summaryOf } from "../../../reports/documents/run/summary.ts";
import { chartSvg } from "../../../reports/render/svg.ts";

const sourceOf = (fields) => {
  const scenario = {
    name: "faults",
    warmup: "100ms",
    duration: "1s",
    cluster: { engines: 2, workersPerEngine: 4 },
    boki: { zookeeperSessionTimeout: "200ms" },
    workload: [{ name: "writers", arrival: { paced: { clients: 2, interval: "10ms" } } }],
    ...fields,
  };
  return { text: JSON.stringify(scenario), file: "faults.yaml" };
};
const run = (fields) => simulate(sourceOf(fields), { jobs: 1 });

test("a log without a spare storage node stops, names the remedy and fails a bound on the outage", async () => {
  const result = await run({ faults: [{ at: "300ms", crash: "storage-1" }], expect: ["append.outage < 1h"] });
  const [{ faults, expectations }] = result.variants;
  expect(faults.service[0]).toMatchObject({ notRecovered: "stopped" });
  expect(faults.service[0].availability).toBeCloseTo(0.2, 1);
  expect(summaryOf(result).sentences[0]).toContain("cluster.spareStorages");
  expect(expectations[0]).toMatchObject({ held: false, notRecovered: true });
});

test("a run that ends before the failure is detected says so", async () => {
  const result = await run({ boki: {}, faults: [{ at: "300ms", crash: "primary" }] });
  expect(result.variants[0].faults.service[0].reason).toContain("had not expired");
});

test("a view change finishes although no client appends", async () => {
  const result = await run({
    cluster: { engines: 2, workersPerEngine: 4, spareSequencers: 1 },
    workload: [
      { name: "readers", arrival: { paced: { clients: 2, interval: "10ms" } }, mix: { checkTail: "100%" } },
    ],
    faults: [{ at: "300ms", crash: "primary" }],
  });
  expect(phasesOf(result.variants[0].faults.viewChanges[0])["next view"]).toBeLessThan(50e6);
});

test("the throughput chart fits the load, labels the burst and marks the outage", async () => {
  const result = await run({
    cluster: { engines: 2 },
    workload: [{ name: "users", arrival: { constantRate: { rate: "300/s" } } }],
    variants: [
      { name: "none" },
      { name: "paused", set: { faults: [{ at: "300ms", for: "100ms", pause: "primary" }] } },
    ],
  });
  const chart = comparisonCharts(result).find(({ name }) => name === "compare-throughput-over-time");
  const [, top] = chart.spec.layer.findLast((each) => each.encoding?.y?.scale).encoding.y.scale.domain;
  expect(top).toBeLessThan(1_000);
  expect(Math.max(...chart.rows.map(({ perSecond }) => perSecond))).toBeGreaterThan(2 * top);
  expect(await chartSvg(chart)).toMatch(/>paused: outage 10\d.*>peak /s);
});

test("messages that crashed consumers lose come first, and a drained queue has recovered", async () => {
  const set = ["replications=1", "duration=2s", "variables.messages=25", "faults.0.until=600ms", "expect=[]"];
  const result = await simulate("queue-dying-consumers", { set, jobs: 1 });
  const [published, leases] = result.variants;
  const countOf = (name) => published.operations.find(({ operation }) => operation === name).count;
  const lost = summaryOf(result).sentences.filter((each) => each.includes("were lost"));
  expect(lost).toEqual([summaryOf(result).sentences[0]]);
  expect(lost[0]).toContain(`${countOf("push") - countOf("done")} of ${countOf("push")} `);
  expect(
    [published, leases].flatMap(({ faults }) => faults.service.filter((each) => each.notRecovered)),
  ).toEqual([]);
});

const writers = (rate, more = {}) => [{ name: "writers", arrival: { poisson: { rate } }, ...more }];

test("a pause of one of two logs is a partial outage, and the other log's gaps are not outages", async () => {
  const result = await run({
    cluster: { engines: 4 },
    boki: { physicalLogs: 2 },
    workload: writers("400/s", { logBooks: { count: 200 } }),
    faults: [{ at: "300ms", for: "500ms", pause: "primary" }],
    expect: ["append.outage < 10ms"],
  });
  const append = result.variants[0].faults.service.find(({ operation }) => operation === "append");
  expect(append.outageNanos).toBe(0);
  expect(summaryOf(result).sentences.join()).toContain("held, but it does not count partial outages");
  expect(Math.abs(append.partial.share - 0.5)).toBeLessThan(0.15);
  expect(append.availability).toBeCloseTo(1 - append.partial.share / 2, 1);
  expect(summaryOf(result).sentences[0]).toMatch(
    /^\d\d% of the calls of writers were blocked for 50\d\.\d ms/,
  );
});

test("the throughput of a fault excludes its catch-up", async () => {
  const result = await run({
    cluster: { engines: 2 },
    boki: {},
    workload: writers("500/s"),
    faults: [{ at: "300ms", for: "300ms", pause: "primary" }],
  });
  const [impact] = result.variants[0].faults.periods[0].operations;
  expect(result.variants[0].windows[0].operations[0].throughputPerSecond).toBeLessThan(25);
  expect(impact.catchUp.throughputPerSecond).toBeGreaterThan(1_000);
});

test.each([
  [{ delay: { of: "sequencers", to: "engines", by: "700us" } }, /its median rose from .+? ms to .+? ms/],
  [{ for: "200ms", partition: "storage-1" }, /was unavailable for .+? ms/],
  [{ disk: { of: "storage-1", full: "on" } }, /a backlog is still growing/],
])("play describes %j with the same figures as run", async (fault, expected) => {
  const fields = { boki: {}, workload: writers("300/s"), faults: [{ at: "400ms", ...fault }] };
  const live = new LiveRun(load(sourceOf(fields)));
  live.advance(live.endNanos, () => false);
  const [sentence] = live.frame({ withMessages: false, isPaused: false }, true).costs.sentences;
  expect(sentence).toMatch(expected);
  expect(summaryOf(await run(fields)).sentences.join()).toContain(expected.exec(sentence)[0]);
});

test("the slowdown of one fault is reported apart from the outage of another", async () => {
  const faults = [
    { at: "200ms", for: "100ms", pause: "primary" },
    { at: "600ms", for: "300ms", delay: { of: "sequencers", to: "engines", by: "2ms" } },
  ];
  const { sentences } = summaryOf(await run({ boki: {}, workload: writers("300/s"), faults }));
  expect(sentences[0]).toMatch(/was unavailable for 10\d\.\d ms after pause primary \(/);
  expect(sentences[1]).toMatch(
    /was slower after delay sequencers \/ engines: its median rose from (1\.[89]|2\.[0-2])\d+ ms to (3\.[89]|4\.[0-2])/,
  );
});

test("short pauses during a long slowdown do not stand for it", async () => {
  const result = await run({
    boki: { journal: "on" },
    workload: [{ name: "users", arrival: { closedLoop: { clients: 3 } }, mix: { append: 50, readPrev: 50 } }],
    faults: [
      { every: "400ms", for: "30ms", pause: "any storage" },
      { at: "300ms", for: "600ms", disk: { of: "storage-1", slow: "30x" } },
    ],
  });
  const text = summaryOf(result).sentences.join();
  expect(text).toMatch(/readPrev lost [67]\d% of its throughput/);
  expect(text).toMatch(
    /append was slower after slow disk storage-1: .* its median rose from \S+ ms to [5-8]\./,
  );
});
