/** The conditions of a service-level objective (SLO), and the operations that they apply to. */

import { ALL_REQUESTS } from "../../models/system/run/operation-names.ts";
import { parseExpectation } from "../../scenarios/format/expectation-text.ts";
import { isPercentile, METRIC_PATTERN, PER_MILLE, withPlainMetric } from "../../scenarios/format/metrics.ts";
import { ScenarioError } from "../../scenarios/format/problems.ts";
import type { Expectation } from "../../scenarios/format/scenario.ts";
import { loadAny } from "../../scenarios/systems/load.ts";
import type { LatencyBound } from "../replication/early-stop.ts";
import { type CountedRun, mainOperation } from "../run/operation-order.ts";
import { CapacityError, type CapacityOptions, overridesOf } from "./options.ts";

/** A wildcard for the operation name. */
const EVERY = "*";
const WITHOUT_OPERATION = new RegExp(String.raw`^\s*${METRIC_PATTERN}\s*[<>=]`);

export interface Condition {
  readonly expectation: Expectation;
  readonly everyOperation: boolean;
}

/** Parses a condition. One without an operation, such as `p99<20ms`, applies to every operation. */
export function conditionOf(text: string): Condition {
  const everyOperation = WITHOUT_OPERATION.test(withPlainMetric(text));
  const parsed = parseExpectation(everyOperation ? `${EVERY}.${text.trim()}` : text);
  if (!parsed.ok) throw new CapacityError(`--slo ${JSON.stringify(text)}: ${parsed.reason}`);
  return { expectation: { ...parsed.value, expression: text.trim() }, everyOperation };
}

/**
 * Returns the `--set` value that turns conditions on named operations into expectations of the scenario. This
 * rejects unknown operations before any run, and enables measurements that are taken only on demand.
 */
export function expectationSettings(
  text: string,
  file: string,
  conditions: readonly Condition[],
  options: CapacityOptions,
): string[] {
  const named = conditions.filter(({ everyOperation }) => !everyOperation);
  const setting = (of: readonly Condition[]) =>
    `expect=${JSON.stringify(of.map(({ expectation }) => expectation.expression))}`;
  for (const each of named) {
    try {
      loadAny(text, file, overridesOf(options, [setting([each])]));
    } catch (error) {
      if (!(error instanceof ScenarioError)) throw error;
      throw new CapacityError(`--slo: ${error.problems[0]!.message}`);
    }
  }
  return named.length === 0 ? [] : [setting(named)];
}

/**
 * Returns the operations that a condition applies to. In an application, a condition without an operation applies
 * to the main operation, and to `request` if requests complete. Otherwise it applies to every operation.
 */
export function operationsCovered(
  { expectation, everyOperation }: Condition,
  run: CountedRun,
): readonly (string | undefined)[] {
  if (!everyOperation) return [expectation.operation];
  const requests = run.operations.find(({ operation }) => operation === ALL_REQUESTS);
  if (requests === undefined) return run.operations.map(({ operation }) => operation);
  return [...new Set([mainOperation(run), ...(requests.count > 0 ? [ALL_REQUESTS] : [])])];
}

/** Returns the statistic that a condition bounds from above, or undefined if it is not a latency bound. */
export function boundedLatency({
  expectation: { metric, comparison },
}: Condition): LatencyBound["of"] | undefined {
  if (!comparison.startsWith("<")) return undefined;
  if (isPercentile(metric)) return PER_MILLE[metric] / 10;
  return metric === "max" ? 100 : metric === "mean" ? metric : undefined;
}
