/**
 * Limits charts to the most frequent operations, because an application can have thousands of request types.
 */

import type {
  CloseUpResult,
  ScenarioResult,
  SeriesResult,
  VariantResult,
} from "../../../experiments/result/result.ts";
import type { Chart } from "./chart.ts";

/** With more operations, lines hide each other, colours repeat and Vega truncates the legend. */
const OPERATIONS_MAX = 30;

/** Returns the result restricted to its most frequent operations, if it has too many to draw. */
export function withMostFrequent(result: ScenarioResult): ScenarioResult {
  const counts = new Map<string, number>();
  for (const { operations } of result.variants)
    for (const { operation, count } of operations)
      counts.set(operation, (counts.get(operation) ?? 0) + count);
  if (counts.size <= OPERATIONS_MAX) return result;
  const most = [...counts].sort((a, b) => b[1] - a[1]).slice(0, OPERATIONS_MAX);
  const drawn = new Set(most.map(([operation]) => operation));
  return { ...result, variants: result.variants.map((variant) => onlyOf(variant, drawn)) };
}

function onlyOf(variant: VariantResult, drawn: ReadonlySet<string>): VariantResult {
  const only = <T extends { readonly operation: string }>(all: readonly T[]): readonly T[] =>
    all.filter(({ operation }) => drawn.has(operation));
  const onlyIn = <T extends SeriesResult | CloseUpResult>(each: T): T => ({
    ...each,
    operations: only<T["operations"][number]>(each.operations),
    ...(each.bins && { bins: { ...each.bins, operations: only(each.bins.operations) } }),
  });
  const { operations, series, faults } = variant;
  return {
    ...variant,
    operations: only(operations),
    series: onlyIn(series),
    ...(faults && {
      faults: {
        ...faults,
        closeUps: faults.closeUps.map(onlyIn),
      },
    }),
  };
}

/** Adds a note to a chart's caption that some operations were omitted. */
export function withOmissionNote(chart: Chart): Chart {
  if (chart.columns.operation === undefined) return chart;
  return {
    ...chart,
    description: `${chart.description} Only the ${OPERATIONS_MAX} most frequent operations are drawn.`,
  };
}
