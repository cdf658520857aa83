/** The tables and sentences that describe function instances: cold starts and memory cost. */

import { latencyOf } from "../../experiments/run/latency.ts";
import type { InstanceFigures, ScenarioResult, VariantResult } from "../../experiments/run/result.ts";
import {
  estimateGibSeconds,
  estimateSmallShare,
  formatBytes,
  formatCount,
  formatSmallShare,
} from "../render/format.ts";
import {
  type ColumnOf,
  estimateCell,
  numberColumn,
  type Table,
  tableOf,
  textColumn,
} from "../render/table-description.ts";

const NOTE =
  "Figures are means per replication. Cold starts: the share of function calls that waited for an instance " +
  "to start. Memory: instance size multiplied by time, in use (starting or busy) or idle.";
/** The share of requests that are slower than the p99. */
const BEYOND_P99 = 0.01;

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
 * Points out that cold starts, and not load, may explain the p99. The result does not record which requests
 * met a cold start, so the number of cold calls serves as an upper bound on the number of those requests.
 */
export function coldStartSentences({ variants }: ScenarioResult): string[] {
  const affected = variants.flatMap(({ variant, instances, operations, replications }) => {
    const requests = operations.find(({ operation }) => operation === "request");
    const { coldShare = null, coldCalls } = instances?.total ?? {};
    if (coldShare === null || requests === undefined || latencyOf(requests, "p99") === undefined) return [];
    const isPossible = coldCalls!.mean * replications > BEYOND_P99 * requests.count;
    return isPossible ? [{ variant, share: coldShare.mean }] : [];
  });
  if (affected.length === 0) return [];
  const verb = affected.every(({ share }) => share > BEYOND_P99) ? "probably set" : "may set";
  if (variants.length === 1) {
    const share = formatSmallShare(affected[0]!.share);
    return [`Cold starts ${verb} the p99: ${share} of function calls waited for an instance to start.`];
  }
  const names = affected.map(({ variant }) => `"${variant}"`).join(", ");
  const where = affected.length > 4 ? `${affected.length} variants` : names;
  return [`Cold starts ${verb} the p99 in ${where}: there is more than one cold call per 100 requests.`];
}
