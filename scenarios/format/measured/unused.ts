/** Warns about measurements, and clock errors, that no variant of a scenario uses. */

import type { FieldFinding } from "../findings.ts";
import { suggestion } from "../problems.ts";
import type { MeasuredPart } from "../scenario.ts";
import { isRowOf } from "./entries.ts";

/** `all` has every variant of the scenario, even one that is not run. */
export function unusedClockError(operation: string, all: readonly MeasuredPart[]): FieldFinding | undefined {
  const operations = all.flatMap(({ measurements, measuredAnywhere }) => [
    ...measurements.map((each) => each.operation),
    ...(measuredAnywhere?.operations ?? []),
  ]);
  if (operations.includes(operation)) return undefined;
  const message = `has no effect: \`measured\` has no entry for "${operation}"${suggestion(operation, [...new Set(operations)], "it has")}`;
  return { path: ["clockError", operation], at: "key", message };
}

/** `variants` has the names by which the scenario's variants select rows. `base` is the file's content. */
export function unusedMeasurements(
  all: readonly MeasuredPart[],
  variants: readonly string[],
  base: Readonly<Record<string, unknown>>,
): FieldFinding[] {
  const path = ["measuredFile" in base ? "measuredFile" : "measured"];
  const selective = all.flatMap(({ measuredAnywhere }) => measuredAnywhere ?? []);
  const unknown = [...new Set(selective.flatMap((each) => each.variants))].filter(
    (row) => !variants.some((variant) => isRowOf(row, variant)),
  );
  // A scenario that selects one name leaves the other rows out on purpose.
  if (unknown.length > 0 && !("measuredVariant" in base)) {
    const hint = variants.length === 0 ? "" : suggestion(unknown[0]!, variants, "there are");
    const message = `has values for the variant "${unknown[0]}", which the scenario does not have${hint}`;
    return [{ path, at: "key", message }];
  }
  const isUsed = all.some(({ measurements, measuredValues }) => measurements.length > 0 || measuredValues);
  if (selective.length === 0 || isUsed) return [];
  const message =
    "has no value for the scenario's own load, which is its total rate or its number of closed-loop clients";
  return [{ path, at: "key", message }];
}
