/** Combines the windows of a variant's replications. Tables, sentences and charts all read these figures. */

import { mean, sum } from "../../sim/metrics/sum.ts";
import type { VariantResult } from "../result/result.ts";
import type { WindowFigures, WindowLabel, WindowMeasurements, WindowResult } from "../result/windows.ts";
import { earlierWindows } from "./earlier-results.ts";
import { keyOf, labelOf } from "./segments.ts";

/** Counts are sums over the replications, the maximum is the largest, and other figures are means. */
export interface Window extends WindowLabel, Omit<WindowMeasurements, "periods"> {
  readonly baseline: Omit<WindowMeasurements, "periods">;
  readonly replications: readonly WindowResult[];
}

/** Returns the windows in order of their first occurrence. */
export function windowsIn({ windows, faults }: Pick<VariantResult, "windows" | "faults">): Window[] {
  const all = windows ?? earlierWindows(faults?.periods ?? []);
  return [...Map.groupBy(all, keyOf).values()].map((replications) => ({
    ...labelOf(replications[0]!),
    ...combined(replications),
    baseline: combined(replications.map(({ baseline }) => baseline)),
    replications,
  }));
}

export const figuresIn = (
  { operations }: Pick<WindowMeasurements, "operations">,
  operation: string,
): WindowFigures | undefined => operations.find((each) => each.operation === operation);

function combined(all: readonly WindowMeasurements[]): Window["baseline"] {
  const [busiest] = all.flatMap((each) => each.busiest ?? []).sort((a, b) => b.utilisation - a.utilisation);
  const byOperation = Map.groupBy(
    all.flatMap(({ operations }) => operations),
    ({ operation }) => operation,
  );
  const operations = [...byOperation].map(([operation, own]): WindowFigures => {
    const of = (
      field: Exclude<keyof WindowFigures, "operation" | "slow">,
      combine: (values: number[]) => number,
    ): number | null => {
      const values = own.flatMap((each) => each[field] ?? []);
      return values.length === 0 ? null : combine(values);
    };
    const slow = own.flatMap((each) => each.slow ?? []);
    const shares = sum(slow.map(({ share }) => share));
    return {
      operation,
      completed: of("completed", sum)!,
      throughputPerSecond: of("throughputPerSecond", mean)!,
      failures: of("failures", sum),
      p50Nanos: of("p50Nanos", mean),
      p99Nanos: of("p99Nanos", mean),
      maxNanos: of("maxNanos", (values) => Math.max(...values)),
      ...(shares > 0 && {
        slow: {
          share: shares / own.length,
          p50Nanos: sum(slow.map((each) => each.share * each.p50Nanos)) / shares,
        },
      }),
    };
  });
  return { operations, ...(busiest && { busiest }) };
}
