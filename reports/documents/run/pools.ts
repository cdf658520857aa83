/** The table of a run's function worker pools. */

import type { ScenarioResult, VariantResult } from "../../../experiments/result/result.ts";
import { meanOrZero } from "../../../sim/metrics/sum.ts";
import { formatCount, formatNumber } from "../../render/format.ts";
import { numberColumn, type Table, tableOf, textColumn } from "../../render/table-description.ts";

/** One row for each function. Call counts cover the measured period. */
export function poolsTable(
  { warmupNanos }: Pick<ScenarioResult, "warmupNanos">,
  { series: { pools } }: VariantResult,
): Table {
  const from = pools === undefined ? 0 : Math.ceil(warmupNanos / pools.intervalNanos);
  return tableOf("Workers", pools?.functions ?? [], [
    textColumn("function", ({ name }) => name, { shortenTo: 24 }),
    numberColumn("initial workers", ({ workers }) => formatCount(workers[0] ?? 0)),
    numberColumn("after warm-up", ({ workers }) => formatCount(workers[from] ?? 0)),
    numberColumn("final", ({ workers }) => formatCount(workers.at(-1) ?? 0)),
    numberColumn("peak", ({ workers }) => formatCount(Math.max(0, ...workers))),
    numberColumn("calls running", ({ running }) => formatNumber(meanOrZero(running.slice(from)))),
    numberColumn("calls waiting", ({ waiting }) => formatNumber(meanOrZero(waiting.slice(from)))),
    numberColumn("peak waiting", ({ waiting }) => formatCount(Math.max(0, ...waiting.slice(from)))),
  ]);
}
