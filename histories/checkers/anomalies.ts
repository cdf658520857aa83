/** Helpers for building the anomalies of a checker's result. */

import type { Anomaly, AnomalyCase } from "../checker.ts";
import type { Operation } from "../history.ts";

/** The maximum number of examples reported per anomaly. */
export const CASES_MAX = 10;
const CONCURRENT_MAX = 5;

/** Returns a read and the last few updates that were concurrent with it, in invocation order. */
export const withConcurrentUpdates = (read: Operation, changes: readonly Operation[]): readonly Operation[] =>
  [
    ...changes
      .filter(({ invoked, returned }) => invoked <= read.returned && returned >= read.invoked)
      .slice(-CONCURRENT_MAX),
    read,
  ].sort((a, b) => a.invoked - b.invoked);

/**
 * Returns a list with one anomaly for all `cases`, or an empty list if there are none, for spreading into a
 * result.
 */
export function anomaly(name: string, cases: readonly AnomalyCase[], isHarmless = false): readonly Anomaly[] {
  if (cases.length === 0) return [];
  return [
    { name, count: cases.length, ...(isHarmless && { harmless: true }), cases: cases.slice(0, CASES_MAX) },
  ];
}
