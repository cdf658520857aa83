/** The columns of `operations.csv` and `operations.parquet`. */

import type { OperationResult, ScenarioResult } from "../../../experiments/result/result.ts";
import { measureFaults } from "../../../experiments/run/expectations.ts";
import { successOf } from "../../../experiments/run/metrics.ts";
import {
  deadlinesOf,
  definitionOf,
  FAULT_METRICS,
  type FaultMetric,
  LATER_PERCENTILES,
  ORIGINAL_PERCENTILES,
  PERCENTILES,
  type WithDeadline,
} from "../../../scenarios/format/metrics.ts";
import { formatQuantity, TIME } from "../../../scenarios/format/quantity.ts";
import type { Column } from "../../render/columns.ts";

const ESTIMATES = [
  "throughputPerSecond",
  "meanNanos",
  ...ORIGINAL_PERCENTILES.map((each) => `${each}Nanos` as const),
  "maxNanos",
  // These come last, because scripts may address the earlier columns by position.
  ...LATER_PERCENTILES.map((each) => `${each}Nanos` as const),
] as const;

export const faultColumnName = (metric: FaultMetric): string =>
  `${metric}${{ nanos: "Nanos", perSecond: "PerSecond", count: "", fraction: "" }[definitionOf(metric).unit]}`;

/** Returns the column `success`, and one such as `successWithin100ms` for each deadline. */
export const successColumns = (
  deadlinesNanos: readonly number[],
): (WithDeadline & { readonly name: string })[] => [
  { name: "success" },
  ...deadlinesNanos.map((deadlineNanos) => ({
    name: `successWithin${formatQuantity(TIME, deadlineNanos)}`,
    deadlineNanos,
  })),
];

/** An operation without successes has no latency, although `result.json` stores 0. */
const estimateOf = (operation: OperationResult, name: (typeof ESTIMATES)[number]) =>
  operation.count === 0 && name !== "throughputPerSecond" ? undefined : operation[name];

/**
 * Returns one row per variant and operation. Each estimate has three columns: its mean over replications, and
 * the bounds of its 95% confidence interval (such as `p99NanosLow` and `p99NanosHigh`), which are null for a
 * single replication. Columns such as `pooledP99Nanos` hold the percentiles of the pooled samples.
 */
export function operationColumns({ scenario, variants }: ScenarioResult): Column[] {
  const rows = variants.flatMap((variant) => variant.operations.map((operation) => ({ variant, operation })));
  type Of = (row: (typeof rows)[number]) => string | number | null;
  const column = (name: string, type: Column["type"], of: Of): Column => ({
    name,
    type,
    values: rows.map(of),
  });
  return [
    column("scenario", "STRING", () => scenario),
    column("variant", "STRING", ({ variant }) => variant.variant),
    column("settings", "STRING", ({ variant }) => JSON.stringify(variant.settings)),
    column("replications", "INT64", ({ variant }) => variant.replications),
    column("operation", "STRING", ({ operation }) => operation.operation),
    column("count", "INT64", ({ operation }) => operation.count),
    column("failed", "INT64", ({ operation }) => operation.failed),
    column("unknown", "INT64", ({ operation }) => operation.unknown),
    ...ESTIMATES.flatMap((name) => [
      column(name, "DOUBLE", ({ operation }) => estimateOf(operation, name)?.mean ?? null),
      column(`${name}Low`, "DOUBLE", ({ operation }) => estimateOf(operation, name)?.low ?? null),
      column(`${name}High`, "DOUBLE", ({ operation }) => estimateOf(operation, name)?.high ?? null),
    ]),
    ...PERCENTILES.flatMap((percentile) => {
      const name = `pooled${percentile.toUpperCase()}Nanos`;
      const field = `${percentile}Nanos` as const;
      return [
        column(name, "DOUBLE", ({ operation }) => operation.pooled?.[field]?.value ?? null),
        column(`${name}Low`, "DOUBLE", ({ operation }) => operation.pooled?.[field]?.low ?? null),
        column(`${name}High`, "DOUBLE", ({ operation }) => operation.pooled?.[field]?.high ?? null),
      ];
    }),
    column("pooledMaxNanos", "DOUBLE", ({ operation }) => operation.pooled?.maxNanos ?? null),
    ...FAULT_METRICS.map((metric) =>
      column(faultColumnName(metric), "DOUBLE", ({ variant, operation }) =>
        measureFaults(variant.faults, metric, operation.operation),
      ),
    ),
    ...successColumns(deadlinesOf(variants.flatMap(({ deadlines = [] }) => deadlines))).map(
      ({ name, ...deadline }) =>
        column(
          name,
          "DOUBLE",
          ({ variant, operation: { operation } }) => successOf(variant, { operation, ...deadline }) ?? null,
        ),
    ),
  ];
}
