/** The columns of a sweep's CSV and Parquet files. */

import { isLowerBound, measureRun } from "../../../experiments/run/metrics.ts";
import type { SweepResult } from "../../../experiments/sweep/result.ts";
import { VARIANT_FACTOR } from "../../../experiments/sweep/variant-factor.ts";
import {
  COST_METRICS,
  deadlinesOf,
  FAULT_METRICS,
  LATER_PERCENTILES,
  ORIGINAL_PERCENTILES,
} from "../../../scenarios/format/metrics.ts";
import { readQuantity } from "../../charts/common/setting.ts";
import type { Blocks, Column } from "../../render/columns.ts";
import { faultColumnName, successColumns } from "../run/operations.ts";

import { versionOf } from "./sweep.ts";

const NANOS = (["mean", ...ORIGINAL_PERCENTILES, "max"] as const).map((each) => `${each}Nanos` as const);

const UNIT_NAMES = {
  nanos: "Nanos",
  bytes: "Bytes",
  bits: "BitsPerSecond",
  rate: "PerSecond",
  share: "Share",
  factor: "Factor",
  number: "",
} as const;

/**
 * Parses a field's values as numbers, if all are quantities of the same kind. Returns undefined otherwise.
 */
function numbersOf(
  written: readonly string[],
): { readonly unit: string; readonly byText: ReadonlyMap<string, number> } | undefined {
  const read = written.map((text) => ({ text, quantity: readQuantity(text) }));
  const dimensions = new Set(read.map(({ quantity }) => quantity?.dimension));
  const [dimension] = dimensions;
  if (dimension === undefined || dimensions.size > 1) return undefined;
  return {
    unit: UNIT_NAMES[dimension],
    byText: new Map(read.map(({ text, quantity }) => [text, quantity!.value])),
  };
}

const RUNS_AT_A_TIME = 20_000;

/** Splits `sweepColumns` into lazily built blocks of about `RUNS_AT_A_TIME` runs. */
export function sweepBlocks(result: SweepResult): Blocks {
  const { points, seeds } = result;
  const size = Math.max(1, Math.floor(RUNS_AT_A_TIME / seeds.length));
  // Every block must have the same columns.
  const withInstances = hasInstances(result);
  const deadlinesNanos = deadlinesIn(result);
  const withCosts = hasAnyCosts(result);
  return Array.from(
    { length: Math.max(1, Math.ceil(points.length / size)) },
    (_, i) => () =>
      sweepColumns(
        { ...result, points: points.slice(i * size, (i + 1) * size) },
        withInstances,
        deadlinesNanos,
        withCosts,
      ),
  );
}

const INSTANCE_COLUMNS = [
  "calls",
  "coldCalls",
  "rejected",
  "started",
  "evicted",
  "busyGibSeconds",
  "idleGibSeconds",
] as const;

const hasInstances = ({ points }: SweepResult): boolean =>
  points.some(({ runs }) => runs.some((run) => run?.instances !== undefined));

const hasAnyCosts = ({ points }: SweepResult): boolean =>
  points.some(({ runs }) => runs.some((run) => run?.service?.[0]?.costs));

const deadlinesIn = ({ points }: SweepResult): number[] =>
  deadlinesOf(points.flatMap(({ runs }) => runs.flatMap((run) => run?.deadlines ?? [])));

/** Returns one row per run and operation. The columns of swept fields are named after their paths. */
export function sweepColumns(
  result: SweepResult,
  withInstances = hasInstances(result),
  deadlinesNanos = deadlinesIn(result),
  withCosts = hasAnyCosts(result),
): Column[] {
  const { over, seeds, points } = result;
  const rows = points.flatMap(({ values, runs }) =>
    runs.flatMap((run, i) =>
      (run?.operations ?? []).map((operation) => ({ values, seed: seeds[i]!, run: run!, operation })),
    ),
  );
  const column = (
    name: string,
    type: Column["type"],
    of: (row: (typeof rows)[number]) => string | number | null,
  ): Column => ({
    name,
    type,
    values: rows.map(of),
  });
  return [
    ...over.flatMap(({ path, values: written }, i) => {
      const text = column(path, "STRING", ({ values }) => values[i]!);
      const numbers = path === VARIANT_FACTOR ? undefined : numbersOf(written);
      if (numbers === undefined) return [text];
      const name = `${path}${numbers.unit}`;
      const numeric = column(name, "DOUBLE", ({ values }) => numbers.byText.get(values[i]!)!);
      return numbers.unit === "" ? [numeric] : [text, numeric];
    }),
    // A swept seed has its column already, and replaces the sweep's own seeds.
    ...(over.some(({ path }) => path === "seed") ? [] : [column("seed", "INT64", ({ seed }) => seed)]),
    column("operation", "STRING", ({ operation }) => operation.operation),
    column("count", "INT64", ({ operation }) => operation.count),
    column("failed", "INT64", ({ operation }) => operation.failed),
    column("unknown", "INT64", ({ operation }) => operation.unknown),
    column("throughputPerSecond", "DOUBLE", ({ operation }) => operation.throughputPerSecond),
    ...NANOS.map((name) =>
      column(name, "DOUBLE", ({ operation }) => (operation.count === 0 ? null : operation[name])),
    ),
    column("digest", "STRING", ({ run }) => run.digest),
    column("bokisimVersion", "STRING", ({ run }) => versionOf(run, result)),
    // These come last, because scripts may address the earlier columns by position.
    ...LATER_PERCENTILES.map((metric) =>
      column(
        `${metric}Nanos`,
        "DOUBLE",
        ({ run, operation }) => measureRun(run, { ...operation, metric }) ?? null,
      ),
    ),
    ...(withInstances ? INSTANCE_COLUMNS : []).map((name) =>
      column(`instances.${name}`, "DOUBLE", ({ run }) => run.instances?.[name] ?? null),
    ),
    ...FAULT_METRICS.map((metric) =>
      column(faultColumnName(metric), "DOUBLE", ({ run, operation }) => {
        const wanted = { operation: operation.operation, metric };
        // Like `operations.csv`, the file has no recovery time for an operation that did not recover.
        return metric === "recovery" && isLowerBound(run.service, wanted)
          ? null
          : (measureRun(run, wanted) ?? null);
      }),
    ),
    ...successColumns(deadlinesNanos).map(({ name, ...deadline }) =>
      column(
        name,
        "DOUBLE",
        ({ run, operation: { operation } }) =>
          measureRun(run, { operation, metric: "success", ...deadline }) ?? null,
      ),
    ),
    ...(withCosts ? COST_METRICS : []).map((metric) =>
      column(
        faultColumnName(metric),
        "DOUBLE",
        ({ run, operation }) => measureRun(run, { ...operation, metric }) ?? null,
      ),
    ),
  ];
}
