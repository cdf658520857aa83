/** Helpers for writing short histories in checker tests. */

import type { Checker, Settings } from "../../../histories/checker.ts";
import { historyOf } from "../../../histories/format/read.ts";
import { runChecker } from "../../../histories/run-checker.ts";

export type Ended = "ok" | "fail" | "info";
/** One sequential operation, run by a separate process: name, input, outcome and output. */
export type Line = readonly [name: string, input: unknown, ended?: Ended, output?: unknown];

export const eventsOf = (lines: readonly Line[]): object[] =>
  lines.flatMap(([f, value, type = "ok", output = value], process) => [
    { process, type: "invoke", f, value },
    { process, type, f, value: output },
  ]);

/** Runs a checker and returns the verdict with the values of each anomaly. */
export function checkedBy(checker: Checker, events: readonly object[], settings: Settings = {}) {
  const { verdict, anomalies, notes } = runChecker(historyOf(events), checker, settings);
  const found = Object.fromEntries(
    anomalies.map(({ name, cases }) => [name, cases.map(({ value }) => value)]),
  );
  return { verdict, found, notes };
}
