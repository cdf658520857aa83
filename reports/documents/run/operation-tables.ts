/** The tables of a run's operations. They share their columns, so a figure looks the same in each of them. */

import { serviceIn } from "../../../experiments/faults/service.ts";
import type { ScenarioResult, VariantResult } from "../../../experiments/result/result.ts";
import { measureFaults } from "../../../experiments/run/expectations.ts";
import { combinedFailures } from "../../../experiments/run/failures.ts";
import { hasStoppedServing, healthOf } from "../../../experiments/run/health.ts";
import { latencyOf } from "../../../experiments/run/latency.ts";
import { isCustom, mainOperation, measuredByCode } from "../../../experiments/run/operation-order.ts";
import { LATENCY_METRICS, type LatencyMetric, shownMetric } from "../../../scenarios/format/metrics.ts";
import { estimateLatency, estimatePerSecond, formatAvailability, formatCount } from "../../render/format.ts";
import {
  type ColumnOf,
  estimateCell,
  numberColumn,
  type Table,
  tableOf,
  textColumn,
} from "../../render/table-description.ts";
import { failuresCell, failuresOf } from "../failure-rates.ts";
import { internalCallsCell, showsInternalCalls } from "./internal-calls.ts";
import { qualificationsOf, verdictOf } from "./summary.ts";
import { distinctOperations, mainOperationsOf } from "./variant.ts";
import { verdictCell } from "./variant-tables.ts";

type Operation = VariantResult["operations"][number];
type OperationColumn = ColumnOf<Operation>;

const NO_OPERATIONS = { whenEmpty: "No operation completed in the measured period." };
/** Beyond this many rows, a brief comparison keeps only the main operation and those with expectations. */
const COMPARED_ROWS_MAX = 12;
/** A brief comparison shows at most this many of the application's own measurements for each variant. */
const MEASURED_ROWS_MAX = 12;
/** A brief table with more rows than the first number is cut to the second. */
const BRIEF_ROWS_MAX = 30;
const BRIEF_ROWS_CUT = 10;

const name: OperationColumn = textColumn("operation", ({ operation }) => operation, { shortenTo: 28 });
const count: OperationColumn = numberColumn("count", (each) => formatCount(each.count));
const throughput: OperationColumn = numberColumn("throughput", ({ throughputPerSecond }) =>
  estimateCell(estimatePerSecond(throughputPerSecond)),
);

/** Returns the column of failure rates, or false if all operations succeeded. */
const failureRate = (variant: VariantResult): OperationColumn | false =>
  failuresOf(variant).length > 0 &&
  numberColumn("failures", ({ operation }) => failuresCell(combinedFailures([variant], operation)));

function availabilityCell({ faults, failures }: VariantResult, operation: string): string {
  // Availability is relative to the run without faults, so 100% would hide that run's own failures.
  const isHealthy = !failures?.some((each) => each.operation === operation);
  const fraction = faults === undefined && isHealthy ? 1 : measureFaults(faults, "availability", operation);
  return fraction === null ? "–" : formatAvailability(fraction);
}

/** Returns the column of availabilities, or false if all demand was served. */
const availability = (variant: VariantResult): OperationColumn | false =>
  serviceIn(variant.faults).some((each) => (each.availability ?? 1) < 1) &&
  numberColumn("availability", ({ operation }) => availabilityCell(variant, operation));

/** Warns that the latencies of a variant that stopped serving say nothing about the operations it left waiting. */
function survivorNotes(variants: readonly VariantResult[]): string[] {
  const stopped = variants.filter((variant) =>
    variant.operations.some(({ operation }) => hasStoppedServing([healthOf(variant)], operation)),
  );
  const where = variants.length === 1 ? "" : ` in ${stopped.map(({ variant }) => `"${variant}"`).join(", ")}`;
  return stopped.length === 0
    ? []
    : [`Service did not recover${where}, so the latencies cover only the operations that succeeded.`];
}

/** Returns the column of failed operations, or false if none failed. */
const failed = (operations: readonly Operation[]): OperationColumn | false =>
  operations.some((each) => each.failed > 0) &&
  numberColumn("failed", (each) => ({
    text: formatCount(each.failed),
    tone: each.failed > 0 ? "bad" : undefined,
  }));

/** Returns the column of operations with an unknown outcome, or false if there are none. */
const unknown = (operations: readonly Operation[]): OperationColumn | false =>
  operations.some((each) => each.unknown > 0) && numberColumn("unknown", (each) => formatCount(each.unknown));

/** Returns a column for each wanted latency that the operations have. Older results lack some percentiles. */
const latencies = (operations: readonly Operation[], wanted: readonly LatencyMetric[]): OperationColumn[] =>
  wanted
    .filter((metric) => operations.every((each) => each[`${metric}Nanos`] !== undefined))
    .map((metric) =>
      numberColumn(shownMetric(metric), (each) =>
        estimateCell(estimateLatency(latencyOf(each, metric), each.count)),
      ),
    );

const counts = (operations: readonly Operation[]): (OperationColumn | false)[] => [
  name,
  count,
  failed(operations),
  unknown(operations),
  throughput,
];

/** Every figure of every operation. */
export function operationsTable(variant: VariantResult): Table {
  const operations = distinctOperations(variant);
  const columns = [
    ...counts(operations),
    failureRate(variant),
    availability(variant),
    ...latencies(operations, LATENCY_METRICS),
  ];
  return tableOf("Operations", operations, columns, { ...NO_OPERATIONS, notes: survivorNotes([variant]) });
}

/** The same figures in two tables, each narrow enough for a terminal. */
export function narrowOperationsTables(variant: VariantResult): Table[] {
  const operations = distinctOperations(variant);
  const stacked = latencies(operations, LATENCY_METRICS).map(
    (each): OperationColumn => ({ ...each, interval: "below" }),
  );
  return [
    tableOf(
      "Operations",
      operations,
      [...counts(operations), failureRate(variant), availability(variant)],
      NO_OPERATIONS,
    ),
    tableOf("Latencies", operations, [{ ...name, title: "latency" }, ...stacked], {
      notes: survivorNotes([variant]),
    }),
  ];
}

/** Moves the main operation to the front. If it is one of the application's measurements, all of them move. */
function mainFirst(operations: readonly Operation[], main: string | undefined): Operation[] {
  const measured = measuredByCode(operations).map(({ operation }) => operation);
  const first = measured.some((each) => each === main) ? measured : [main];
  return operations.toSorted(
    (a, b) => Number(first.includes(b.operation)) - Number(first.includes(a.operation)),
  );
}

/** One row for each workload and operation. `narrow` splits the figures into two tables that fit a terminal. */
export function workloadTables(variant: VariantResult, { narrow }: { readonly narrow: boolean }): Table[] {
  const rows = (variant.workloads ?? []).flatMap(({ workload, operations }) => {
    const distinct = new Set(distinctOperations({ ...variant, operations }));
    const shown = operations.filter((each) => distinct.has(each));
    return (shown.length === 0 ? [undefined] : shown).map((operation) => ({ workload, operation }));
  });
  type Row = (typeof rows)[number];
  const all = rows.flatMap(({ operation }) => operation ?? []);
  const ofOperation = (column: OperationColumn | false): ColumnOf<Row> | false =>
    column && {
      ...column,
      cell: ({ operation }) => (operation === undefined ? "–" : column.cell(operation)),
    };
  const names = [
    textColumn("workload", ({ workload }: Row) => workload, { groups: true, shortenTo: 20 }),
    ofOperation(name),
  ];
  const totals = [
    ...[count, failed(all), unknown(all)].map(ofOperation),
    all.some(({ unanswered }) => unanswered > 0) &&
      numberColumn("no response", ({ operation }: Row) => formatCount(operation?.unanswered ?? 0)),
    ofOperation(throughput),
  ];
  if (!narrow)
    return [
      tableOf("Workloads", rows, [...names, ...totals, ...latencies(all, LATENCY_METRICS).map(ofOperation)]),
    ];
  const stacked = latencies(all, ["mean", "p50", "p95", "p99", "p999", "max"]).map((each) =>
    ofOperation({ ...each, interval: "below" }),
  );
  return [
    tableOf("Workloads", rows, [...names, ...totals]),
    tableOf("Latencies by workload", rows, [...names, ...stacked]),
  ];
}

/** The main figures of each operation, or of the most frequent ones, with the main operation first. */
export function briefOperationsTable(variant: VariantResult): Table {
  const main = mainOperation(variant);
  const all = distinctOperations(variant);
  const isCut = all.length > BRIEF_ROWS_MAX;
  const isMain = ({ operation }: Operation): number => Number(operation === main);
  const operations = isCut
    ? all.toSorted((a, b) => isMain(b) - isMain(a) || b.count - a.count).slice(0, BRIEF_ROWS_CUT)
    : mainFirst(all, main);
  const columns = [
    name,
    failureRate(variant),
    availability(variant),
    throughput,
    ...latencies(operations, ["p50", "p95", "p99"]),
  ];
  const notes = [
    ...(isCut
      ? [`These are the ${operations.length} most frequent of ${formatCount(all.length)} operations.`]
      : []),
    ...survivorNotes([variant]),
  ];
  return tableOf("Operations", operations, columns, { ...NO_OPERATIONS, notes });
}

/** One row for each variant and operation. */
export function variantsTable(result: ScenarioResult, { brief }: { readonly brief: boolean }): Table {
  const all = result.variants.flatMap(distinctOperations);
  const mains = mainOperationsOf(result);
  const showsAll = !brief || all.length <= COMPARED_ROWS_MAX;
  const rows = result.variants.flatMap((variant, which) => {
    const main = mains[which];
    const isMainCustom = main !== undefined && isCustom(main);
    // One measurement does not represent the others, whether or not it is the main operation.
    const custom =
      isMainCustom || measuredByCode(variant.operations).length > 1
        ? variant.operations
            .map(({ operation }) => operation)
            .filter(isCustom)
            .slice(0, MEASURED_ROWS_MAX)
        : [];
    const isRelevant = ({ operation }: Operation): boolean =>
      operation === main ||
      custom.includes(operation) ||
      (isMainCustom && operation === "request") ||
      operation === failuresOf(variant)[0]?.operation ||
      variant.expectations.some(({ expression }) => expression.startsWith(`${operation}.`));
    const shown = mainFirst(distinctOperations(variant), main).filter((each) => showsAll || isRelevant(each));
    const plain = verdictOf(result, variant);
    const verdict = plain === "held" && qualificationsOf([variant]).length > 0 ? "warning" : plain;
    const operations = shown.length === 0 ? [undefined] : shown;
    return operations.map((operation, i) => ({ variant, verdict, operation, isFirst: i === 0 }));
  });
  type Row = (typeof rows)[number];
  const ofOperation = (column: OperationColumn, otherwise = ""): ColumnOf<Row> => ({
    ...column,
    cell: ({ operation }) => (operation === undefined ? otherwise : column.cell(operation)),
  });
  return tableOf(
    "Variants",
    rows,
    [
      textColumn("variant", ({ variant }) => variant.variant, { groups: true, wrapAt: 30 }),
      ofOperation({ ...name, shortenTo: 26 }, "no operation completed"),
      result.variants.some((variant) => failuresOf(variant).length > 0) &&
        numberColumn("failures", ({ variant, operation }: Row) => {
          const failures = operation
            ? combinedFailures([variant], operation.operation)
            : failuresOf(variant)[0];
          return operation === undefined && failures === undefined ? "–" : failuresCell(failures);
        }),
      result.variants.some(({ faults }) =>
        serviceIn(faults).some(({ availability = 1, outageNanos }) => availability < 1 || outageNanos > 0),
      ) &&
        numberColumn("availability", ({ variant, operation }: Row) =>
          operation === undefined ? "" : availabilityCell(variant, operation.operation),
        ),
      ...[throughput, ...latencies(all, ["p50", "p99"])].map((column) => ofOperation(column)),
      showsInternalCalls(result.variants, brief) &&
        numberColumn("internal calls", ({ variant, isFirst }: Row) =>
          isFirst ? internalCallsCell(variant) : "",
        ),
      rows.some(({ verdict }) => verdict !== "untested") &&
        textColumn("verdict", ({ verdict, isFirst }) => (isFirst ? verdictCell(verdict) : "")),
    ],
    { notes: survivorNotes(result.variants) },
  );
}
