/**
 * The `measured` field: measurements of the real system, such as `append.p50: 0.884ms`, to compare results
 * with.
 */

import { ownOf } from "../../sim/structures/own-property.ts";
import type { FieldFinding } from "./findings.ts";
import { PERCENTILES, shownMetric, withPlainMetric } from "./metrics.ts";
import { suggestion } from "./problems.ts";
import type { Measurement } from "./scenario.ts";

const METRICS = [...PERCENTILES, "mean"] as const;

type MeasuredFields = Readonly<Record<"measured" | "clockError", Readonly<Record<string, number>>>>;

/** Translates validated `measured` and `clockError` fields. */
export function resolveMeasured({ measured, clockError }: MeasuredFields): Measurement[] {
  return Object.entries(measured).map(([path, nanos]) => {
    const read = readMeasured(path)!;
    const clockErrorNanos = ownOf(clockError, read.operation);
    return { ...read, nanos, ...(clockErrorNanos === undefined ? {} : { clockErrorNanos }) };
  });
}

/** Parses a key such as `request.p50` or `request compose_post.p99`. Returns undefined if it is malformed. */
function readMeasured(written: string): Pick<Measurement, "operation" | "metric"> | undefined {
  const path = withPlainMetric(written);
  const dot = path.lastIndexOf(".");
  const metric = METRICS.find((each) => each === path.slice(dot + 1));
  return dot < 1 || metric === undefined ? undefined : { operation: path.slice(0, dot), metric };
}

/**
 * Checks that each measurement names an operation of the scenario. `example` is a valid key for the error
 * message.
 */
export function measurementErrors(
  { measured, clockError }: MeasuredFields,
  operations: readonly string[],
  example: string,
): FieldFinding[] {
  const exists = (operation: string, path: readonly string[]): FieldFinding[] => {
    if (operations.includes(operation)) return [];
    const message = `there is no operation "${operation}"${suggestion(operation, operations, "there are")}`;
    return [{ path, at: "key", message }];
  };
  const ofMeasured = Object.keys(measured).flatMap((path): FieldFinding[] => {
    const read = readMeasured(path);
    if (read === undefined) {
      const message = `a measurement is named by an operation and one of ${METRICS.map(shownMetric).join(", ")}, such as ${example}`;
      return [{ path: ["measured", path], at: "key", message }];
    }
    return exists(read.operation, ["measured", path]);
  });
  return [...ofMeasured, ...Object.keys(clockError).flatMap((name) => exists(name, ["clockError", name]))];
}

/** Returns a warning if an operation has a `clockError` but no measurement. */
export function unusedClockError(operation: string, measured: readonly string[]): FieldFinding | undefined {
  if (measured.includes(operation)) return undefined;
  const message = `has no effect: \`measured\` has no entry for "${operation}"${suggestion(operation, measured, "it has")}`;
  return { path: ["clockError", operation], at: "key", message };
}
