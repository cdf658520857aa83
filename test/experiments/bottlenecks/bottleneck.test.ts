/** The sentences that say whether everything was served, and what limits the load. */

import { describe, expect, test } from "vitest";
import { limitSentence } from "../../../experiments/bottlenecks/bottleneck.ts";
import type { Limits } from "../../../experiments/bottlenecks/limits.ts";
import type { StationResult } from "../../../experiments/run/result.ts";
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

/** A second, measured from 200 ms on and looked at every 10 ms. */
const seen = (more: Partial<Limits>): Limits => ({
  stations: [],
  series: { intervalNanos: 10 * MILLISECOND, stations: [] },
  places: { intervalNanos: 10 * MILLISECOND, places: [] },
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
    "nothing near its limit",
    "Nothing is near its limit: the busiest station, storage-1/io, is busy 30 % of the time.",
    [station("engine-1/io", 0.2, 5), station("storage-1/io", 0.3)],
  ],
  [
    "one that is nearest to it, and others like it",
    "Nothing was overloaded. The nearest to its limit is storage-2/io, busy 80 % of the time; 1 more like it is as busy.",
    [station("storage-1/io", 0.79), station("storage-2/io", 0.8), station("storage-1/flush", 0.78)],
  ],
  [
    "several that are full: the one where most waits",
    "storage-2/io limits the load: it is busy 98 % of the time, with 159 jobs waiting on average; 1 more like it is as busy.",
    [
      station("storage-1/flush", 1, 0.9),
      station("storage-1/io", 0.98, 150),
      station("storage-2/io", 0.98, 159),
    ],
  ],
])("of %s", (_, sentence, stations) => {
  expect(limitSentence(seen({ stations }))).toBe(sentence);
});

describe("what was full for a while", () => {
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
    places: [
      {
        name: "function workers",
        kind: "workers" as const,
        count: between(0, 0, 0, 8),
        busy: between(from, until, 8, 2),
        waiting: between(from, until, waiting),
      },
    ],
  });

  test("is named with its time and its queue", () => {
    expect(limitSentence(seen(drowned(700, 900, 2_000)))).toBe(
      "storage-2/io was overloaded for 200 ms, from 700 ms on, with up to 2,000 jobs waiting. Over the whole run it was busy 30 % of the time.",
    );
  });

  test.each([
    ["in the warm-up", drowned(0, 200, 2_000)],
    ["for a moment", drowned(700, 710, 2_000)],
    ["with a short queue", drowned(700, 900, 3)],
    ["where one call waited briefly for a worker", { ...drowned(0, 0, 0), places: workers(700, 780, 1) }],
  ])("does not count %s", (_, more) => {
    expect(limitSentence(seen(more))).toMatch(/^Nothing is near its limit/);
  });

  test("is the workers where no station is, but not while a fault keeps calls waiting", () => {
    const stations = [station("storage-1/io", 0.3)];
    const places = workers(500, 800, 1_234);
    expect(limitSentence(seen({ stations, places }))).toBe(
      "Function workers limited the load: all 8 were busy for 300 ms, from 500 ms on, and up to 1,234 calls waited for one.",
    );
    const disturbed = [{ fromNanos: 450 * MILLISECOND, untilNanos: 850 * MILLISECOND }];
    expect(limitSentence(seen({ stations, places, disturbed }))).toMatch(/^Nothing is near its limit/);
  });

  test("is said to be missing where there is none", () => {
    const { intervalNanos, places } = workers(500, 800, 16);
    const gone = { ...places[0]!, count: between(500, 800, 0, 8), busy: between(500, 800, 0, 2) };
    const stations = [station("storage-1/io", 0.3)];
    expect(limitSentence(seen({ stations, places: { intervalNanos, places: [gone] } }))).toBe(
      "There were no function workers for 300 ms, from 500 ms on, and up to 16 calls waited for one.",
    );
  });

  test("is the station that kept the workers waiting, and the workers if they were full for much longer", () => {
    const overloaded = drowned(500, 700, 2_000);
    expect(limitSentence(seen({ ...overloaded, places: workers(500, 750, 900) }))).toMatch(
      /^storage-2\/io was/,
    );
    expect(limitSentence(seen({ ...overloaded, places: workers(200, 1_000, 900) }))).toMatch(
      /^Function workers/,
    );
  });
});

describe("of two pools that are full together", () => {
  const pool = (fn: string, calls: string[], waiting: number[]) => ({
    name: `workers of ${fn}`,
    kind: "workers" as const,
    fn,
    calls,
    count: between(0, 0, 0, 4),
    busy: between(0, 0, 0, 4),
    waiting,
  });
  /** One call waits for Back, except at every tenth look. */
  const sentenceOf = (calls: string[]): string => {
    const back = pool(
      "Back",
      [],
      between(0, 0, 0).map((_, i) => Math.sign(i % 10)),
    );
    const places = [back, pool("Front", calls, between(0, 0, 0, 23))];
    return limitSentence(seen({ places: { intervalNanos: 10 * MILLISECOND, places } }));
  };

  test("the one that is called is named, though its queue is short and at times empty", () => {
    expect(sentenceOf(["Back"])).toBe(
      "Workers of Back limit the load: all 4 are busy, and 1 call waits for one. As a result, up to 23 calls waited for workers of Front.",
    );
  });

  test("none is blamed for the queue of one that does not call it", () => {
    expect(sentenceOf([])).toMatch(/^Workers of Front limit the load/);
  });
});

describe("a run says", () => {
  const bottleneckOf = async (text: string): Promise<string> => {
    const result = await runScenario(loadAny(text, "x.yaml"), { jobs: 1, checked: false });
    return result.variants[0]!.bottleneck;
  };
  const scenario = (arrival: string, more = "") =>
    `{ name: x, warmup: 50ms, duration: 400ms, workload: [{ name: a, arrival: ${arrival} }]${more} }`;

  test("that workers are too few", async () => {
    const few = ", cluster: { engines: 3, workersPerEngine: 1 }";
    expect(await bottleneckOf(scenario("{ poisson: { rate: 3k/s } }", few))).toMatch(
      /^Only 1\.5\d* k\/s of the 3 k\/s requests offered were served\. Function workers limit the load: all 3 are busy, and up to \d{3} calls wait/,
    );
  });

  test("that connections are too few", async () => {
    const few = "{ timetable: { rate: 5k/s, connections: 4, threads: 2 } }";
    expect(await bottleneckOf(scenario(few))).toMatch(
      /^Only .* k\/s of the 5 k\/s requests offered were served\. Connections of a limit the load: all 4 are busy/,
    );
  });

  test("which node drowned for a while", async () => {
    const slow = ", faults: [{ at: 150ms, for: 100ms, slowCpu: { of: storage-2, factor: 30x } }]";
    expect(await bottleneckOf(scenario("{ poisson: { rate: 10k/s } }", slow))).toMatch(
      /storage-2\/io was overloaded for 1\d\d ms, from 15\d ms on, with up to [\d,]{4,} jobs waiting/,
    );
  });

  test("nothing of the kind of an easy load", async () => {
    expect(await bottleneckOf(scenario("{ poisson: { rate: 3k/s } }"))).toMatch(/^Nothing is near its limit/);
  });
});
