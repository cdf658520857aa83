/** The points of CDFs and time lines, which only the results of `run` can supply. */

import type { VariantResult } from "../../experiments/result/result.ts";
import { SLOWER_SAMPLES_MIN } from "../../experiments/run/latency.ts";
import { InputError } from "../../scenarios/format/input-error.ts";
import { measuredName } from "../../scenarios/format/measured/names.ts";
import { isPercentile, type Metric, PER_MILLE } from "../../scenarios/format/metrics.ts";
import { type BinnedOperation, binsOf } from "../charts/common/bins.ts";
import { faultsOfVariants } from "../charts/common/fault-lanes.ts";
import { readQuantity } from "../charts/common/setting.ts";
import type { Cell } from "./arrange.ts";
import type { Figure, FigurePoint } from "./figure.ts";
import { exactly } from "./saved/configuration.ts";
import { shortNames } from "./summary-points.ts";
import { listed, type Variable, wordsOf } from "./variables.ts";

interface Line {
  readonly series: string;
  readonly cell: Cell;
  readonly variant: VariantResult;
  readonly y: Variable;
}

/** Returns one line for each cell and variable, named by whichever of the two varies. */
function linesOf(cells: readonly Cell[], ys: readonly Variable[]): Line[] {
  const names = shortNames(cells);
  const { labels } = wordsOf(ys);
  return cells.flatMap((cell, place) =>
    ys.map((y, i) => ({
      series: [cells.length > 1 ? names[place]! : "", labels[i]!].filter((each) => each !== "").join(", "),
      cell,
      variant: cell.configuration.run!.variant,
      y,
    })),
  );
}

/**
 * Returns the latency distributions of the variables' operations. A figure of the tail ends where too few
 * operations are slower, as the report's does.
 */
export function cdf(cells: readonly Cell[], ys: readonly Variable[], isTail: boolean): Figure {
  const lines = linesOf(cells, ys).map(({ series, cell, variant, y }) => {
    const name = y.operationIn(cell);
    const caveat = cell.configuration.caveat(name);
    const own = { series, group: "", variant: cell.name, metric: name ?? "", ...(caveat && { caveat }) };
    const { cdf: steps = [], count = 0 } =
      variant.operations.find(({ operation }) => operation === name) ?? {};
    const simulated = steps
      .filter(({ share }) => !isTail || Math.round((1 - share) * count) >= SLOWER_SAMPLES_MIN)
      .map(
        ({ latencyNanos, share }): FigurePoint => ({ ...own, x: exactly(latencyNanos)!, y: exactly(share)! }),
      );
    const measured = cell.configuration.measured.flatMap(
      ({ operation, metric, value, period }): FigurePoint[] =>
        operation === name && period === undefined && isPercentile(metric) && simulated.length > 0
          ? [{ ...own, x: exactly(value)!, y: exactly(PER_MILLE[metric] / 1000)!, isMeasured: true }]
          : [],
    );
    return { label: series || (name ?? cell.name), points: [...simulated, ...measured] };
  });
  const { title } = wordsOf(ys.map((y) => ({ ...y, words: [y.words[0], "", "latency"] })));
  return {
    type: "cdf",
    points: lines.flatMap(({ points }) => points),
    x: { title, dimension: "nanos" },
    y: { title: isTail ? "percentile" : "cumulative fraction", dimension: "share" },
    notes: emptyLines(lines),
  };
}

function emptyLines(
  lines: readonly { readonly label: string; readonly points: readonly unknown[] }[],
): string[] {
  const empty = lines.filter(({ points }) => points.length === 0).map(({ label }) => label);
  return empty.length === 0 ? [] : [`Left out, because too few operations completed: ${listed(empty)}.`];
}

/** The metrics that a run records over time. */
const OVER_TIME: Readonly<Partial<Record<Metric, Exclude<keyof BinnedOperation, "operation">>>> = {
  throughput: "completedPerSecond",
  p50: "p50Nanos",
  p99: "p99Nanos",
  max: "maxNanos",
};

export const isOverTime = ({ metric, samplesIn }: Variable): boolean =>
  samplesIn !== undefined || (metric !== undefined && metric in OVER_TIME);

/** Returns a variable's value in each bin. */
function valuesOverTime({ cell, variant, y }: Line): {
  edgesNanos: readonly number[];
  values: readonly (number | null)[];
} {
  if (y.samplesIn !== undefined) {
    const { intervalNanos, values } = y.samplesIn(variant.series);
    return { edgesNanos: [0, ...values.map((_, i) => (i + 1) * intervalNanos)], values };
  }
  const { edgesNanos, operations } = binsOf(variant.series);
  const own = operations.find(({ operation }) => operation === y.operationIn(cell));
  return { edgesNanos, values: own?.[OVER_TIME[y.metric!]!] ?? [] };
}

export function timeline(cells: readonly Cell[], ys: readonly Variable[]): Figure {
  const other = ys.find((y) => !isOverTime(y));
  if (other !== undefined) {
    throw new InputError(
      `--y ${JSON.stringify(other.name)}: a run does not record this over time. A time line can show: ${listed([...Object.keys(OVER_TIME), "FUNCTION.concurrencyTarget", "logSize"])}`,
    );
  }
  const lines = linesOf(cells, ys).map((line) => {
    const { series, cell, y } = line;
    const { edgesNanos, values } = valuesOverTime(line);
    const caveat = cell.configuration.caveat(y.operationIn(cell));
    const own = { series, group: "", variant: cell.name, metric: y.nameIn(cell), ...(caveat && { caveat }) };
    const between = (low: number, high: number) => ({ mean: (low + high) / 2, low, high });
    const simulated = values.map(
      (value, bin): FigurePoint => ({
        ...own,
        x: between(edgesNanos[bin]!, edgesNanos[bin + 1]!),
        ...(value !== null && { y: exactly(value)! }),
      }),
    );
    const measured = cell.configuration.measured.flatMap(({ period, ...each }): FigurePoint[] =>
      period !== undefined && measuredName(each) === own.metric && simulated.length > 0
        ? [
            {
              ...own,
              x: between(period.fromNanos, period.untilNanos),
              y: exactly(each.value)!,
              isMeasured: true,
            },
          ]
        : [],
    );
    return { label: series || y.name, points: [...simulated, ...measured] };
  });
  const warmups = new Set(
    cells.map(
      ({ configuration: { run, settings } }) =>
        readQuantity(settings.get("warmup"))?.value ?? run!.warmupNanos,
    ),
  );
  const names = shortNames(cells);
  const variants = cells.map(({ configuration }, i) => ({
    ...configuration.run!.variant,
    variant: names[i]!,
  }));
  return {
    type: "timeline",
    points: lines.flatMap(({ points }) => points),
    x: { title: "simulated time", dimension: "nanos" },
    y: { title: wordsOf(ys).title, dimension: ys[0]!.dimension },
    notes: [
      ...emptyLines(lines),
      ...(variants.some(({ replications }) => replications > 1)
        ? ["Time lines show the first replication."]
        : []),
    ],
    events: {
      warmupNanos: warmups.size === 1 ? [...warmups][0]! : 0,
      // A view change belongs to one run, and would look as if all lines had it.
      faults: { ...faultsOfVariants(variants), ...(cells.length > 1 && { viewChanges: [] }) },
    },
  };
}
