/** The vertical axes of the live charts. Their bounds are round, so they rarely change while a run advances. */

export interface Axis {
  readonly extent: readonly [number, number];
  readonly ticks: readonly number[];
}

/** The series 1, 2, 5, 10, ... */
const ROUND = Array.from({ length: 18 }, (_, i) =>
  [1, 2, 5].map((digit) => Number(`${digit}e${i - 6}`)),
).flat();
const HEADROOM = 1.15;

/**
 * Starts at zero. After an outage, the backlog completes in one burst that would flatten the rest of the line,
 * so the axis leaves out a rare peak.
 */
export function linearAxis(values: readonly number[]): Axis {
  const positive = values.filter((value) => value > 0).sort((a, b) => a - b);
  const peak = positive.at(-1) ?? 1;
  const usual = positive[Math.floor(0.85 * positive.length)] ?? peak;
  const highest = peak > 3 * usual ? 2 * usual : HEADROOM * peak;
  const step = ROUND.find((each) => 4 * each >= highest)!;
  const ticks = Array.from({ length: Math.ceil(highest / step) + 1 }, (_, i) => i * step);
  return { extent: [0, ticks.at(-1)!], ticks };
}

/** `values` must be positive. */
export function logAxis(values: readonly number[]): Axis {
  const highest = HEADROOM * (values.length === 0 ? 1 : Math.max(...values));
  const low = ROUND.findLast((each) => each <= Math.min(...values, highest / 2) / 1.1) ?? ROUND[0]!;
  const high = ROUND.find((each) => each >= highest)!;
  const ticks = ROUND.filter((each) => each >= low && each <= high);
  const isPowerOfTen = (tick: number): boolean => tick.toExponential().startsWith("1");
  return { extent: [low, high], ticks: ticks.length > 6 ? ticks.filter(isPowerOfTen) : ticks };
}
