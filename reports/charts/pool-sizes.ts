/** Charts of each function's worker count over simulated time. */

import type { PoolSeries, ScenarioResult, VariantResult } from "../../experiments/result/result.ts";
import type { Chart, ChartContent, Row } from "./common/chart.ts";
import { variantsOf } from "./common/colours.ts";
import { type FaultsShown, faultsOfFirst, faultsOfVariants } from "./common/fault-lanes.ts";
import { compact, scaleWithHeadroom } from "./common/parts.ts";
import { timeChart, wholeRun } from "./common/time-chart.ts";

/** Only the largest pools are drawn, because more lines could not be distinguished. */
const FUNCTIONS_DRAWN_MAX = 8;

export function poolSizes(
  result: ScenarioResult,
  { series: { pools }, faults }: VariantResult,
): Chart | undefined {
  if (pools === undefined) return undefined;
  const { intervalNanos, functions } = pools;
  const sizeOf = ({ workers }: (typeof functions)[number]): number => Math.max(0, ...workers);
  const largest = new Set([...functions].sort((a, b) => sizeOf(b) - sizeOf(a)).slice(0, FUNCTIONS_DRAWN_MAX));
  const drawn = functions.filter((each) => largest.has(each));
  const endNanos = intervalNanos * Math.max(0, ...drawn.map(({ workers }) => workers.length - 1));
  if (endNanos === 0) return undefined;
  const omitted = functions.length - drawn.length;
  return {
    name: "pool-sizes",
    title: "Workers of each function over time",
    description: `Connected workers on all nodes, in the first replication. The tables exclude the shaded warm-up.${omitted === 0 ? "" : ` ${omitted} functions with smaller pools are not drawn.`}`,
    ...linesOf(
      result,
      "function",
      drawn.map((pool) => ({ line: pool.name, pool, intervalNanos })),
      faultsOfFirst(faults),
      endNanos,
    ),
  };
}

/**
 * Draws the pool whose final size differs most between variants, preferring pools that grow or shrink.
 * Returns undefined if no pool differs.
 */
export function comparePoolSizes(result: ScenarioResult): Chart | undefined {
  const sampled = result.variants.flatMap(({ variant, series: { pools } }) =>
    pools === undefined ? [] : [{ variant, ...pools }],
  );
  const ends = sampled.map(
    ({ functions }) => new Map(functions.map(({ name, workers }) => [name, workers.at(-1) ?? 0])),
  );
  const spread = new Map<string, number>();
  for (const name of new Set(ends.flatMap((each) => [...each.keys()]))) {
    const counts = ends.map((each) => each.get(name) ?? 0);
    spread.set(name, Math.max(...counts) - Math.min(...counts));
  }
  const resized = new Set(
    sampled.flatMap(({ functions }) =>
      functions
        .filter(({ workers }) => workers.some((count) => count !== workers[0]))
        .map(({ name }) => name),
    ),
  );
  const differing = [...spread].filter(([, difference]) => difference > 0).sort(([, a], [, b]) => b - a);
  const widest = differing.find(([name]) => resized.has(name)) ?? differing[0];
  if (widest === undefined) return undefined;
  const lines = sampled.flatMap(({ variant, intervalNanos, functions }) =>
    functions
      .filter(({ name }) => name === widest[0])
      .map((pool) => ({ line: variant, pool, intervalNanos })),
  );
  const endNanos = Math.max(
    0,
    ...lines.map(({ pool, intervalNanos }) => intervalNanos * (pool.workers.length - 1)),
  );
  return {
    name: "compare-pool-sizes",
    title: `Workers of ${widest[0]} over time, by variant`,
    description:
      "Connected workers on all nodes, in the first replication. This is the function whose final pool size differs most between variants. Pools of constant size are chosen last.",
    ...linesOf(result, "variant", lines, faultsOfVariants(result.variants), endNanos),
  };
}

interface Line {
  readonly line: string;
  readonly pool: PoolSeries["functions"][number];
  readonly intervalNanos: number;
}

/** Builds a step chart of worker counts. Its tooltip shows the running and waiting calls. */
function linesOf(
  result: ScenarioResult,
  field: "function" | "variant",
  lines: readonly Line[],
  faults: FaultsShown,
  endNanos: number,
): ChartContent {
  const frame = wholeRun(result.warmupNanos, endNanos, faults);
  const rows: Row[] = lines.flatMap(({ line, pool: { workers, running, waiting }, intervalNanos }) =>
    workers.map((count, i) => ({
      [field]: line,
      time: compact((i * intervalNanos) / frame.unit.size),
      workers: count,
      running: running[i] ?? null,
      waiting: waiting[i] ?? null,
    })),
  );
  const y = {
    field: "workers",
    type: "quantitative",
    scale: scaleWithHeadroom(Math.max(...rows.map(({ workers }) => Number(workers)))),
    axis: { title: "workers", tickMinStep: 1, tickCount: 5, format: "d" },
  };
  return timeChart(frame, {
    rows,
    keys: [field],
    palette: field === "variant" ? variantsOf(result) : undefined,
    y,
    values: { workers: "workers", running: "calls running", waiting: "calls waiting" },
    layers: (encoding) => [{ mark: { type: "line", interpolate: "step-after" }, encoding }],
  });
}
