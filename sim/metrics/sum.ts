/** Sums, means and medians. They are not in statistics.ts, because that module loads a library. */

export function sum(values: ArrayLike<number>): number {
  let total = 0;
  for (let i = 0; i < values.length; i++) total += values[i]!;
  return total;
}

/** Returns NaN if there are no values. */
export const mean = (values: ArrayLike<number>): number => sum(values) / values.length;

export const meanOrZero = (values: ArrayLike<number>): number => (values.length === 0 ? 0 : mean(values));

/** Returns the mean of the two middle values if their number is even, and NaN if there are no values. */
export function median(values: readonly number[]): number {
  const sorted = values.toSorted((a, b) => a - b);
  return (sorted[(sorted.length - 1) >> 1]! + sorted[sorted.length >> 1]!) / 2;
}
