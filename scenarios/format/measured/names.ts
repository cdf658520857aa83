/** The names and values that `measured` accepts: those of expectations, and three that describe a runtime. */

import { instanceFunctionOf, isInstanceMetric, parseLimit } from "../expectation-text.ts";
import { wrong } from "../fields.ts";
import {
  definitionOf,
  isFaultMetric,
  isLatencyMetric,
  isMetric,
  isStandalone,
  METRIC_PATTERN,
  METRICS,
  type MetricUnit,
  parseDeadline,
  shownMetric,
  shownWithDeadline,
  withPlainMetric,
} from "../metrics.ts";
import { guess, suggestion } from "../problems.ts";
import { type Parsed, parseNumber } from "../quantity.ts";
import { type MeasuredMetric, RUNTIME_METRICS } from "../scenario.ts";

/** The scenario's operations, functions and faults, against which the names in `measured` are validated. */
export interface Measurable {
  readonly operations: readonly string[];
  /** Whether the scenario has faults or reconfigurations. */
  readonly isDisturbed: boolean;
  /** The functions of its application. Absent if it has no application. */
  readonly functions?: readonly string[];
  /** The functions that have instance settings. */
  readonly scaled?: readonly string[];
}

/** The metrics that a run records for each interval, and so the only ones that can have a period. */
export const PERIOD_METRICS: readonly string[] = ["p50", "p99", "throughput", "concurrencyTarget"];

const NAME = new RegExp(String.raw`^\s*(?:(\S(?:.*\S)?)\.)?${METRIC_PATTERN}\s*$`);

/** Parses a name such as `request compose_post.p99`, `request.success(50ms)` or `internalCalls`. */
export function parseMeasuredName(text: string, measurable: Measurable): Parsed<MeasuredMetric> {
  const [, operation, metric = "", argument] = NAME.exec(withPlainMetric(text)) ?? [];
  if (!isMetric(metric) && !isInstanceMetric(metric) && !isRuntimeMetric(metric)) {
    const metrics = METRICS.map(shownMetric);
    const example = `${measurable.operations[0] ?? "request"}.p50`;
    return wrong(
      `a measurement is named by an operation and one of ${metrics.join(", ")}, such as ${example}${guess(metric, [...metrics, ...RUNTIME_METRICS])}`,
    );
  }
  const deadline = parseDeadline(metric, argument);
  if (!deadline.ok) return deadline;
  const named = { ...(operation !== undefined && { operation }), metric, ...deadline.value };
  const reason = whyMissing(named, measurable);
  return reason === undefined ? { ok: true, value: named } : wrong(reason);
}

/** Whether a text has the form of a measurement's name, whatever the scenario's operations are. */
export function hasMetricName(text: string): boolean {
  const metric = NAME.exec(withPlainMetric(text))?.[2] ?? "";
  return isMetric(metric) || isInstanceMetric(metric) || isRuntimeMetric(metric);
}

const isRuntimeMetric = (name: string): name is (typeof RUNTIME_METRICS)[number] =>
  RUNTIME_METRICS.some((each) => each === name);

function whyMissing(
  { operation, metric }: MeasuredMetric,
  { operations, isDisturbed, functions, scaled = [] }: Measurable,
): string | undefined {
  if (isRuntimeMetric(metric)) {
    if (functions === undefined) return `only a scenario with an application has ${metric}`;
    if (metric !== "concurrencyTarget")
      return operation === undefined ? undefined : `${metric} belongs to no operation; write it alone`;
    if (operation === undefined) return `name a function first, as in ${functions[0]}.${metric}`;
    if (functions.includes(operation)) return undefined;
    return `there is no function "${operation}"${suggestion(operation, functions, "there are")}`;
  }
  if (isInstanceMetric(metric)) {
    const name = instanceFunctionOf(operation);
    if (name === undefined && operation !== "instances")
      return `"${metric}" is a metric of instances; write instances.${metric} or instances.FUNCTION.${metric}`;
    if (name === undefined ? scaled.length > 0 : scaled.includes(name)) return undefined;
    return `there is no function ${name === undefined ? "" : `"${name}" `}with instance settings, such as coldStart or scaling`;
  }
  if (isFaultMetric(metric) && !isDisturbed)
    return `${metric} measures the effect of faults, and the scenario has no faults`;
  if (operation === undefined) {
    return isStandalone(metric)
      ? undefined
      : `a measurement is named by an operation and a metric, such as ${operations[0] ?? "request"}.${shownMetric(metric)}`;
  }
  if (operations.includes(operation)) return undefined;
  return `there is no operation "${operation}"${suggestion(operation, operations, "there are")}`;
}

/** Parses a value in the unit of its metric. The reason continues "found X, which". */
export function parseMeasuredValue({ metric }: MeasuredMetric, text: string): Parsed<number> {
  if (metric === "concurrencyTarget") {
    const parsed = parseNumber(text.trim() === "" ? undefined : Number(text));
    return parsed.ok && parsed.value < 0 ? wrong("must not be negative") : parsed;
  }
  const parsed = parseLimit(isRuntimeMetric(metric) ? "availability" : metric, text.trim());
  return parsed.ok && parsed.value === 0 && isLatencyMetric(metric) ? wrong("must be more than 0") : parsed;
}

export function unitOfMeasured(metric: MeasuredMetric["metric"]): MetricUnit | "gibSeconds" {
  if (isMetric(metric)) return definitionOf(metric).unit;
  if (metric === "internalCalls" || metric === "cpuUse" || metric === "coldStarts") return "fraction";
  return /memory$/i.test(metric) ? "gibSeconds" : "count";
}

/** Returns the name as users write it, such as `append.p99.9`. */
export function measuredName({ operation, metric, ...deadline }: MeasuredMetric): string {
  const shown = isMetric(metric) ? shownWithDeadline({ metric, ...deadline }) : metric;
  return operation === undefined ? shown : `${operation}.${shown}`;
}
