import { readFileSync } from "node:fs";
import { describe, expect, test } from "vitest";
import { loadPoints } from "../../../experiments/sweep/load-points.ts";
import { catalogue } from "../../../scenarios/format/catalogue.ts";
import { loadAny } from "../../../scenarios/systems/load.ts";

const BASE = `
name: small
duration: 1s
cluster: { engines: 3 }
workload:
  - { name: writers, arrival: { poisson: { rate: 8k/s } } }
  - { name: readers, arrival: { paced: { clients: 10, interval: 5ms } }, mix: { readPrev: 100% } }
`;

function pointsOf(more = "") {
  const found = loadPoints(loadAny(`${BASE}${more}`, "small.yaml", { set: [] }));
  if (!found.ok) throw new Error(found.reason);
  return found.points;
}

/** The variants of these scenarios are systems, not loads. */
const COMPARISONS = /-(movie|retwis|travel)$/;

const VARIANTS = `
variants:
  - { name: low, set: { workload.writers.arrival.poisson.rate: 4k/s, measured: { append.p50: 1ms } } }
  - { name: high, set: { boki.engineCache: on, measured: { append.p50: 2ms } } }
`;

describe("the loads of a sweep", () => {
  test("range from 10% to 100% of the scenario's total load", () => {
    const points = pointsOf();
    expect(points.map(({ load }) => load.offeredPerSecond)).toEqual([
      1_000, 2_500, 4_000, 5_500, 7_000, 8_500, 10_000,
    ]);
    expect(points[0]!.settings).toEqual([
      "workload.writers.arrival.poisson.rate=800/s",
      "workload.readers.arrival.paced.interval=50ms",
    ]);
    expect(points.at(-1)).toEqual({ load: { offeredPerSecond: 10_000, measured: [] }, settings: [] });
  });

  test("include each variant's load, and other loads take the settings of the nearest variant", () => {
    const points = pointsOf(VARIANTS);
    // The readers are the same in both variants, so they do not count towards the load.
    expect(points.map(({ load }) => [load.offeredPerSecond, load.variant])).toEqual([
      ...[800, 2_000, 3_200, 4_000, 5_600].map((load) => [load, "low"]),
      ...[6_800, 8_000].map((load) => [load, "high"]),
    ]);
    const measured = (nanos: number) => [{ operation: "append", metric: "p50", nanos }];
    expect(points.map(({ load }) => load.measured)).toEqual([
      [],
      [],
      [],
      measured(1e6),
      [],
      [],
      measured(2e6),
    ]);
    expect(points[5]!.settings).toEqual(["workload.writers.arrival.poisson.rate=6.8k/s"]);
  });

  test("cannot be chosen if variants do not differ in load, or all clients are closed-loop", () => {
    expect(() => pointsOf("variants: [{ name: a }, { name: b, set: { boki.engineCache: on } }]")).toThrow(
      /choose one with --variant: "a", "b"/,
    );
    const same = "{ workload.writers.arrival: { constantRate: { rate: 8k/s } } }";
    expect(() => pointsOf(`variants: [{ name: a }, { name: b, set: ${same} }]`)).toThrow(
      /choose one with --variant/,
    );
    const closed = BASE.replace("poisson: { rate: 8k/s }", "closedLoop: { clients: 8 }").replace(
      /.*readers.*/,
      "",
    );
    expect(loadPoints(loadAny(closed, "small.yaml", { set: [] }))).toEqual({
      ok: false,
      reason: expect.stringContaining("closed-loop"),
    });
  });

  test.each(catalogue().filter(({ name }) => name.startsWith("published-") && !COMPARISONS.test(name)))(
    "include every measured load of $name",
    ({ file }) => {
      const scenario = loadAny(readFileSync(file, "utf8"), file, { set: [] });
      const found = loadPoints(scenario);
      const measured = scenario.variants.flatMap((variant) => variant.scenario.measurements);
      // Points are ordered by load, but variants are in file order.
      const points = found.ok ? found.points.flatMap(({ load }) => load.measured) : [];
      expect(points).toHaveLength(measured.length);
      expect(new Set(points)).toEqual(new Set(measured));
      expect(found.ok && found.points.length).toBeGreaterThan(5);
    },
  );
});
