/** Charts of function instances: their number over time, and the trade-off between latency and memory. */

import type { InstanceSeries, ScenarioResult, VariantResult } from "../../experiments/result/result.ts";
import { latencyOf } from "../../experiments/run/latency.ts";
import { jointName } from "../../experiments/run/operation-order.ts";
import { mainOperationsOf } from "../documents/run/variant.ts";
import { formatNanos, formatSmallShare, type Unit, withShownInterval } from "../render/format.ts";
import { groupMeans } from "./common/bins.ts";
import type { Chart, Row } from "./common/chart.ts";
import { colourOf, variantsOf } from "./common/colours.ts";
import { faultsOfFirst, faultsOfVariants } from "./common/fault-lanes.ts";
import {
  compact,
  extentWithIntervals,
  INTERVALS,
  intervalLayers,
  intervalsText,
  latencyEncoding,
  scaleWithHeadroom,
  tooltipFor,
} from "./common/parts.ts";
import { timeChart, wholeRun } from "./common/time-chart.ts";

/** From the bottom of the stack to its top. */
const STATES = ["busy", "starting", "idle"] as const;

const endOf = ({ intervalNanos, idle }: InstanceSeries): number => intervalNanos * idle.length;
const totalsOf = ({ starting, busy, idle }: InstanceSeries): number[] =>
  idle.map((count, i) => count + starting[i]! + busy[i]!);

/** Returns a row at the start of each interval, and one more that ends the last step. */
const steps = (values: readonly number[], intervalNanos: number, unit: Unit): Row[] =>
  [...values, values.at(-1)!].map((count, i) => ({
    time: compact((i * intervalNanos) / unit.size),
    instances: compact(count),
  }));

const instancesEncoding = (greatest: number) => ({
  field: "instances",
  type: "quantitative",
  scale: scaleWithHeadroom(greatest),
  axis: { title: "instances", tickCount: 5 },
});

export function instancesOverTime(
  { warmupNanos }: ScenarioResult,
  { series: { instances }, faults }: VariantResult,
): Chart | undefined {
  if (instances === undefined || endOf(instances) === 0) return undefined;
  const frame = wholeRun(warmupNanos, endOf(instances), faultsOfFirst(faults));
  const mark = { type: "area", interpolate: "step-after", opacity: 0.85 };
  const order = { field: "level", type: "quantitative" };
  return {
    name: "instances",
    title: "Instances over time",
    description: `The instances of all functions, stacked by state, in the first replication. Each step is the mean over ${formatNanos(instances.intervalNanos)}.`,
    ...timeChart(frame, {
      rows: STATES.flatMap((state, level) =>
        steps(instances[state], instances.intervalNanos, frame.unit).map((row) => ({ ...row, state, level })),
      ),
      keys: ["state"],
      encoding: { color: colourOf("state", STATES, { names: STATES }), order },
      y: { ...instancesEncoding(Math.max(...totalsOf(instances))), stack: "zero" },
      values: { instances: "instances" },
      layers: ({ x, y, color }) => [{ mark, encoding: { x, y, color, order } }],
    }),
  };
}

/** Several lines with a step for every interval would hide each other. */
const MERGED_INTERVALS = 4;

export function compareInstances(result: ScenarioResult): Chart | undefined {
  const lines = result.variants.flatMap(({ variant, series: { instances } }) =>
    instances === undefined || endOf(instances) === 0 ? [] : [{ variant, instances }],
  );
  if (lines.length === 0) return undefined;
  const endNanos = Math.max(...lines.map(({ instances }) => endOf(instances)));
  const frame = wholeRun(result.warmupNanos, endNanos, faultsOfVariants(result.variants));
  const rows = lines.flatMap(({ variant, instances }) => {
    const totals = groupMeans(totalsOf(instances), MERGED_INTERVALS);
    return steps(totals, MERGED_INTERVALS * instances.intervalNanos, frame.unit).map((row) => ({
      ...row,
      variant,
    }));
  });
  return {
    name: "compare-instances",
    title: "Instances over time, by variant",
    description:
      "The mean number of starting, busy and idle instances of all functions together, in the first replication.",
    ...timeChart(frame, {
      rows,
      keys: ["variant"],
      palette: variantsOf(result),
      y: instancesEncoding(Math.max(...lines.map(({ instances }) => Math.max(...totalsOf(instances))))),
      values: { instances: "instances" },
      layers: (encoding) => [{ mark: { type: "line", interpolate: "step-after" }, encoding }],
    }),
  };
}

const HEIGHT_PIXELS = 300;
const LABEL_PIXELS = 14;
/** Labels whose points are closer than this fraction of the chart's width may overlap. */
const LABEL_WIDTH_SHARE = 0.45;

/** Draws the p99 of the main operation against memory cost, with one labelled point for each variant. */
export function latencyAgainstMemory(result: ScenarioResult): Chart | undefined {
  const candidates = result.variants.filter(({ instances }) => instances !== undefined);
  const mains = mainOperationsOf({ variants: candidates });
  const points = candidates.flatMap(({ variant, instances, operations, failures }, which) => {
    const main = mains[which];
    const operation = operations.find((each) => each.operation === main);
    const p99 = operation && latencyOf(operation, "p99");
    if (p99 === undefined) return [];
    const { memoryGibSeconds: memory, coldShare } = instances!.total;
    // A variant that rejects requests looks fast and cheap, so its label must say so.
    const lost = failures?.find((each) => each.operation === main);
    const details = [
      ...(coldShare === null ? [] : [`${formatSmallShare(coldShare.mean)} cold`]),
      ...(lost === undefined ? [] : [`${formatSmallShare(1 - operation!.count / lost.total)} unserved`]),
    ];
    return [
      {
        variant,
        p99: withShownInterval(p99),
        memory: withShownInterval(memory),
        label: `${variant} (${details.join(", ")})`,
      },
    ];
  });
  if (points.length === 0) return undefined;
  const latency = latencyEncoding(
    extentWithIntervals(
      points.map(({ p99 }) => p99.mean),
      points.flatMap(({ p99 }) => [p99.low, p99.high]),
    ),
    `${jointName(mains)} p99`,
    1.4,
  );
  const memoryMax = 1.1 * Math.max(...points.map(({ memory }) => memory.high ?? memory.mean)) || 1;
  const [bottom, top] = latency.scale.domain as [number, number];
  const offsets = labelOffsets(
    points.map(({ p99, memory }) => ({
      across: memory.mean / memoryMax,
      downPixels: (HEIGHT_PIXELS * Math.log(top / p99.mean)) / Math.log(top / bottom),
    })),
  );
  const rows = points.map(({ variant, p99, memory, label }, i) => ({
    variant,
    label,
    offset: offsets[i]!,
    p99: Math.round(p99.mean),
    p99Low: p99.low,
    p99High: p99.high,
    memory: compact(memory.mean),
    memoryLow: memory.low,
    memoryHigh: memory.high,
  }));
  const columns = { variant: "variant", memory: "memory (GiB·s)", p99: "p99 (ns)" };
  const x = {
    field: "memory",
    type: "quantitative",
    scale: { domain: [0, memoryMax], nice: false },
    axis: { title: "memory cost, in use and idle (GiB·s)", tickCount: 6 },
  };
  const y = { ...latency, field: "p99" };
  const color = { field: "variant", type: "nominal", scale: { domain: variantsOf(result) }, legend: null };
  const isLeft = `datum.memory < ${memoryMax / 2}`;
  const omitted = candidates.length - points.length;
  return {
    name: "p99-memory",
    title: "p99 latency against memory cost",
    description: `One point for each variant; lower and further left is better. Labels give the share of function calls that waited for a cold start${intervalsText(rows, "memoryLow", INTERVALS)}.${omitted === 0 ? "" : ` ${omitted} of the variants had too few samples for a p99.`}`,
    columns,
    rows,
    spec: {
      height: HEIGHT_PIXELS,
      layer: [
        {
          mark: { type: "point", filled: true, size: 90, opacity: 1 },
          encoding: { x, y, color, tooltip: tooltipFor(columns) },
        },
        {
          transform: [{ filter: "datum.p99Low !== null" }],
          mark: "rule",
          encoding: { x, y: { ...y, field: "p99Low" }, y2: { field: "p99High" }, color },
        },
        ...intervalLayers(rows, {}, { y, color }, ["memoryLow", "memoryHigh"]),
        {
          mark: {
            type: "text",
            baseline: "middle",
            align: { expr: `${isLeft} ? 'left' : 'right'` },
            dx: { expr: `${isLeft} ? 9 : -9` },
            dy: { expr: "datum.offset" },
          },
          encoding: { x, y, color, text: { field: "label" } },
        },
      ],
    },
  };
}

/** Returns each label's vertical offset in pixels. A label sits above its point, or lower if that place is taken. */
function labelOffsets(points: readonly { readonly across: number; readonly downPixels: number }[]): number[] {
  const placed: { readonly across: number; readonly downPixels: number }[] = [];
  const offsets: number[] = [];
  for (const [i, { across, downPixels }] of [...points.entries()].sort(
    ([, a], [, b]) => a.downPixels - b.downPixels,
  )) {
    const near = placed.filter((other) => Math.abs(other.across - across) < LABEL_WIDTH_SHARE);
    const place = Math.max(downPixels - 10, ...near.map((other) => other.downPixels + LABEL_PIXELS));
    placed.push({ across, downPixels: place });
    offsets[i] = Math.round(place - downPixels);
  }
  return offsets;
}
