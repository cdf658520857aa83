import { describe, expect, test } from "vitest";
import { CapacityError, findCapacity } from "../../../experiments/capacity/capacity.ts";
import { renderCapacity } from "../../../reports/documents/studies/capacity.ts";

const scenario = (workload: string, more = "") => `
name: small
duration: 150ms
warmup: 20ms
cluster: { engines: 3, workersPerEngine: 8 }
${more}
workload:
  - name: callers
    arrival: ${workload}
`;
const OPTIONS = { slo: ["p99<8ms"], precision: 0.3, seeds: 2, jobs: 2, set: [] };

describe("the capacity of a scenario", () => {
  test("is found for each variant, with an interval over seeds", { timeout: 180_000 }, async () => {
    const variants = `
variants:
  - { name: few workers, set: { cluster.workersPerEngine: 2 } }
  - { name: many workers }`;
    const text = scenario("{ poisson: { rate: 4k/s } }", variants);
    const result = await findCapacity(text, "small.yaml", "0", OPTIONS);
    expect(result.load).toEqual([{ path: "workload.callers.arrival.poisson.rate", perSecond: 4_000 }]);
    expect(result.variants.map(({ variant }) => variant)).toEqual(["few workers", "many workers"]);
    const [few, many] = result.variants.map(({ perSecond }) => perSecond!.mean);
    expect(many).toBeGreaterThan(few!);
    for (const { searches } of result.variants) {
      for (const { perSecond, probes } of searches) {
        const held = probes.filter((each) => each.held).map((each) => each.perSecond);
        const broken = probes.filter((each) => !each.held).map((each) => each.perSecond);
        expect(perSecond).toBeGreaterThanOrEqual(Math.max(...held));
        expect(perSecond).toBeLessThanOrEqual(Math.min(...broken));
      }
    }
    expect(await findCapacity(text, "small.yaml", "0", OPTIONS)).toEqual(result);
    // The table is wide, so the intervals are on a second line. A wide interval is printed as its two bounds.
    const row = /many workers +[\d.]+ k\/s +\d+\.\d+x.*\n +(±[\d.]+|[\d.]+ to [\d.]+) +[\d.]+ to [\d.]+\n/;
    expect(renderCapacity(result, false)).toMatch(row);
  });

  test("comes with the saturated station and a setting that relieves it", { timeout: 180_000 }, async () => {
    const text = scenario("{ poisson: { rate: 20k/s } }").replace(
      "workersPerEngine: 8",
      "workersPerEngine: 64",
    );
    const result = await findCapacity(text, "small.yaml", "0", { ...OPTIONS, seeds: 1 });
    const { limit, perSecond } = result.variants[0]!;
    expect(limit!.full).toMatchObject({ station: "gateway/io", servers: 1 });
    expect(limit!.full!.utilisation).toBeGreaterThan(0.95);
    expect(limit!.next!.utilisation).toBeLessThan(0.8);
    expect(limit!.broken.map(({ operation }) => operation)).toContain("call callers");
    expect(limit!.lifted).toMatchObject([{ path: "boki.gatewayThreads", from: 1, to: 2, held: true }]);
    expect(limit!.lifted[0]!.perSecond).toBeGreaterThan(1.2 * perSecond!.mean);
    const told = renderCapacity(result, false);
    expect(told).toMatch(/gateway\/io \(1 thread, \d+% busy\) +boki\.gatewayThreads=2/);
    expect(told).toContain("gateway/io: its thread is busy");
  });

  test("is raised by more function workers if calls queue for one", { timeout: 180_000 }, async () => {
    const text = scenario("{ poisson: { rate: 2k/s } }").replace(
      "workersPerEngine: 8",
      "workersPerEngine: 2",
    );
    const result = await findCapacity(text, "small.yaml", "0", { ...OPTIONS, seeds: 1 });
    expect(result.variants[0]!.limit).toMatchObject({
      full: null,
      lifted: [{ path: "cluster.workersPerEngine", from: 2, to: 4, held: true }],
    });
    expect(renderCapacity(result, false)).toMatch(
      /Function workers (are|were) the bottleneck: all 6 (are|were) busy/,
    );
  });

  test("does not depend on the number of jobs", { timeout: 180_000 }, async () => {
    const text = scenario("{ poisson: { rate: 4k/s } }");
    const result = await findCapacity(text, "small.yaml", "0", { ...OPTIONS, seeds: 3 });
    const alone = await findCapacity(text, "small.yaml", "0", { ...OPTIONS, seeds: 3, jobs: 1 });
    expect(result).toEqual(alone);
  });

  test("is based on the finished searches after an interruption", { timeout: 180_000 }, async () => {
    const text = scenario("{ poisson: { rate: 4k/s } }");
    const controller = new AbortController();
    const result = await findCapacity(text, "small.yaml", "0", {
      ...OPTIONS,
      jobs: 1,
      signal: controller.signal,
      onProbe: ({ searchesDone }) => {
        if (searchesDone === 1) controller.abort();
      },
    });
    expect(result.stopped).toBe(true);
    expect(result.variants[0]!.searches.map(({ seed }) => seed)).toEqual([1]);
    expect(renderCapacity(result, false)).toContain("Stopped early");
  });

  test("comes with a latency curve below and above it, for each seed", { timeout: 180_000 }, async () => {
    const text = scenario("{ poisson: { rate: 4k/s } }");
    const { variants, bounds } = await findCapacity(text, "small.yaml", "0", { ...OPTIONS, curve: true });
    expect(bounds).toEqual([{ expression: "p99<8ms", latencyNanos: 8_000_000 }]);
    const [{ perSecond, curve }] = variants as [(typeof variants)[number]];
    const loads = curve.map(({ offeredPerSecond }) => offeredPerSecond / perSecond!.mean);
    expect(Math.min(...loads)).toBeCloseTo(0.1, 1);
    expect(Math.max(...loads)).toBeGreaterThan(1.02);
    expect(new Set(curve.map(({ seed }) => seed)).size).toBe(2);
    const p99Of = (share: number): number =>
      curve
        .find((_, i) => Math.abs(loads[i]! - share) < 0.03)!
        .operations.find(({ operation }) => operation === "call callers")!.p99Nanos;
    expect(p99Of(1.05)).toBeGreaterThan(p99Of(0.1));
  });

  test("cannot be searched with only closed-loop clients", async () => {
    const text = scenario("{ closedLoop: { clients: 4 } }");
    await expect(findCapacity(text, "small.yaml", "0", OPTIONS)).rejects.toThrow(/no workload has a rate/);
  });

  test("needs a valid condition", async () => {
    const text = scenario("{ poisson: { rate: 4k/s } }");
    const asked = findCapacity(text, "small.yaml", "0", { ...OPTIONS, slo: ["p98 < 2ms"] });
    await expect(asked).rejects.toThrow(CapacityError);
    await expect(asked).rejects.toThrow(/--slo "p98 < 2ms": there is no metric "p98"/);
    const other = findCapacity(text, "small.yaml", "0", { ...OPTIONS, slo: ["apend.p99 < 2ms"] });
    await expect(other).rejects.toThrow(
      '--slo: found "apend.p99 < 2ms"; the workload has no operation "apend"; did you mean "append"?',
    );
  });
});
