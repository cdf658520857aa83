/** Runs a checker on each key of a history and merges the results. */

import type { Anomaly, AnomalyCase, Checker, CheckerResult, Settings } from "./checker.ts";
import { CHECKERS } from "./checkers.ts";
import type { History, Operation } from "./history.ts";
import { totalIgnored } from "./ignored.ts";

/**
 * Runs a checker, given as an object or as the name of a built-in checker, on each key of a history. The
 * verdict is `invalid` if any key is invalid, and otherwise `unknown` if any key is unknown.
 *
 *     const { verdict, anomalies } = runChecker(parseHistory(text), "bank", { totalAmount: 100 });
 */
export function runChecker(history: History, by: Checker | string, settings: Settings = {}): CheckerResult {
  const checker = typeof by === "string" ? checkerNamed(by) : by;
  const objects = new Map<string | undefined, Operation[]>();
  for (const operation of history.operations) {
    const of = objects.get(operation.key);
    if (of === undefined) objects.set(operation.key, [operation]);
    else of.push(operation);
  }
  if (objects.size <= 1) return checker.check(history, settings);
  const results = [...objects].map(
    ([key, operations]) => [key, checker.check({ ...history, operations }, settings)] as const,
  );
  const anomalies = new Map<string, Anomaly>();
  const notes = new Set<string>();
  for (const [key, result] of results) {
    for (const anomaly of result.anomalies) {
      const before = anomalies.get(anomaly.name);
      anomalies.set(anomaly.name, mergeAnomaly(before, anomaly, key));
    }
    for (const note of result.notes ?? []) notes.add(`Key ${key}: ${note}`);
  }
  const has = (verdict: CheckerResult["verdict"]): boolean =>
    results.some(([, each]) => each.verdict === verdict);
  const { guarantee } = results[0]![1];
  return {
    ...(guarantee !== undefined && { guarantee }),
    isIncomplete: results.some(([, each]) => each.isIncomplete),
    ignored: results.reduce((total, [, each]) => totalIgnored(total, each.ignored), {}),
    verdict: has("invalid") ? "invalid" : has("unknown") ? "unknown" : "valid",
    anomalies: [...anomalies.values()],
    notes: [...notes].slice(0, NOTES_MAX),
    details: { objects: results.map(([key, { verdict, details }]) => ({ key, verdict, ...details })) },
  };
}

function checkerNamed(name: string): Checker {
  const checker = CHECKERS.find((each) => each.name === name);
  if (checker !== undefined) return checker;
  throw new Error(`unknown checker "${name}"; choose from ${CHECKERS.map((each) => each.name).join(", ")}`);
}

const CASES_MAX = 10;
const NOTES_MAX = 10;

function mergeAnomaly(before: Anomaly | undefined, anomaly: Anomaly, key: string | undefined): Anomaly {
  const cases = anomaly.cases.map(
    (each): AnomalyCase => ({ ...each, message: `Key ${key}: ${each.message}` }),
  );
  if (before === undefined) return { ...anomaly, cases };
  return {
    ...before,
    count: before.count + anomaly.count,
    harmless: before.harmless === true && anomaly.harmless === true,
    cases: [...before.cases, ...cases].slice(0, CASES_MAX),
  };
}
