import { describe, expect, test } from "vitest";
import { formatMeasured } from "../../../reports/documents/measured.ts";
import {
  estimateNanos,
  estimateNumber,
  estimatePerSecond,
  estimateShare,
  formatBytes,
  formatCount,
  formatDuration,
  formatNanos,
  formatPerSecond,
  onOneLine,
} from "../../../reports/render/format.ts";

describe("numbers are shown in a suitable unit", () => {
  test.each([
    [0, "0 ns"],
    [7, "7 ns"],
    [940, "940 ns"],
    [38_000, "38.00 us"],
    [1_095_000, "1.095 ms"],
    [12_345_678, "12.35 ms"],
    [2_500_000_000, "2.500 s"],
  ])("%d ns as %s", (nanos, shown) => expect(formatNanos(nanos)).toBe(shown));

  test.each([
    [0, "0 /s"],
    [0.0042, "0.0042 /s"],
    [0.25, "0.25 /s"],
    [110, "110.0 /s"],
    [46_120, "46.12 k/s"],
    [1_230_000, "1.230 M/s"],
  ])("%d per second as %s", (perSecond, shown) => expect(formatPerSecond(perSecond)).toBe(shown));

  test.each([
    [0, "0 B"],
    [1_000, "1000 B"],
    [1_536, "1.50 KiB"],
    [150_400_000, "143 MiB"],
  ])("%d bytes as %s", (bytes, shown) => expect(formatBytes(bytes)).toBe(shown));

  test("a configured duration has no trailing zeros", () => {
    expect(formatDuration(10e9)).toBe("10 s");
    expect(formatDuration(1_500_000)).toBe("1.5 ms");
  });

  test("a count has thousands separators", () => expect(formatCount(12_345_678)).toBe("12,345,678"));
});

describe("an estimate", () => {
  test("shows half the width of its interval in the unit of its mean", () => {
    expect(onOneLine(estimateNanos({ mean: 1_095_000, low: 1_083_000, high: 1_107_000 }))).toBe(
      "1.095 ms ±0.012",
    );
    expect(onOneLine(estimateShare({ mean: 0.753, low: 0.738, high: 0.768 }))).toBe("75.3% ±1.5");
    expect(onOneLine(estimateNumber({ mean: 0.572, low: 0.543, high: 0.601 }))).toBe("0.572 ±0.029");
  });

  test("shows an interval that reaches zero on a logarithmic scale", () => {
    // The half-width is 3.678 times the mean, and exp(3.678) is 39.58.
    expect(onOneLine(estimateNanos({ mean: 87_210_000, low: 0, high: 408_010_000 }))).toBe(
      "87.21 ms (2.20 to 3452)",
    );
    expect(onOneLine(estimatePerSecond({ mean: 0, low: 0, high: 0 }))).toBe("0 /s ±0");
  });

  test("shows an asymmetric interval as a range, and no bounds that carry no information", () => {
    expect(estimateNanos({ mean: 8e6, low: 4e6, high: 16e6 }).interval).toBe("4.00 to 16.0");
    expect(estimateNanos({ mean: 8e6, low: 8e3, high: 8e9 }).interval).not.toMatch(/\d/);
    expect(estimateShare({ mean: 0.4, low: 0, high: 1.2 }).interval).toBe("5.41 to 100");
  });

  test("shows no interval with a single replication", () => {
    expect(onOneLine(estimatePerSecond({ mean: 46_120, low: null, high: null }))).toBe("46.12 k/s");
  });
});

describe("the measured value of an expectation uses the unit of its bound", () => {
  test.each([
    ["append.p50 < 1.2ms", 959_000, "959.0 us"],
    ["append.throughput > 40k/s", 46_120, "46.12 k/s"],
    ["storage.utilisation < 80%", 0.753, "75.3%"],
    ["append.throughput > 40000", 46_120, "46.12 k/s"],
    ["append.count > 10", 412, "412"],
    ["append.p50 < 1ms", null, "no data"],
  ])("%s", (expression, measured, shown) => {
    expect(formatMeasured({ expression, measured, held: true })).toBe(shown);
  });
});
