/** Histories for tests of checkers, written as briefly as their events allow. */

import type { Checker, Settings } from "../../../histories/checker.ts";
import { historyOf } from "../../../histories/format/read.ts";
import { judge } from "../../../histories/run-checker.ts";

export type Ended = "ok" | "fail" | "info";
/** One operation after the other, by as many processes: name, input, how it ended, output. */
export type Line = readonly [name: string, input: unknown, ended?: Ended, output?: unknown];

export const eventsOf = (lines: readonly Line[]): object[] =>
  lines.flatMap(([f, value, type = "ok", output = value], process) => [
    { process, type: "invoke", f, value },
    { process, type, f, value: output },
  ]);

/** The verdict, and of each anomaly its name, its count and what it is about. */
export function judged(checker: Checker, events: readonly object[], settings: Settings = {}) {
  const { verdict, anomalies, notes } = judge(historyOf(events), checker, settings);
  const found = Object.fromEntries(
    anomalies.map(({ name, cases }) => [name, cases.map(({ value }) => value)]),
  );
  return { verdict, found, notes };
}
