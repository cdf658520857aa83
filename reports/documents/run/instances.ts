/** The tables and sentences that describe function instances: cold starts and memory cost. */

import type { InstanceFigures, ScenarioResult, VariantResult } from "../../../experiments/result/result.ts";
import { latencyOf } from "../../../experiments/run/latency.ts";
import {
  estimateGibSeconds,
  estimateSmallShare,
  formatBytes,
  formatCount,
  formatNanos,
  formatSmallShare,
} from "../../render/format.ts";
import {
  type ColumnOf,
  estimateCell,
  numberColumn,
  type Table,
  tableOf,
  textColumn,
} from "../../render/table-description.ts";

const NOTE =
  "Figures are means per replication. Cold starts: the share of function calls that waited for an instance " +
  "to start. Memory: instance size multiplied by time, in use (starting or busy) or idle.";
/** The share of requests that are slower than the p99. */
const BEYOND_P99 = 0.01;
const OFTEN_COLD = 0.25;
const NAMED_MAX = 4;

/** Returns the columns of a table whose rows are `rows`. Evictions and rejections appear only if any occurred. */
function figureColumns<Row extends InstanceFigures>(rows: readonly Row[]): (ColumnOf<Row> | false)[] {
  const count = (field: "calls" | "started" | "evicted" | "rejected") =>
    numberColumn(field, (row: Row) => formatCount(Math.ceil(row[field].mean)));
  const hasLosses = rows.some(({ evicted, rejected }) => evicted.mean + rejected.mean > 0);
  const memory = (title: string, field: `${"memory" | "busy" | "idle"}GibSeconds`) =>
    numberColumn(title, (row: Row) => estimateCell(estimateGibSeconds(row[field])), {
      ...(field !== "memoryGibSeconds" && { interval: "omitted" }),
    });
  return [
    numberColumn("cold starts", ({ coldShare }) =>
      coldShare === null ? "–" : estimateCell(estimateSmallShare(coldShare)),
    ),
    count("started"),
    hasLosses && count("evicted"),
    hasLosses && count("rejected"),
    memory("memory (GiB·s)", "memoryGibSeconds"),
    memory("in use", "busyGibSeconds"),
    memory("idle", "idleGibSeconds"),
  ];
}

/** The total, and the `limit` functions with the most cold calls. */
export function instancesTable({ instances }: VariantResult, limit: number): Table {
  const functions = (instances?.functions ?? []).toSorted(
    (a, b) => b.coldCalls.mean - a.coldCalls.mean || b.memoryGibSeconds.mean - a.memoryGibSeconds.mean,
  );
  const total = functions.length > 1 ? [{ ...instances!.total, name: "all functions", memoryBytes: 0 }] : [];
  const rows = [...total, ...functions.slice(0, limit)];
  const omitted = functions.length - limit;
  return tableOf(
    "Instances",
    rows,
    [
      textColumn("instances of", ({ name }) => name, { shortenTo: 20 }),
      numberColumn("size", ({ memoryBytes }) => (memoryBytes === 0 ? "" : formatBytes(memoryBytes))),
      numberColumn("calls", ({ calls }) => formatCount(calls.mean)),
      ...figureColumns(rows),
    ],
    {
      notes: [
        ...(omitted > 0
          ? [`and ${formatCount(omitted)} functions with fewer cold starts, in result.json`]
          : []),
        NOTE,
      ],
    },
  );
}

/** One row for each variant that has instances. */
export function comparedInstancesTable(
  variants: readonly { readonly variant: string; readonly total: InstanceFigures | undefined }[],
): Table {
  const rows = variants.flatMap(({ variant, total }) => (total === undefined ? [] : [{ ...total, variant }]));
  const name = textColumn("variant", ({ variant }: (typeof rows)[number]) => variant, { wrapAt: 30 });
  return tableOf("Cold starts and memory", rows, [name, ...figureColumns(rows)], { notes: [NOTE] });
}

export const variantInstancesTable = ({ variants }: ScenarioResult): Table =>
  comparedInstancesTable(variants.map(({ variant, instances }) => ({ variant, total: instances?.total })));

/**
 * Whether cold starts can explain a variant's p99. The result does not record which requests met one, so this
 * checks two necessary conditions: there are enough cold calls, and the p99 exceeds the median by at least half
 * the mean start time.
 */
function hasColdTail({ instances, operations, replications }: VariantResult): boolean {
  const requests = operations.find(({ operation }) => operation === "request");
  const [p50, p99] = (["p50", "p99"] as const).map((metric) => requests && latencyOf(requests, metric));
  if (!instances?.startMeanNanos || p50 === undefined || p99 === undefined) return false;
  const isFrequent = instances.total.coldCalls.mean * replications > BEYOND_P99 * requests!.count;
  // If many calls are cold, the median may include a cold start too.
  const warmNanos = (instances.total.coldShare?.mean ?? 0) > OFTEN_COLD ? 0 : p50.mean;
  return isFrequent && p99.mean - warmNanos >= instances.startMeanNanos / 2;
}

/** Points out the variants in which cold starts, and not load, probably explain the p99. */
export function coldStartSentences({ variants }: ScenarioResult): string[] {
  const affected = variants.filter(hasColdTail);
  if (affected.length === 0) return [];
  if (variants.length === 1) {
    const { total, startMeanNanos } = affected[0]!.instances!;
    return [
      `Cold starts probably set the p99: ${formatSmallShare(total.coldShare?.mean ?? 0)} of function calls waited for an instance to start, and a start took ${formatNanos(startMeanNanos!)} on average.`,
    ];
  }
  const names = affected.map(({ variant }) => `"${variant}"`).join(", ");
  return [
    `Cold starts probably set the p99 in ${affected.length > NAMED_MAX ? `${affected.length} variants` : names}.`,
  ];
}
