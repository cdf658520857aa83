/** The description of a run's bottleneck and of unserved load. */

import { describe, expect, test } from "vitest";
import { describeBottleneck } from "../../../experiments/bottlenecks/bottleneck.ts";
import type { BottleneckEvidence } from "../../../experiments/bottlenecks/evidence.ts";
import type { StationResult } from "../../../experiments/result/result.ts";
import { runScenario } from "../../../experiments/run/run.ts";
import { loadAny } from "../../../scenarios/systems/load.ts";
import { estimate } from "../../../sim/metrics/statistics.ts";

const MILLISECOND = 1e6;

const station = (name: string, utilisation: number, queueLength = 0): StationResult => ({
  station: name,
  role: name.slice(0, name.indexOf("-")),
  kind: "threads",
  servers: 1,
  utilisation: estimate([utilisation]),
  queueLength: estimate([queueLength]),
  queueLengthMax: queueLength,
  waitMeanNanos: estimate([0]),
  jobsPerSecond: estimate([1]),
});

/** A run of one second with a 200 ms warm-up, sampled every 10 ms. */
const seen = (more: Partial<BottleneckEvidence>): BottleneckEvidence => ({
  stations: [],
  series: { intervalNanos: 10 * MILLISECOND, stations: [] },
  occupancy: { intervalNanos: 10 * MILLISECOND, pools: [] },
  warmupNanos: 200 * MILLISECOND,
  disturbed: [],
  short: undefined,
  ...more,
});
const between = (from: number, until: number, value: number, otherwise = 0): number[] =>
  Array.from({ length: 100 }, (_, i) => (i * 10 >= from && i * 10 < until ? value : otherwise));

test.each<[string, string, StationResult[]]>([
  ["no station", "No station did any work.", []],
  [
    "lightly loaded stations",
    "No bottleneck. Highest utilisation: storage-1/io at 30%.",
    [station("engine-1/io", 0.2, 5), station("storage-1/io", 0.3)],
  ],
  [
    "stations close to saturation",
    "No bottleneck. Close to saturation: storage-2/io at 80% utilisation; 1 similar station is about as busy.",
    [station("storage-1/io", 0.79), station("storage-2/io", 0.8), station("storage-1/flush", 0.78)],
  ],
  [
    "several saturated stations by the one with the longest queue",
    "storage-2/io is the bottleneck: it is busy 98% of the time, with 159 jobs waiting on average; 1 similar station is about as busy.",
    [
      station("storage-1/flush", 1, 0.9),
      station("storage-1/io", 0.98, 150),
      station("storage-2/io", 0.98, 159),
    ],
  ],
])("describes %s", (_, sentence, stations) => {
  expect(describeBottleneck(seen({ stations }))).toBe(sentence);
});

describe("temporary saturation", () => {
  const drowned = (from: number, until: number, queue: number) => ({
    stations: [station("storage-1/io", 0.3), station("storage-2/io", 0.3)],
    series: {
      intervalNanos: 10 * MILLISECOND,
      stations: [
        {
          station: "storage-1/io",
          role: "storage",
          utilisation: between(0, 0, 1),
          queueLength: between(0, 0, 1),
        },
        {
          station: "storage-2/io",
          role: "storage",
          utilisation: between(from, until, 1, 0.2),
          queueLength: between(from, until, queue),
        },
      ],
    },
  });
  const workers = (from: number, until: number, waiting: number) => ({
    intervalNanos: 10 * MILLISECOND,
    pools: [
      {
        name: "function workers",
        kind: "workers" as const,
        count: between(0, 0, 0, 8),
        busy: between(from, until, 8, 2),
        waiting: between(from, until, waiting),
      },
    ],
  });

  test("is attributed to a throttling limit only if the backoff can have filled the pool", () => {
    const sentenceOf = (backoffMillis: number, waiting: number): string =>
      describeBottleneck(
        seen({
          occupancy: workers(300, 900, waiting),
          throttlingLimit: { name: "A hot key", backoffNanos: () => backoffMillis * MILLISECOND },
        }),
      );
    expect(sentenceOf(1_500, 40)).toMatch(
      /^A hot key was the bottleneck.* 40 calls waited for function workers/,
    );
    expect(sentenceOf(50, 40)).toMatch(/^Function workers were the bottleneck/);
    expect(sentenceOf(1_500, 0)).toMatch(/^A hot key was the bottleneck[^.]*\.$/);
  });

  test("is reported with its period and its queue length", () => {
    expect(describeBottleneck(seen(drowned(700, 900, 2_000)))).toBe(
      "storage-2/io was saturated for 200 ms, starting at 700 ms, with up to 2,000 jobs waiting. Over the whole run it was busy 30% of the time.",
    );
  });

  test("is reported with a short queue if it lasts", () => {
    expect(describeBottleneck(seen(drowned(400, 900, 3)))).toMatch(/^storage-2\/io was saturated for 500 ms/);
  });

  test.each([
    ["in the warm-up", drowned(0, 200, 2_000)],
    ["if it lasts one interval", drowned(700, 710, 2_000)],
    ["with a short queue", drowned(700, 900, 3)],
    ["if one call waited briefly for a worker", { ...drowned(0, 0, 0), occupancy: workers(700, 780, 1) }],
  ])("is ignored %s", (_, more) => {
    expect(describeBottleneck(seen(more))).toMatch(/^No bottleneck\. Highest/);
  });

  test("of the workers is reported if no station is saturated, except during a fault", () => {
    const stations = [station("storage-1/io", 0.3)];
    const occupancy = workers(500, 800, 1_234);
    expect(describeBottleneck(seen({ stations, occupancy }))).toBe(
      "Function workers were the bottleneck: all 8 were busy for 300 ms, starting at 500 ms, and up to 1,234 calls waited for one.",
    );
    const disturbed = [{ fromNanos: 450 * MILLISECOND, untilNanos: 850 * MILLISECOND }];
    expect(describeBottleneck(seen({ stations, occupancy, disturbed }))).toMatch(/^No bottleneck\. Highest/);
  });

  test("of an empty pool is reported as having no workers", () => {
    const { intervalNanos, pools } = workers(500, 800, 16);
    const gone = { ...pools[0]!, count: between(500, 800, 0, 8), busy: between(500, 800, 0, 2) };
    const stations = [station("storage-1/io", 0.3)];
    expect(describeBottleneck(seen({ stations, occupancy: { intervalNanos, pools: [gone] } }))).toBe(
      "There were no function workers for 300 ms, starting at 500 ms, and up to 16 calls waited for one.",
    );
  });

  test("is attributed to the station, unless the workers were saturated for much longer", () => {
    const overloaded = drowned(500, 700, 2_000);
    expect(describeBottleneck(seen({ ...overloaded, occupancy: workers(500, 750, 900) }))).toMatch(
      /^storage-2\/io was/,
    );
    expect(describeBottleneck(seen({ ...overloaded, occupancy: workers(200, 1_000, 900) }))).toMatch(
      /^Function workers/,
    );
  });
});

describe("if two pools are saturated together", () => {
  const pool = (fn: string, calls: string[], waiting: number[]) => ({
    name: `workers of ${fn}`,
    kind: "workers" as const,
    fn,
    calls,
    count: between(0, 0, 0, 4),
    busy: between(0, 0, 0, 4),
    waiting,
  });
  /** One call waits for Back, except in every tenth sample. */
  const sentenceOf = (calls: string[]): string => {
    const back = pool(
      "Back",
      [],
      between(0, 0, 0).map((_, i) => Math.sign(i % 10)),
    );
    const pools = [back, pool("Front", calls, between(0, 0, 0, 23))];
    return describeBottleneck(seen({ occupancy: { intervalNanos: 10 * MILLISECOND, pools } }));
  };

  test("the callee is the bottleneck, although its queue is short and sometimes empty", () => {
    expect(sentenceOf(["Back"])).toBe(
      "Workers of Back are the bottleneck: all 4 are busy, and 1 call waits for one. As a result, up to 23 calls waited for workers of Front.",
    );
  });

  test("a pool is not blamed for the queue of a function that does not call it", () => {
    expect(sentenceOf([])).toMatch(/^Workers of Front are the bottleneck/);
  });
});

describe("a run reports", () => {
  const bottleneckOf = async (text: string): Promise<string> => {
    const result = await runScenario(loadAny(text, "x.yaml"), { jobs: 1, checked: false });
    return result.variants[0]!.bottleneck;
  };
  const scenario = (arrival: string, more = "") =>
    `{ name: x, warmup: 50ms, duration: 400ms, workload: [{ name: a, arrival: ${arrival} }]${more} }`;

  test("too few workers", async () => {
    const few = ", cluster: { engines: 3, workersPerEngine: 1 }";
    expect(await bottleneckOf(scenario("{ poisson: { rate: 3k/s } }", few))).toMatch(
      /^Served only 1\.5\d* k\/s of the 3 k\/s offered\. Function workers are the bottleneck: all 3 are busy, and up to \d{3} calls wait/,
    );
  });

  test.each([
    ["3s", "20ms"],
    ["4s", "60ms"],
  ])("too few workers after a warm-up of %s, if it measures only %s", async (warmup, duration) => {
    const text = scenario("{ poisson: { rate: 900/s } }", ", cluster: { engines: 1, workersPerEngine: 1 }");
    expect(
      await bottleneckOf(text.replace("warmup: 50ms", `warmup: ${warmup}`).replace("400ms", duration)),
    ).toMatch(/Function workers (are|were) the bottleneck/);
  });

  test("a hot key in DynamoDB, and not the workers that wait for it", async () => {
    const text = `
      name: x
      system: nightcore-boki
      application: scenarios/apps/operations.yaml
      warmup: 0s
      duration: 2s # The key's bucket absorbs the first second.
      replications: 1
      cluster: { nodes: 4 }
      workflows: { library: unsafe }
      workload: [{ name: a, arrival: { poisson: { rate: 1k/s } }, mix: all }]`;
    expect(await bottleneckOf(text)).toMatch(/A hot key in DynamoDB was the bottleneck.*workers of Caller/);
  });

  test("too few connections", async () => {
    const few = "{ timetable: { rate: 5k/s, connections: 4, threads: 2 } }";
    expect(await bottleneckOf(scenario(few))).toMatch(
      /^Served only .* k\/s of the 5 k\/s offered\. Connections of a are the bottleneck: all 4 are busy/,
    );
  });

  test("a node that was temporarily saturated", async () => {
    const slow = ", faults: [{ at: 150ms, for: 100ms, slowCpu: { of: storage-2, factor: 30x } }]";
    expect(await bottleneckOf(scenario("{ poisson: { rate: 10k/s } }", slow))).toMatch(
      /storage-2\/io was saturated for 1\d\d ms, starting at 15\d ms, with up to [\d,]{4,} jobs waiting/,
    );
  });

  test("no bottleneck under a light load", async () => {
    expect(await bottleneckOf(scenario("{ poisson: { rate: 3k/s } }"))).toMatch(/^No bottleneck\. Highest/);
  });
});
