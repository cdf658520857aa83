/** Finds the largest change in the table of windows. It compares figures, and does not test their significance. */

import { CHANGE_MIN, TAIL_CHANGE_MIN } from "../result/impact.ts";
import type { WindowChange, WindowFigures } from "../result/windows.ts";
import { figuresIn, type Window } from "./combine.ts";

type Figure = WindowChange["figures"][number];

const factorOf = ({ metric, baseline, value }: Figure): number =>
  metric === "throughput" ? baseline / value : value / baseline;

/**
 * Returns the size of a change, for ranking. The maximum is a single sample, so its rise counts 10%. The time after
 * a fault counts 50%, so that an effect that merely outlasts its fault does not seem to have begun afterwards.
 */
export const sizeOf = ({ kind, figures }: WindowChange): number =>
  (kind === "during" ? 1 : 0.5) *
  Math.max(0, ...figures.map((each) => (factorOf(each) - 1) / (each.metric === "max" ? 10 : 1)));

export const largestOf = (changes: readonly WindowChange[]): WindowChange | undefined =>
  changes.toSorted((a, b) => sizeOf(b) - sizeOf(a))[0];

/** Returns an operation's largest change in the windows of some faults, or of all. */
export function largestChange(
  windows: readonly Window[],
  operation: string,
  faults?: readonly string[],
): WindowChange | undefined {
  const changes = windows.flatMap((window): WindowChange[] => {
    const { kind, causes, baseline } = window;
    const [own, usual] = [figuresIn(window, operation), figuresIn(baseline, operation)];
    if (!own || !usual || faults?.some((each) => causes.includes(each)) === false) return [];
    // A window without operations shows no slowdown.
    if (own.p50Nanos === null && faults !== undefined) return [];
    const figures = worseFigures(usual, own);
    return figures.length === 0
      ? []
      : [{ kind, causes, operation, figures, ...(own.slow && { slow: own.slow }) }];
  });
  return largestOf(changes);
}

type Compared = Partial<Omit<WindowFigures, "operation">>;

/** Returns the figures that are worse than usual, in the order of the table's columns. */
export function worseFigures(usual: Compared, own: Compared): Figure[] {
  const worse = (metric: Figure["metric"], factorMin: number): Figure[] => {
    const field = metric === "throughput" ? "throughputPerSecond" : (`${metric}Nanos` as const);
    const figure = { metric, baseline: usual[field] || Number.NaN, value: own[field] ?? Number.NaN };
    return factorOf(figure) >= factorMin ? [figure] : [];
  };
  // A count of n varies by √n, which matters in a short window.
  const noise = 2 / Math.sqrt(Math.max(1, own.completed ?? 0));
  const figures = [
    ...worse("throughput", Math.max(1 / (1 - CHANGE_MIN), 1 + noise)),
    ...worse("p50", 1 + CHANGE_MIN),
    ...worse("p99", 1 + TAIL_CHANGE_MIN),
  ];
  // The maximum adds nothing if it has only risen with the percentiles.
  const rises = figures.filter(({ metric }) => metric !== "throughput").map(factorOf);
  return [...figures, ...worse("max", 2 * Math.max(1, ...rises))];
}
