/**
 * Compares the table of windows with figures that are computed from the lines of `--history`, and the summary with
 * that table. Plans are in whole milliseconds. Set BOKISIM_CASES for a longer run.
 */

import fc from "fast-check";
import { expect, test } from "vitest";
import { simulate } from "../../../api/index.ts";
import { runReplication } from "../../../experiments/replication/replication.ts";
import { summaryOf } from "../../../reports/documents/run/summary.ts";
import { briefWindowTables } from "../../../reports/documents/run/window-tables.ts";

const SEEDED = {
  numRuns: Number(process.env.BOKISIM_CASES ?? 40),
  seed: Number(process.env.BOKISIM_SEED ?? 92),
  endOnFailure: true,
};
const [WARMUP, END, MS] = [50, 650, 1e6];

const EFFECTS = [
  { pause: "primary" },
  { partition: "storage-1" },
  { crash: "engine-2" },
  { delay: { of: "sequencers", to: "engine-1", by: "30ms" } },
  { delay: { of: "storage-2", to: "engines", by: "3ms" } },
  { slowCpu: { of: "storage-3", factor: "40x" } },
];
const times = { from: fc.integer({ min: 20, max: 400 }), length: fc.constantFrom(15, 60, 150, 300) };
const plans = fc.record({
  arrival: fc.constantFrom(
    { poisson: { rate: "600/s" } },
    { constantRate: { rate: "100/s" } },
    { closedLoop: { clients: 2 } },
    { paced: { clients: 4, interval: "8ms" } },
  ),
  mix: fc.constantFrom({ append: 100 }, { append: 60, readPrev: 40 }),
  faults: fc.array(fc.record({ effect: fc.nat(EFFECTS.length - 1), ...times }), { maxLength: 3 }),
  late: fc.record({ ...times, from: fc.integer({ min: 100, max: 400 }) }),
  seed: fc.integer({ min: 1, max: 10_000 }),
});

async function run({ arrival, mix, late, seed }, faults) {
  const [start, stop] = [`${late.from}ms`, `${late.from + late.length}ms`];
  const scenario = {
    name: "windows",
    seed,
    warmup: `${WARMUP}ms`,
    duration: `${END - WARMUP}ms`,
    cluster: { engines: 2, workersPerEngine: 8 },
    workload: [
      { name: "users", arrival, mix },
      { name: "late", start, stop, arrival: { closedLoop: { clients: 1 } }, mix: { append: 100 } },
    ],
    faults: faults.map(({ effect, from, length }) => ({
      at: `${from}ms`,
      for: `${length}ms`,
      ...EFFECTS[effect],
    })),
  };
  let appends = [];
  const result = await simulate(
    { text: JSON.stringify(scenario), file: "windows.yaml" },
    {
      jobs: 1,
      workers: { perform: async (_, spec) => runReplication(spec) },
      onHistory: (lines) => {
        appends = lines.map((line) => JSON.parse(line)).filter(({ operation }) => operation === "append");
      },
    },
  );
  return { result, appends };
}

/** Walks through the run one millisecond at a time, and returns the stretches with the same active causes. */
function stretchesOf(causes) {
  const names = (some) => [...new Set(some.map(({ name }) => name))].sort().join();
  const stretches = [];
  for (let [ms, label, following] = [0, "before", ""]; ms < END; ms++) {
    const active = causes.filter(({ from, until }) => from <= ms && ms < until);
    const ended = causes.filter(({ until }) => until === ms);
    if (ended.length > 0 || causes.some(({ from }) => from === ms))
      following = active.every(({ until }) => until === Infinity) ? names(ended) : "";
    if (active.length > 0) label = `during ${names(active)}${following}`;
    else if (ended.length > 0) label = `after ${names(ended)}`;
    if (ms < WARMUP) continue;
    if (stretches.at(-1)?.label !== label) stretches.push({ label, from: ms * MS });
    stretches.at(-1).until = (ms + 1) * MS;
  }
  return stretches;
}

function expectFigures({ operations, periods }, appends, stretches, label) {
  const own = stretches.filter((each) => each.label === label);
  expect(periods).toEqual(own.map(({ from, until }) => ({ fromNanos: from, untilNanos: until })));
  const at = (nanos) => stretches.find(({ from, until }) => from <= nanos && nanos < until);
  const counted = appends.filter(({ invokedNanos: start, returnedNanos: end = Infinity }) => {
    const met = stretches.filter(
      (each) => each.label.startsWith("during") && each.from <= end && start < each.until,
    );
    const spent = ({ from, until }) => Math.min(until, end) - Math.max(from, start);
    if (end < Infinity) met.sort((a, b) => spent(b) - spent(a));
    return own.includes(met[0] ?? at(start));
  });
  const latencies = counted.flatMap((each) => (each.outcome ? [] : each.returnedNanos - each.invokedNanos));
  const rank = (percent) =>
    latencies.toSorted((a, b) => a - b)[Math.ceil((percent * latencies.length) / 100) - 1] ?? null;
  const completed = appends.filter((each) => !each.outcome && own.includes(at(each.returnedNanos))).length;
  const seconds = own.reduce((total, { from, until }) => total + until - from, 0) / 1e9;
  const found = operations.find(({ operation }) => operation === "append");
  expect(found).toMatchObject({ completed, p50Nanos: rank(50), p99Nanos: rank(99), maxNanos: rank(100) });
  expect(found.throughputPerSecond).toBeCloseTo(completed / seconds, 6);
  // A history does not distinguish a lost operation from one that is still in flight, but a very old one is lost.
  const longest = Math.max(...appends.map((each) => (each.returnedNanos ?? 0) - each.invokedNanos));
  const missed = counted.filter(({ outcome }) => outcome);
  const lost = missed.filter(({ invokedNanos }) => END * MS - invokedNanos > 2 * longest + 40 * MS);
  expect(found.failures).toBeGreaterThanOrEqual(lost.length);
  expect(found.failures).toBeLessThanOrEqual(missed.length);
}

/** Checks that each change in the summary is a pair of cells in its column, and returns how many there are. */
function expectQuotedCells(result) {
  const text = summaryOf(result).sentences.join("\n");
  const quotes = [...text.matchAll(/its (\w+) (?:rose|fell) from (\S+ \S+) to (\S+ [\w/]+)/g)];
  for (const [, name, from, to] of quotes) {
    const column = { throughput: 1, median: 3, p99: 4, maximum: 5 }[name];
    const pairs = briefWindowTables(result.variants[0]).flatMap(({ rows }) =>
      rows.map((row, i) => [
        rows.slice(0, i).findLast(([each]) => each.startsWith("without the fault"))?.[column],
        row[column],
      ]),
    );
    expect(pairs, text).toContainEqual([from, to]);
  }
  return quotes.length;
}

test("the windows have the figures of the history, and the summary quotes them", {
  timeout: 3_600_000,
}, async () => {
  let quotes = 0;
  const property = fc.asyncProperty(plans, async (plan) => {
    const { result, appends } = await run(plan, plan.faults);
    const [{ windows, faults }] = result.variants;
    // A failover ends the window of a lasting fault at a time that the plan does not have.
    fc.pre(!faults?.viewChanges.length || faults.periods.every(({ untilNanos }) => untilNanos !== null));
    const stretches = stretchesOf(
      faults?.periods
        .filter(({ untouched }) => !untouched)
        .map((each) => ({
          name: each.fault,
          from: each.fromNanos / MS,
          until: (each.untilNanos ?? Infinity) / MS,
        })) ?? [{ name: "workload late", from: plan.late.from, until: plan.late.from + plan.late.length }],
    );
    const labels = windows.map(
      ({ kind, causes, following = [] }) => `${kind} ${causes.toSorted()}${following.toSorted()}`,
    );
    expect(labels).toEqual(
      [...new Set(stretches.map(({ label }) => label))].filter((each) => each !== "before"),
    );
    const healthy = faults && (await run(plan, [])).appends;
    for (const [i, window] of windows.entries()) {
      expectFigures(window, appends, stretches, labels[i]);
      expectFigures(window.baseline, healthy ?? appends, stretches, healthy ? labels[i] : "before");
    }
    quotes += expectQuotedCells(result);
  });
  await fc.assert(property, SEEDED);
  expect(quotes).toBeGreaterThan(5);
});
