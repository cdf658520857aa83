/** Parses an entry of `expect`, such as `append.p50 < 2ms`. */

import {
  definitionOf,
  FAULT_METRICS,
  isMetric,
  isStandalone,
  METRIC_PATTERN,
  type Metric,
  noMetric,
  parseDeadline,
  withPlainMetric,
} from "./metrics.ts";
import { suggestion } from "./problems.ts";
import { MEMORY_TIME, type Parsed, parseQuantity, parseShare, RATE, TIME } from "./quantity.ts";
import {
  COMPARISONS,
  type Comparison,
  type Expectation,
  INSTANCE_METRICS,
  type InstanceMetric,
} from "./scenario.ts";

const EXPRESSION = new RegExp(
  String.raw`^\s*(?:(\S(?:.*\S)?)\.)?${METRIC_PATTERN}\s*(<=|>=|==|<|>|=)\s*(\S.*?)\s*$`,
);
const EXAMPLE = '"append.p50 < 2ms"';

const INSTANCES = /^instances(?:\.(.+))?$/;

/** Returns the function in an operation such as `instances.Notes`, or undefined for `instances`. */
export const instanceFunctionOf = (operation = ""): string | undefined => INSTANCES.exec(operation)?.[1];

/** If `operations` is omitted, any operation name is accepted. The caller checks the names of functions. */
export function parseExpectation(expression: string, operations?: readonly string[]): Parsed<Expectation> {
  const match = EXPRESSION.exec(withPlainMetric(expression));
  if (match === null) {
    return wrong(
      `an expectation looks like ${EXAMPLE}: operation, dot, metric, one of ${COMPARISONS.join(" ")}, value`,
    );
  }
  const [, operation, metric = "", argument, sign = "", limit = ""] = match;
  const comparison = (sign === "==" ? "=" : sign) as Comparison;
  const withLimit = (known: Metric | InstanceMetric): Parsed<Expectation> => {
    const deadline = parseDeadline(known, argument);
    if (!deadline.ok) return deadline;
    const value = parseLimit(known, limit);
    if (!value.ok) return wrong(`"${limit}" ${value.reason}`);
    return {
      ok: true,
      value: { expression, operation, metric: known, ...deadline.value, comparison, value: value.value },
    };
  };
  const isOfInstances = INSTANCES.test(operation ?? "");
  if (isInstanceMetric(metric)) {
    if (isOfInstances) return withLimit(metric);
    return wrong(
      `"${metric}" is a metric of instances; write instances.${metric} or instances.FUNCTION.${metric}`,
    );
  }
  // A custom system may have an operation that is called "instances".
  if (isOfInstances && !(operations?.includes(operation!) ?? isMetric(metric)))
    return wrong(`instances have no metric "${metric}"${suggestion(metric, INSTANCE_METRICS, "metrics")}`);
  if (operation === undefined && !isStandalone(metric)) {
    return wrong(`${METRIC_ALONE}; "${metric}" needs an operation before it, as in ${EXAMPLE}`);
  }
  if (operations !== undefined && operation !== undefined && !operations.includes(operation)) {
    return wrong(
      `the workload has no operation "${operation}"${suggestion(operation, operations, "it has")}`,
    );
  }
  if (!isMetric(metric)) return wrong(noMetric(metric));
  return withLimit(metric);
}

/** Parses a value in the unit of its metric. */
export function parseLimit(metric: Metric | InstanceMetric, limit: string): Parsed<number> {
  switch (isMetric(metric) ? definitionOf(metric).unit : metric) {
    case "coldStarts":
      // A bare 1 could mean one cold start, 1% or 100%.
      if (limit === "0") return { ok: true, value: 0 };
      return limit.endsWith("%") ? parseShare(limit) : wrong('is not a percentage of calls, such as "1%"');
    case "fraction":
      return limit.endsWith("%") ? parseShare(limit) : wrong('is not a percentage, such as "99.9%"');
    case "memory":
    case "busyMemory":
    case "idleMemory":
      return parseQuantity(MEMORY_TIME, limit);
    case "started":
    case "evicted":
    case "rejected":
    case "count":
      return /^\d{1,15}$/.test(limit) ? { ok: true, value: Number(limit) } : wrong("is not an integer");
    case "perSecond":
      return parseQuantity(RATE, limit);
    case "nanos":
      return parseQuantity(TIME, limit);
  }
}

const METRIC_ALONE = `only ${FAULT_METRICS.slice(0, -1).join(", ")} and ${FAULT_METRICS.at(-1)} can be used without an operation`;
export const isInstanceMetric = (name: string): name is InstanceMetric =>
  (INSTANCE_METRICS as readonly string[]).includes(name);
const wrong = (reason: string): { readonly ok: false; readonly reason: string } => ({ ok: false, reason });
