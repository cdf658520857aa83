/** Parses an entry of `expect`, such as `append.p50 < 2ms`. */

import { shownMetric, withPlainMetric } from "./metric-names.ts";
import { suggestion } from "./problems.ts";
import { type Parsed, parseQuantity, RATE, TIME } from "./quantity.ts";
import {
  COMPARISONS,
  type Comparison,
  type Expectation,
  FAULT_METRICS,
  METRICS,
  type Metric,
} from "./scenario.ts";

const EXPRESSION = /^\s*(?:(\S(?:.*\S)?)\.)?(\w+)\s*(<=|>=|==|<|>|=)\s*(\S.*?)\s*$/;
const EXAMPLE = '"append.p50 < 2ms"';

/** If `operations` is omitted, any operation name is accepted. */
export function parseExpectation(expression: string, operations?: readonly string[]): Parsed<Expectation> {
  const match = EXPRESSION.exec(withPlainMetric(expression));
  if (match === null) {
    return wrong(
      `an expectation looks like ${EXAMPLE}: operation, dot, metric, one of ${COMPARISONS.join(" ")}, value`,
    );
  }
  const [, operation, metric = "", sign = "", limit = ""] = match;
  if (operation === undefined && !isFaultMetric(metric)) {
    return wrong(`${METRIC_ALONE}; "${metric}" needs an operation before it, as in ${EXAMPLE}`);
  }
  if (operations !== undefined && operation !== undefined && !operations.includes(operation)) {
    return wrong(
      `the workload has no operation "${operation}"${suggestion(operation, operations, "it has")}`,
    );
  }
  if (!isMetric(metric))
    return wrong(`there is no metric "${metric}"${suggestion(metric, METRICS.map(shownMetric), "metrics")}`);
  const value = parseLimit(metric, limit);
  if (!value.ok) return wrong(`"${limit}" ${value.reason}`);
  const comparison = (sign === "==" ? "=" : sign) as Comparison;
  return { ok: true, value: { expression, operation, metric, comparison, value: value.value } };
}

function parseLimit(metric: Metric, limit: string): Parsed<number> {
  switch (metric) {
    case "failed":
    case "unknown":
    case "count":
      return /^\d{1,15}$/.test(limit) ? { ok: true, value: Number(limit) } : wrong("is not an integer");
    case "throughput":
      return parseQuantity(RATE, limit);
    default:
      return parseQuantity(TIME, limit);
  }
}

const METRIC_ALONE = `only ${FAULT_METRICS.join(" and ")} can be used without an operation`;
export const isFaultMetric = (name: string): boolean => (FAULT_METRICS as readonly string[]).includes(name);
const isMetric = (name: string): name is Metric => (METRICS as readonly string[]).includes(name);
const wrong = (reason: string): { readonly ok: false; readonly reason: string } => ({ ok: false, reason });
