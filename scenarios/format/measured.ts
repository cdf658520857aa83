/** Published measurements that a scenario names, such as `append.p50: 0.884ms`: results are held against them. */

import { ownOf } from "../../sim/structures/own-property.ts";
import type { Finding } from "./findings.ts";
import { shownMetric, withPlainMetric } from "./metric-names.ts";
import { suggestion } from "./problems.ts";
import type { Measurement } from "./scenario.ts";

const METRICS = ["p50", "p75", "p90", "p95", "p99", "p999", "mean"] as const;

type MeasuredFields = Readonly<Record<"measured" | "clockError", Readonly<Record<string, number>>>>;

/** The measurements of a file, which are right. */
export function resolveMeasured({ measured, clockError }: MeasuredFields): Measurement[] {
  return Object.entries(measured).map(([path, nanos]) => {
    const read = readMeasured(path)!;
    const clockErrorNanos = ownOf(clockError, read.operation);
    return { ...read, nanos, ...(clockErrorNanos === undefined ? {} : { clockErrorNanos }) };
  });
}

/** `request.p50`, `request compose_post.p99`; undefined for anything else. */
function readMeasured(written: string): Pick<Measurement, "operation" | "metric"> | undefined {
  const path = withPlainMetric(written);
  const dot = path.lastIndexOf(".");
  const metric = METRICS.find((each) => each === path.slice(dot + 1));
  return dot < 1 || metric === undefined ? undefined : { operation: path.slice(0, dot), metric };
}

/** A measurement is of an operation that the scenario has. `example`: one that it could name. */
export function measuredExist(
  { measured, clockError }: MeasuredFields,
  operations: readonly string[],
  example: string,
): Finding[] {
  const exists = (operation: string, path: readonly string[]): Finding[] => {
    if (operations.includes(operation)) return [];
    const message = `there is no operation "${operation}"${suggestion(operation, operations, "there are")}`;
    return [{ path, at: "key", message }];
  };
  const ofMeasured = Object.keys(measured).flatMap((path): Finding[] => {
    const read = readMeasured(path);
    if (read === undefined) {
      const message = `a measurement is of an operation and one of ${METRICS.map(shownMetric).join(", ")}, such as ${example}`;
      return [{ path: ["measured", path], at: "key", message }];
    }
    return exists(read.operation, ["measured", path]);
  });
  return [...ofMeasured, ...Object.keys(clockError).flatMap((name) => exists(name, ["clockError", name]))];
}

/** A remark on the `clockError` of an operation, unless it is among those that are measured. */
export function idleClockError(operation: string, measured: readonly string[]): Finding | undefined {
  if (measured.includes(operation)) return undefined;
  const message = `has no effect: \`measured\` has nothing of "${operation}"${suggestion(operation, measured, "it has")}`;
  return { path: ["clockError", operation], at: "key", message };
}
