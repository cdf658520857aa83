/** The simulated value of a measured period, against the operations that completed in it. */

import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import fc from "fast-check";
import { afterAll, expect, test } from "vitest";
import { simulate } from "../../../api/index.ts";
import { timeBins } from "../../../experiments/result/time-bins.ts";
import { periodValue } from "../../../experiments/run/period-values.ts";
import { measurementsTable } from "../../../reports/documents/run/measurements.ts";

const folder = mkdtempSync(join(tmpdir(), "bokisim-periods-"));
afterAll(() => rmSync(folder, { recursive: true }));

const INTERVAL = 50e6;
const INTERVALS = 60;
const percentileOf = (values: number[], share: number) =>
  values.toSorted((a, b) => a - b)[Math.ceil(share * values.length) - 1] ?? null;

function seriesOf(operations: { at: number; latency: number }[]) {
  const groups = Array.from({ length: INTERVALS }, (): number[] => []);
  for (const { at, latency } of operations) groups[Math.floor(at / INTERVAL)]!.push(latency);
  const completed = groups.map((each) => each.length);
  const quantilesNanos = groups.map((each) => Float64Array.from(each).sort());
  const own = {
    operation: "request",
    completedPerSecond: completed.map((count) => (count * 1e9) / INTERVAL),
    p50Nanos: groups.map((each) => percentileOf(each, 0.5)),
    p99Nanos: groups.map((each) => percentileOf(each, 0.99)),
  };
  const bins = timeBins([{ operation: "request", completed, quantilesNanos, unsuccessfulStartsNanos: [] }], {
    fromNanos: 0,
    intervalNanos: INTERVAL,
    boundariesNanos: [],
  });
  return { intervalNanos: INTERVAL, operations: [own], bins, stations: [] };
}

test("a period has the throughput of its operations, and a percentile only if they are enough", () => {
  const cases = fc.record({
    count: fc.constantFrom(3, 15, 45, 400, 700, 2_000, 9_000),
    bunching: fc.constantFrom(1, 1, 3),
    from: fc.nat(INTERVALS / 2),
    length: fc.integer({ min: 1, max: INTERVALS / 2 }),
    shift: fc.constantFrom(0, 0, 0.3),
    seed: fc.nat(),
  });
  const seen = { tooFew: 0, tails: 0 };
  const property = fc.property(cases, ({ count, bunching, from, length, shift, seed }) => {
    const shares = fc
      .sample(fc.noBias(fc.nat(999_999)), { seed, numRuns: 2 * count })
      .map((each) => each / 1e6);
    const operations = Array.from({ length: count }, (_, i) => ({
      at: shares[i]! ** bunching * INTERVALS * INTERVAL,
      latency: 1 + Math.round(1e6 * shares[count + i]!),
    }));
    const period = { fromNanos: (from + shift) * INTERVAL, untilNanos: (from + length) * INTERVAL };
    const between = (a: number, b: number) => operations.filter(({ at }) => at >= a && at < b).length;
    const of = (metric) =>
      periodValue(
        { operation: "request", metric, value: 1 },
        period,
        seriesOf(operations),
        INTERVALS * INTERVAL,
      );
    const counted = (of("throughput").simulated! * (period.untilNanos - period.fromNanos)) / 1e9;
    // The series cannot tell where in the first interval its operations completed.
    const most = between(from * INTERVAL, period.untilNanos);
    expect(counted).toBeLessThan(most + 1e-6);
    expect(counted).toBeGreaterThan(between(Math.ceil(from + shift) * INTERVAL, period.untilNanos) - 1e-6);
    for (const [metric, needed] of Object.entries({ p50: 10, p99: 500 })) {
      const { simulated, tooFewSamples } = of(metric);
      expect([simulated !== null, tooFewSamples === true]).toEqual([
        most >= needed,
        most > 0 && most < needed,
      ]);
    }
    // Latencies are uniform up to 1 ms, so a latency is also its own rank.
    if (most >= 500) expect(of("p99").simulated! / 1e6).toBeGreaterThan(0.975);
    seen[most >= 500 ? "tails" : "tooFew"]++;
  });
  fc.assert(property, { seed: 113, numRuns: 80 });
  expect(Math.min(seen.tooFew, seen.tails)).toBeGreaterThan(8);
});

test.each([
  [5, "2s"],
  [15, "2s"],
  [5, "2040ms"],
])(
  "a period that covers a run at %d/s for %s has its throughput, and too few samples for a p99",
  async (rate, duration) => {
    const text = `name: slow
warmup: 0s
duration: ${duration}
workload: [{ name: writers, arrival: { constantRate: { rate: ${rate}/s } }, mix: { append: 100% } }]
measuredFile: m.csv`;
    const csv = `metric,value,from,until\nappend.throughput,5/s,0s,${duration}\nappend.p99,2ms,0s,${duration}`;
    writeFileSync(join(folder, "m.csv"), csv);
    const result = await simulate({ text, file: join(folder, "slow.yaml") });
    expect(result.variants[0]!.measuredValues![0]!.simulated).toBeCloseTo(rate, 5);
    expect(measurementsTable(result).rows[1]).toContainEqual({ text: "too few" });
  },
);
