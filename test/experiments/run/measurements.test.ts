import { expect, test } from "vitest";
import { simulate } from "../../../api/index.ts";
import { percentileWithClockError } from "../../../experiments/run/measurements.ts";
import { measurementsTable } from "../../../reports/documents/run/measurements.ts";
import { MILLISECOND } from "../../../sim/units.ts";

test("clock error turns a constant latency into a normal distribution", () => {
  const one = { latencies: [10 * MILLISECOND], counts: [7] };
  const at = (share: number) => percentileWithClockError(one, share, MILLISECOND / Math.SQRT2) / MILLISECOND;
  expect(at(0.5)).toBeCloseTo(10, 4);
  expect(at(0.9)).toBeCloseTo(11.2816, 3);
  expect(at(0.99)).toBeCloseTo(12.3263, 3);
});

test("clock error does not mix latencies that are far apart", () => {
  const two = { latencies: [MILLISECOND, 100 * MILLISECOND], counts: [98, 2] };
  expect(percentileWithClockError(two, 0.99, MILLISECOND) / MILLISECOND).toBeCloseTo(100, 2);
  expect(percentileWithClockError(two, 0.49, MILLISECOND) / MILLISECOND).toBeCloseTo(1, 2);
});

const scenario = (clockError: string) => ({
  file: "clocks.yaml",
  text: `name: clocks
duration: 100ms
workload: [{ name: writers, arrival: { closedLoop: { clients: 4 } }, mix: { append: 100% } }]
measured: { append.p99: 5ms, append.mean: 1ms }
clockError: { ${clockError} }
`,
});

test("clock error affects only the comparison with measurements, which is labelled accordingly", async () => {
  const [result, plain] = [await simulate(scenario("append: 2ms")), await simulate(scenario(""))];
  const { operations, digests, measurements } = result.variants[0]!;
  expect({ operations, digests }).toEqual({
    operations: plain.variants[0]!.operations,
    digests: plain.variants[0]!.digests,
  });
  const { meanNanos } = operations[0]!;
  const [tail, mean] = measurements!.map(({ simulatedNanos }) => simulatedNanos.mean);
  expect((tail! - meanNanos.mean) / MILLISECOND).toBeCloseTo(2.326 * Math.SQRT2 * 2, 0);
  expect(mean).toBe(meanNanos.mean);
  expect(measurementsTable(result).rows[0]).toContain("append p99, measured across two clocks");
});

test("clockError rejects an unknown operation", async () => {
  await expect(simulate(scenario("apend: 2ms"))).rejects.toThrow('there is no operation "apend"');
});
