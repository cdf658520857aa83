/** Small multiples of each operation's throughput and latency before, during and after a fault. */

import type { VariantResult } from "../../experiments/result/result.ts";
import { inOrderOf } from "../../experiments/run/operation-order.ts";
import { figuresIn, type Window, windowsIn } from "../../experiments/windows/combine.ts";
import { keyOf } from "../../experiments/windows/segments.ts";
import { formatNanos, formatPerSecond } from "../render/format.ts";
import { type Chart, HOVER_LAYER, type Row } from "./common/chart.ts";
import { compact, tooltipFor } from "./common/parts.ts";

const PERIOD_NAMES = ["before", "during", "after"] as const;

const MEASURES = [
  { name: "throughput", field: "throughputPerSecond", text: formatPerSecond },
  { name: "p50", field: "p50Nanos", text: formatNanos },
  { name: "p99", field: "p99Nanos", text: formatNanos },
  // The operations that waited out an outage can be too few to move any percentile.
  { name: "max", field: "maxNanos", text: formatNanos },
] as const;

/** More panels would leave no room for their labels. */
const OPERATIONS_MAX = 6;
const CHARTS_MAX = 4;
/** With more panels, the labels overlap in a half-width chart. */
const NARROW_OPERATIONS_MAX = 3;
/** With more panels, even a full-width chart needs the smaller labels of `CROWDED`. */
const ROOMY_OPERATIONS_MAX = 4;
const CROWDED = { fontSize: 9, dx: { expr: "datum.periodName === 'before' ? -5 : 0" } };
const HEIGHT = 200;
/** Smaller ratios are clamped to this value, because a logarithmic axis cannot show zero. */
const RATIO_MIN = 0.01;
const TICKS = [0.01, 0.1, 0.5, 1, 2, 10, 100, 1_000, 10_000, 100_000];

const BY_TIME_IN_FLIGHT = 'Operations that were in flight during the fault count as "during".';
const BY_COMPLETION =
  'This result is from an earlier version that grouped operations by completion time, so delayed ones may count as "after".';

/** Returns one chart for each of the first few faults. Repeated occurrences of a fault share a chart. */
export function beforeAfter(variant: VariantResult): readonly Chart[] {
  const impacts = (variant.faults?.periods ?? []).flatMap(({ operations }) => operations);
  if (impacts.length === 0) return [];
  const counted = impacts.some(({ latencies }) => latencies) ? BY_TIME_IN_FLIGHT : BY_COMPLETION;
  const windows = windowsIn(variant);
  return windows
    .filter(({ kind, following }) => kind === "during" && following === undefined)
    .map((during) => {
      const after = windows.find(
        (each) => each !== during && keyOf({ ...each, kind: "during" }) === keyOf(during),
      );
      return { fault: during.causes.join(" + "), rows: rowsOf(during, after) };
    })
    .filter(({ rows }) => rows.length > 0)
    .slice(0, CHARTS_MAX)
    .map(({ fault, rows }, i) => chartOf(i + 1, fault, rows, counted));
}

/** Returns one row per operation, measure and period that has data, relative to the window's baseline. */
function rowsOf(during: Window, after: Window | undefined): Row[] {
  return inOrderOf(during.baseline.operations)
    .slice(0, OPERATIONS_MAX)
    .flatMap(({ operation }) =>
      MEASURES.flatMap(({ name, field, text }) =>
        PERIOD_NAMES.flatMap((periodName): Row[] => {
          const compare = (
            window: Pick<Window, "operations" | "baseline">,
          ): { value: number; ratio: number }[] => {
            const usual = figuresIn(window.baseline, operation)?.[field];
            const value = periodName === "before" ? usual : figuresIn(window, operation)?.[field];
            return usual && typeof value === "number" ? [{ value, ratio: value / usual }] : [];
          };
          const window = periodName === "after" ? after : during;
          if (window === undefined) return [];
          const ratios = window.replications.flatMap(compare).map(({ ratio }) => ratio);
          return compare(window).map(({ value, ratio }) => ({
            operation,
            measure: name,
            periodName,
            ratio: Math.max(RATIO_MIN, compact(ratio)),
            low: Math.max(RATIO_MIN, compact(Math.min(ratio, ...ratios))),
            high: Math.max(RATIO_MIN, compact(Math.max(ratio, ...ratios))),
            times: `${compact(Number(ratio.toPrecision(3)))}x`,
            text: text(value),
            count: ratios.length,
          }));
        }),
      ),
    );
}

function chartOf(number: number, fault: string, rows: readonly Row[], counted: string): Chart {
  const operations = [...new Set(rows.map(({ operation }) => String(operation)))];
  const measures = MEASURES.map(({ name }) => name);
  const highest = Math.max(2, ...rows.map(({ high }) => Number(high)));
  const lowest = Math.min(0.5, ...rows.map(({ low }) => Number(low)));
  const domain = [lowest / 1.2, highest * 1.2] as const;
  const scale = { type: "log", domain, nice: false, clamp: true };
  // The scale clamps, so a tick outside the domain would be drawn at its edge.
  const ticks = TICKS.filter((tick) => domain[0] <= tick && tick <= domain[1]);
  const x = {
    field: "operation",
    type: "nominal",
    sort: operations,
    scale: { paddingInner: 0.2, paddingOuter: 0.1 },
    axis: {
      title: null,
      orient: "top",
      labelAngle: 0,
      domain: false,
      ticks: false,
      grid: false,
      labelFontSize: 12,
      labelPadding: 8,
      labelLimit: 160,
    },
  };
  const xOffset = {
    field: "periodName",
    type: "nominal",
    sort: PERIOD_NAMES,
    scale: { domain: PERIOD_NAMES },
  };
  const y = {
    field: "ratio",
    type: "quantitative",
    scale,
    axis: {
      title: "relative to baseline",
      values: ticks,
      labelExpr: "format(datum.value, '~r') + 'x'",
    },
  };
  const color = {
    field: "measure",
    type: "nominal",
    sort: measures,
    scale: { domain: measures },
    legend: { title: null },
  };
  const isRepeated = rows.some(({ count }) => Number(count) > 1);
  return {
    name: `before-after-${number}`,
    title: `Before, during and after ${fault}`,
    description: `Throughput and latency of each operation during the fault and afterwards, as in the table of windows. "Before" is the baseline: the same operation without the fault. ${counted}${isRepeated ? " Lines span the replications, from the lowest to the highest." : ""} Ratios below 0.01 are drawn at 0.01. A latency is missing if no operation completed.`,
    columns: {
      operation: "operation",
      measure: "measure",
      periodName: "period",
      text: "value",
      times: "vs. baseline",
      count: "replications",
    },
    rows,
    isWide: operations.length > NARROW_OPERATIONS_MAX,
    spec: {
      height: HEIGHT,
      layer: [
        {
          data: { values: [{ level: 1 }] },
          mark: { type: "rule", strokeDash: [4, 3] },
          encoding: { y: { field: "level", type: "quantitative", scale } },
        },
        {
          mark: { type: "line" },
          encoding: { x, xOffset, y, color, detail: { field: "operation", type: "nominal" } },
        },
        ...(isRepeated
          ? [
              {
                mark: { type: "rule", strokeWidth: 2, opacity: 0.45 },
                encoding: { x, xOffset, y: { ...y, field: "low" }, y2: { field: "high" }, color },
              },
            ]
          : []),
        { mark: { type: "point", opacity: 1 }, encoding: { x, xOffset, y, color } },
        {
          data: {
            values: operations.flatMap((operation) =>
              PERIOD_NAMES.map((periodName) => ({ operation, periodName })),
            ),
          },
          mark: {
            type: "text",
            baseline: "top",
            dy: 6,
            ...(operations.length > ROOMY_OPERATIONS_MAX ? CROWDED : { fontSize: 10 }),
          },
          encoding: { x, xOffset, y: { value: HEIGHT }, text: { field: "periodName", type: "nominal" } },
        },
        {
          // Invisible points that are larger than the visible ones, and therefore easier to hover over.
          name: `${HOVER_LAYER}-points`,
          mark: { type: "point", size: 220, opacity: 0 },
          encoding: {
            x,
            xOffset,
            y,
            color,
            tooltip: tooltipFor({
              operation: "operation",
              measure: "measure",
              periodName: "period",
              text: "value",
              times: "vs. baseline",
            }),
          },
        },
      ],
    },
  };
}
