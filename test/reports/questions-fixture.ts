/** Synthetic results of comparisons, sweeps and capacity searches, for testing reports. */

import type { CapacityResult, CapacityVariant } from "../../experiments/capacity/capacity.ts";
import type { ComparisonResult } from "../../experiments/compare/comparison.ts";
import type { Estimate } from "../../experiments/result/result.ts";
import type { SweepResult } from "../../experiments/sweep/result.ts";
import type { SweepRun } from "../../experiments/sweep/sweep-types.ts";

/**
 * A comparison with two replications of variant A, and one more variant for each given difference from it.
 */
export function comparisonOf(...differences: Estimate[]): ComparisonResult {
  const value = { mean: 2e6, low: 1.9e6, high: 2.1e6 };
  const compared = (difference: Estimate | null) => [
    { operation: "append", metric: "p99", value, values: [1.9e6, 2.1e6], difference } as const,
    { operation: "append", metric: "throughput", value, values: [1.9e6, 2.1e6], difference } as const,
  ];
  const common = { file: "cuts.yaml", settings: {}, digests: [] };
  return {
    format: "bokisim-comparison-1",
    bokisimVersion: "0",
    scenario: "<cuts>",
    metric: { operation: "append", metric: "p99" },
    precision: 0.02,
    seeds: [1, 2],
    precise: true,
    variants: [
      { ...common, variant: "A", compared: compared(null) },
      ...differences.map((difference, i) => ({
        ...common,
        variant: "BCDE"[i]!,
        compared: compared(difference),
      })),
    ],
  };
}

export function sweptRun(p99Millis: number, digest: string): SweepRun {
  const nanos = {
    meanNanos: 1e6,
    p50Nanos: 1e6,
    p90Nanos: 2e6,
    p95Nanos: 2_100_000,
    p99Nanos: p99Millis * 1e6,
    p999Nanos: 9e6,
    maxNanos: 1e7,
  };
  return {
    digest,
    operations: [
      { operation: "append", count: 1_000, failed: 0, unknown: 1, throughputPerSecond: 500.5, ...nanos },
    ],
  };
}

/** A sweep over two fields that was stopped before its last run. */
export const SWEEP: SweepResult = {
  format: "bokisim-sweep-1",
  bokisimVersion: "0",
  scenario: "<small>",
  file: "small.yaml",
  over: [
    { path: "boki.globalCut", values: ["1ms", "2ms"] },
    { path: "cluster.storages", values: ["3", "5"] },
  ],
  seeds: [7, 8],
  points: [
    { values: ["1ms", "3"], runs: [sweptRun(2, "a"), sweptRun(2.2, "b")] },
    { values: ["1ms", "5"], runs: [sweptRun(2.5, "c"), sweptRun(2.7, "d")] },
    { values: ["2ms", "3"], runs: [sweptRun(4, "e"), sweptRun(4.2, "f")] },
    { values: ["2ms", "5"], runs: [sweptRun(5, "g"), undefined] },
  ],
  resumed: 2,
  stopped: true,
};
export const QUESTION = { operation: "append", metric: "p99" } as const;

export function capacityVariant(name: string, mean: number, operations: readonly string[]): CapacityVariant {
  return {
    variant: name,
    perSecond: { mean, low: 0.9 * mean, high: 1.1 * mean },
    searches: [
      { seed: 1, kind: "found", perSecond: mean, probes: [{ perSecond: mean, held: true, measured: [] }] },
    ],
    curve: [0.5, 1, 1.05].map((share) => ({
      seed: 1,
      offeredPerSecond: share * mean,
      operations: operations.map((operation) => ({
        operation,
        completedPerSecond: share * mean,
        p50Nanos: 1e6 * share,
        p99Nanos: 1e7 * share * share,
      })),
    })),
  };
}

export const capacityOf = (...variants: CapacityVariant[]): CapacityResult => ({
  format: "bokisim-capacity-1",
  bokisimVersion: "0",
  scenario: "<two> systems",
  file: "two.yaml",
  slo: ["p99<20ms"],
  bounds: [{ expression: "p99<20ms", latencyNanos: 2e7 }],
  precision: 0.02,
  load: [{ path: "workload.w.arrival.poisson.rate", perSecond: 1_000 }],
  variants,
});
