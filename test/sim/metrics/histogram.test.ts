import { expect, test } from "vitest";
import {
  copyHistogram,
  createHistogram,
  DeferredHistogram,
  latencyBuckets,
} from "../../../sim/metrics/histogram.ts";
import { Recorder } from "../../../sim/metrics/recorder.ts";
import { SECOND } from "../../../sim/units.ts";

const readingsOf = (histogram) => ({
  totalCount: histogram.totalCount,
  maxValue: histogram.maxValue,
  minNonZeroValue: histogram.minNonZeroValue,
  mean: histogram.mean,
  stdDeviation: histogram.stdDeviation,
  p99: histogram.getValueAtPercentile(99),
  buckets: latencyBuckets(histogram),
});

test("a histogram and its copy hold a latency of a day", () => {
  const histogram = createHistogram();
  histogram.recordValue(86_400 * SECOND);
  for (const each of [histogram, copyHistogram(histogram)])
    expect(each.getValueAtPercentile(50) / (86_400 * SECOND)).toBeCloseTo(1, 2);
});

test.each([0, 7, 10_050])("a deferred histogram of %i latencies equals an ordinary one", (count) => {
  const [ordinary, deferred] = [createHistogram(), new DeferredHistogram()];
  for (let i = 1; i <= count; i++) for (const each of [ordinary, deferred]) each.recordValue(i ** 3);
  expect(readingsOf(deferred)).toEqual(readingsOf(ordinary));
  const copy = copyHistogram(deferred);
  deferred.recordValue(1);
  expect(readingsOf(copy)).toEqual(readingsOf(ordinary));
});

test("a recorder that defers its histograms reports the same latencies", () => {
  const [ordinary, deferred] = [false, true].map((defers) => {
    const recorder = new Recorder({ history: false, seriesIntervalNanos: 0, warmupNanos: 0 });
    if (defers) recorder.deferHistograms();
    for (let i = 1; i <= 50; i++) recorder.complete(recorder.begin("get", 0, 0, null), i ** 3, "ok", null);
    return recorder.results()[0]!.latency;
  });
  expect(deferred).toBeInstanceOf(DeferredHistogram);
  expect(readingsOf(deferred)).toEqual(readingsOf(ordinary));
});
