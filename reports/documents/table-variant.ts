/** The sections of the terminal report about one variant. */

import type { ScenarioResult, VariantResult } from "../../experiments/run/result.ts";
import {
  estimateLatency,
  estimateNanos,
  estimateNumber,
  estimatePerSecond,
  estimateShare,
  formatBytes,
  formatCount,
  formatNanos,
  formatPerSecond,
  formatShare,
  onOneLine,
  type ShownEstimate,
} from "../render/format.ts";
import { type Colours, left, paragraph, right, shortened, textTable, wrapped } from "../render/text-table.ts";
import { costRows } from "./fault-costs.ts";
import { faultTables, type Rows } from "./faults.ts";
import { formatMeasured } from "./measured.ts";
import { POOL_TITLES, poolRows } from "./pools.ts";
import { chooseStations } from "./station-choice.ts";
import { distinctOperations, latencyColumns, mainOperation } from "./variant.ts";

const STATIONS_SHOWN_MAX = 12;
const MESSAGES_SHOWN_MAX = 16;
const VIOLATIONS_SHOWN_MAX = 3;

/** What answers most questions: what faults cost, and what each operation reached. */
export function briefSections(variant: VariantResult, colours: Colours): readonly string[] {
  return [...costs(variant, colours), briefOperations(variant, colours)];
}

/** Everything, in the order of reading: what faults cost, what was reached, what limits it, where it went, whether it is right. */
export function variantSections(
  variant: VariantResult,
  result: ScenarioResult,
  colours: Colours,
): readonly string[] {
  return [
    ...costs(variant, colours),
    operations(variant, colours),
    ...faults(variant, colours),
    stations(variant, colours),
    pools(variant, result, colours),
    messages(variant, colours),
    caches(variant, colours),
    expectations(variant, colours),
    violations(variant, result, colours),
    digests(variant, colours),
  ];
}

function costs({ faults }: VariantResult, colours: Colours): readonly string[] {
  const rows = faults && costRows(faults);
  return rows === undefined ? [] : [rowsTable(rows, colours)];
}

/** As the comparison of variants has it, so that one looks like the other. */
function briefOperations(variant: VariantResult, colours: Colours): string {
  if (variant.operations.length === 0)
    return colours.yellow("  No operation completed in the measured time.");
  const anyFailed = variant.operations.some(({ failed }) => failed > 0);
  const main = mainOperation({ variants: [variant] });
  const shown = [...distinctOperations(variant)].sort(
    (a, b) => Number(b.operation === main) - Number(a.operation === main),
  );
  const withP95 = shown.every(({ p95Nanos }) => p95Nanos !== undefined);
  const columns = [
    left("operation"),
    ...(anyFailed ? [right("failed")] : []),
    right("throughput"),
    right("p50"),
    ...(withP95 ? [right("p95")] : []),
    right("p99"),
  ];
  const rows = shown.map((operation) => [
    shortened(operation.operation, 28),
    ...(anyFailed ? [operation.failed > 0 ? colours.red(formatCount(operation.failed)) : "0"] : []),
    onOneLine(estimatePerSecond(operation.throughputPerSecond)),
    ...[operation.p50Nanos, operation.p95Nanos, operation.p99Nanos].flatMap((estimate) =>
      estimate === undefined ? [] : [onOneLine(estimateLatency(estimate, operation.count))],
    ),
  ]);
  return textTable(columns, rows, colours.bold);
}

/** The interval goes below the value: side by side six percentiles would not fit the line. */
const stacked = (shown: ShownEstimate, colours: Colours): string =>
  shown.interval === null ? shown.mean : `${shown.mean}\n${colours.dim(shown.interval)}`;

/** How often each operation was carried out, and below how long it took: side by side that would not fit the line. */
function operations(variant: VariantResult, colours: Colours): string {
  if (variant.operations.length === 0)
    return colours.yellow("  No operation completed in the measured time.");
  const anyFailed = variant.operations.some((operation) => operation.failed > 0);
  const anyUnknown = variant.operations.some((operation) => operation.unknown > 0);
  const shown = distinctOperations(variant);
  const counts = shown.map((operation) => [
    shortened(operation.operation, 28),
    formatCount(operation.count),
    ...(anyFailed ? [operation.failed > 0 ? colours.red(formatCount(operation.failed)) : "0"] : []),
    ...(anyUnknown ? [formatCount(operation.unknown)] : []),
    onOneLine(estimatePerSecond(operation.throughputPerSecond)),
  ]);
  const countColumns = [
    left("operation"),
    right("count"),
    ...(anyFailed ? [right("failed")] : []),
    ...(anyUnknown ? [right("unknown")] : []),
    right("throughput"),
  ];
  const latencies = latencyColumns(variant);
  const rows = shown.map((operation) => [
    shortened(operation.operation, 28),
    ...latencies.map(({ field }) => stacked(estimateLatency(operation[field]!, operation.count), colours)),
  ]);
  const columns = [left("latency"), ...latencies.map(({ title }) => right(title))];
  return `${textTable(countColumns, counts, colours.bold)}\n\n${textTable(columns, rows, colours.bold)}`;
}

const FAULT_ROWS_SHOWN_MAX = 16;
/** `crash any running worker of ComposePost` fits, and the table keeps to its width. */
const FAULT_NAME_LENGTH_MAX = 39;
const VARIANT_LENGTH_MAX = 24;

const faults = (variant: VariantResult, colours: Colours): readonly string[] =>
  faultTables(variant.faults).map((table) => rowsTable(table, colours));

/** Rows that the page has as well. Names of variants are never cut. */
export function rowsTable({ columns, rows }: Rows, colours: Colours): string {
  const shown = rows.slice(0, FAULT_ROWS_SHOWN_MAX).map((row) =>
    row.map((cell, i) => {
      const { title, numeric } = columns[i]!;
      if (title === "variant") return wrapped(cell, VARIANT_LENGTH_MAX);
      return numeric ? cell : shortened(cell, FAULT_NAME_LENGTH_MAX);
    }),
  );
  const table = textTable(
    columns.map(({ title, numeric }) => (numeric ? right(title) : left(title))),
    shown,
    colours.bold,
  );
  const omittedCount = rows.length - shown.length;
  return omittedCount === 0
    ? table
    : `${table}\n${colours.dim(`  and ${omittedCount} more, in result.json`)}`;
}

function stations(variant: VariantResult, colours: Colours): string {
  const { shown, omittedCount } = chooseStations(variant.stations, STATIONS_SHOWN_MAX);
  if (shown.length === 0) return "";
  const columns = [
    left("role"),
    left("station"),
    right("servers"),
    right("utilisation"),
    right("queue"),
    right("queue max"),
    right("mean wait"),
    right("jobs"),
  ];
  const rows = shown.map((station, index) => {
    const busy = station.utilisation.mean;
    const paint = busy >= 0.9 ? colours.red : busy >= 0.7 ? colours.yellow : String;
    return [
      station.role === shown[index - 1]?.role ? "" : shortened(station.role, 14),
      shortened(station.station, 26),
      String(station.servers),
      paint(onOneLine(estimateShare(station.utilisation))),
      onOneLine(estimateNumber(station.queueLength)),
      formatCount(station.queueLengthMax),
      estimateNanos(station.waitMeanNanos).mean,
      estimatePerSecond(station.jobsPerSecond).mean,
    ];
  });
  const table = textTable(columns, rows, colours.bold);
  return omittedCount === 0
    ? table
    : `${table}\n${colours.dim(`  and ${omittedCount} less busy stations, in result.json`)}`;
}

function pools(variant: VariantResult, result: ScenarioResult, colours: Colours): string {
  const rows = poolRows(result, variant);
  if (rows.length === 0) return "";
  const columns = POOL_TITLES.map((title, i) => (i === 0 ? left(title) : right(title)));
  return textTable(
    columns,
    rows.map(([name, ...figures]) => [shortened(name!, 24), ...figures]),
    colours.bold,
  );
}

function messages(variant: VariantResult, colours: Colours): string {
  if (variant.messages.length === 0) return "";
  const busiestFirst = [...variant.messages].sort((a, b) => b.countPerSecond - a.countPerSecond);
  const columns = [left("message"), right("count"), right("rate"), right("bytes"), right("bandwidth")];
  const rows = busiestFirst
    .slice(0, MESSAGES_SHOWN_MAX)
    .map((message) => [
      shortened(message.kind, 32),
      formatCount(message.count),
      formatPerSecond(message.countPerSecond),
      formatBytes(message.bytes),
      `${formatBytes(message.bytesPerSecond)}/s`,
    ]);
  const omittedCount = busiestFirst.length - rows.length;
  const table = textTable(columns, rows, colours.bold);
  return omittedCount === 0
    ? table
    : `${table}\n${colours.dim(`  and ${omittedCount} rarer kinds, in result.json`)}`;
}

function caches(variant: VariantResult, colours: Colours): string {
  const asked = variant.caches.filter((cache) => cache.hitRate !== null);
  if (asked.length === 0) return "";
  const rows = asked.map((cache) => [
    shortened(cache.cache, 32),
    formatShare(cache.hitRate ?? 0),
    formatCount(cache.hits),
    formatCount(cache.misses),
  ]);
  return textTable([left("cache"), right("hit rate"), right("hits"), right("misses")], rows, colours.bold);
}

function expectations(variant: VariantResult, colours: Colours): string {
  if (variant.expectations.length === 0) return "";
  const rows = variant.expectations.map((expectation) => [
    expectation.held ? colours.green("held") : colours.red("failed"),
    shortened(expectation.expression, 70),
    formatMeasured(expectation),
  ]);
  return textTable([left("verdict"), left("expectation"), right("measured")], rows, colours.bold);
}

/** By invariant: what it says, how often it was broken, and the first that were found. */
function violations(variant: VariantResult, result: ScenarioResult, colours: Colours): string {
  const invariants = [...new Set(variant.violations.map(({ invariant }) => invariant))];
  const seedOf = (replication: number): string => `seed ${variant.seeds[replication] ?? result.seed}`;
  const lines = invariants.flatMap((invariant) => {
    const found = variant.violations.filter((each) => each.invariant === invariant);
    const count = variant.violationCounts[invariant] ?? found.length;
    const times = count === 1 ? "once" : `${formatCount(count)} times`;
    const shown = found.slice(0, VIOLATIONS_SHOWN_MAX);
    return [
      colours.red(paragraph(`${invariant} violated ${times}: ${found[0]!.rule}`)),
      ...shown.map(({ atNanos, replication, message }) =>
        paragraph(
          `at ${formatNanos(atNanos)}, replication ${replication} (${seedOf(replication)}): ${message}`,
          "    ",
        ),
      ),
      ...(count > shown.length ? [colours.dim("    and so on; more in result.json")] : []),
    ];
  });
  return lines.join("\n");
}

function digests(variant: VariantResult, colours: Colours): string {
  if (variant.digests.length === 0) return "";
  const words = variant.digests.map((digest, index) => `${digest} (seed ${variant.seeds[index] ?? "?"})`);
  return colours.dim(paragraph(`${formatCount(variant.events)} events, digest ${words.join(", ")}`));
}
