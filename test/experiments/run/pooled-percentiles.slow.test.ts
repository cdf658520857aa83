import { describe, expect, test } from "vitest";
import type { ReplicationResult } from "../../../experiments/replication/replication-result.ts";
import { operationResults } from "../../../experiments/run/aggregate.ts";
import { evaluateExpectation } from "../../../experiments/run/expectations.ts";
import { latencyOf, pooledMeasurement } from "../../../experiments/run/latency.ts";
import { measurementResults } from "../../../experiments/run/measurements.ts";
import { sampleWarnings, shortRunWarnings } from "../../../experiments/run/sample-warnings.ts";
import { positiveInterval } from "../../../reports/render/format.ts";
import type { Expectation } from "../../../scenarios/format/scenario.ts";

function replicationOf(samples: readonly number[]) {
  const latencies = [...Float64Array.from(samples).sort()];
  const count = latencies.length;
  const at = (perMille: number) => latencies[Math.ceil((perMille * count) / 1000) - 1];
  const operation = {
    operation: "job",
    count,
    failed: 0,
    unknown: 0,
    meanNanos: latencies.reduce((sum, each) => sum + each, 0) / count,
    p50Nanos: at(500),
    p75Nanos: at(750),
    p90Nanos: at(900),
    p95Nanos: at(950),
    p99Nanos: at(990),
    p999Nanos: at(999),
    maxNanos: at(1000),
    latencies,
    counts: latencies.map(() => 1),
  };
  return { operations: [operation] } as unknown as ReplicationResult;
}

const resultOf = (...runs: number[][]) => operationResults(runs.map(replicationOf), 1)[0]!;
const range = (from: number, to: number) => Array.from({ length: to - from + 1 }, (_, i) => from + i);
const below = (metric: string, value: number) =>
  ({
    expression: `job.${metric} < ${value}ns`,
    operation: "job",
    metric,
    comparison: "<",
    value,
  }) as Expectation;

describe("pooled percentiles", () => {
  test("are those of all samples, and the released fields stay means over replications", () => {
    const result = resultOf(range(1, 900), range(901, 1000));
    expect(latencyOf(result, "p50")!.mean).toBe(500);
    expect(latencyOf(result, "p99")!.mean).toBe(990);
    expect(latencyOf(result, "max")!.mean).toBe(1000);
    expect(result.p50Nanos.mean).toBe((450 + 950) / 2);
    expect(result.maxNanos.mean).toBe(950);
    expect(result.p50Nanos.low).toBe(0);
    expect(latencyOf(result, "p50")!.low).toBeGreaterThan(0);
  });

  test("need five slower samples, counted over all replications", () => {
    expect(latencyOf(resultOf(range(1, 499)), "p99")).toBeUndefined();
    expect(latencyOf(resultOf(range(1, 500)), "p99")).toEqual({ mean: 495, low: null, high: null });
    const three = resultOf(range(1, 700), range(1, 700), range(1, 700));
    expect(three.pooled!.p999Nanos).toBeNull();
    expect(latencyOf(resultOf(range(1, 250), range(1, 250)), "p99")!.mean).toBe(248);
  });

  test("allow latencies of zero", () => {
    const zeros = new Array(20).fill(0);
    expect(latencyOf(resultOf(zeros, zeros), "p50")).toEqual({ mean: 0, low: 0, high: 0 });
  });

  test("are replaced by the means over replications in a stored result that lacks them", () => {
    const { pooled: _, ...stored } = resultOf(range(1, 90), range(91, 100));
    expect(latencyOf(stored, "p999")).toEqual(stored.p999Nanos);
    expect(latencyOf(stored, "max")).toEqual(stored.maxNanos);
  });

  test("are compared with measurements", () => {
    const runs = [range(1, 900), range(901, 1000)].map(replicationOf);
    const measured = (["p50", "p999"] as const).map((metric) => ({ operation: "job", metric, nanos: 400 }));
    const [median, tail] = measurementResults(measured, operationResults(runs, 1), runs);
    expect(median!.difference).toBe(0.75);
    expect(pooledMeasurement(median!)!.difference).toBe(0.25);
    expect(pooledMeasurement(tail!)).toBeUndefined();
  });
});

describe("an expectation", () => {
  const operations = [resultOf(range(1, 900), range(901, 1000))];

  test("uses the pooled percentile", () => {
    expect(evaluateExpectation(below("p99", 960), operations)).toMatchObject({ measured: 990, held: false });
    expect(sampleWarnings([below("p99", 960)], operations)).toEqual([]);
  });

  test("with too few samples uses the mean over replications, with a warning", () => {
    expect(evaluateExpectation(below("p999", 960), operations)).toMatchObject({ measured: 950, held: true });
    expect(sampleWarnings([below("p999", 960)], operations)).toHaveLength(1);
  });

  test("on the maximum warns if it holds only for the mean over replications", () => {
    expect(evaluateExpectation(below("max", 960), operations).held).toBe(true);
    expect(sampleWarnings([below("max", 960)], operations)).toHaveLength(1);
    expect(sampleWarnings([below("max", 900), below("max", 1001)], operations)).toEqual([]);
  });
});

test("an experiment warns if its smallest run is too short for the percentile", () => {
  expect(shortRunWarnings({ operation: "job", metric: "p99" }, [9000, 499])).toHaveLength(1);
  expect(shortRunWarnings({ operation: "job", metric: "p99" }, [9000, 500, 0])).toEqual([]);
  expect(shortRunWarnings({ operation: "job", metric: "mean" }, [1])).toEqual([]);
});

describe("in an M/M/1 queue, 95% intervals cover the true value", () => {
  const SERVICE_NANOS = 1e6;
  const TRIALS = 200;

  /** Returns a function that simulates consecutive response times in steady state (Lindley's recursion). */
  function queue(utilisation: number) {
    let state = 1;
    const exponential = (mean: number) => {
      state = (state * 48271) % 2147483647;
      return -mean * Math.log(state / 2147483647);
    };
    return (count: number) => {
      let response = exponential(SERVICE_NANOS / (1 - utilisation));
      return Array.from({ length: count }, () => {
        response =
          Math.max(0, response - exponential(SERVICE_NANOS / utilisation)) + exponential(SERVICE_NANOS);
        return Math.round(response);
      });
    };
  }

  // In the last two cases the slowest 1% come from a few bursts, so the interval of the p99 is too narrow, as the
  // manual states. The mean of the replications' p99 is about 20% too low there.
  test.each([
    { utilisation: 0.5, replications: 2, count: 1000, tailCoverage: 0.9 },
    { utilisation: 0.5, replications: 5, count: 1000, tailCoverage: 0.9 },
    { utilisation: 0.5, replications: 20, count: 100, tailCoverage: 0.8 },
    { utilisation: 0.8, replications: 5, count: 1000, tailCoverage: 0.8 },
  ])(
    "utilisation $utilisation, $replications replications of $count",
    ({ utilisation, replications, count, tailCoverage }) => {
      // The response time is exponentially distributed.
      const mean = SERVICE_NANOS / (1 - utilisation);
      const truth = { mean, p50: mean * Math.log(2), p90: mean * Math.log(10), p99: mean * Math.log(100) };
      const run = queue(utilisation);
      const results = range(1, TRIALS).map(() => resultOf(...range(1, replications).map(() => run(count))));
      for (const metric of ["mean", "p50", "p90", "p99"] as const) {
        const estimates = results.map((each) => latencyOf(each, metric)!);
        const average = estimates.reduce((sum, each) => sum + each.mean, 0) / TRIALS;
        expect(Math.abs(average / truth[metric] - 1), metric).toBeLessThan(0.05);
        const intervals = estimates.flatMap((each) => positiveInterval(each) ?? []);
        expect(intervals.every(({ low }) => low > 0)).toBe(true);
        // The standard error of the coverage is 1.5%. The upper limit rejects intervals that are needlessly wide.
        const coverage =
          intervals.filter(({ low, high }) => low <= truth[metric] && truth[metric] <= high).length / TRIALS;
        expect(coverage, metric).toBeGreaterThan(metric === "p99" ? tailCoverage : 0.9);
        expect(coverage, metric).toBeLessThan(0.99);
      }
    },
  );
});
