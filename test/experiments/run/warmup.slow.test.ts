/** `warmup: auto`: how the warm-up is detected, and that every experiment resolves it before running. */

import fc from "fast-check";
import { describe, expect, test } from "vitest";
import { compareScenarios } from "../../../experiments/compare/comparison.ts";
import { runExplain } from "../../../experiments/explain/run-explain.ts";
import { runReplication } from "../../../experiments/replication/replication.ts";
import { runScenario } from "../../../experiments/run/run.ts";
import { endOfWarmup } from "../../../experiments/run/steady-state.ts";
import { measuredText } from "../../../reports/documents/run/variant.ts";
import { loadAny } from "../../../scenarios/systems/load.ts";
import { streamFor } from "../../../sim/random/streams.ts";
import { edited, mistakes } from "../../scenarios/example.ts";

const AUTO = `name: auto
duration: 200ms
warmup: auto
cluster: { engines: 3, workersPerEngine: 8 }
workload:
  - { name: callers, arrival: { poisson: { rate: 3k/s } } }
`;
const OPTIONS = { jobs: 2, checked: false };
const load = (text: string, set: readonly string[] = []) => loadAny(text, "auto.yaml", { set });

const noise = (length: number, seed: number): number[] => {
  const stream = streamFor(seed, "noise");
  return Array.from({ length }, () => 100 + 10 * stream.uniform());
};

describe("the end of a warm-up", () => {
  test("is the end of the initial transient, rounded to a batch of five", () => {
    const length = fc.integer({ min: 1, max: 100 });
    fc.assert(
      fc.property(fc.nat(1_000), length, fc.constantFrom(0, 50, 200, 1_000), (seed, begins, level) => {
        const series = noise(300, seed).map((value, i) => (i < begins ? level : value));
        const end = endOfWarmup(series)!;
        expect(end).toBeGreaterThanOrEqual(begins - 5);
        expect(end).toBeLessThanOrEqual(begins + 100);
      }),
      { seed: 1, numRuns: 200 },
    );
  });

  test("is 0 for a stationary series, whatever its first values are", () => {
    for (let seed = 1; seed <= 200; seed++) expect(endOfWarmup(noise(300, seed))).toBe(0);
  });

  test("is null for a series that keeps growing", () => {
    expect(endOfWarmup(noise(300, 1).map((value, i) => value + i))).toBe(null);
  });

  test("counts empty intervals, and is undefined for too few values", () => {
    const gaps = noise(300, 1).flatMap((value, i) => [null, i < 50 ? 500 : value]);
    expect(endOfWarmup(gaps)).toBe(101);
    expect(endOfWarmup(noise(24, 1))).toBe(undefined);
    expect(endOfWarmup(new Array<null>(300).fill(null))).toBe(undefined);
  });
});

describe("a scenario with warmup: auto", () => {
  test("reports its pilot results, and has the same digests as with the detected warm-up written out", async () => {
    const text = AUTO.replace("3k/s", "9k/s");
    const found = await runScenario(load(text), OPTIONS);
    const { warmupNanos, settled } = found;
    expect(warmupNanos).toBeGreaterThan(0);
    expect(settled!.map(({ variant, operation, of }) => `${variant} ${operation} ${of}`)).toEqual([
      "base append p50",
      "base append throughput",
      "base call callers p50",
      "base call callers throughput",
    ]);
    expect(warmupNanos).toBe(Math.max(...settled!.map(({ endNanos }) => endNanos!)));
    expect(measuredText(found)).toMatch(
      /^200 ms measured after .* of warm-up \((.* settled last|settled from the start)\)$/,
    );
    const said = await runScenario(load(text, [`warmup=${warmupNanos}ns`]), OPTIONS);
    expect(said.settled).toBe(undefined);
    expect(found.variants[0]!.digests).toEqual(said.variants[0]!.digests);
    // The result's source records the warm-up, so a rerun needs no pilot.
    expect(found.source!.set).toEqual([`warmup=${warmupNanos / 1e6}ms`]);
    const again = load(text, found.source!.set);
    expect(again).toMatchObject({ warmupNanos, detectWarmup: false });
  });

  test("warns if it never settles, and uses half the duration", async () => {
    const text = AUTO.replace("3k/s", "40k/s");
    const { warmupNanos, variants } = await runScenario(load(text), OPTIONS);
    // Three engines with eight workers each cannot serve 40,000 calls per second, so the queue keeps growing.
    expect(warmupNanos).toBe(100_000_000);
    expect(variants[0]!.warnings.join("\n")).toMatch(
      /median latency of call callers never became steady.* 200ms/,
    );
  });

  test("gives all variants the longest warm-up that any of them needs", async () => {
    const text = `${AUTO}variants:
  - { name: calm }
  - { name: flooded, set: { workload.callers.arrival.poisson.rate: 40k/s } }
`;
    const { variants, settled } = await runScenario(load(text), OPTIONS);
    expect(new Set(settled!.map(({ variant }) => variant))).toEqual(new Set(["calm", "flooded"]));
    const [calm] = variants;
    const alone = await runScenario(load(AUTO, ["warmup=100ms"]), OPTIONS);
    expect(calm!.digests).toEqual(alone.variants[0]!.digests);
    expect(calm!.warnings).toEqual([]);
  });

  test("is resolved by compare and explain, and cannot run unresolved", async () => {
    const options = {
      metric: "append.p50",
      precision: 1,
      replicationsMin: 2,
      replicationsMax: 2,
      jobs: 2,
      set: [],
    };
    const texts = [AUTO, AUTO.replace("3k/s", "4k/s")].map((text, i) => ({ text, file: `${i}.yaml` }));
    const { warmup } = await compareScenarios(texts, "0", options);
    expect(new Set(warmup!.settled.map(({ variant }) => variant)).size).toBe(2);
    const result = await runScenario(load(AUTO), OPTIONS);
    const request = { operation: "append", percentile: 90, usualPercentile: 50, replication: 0 };
    const explained = await runExplain(load(AUTO), request, undefined, {});
    expect(explained.digest).toBe(result.variants[0]!.digests[0]);
    const scenario = load(AUTO);
    expect(() => runReplication({ scenario, seed: 1, replication: 0, mode: "fast" })).toThrow(/warmup/);
  });

  test("cannot have faults or workload times, which count from the start of the warm-up", () => {
    const faults = "duration: 2s\nwarmup: auto\nfaults:\n  - { at: 1s, crash: storage-1 }\nheal: 2s";
    expect(mistakes(edited("duration: 2s", faults))).toEqual([
      "x.yaml:4:9  warmup: auto can't be combined with faults, because times count from the start of the warm-up; give warmup a fixed length",
    ]);
    const stop = edited("duration: 2s", "duration: 2s\nwarmup: auto").replace(
      "read: next",
      "read: next\n    stop: 1s",
    );
    expect(mistakes(stop)).toEqual([
      "x.yaml:4:9  warmup: auto can't be combined with workload #2 stop, because times count from the start of the warm-up; give warmup a fixed length",
    ]);
  });
});
