/** Charts of each operation's throughput and latency over simulated time. */

import type { ScenarioResult, VariantResult } from "../../experiments/run/result.ts";
import { distinctOperations } from "../documents/variant.ts";
import type { Unit } from "../render/format.ts";
import type { Chart, Row } from "./common/chart.ts";
import { colourOf, operationsOf, variantsOf } from "./common/colours.ts";
import { faultLanes, faultsOfFirst, faultsOfVariants } from "./common/fault-lanes.ts";
import {
  compact,
  hoverLayer,
  latencyEncoding,
  nanosExpression,
  perSecondEncoding,
  perSecondExpression,
  scaleWithHeadroom,
  timeEncoding,
  timeUnit,
  warmupLayers,
} from "./common/parts.ts";

const FIRST_REPLICATION = "This is the first replication. The tables exclude the shaded warm-up.";

/** Returns the midpoint of an interval, where its value is drawn. */
const middle = (index: number, intervalNanos: number, unitNanos: number): number =>
  compact(((index + 0.5) * intervalNanos) / unitNanos);

export function throughputOverTime(result: ScenarioResult, variant: VariantResult): Chart | undefined {
  const { intervalNanos } = variant.series;
  const operations = seriesOf(variant);
  const endNanos = intervalNanos * Math.max(0, ...operations.map((each) => each.completedPerSecond.length));
  if (endNanos === 0) return undefined;
  const unit = timeUnit(endNanos);
  const rows: Row[] = operations.flatMap((each) =>
    each.completedPerSecond.map((perSecond, index) => ({
      operation: each.operation,
      time: middle(index, intervalNanos, unit.size),
      perSecond: compact(perSecond),
    })),
  );
  const lanes = lanesOf(variant, unit, endNanos);
  const x = timeEncoding("time", unit, endNanos);
  const y = { field: "perSecond", ...perSecondEncoding("completed per second", scaleOf(rows)) };
  const color = operationColour(result, operations);
  const tooltip = [
    { field: "operation", type: "nominal" },
    { field: "time", type: "quantitative", title: `time (${unit.symbol})` },
    { field: "text", type: "nominal", title: "throughput" },
  ];
  return {
    name: "throughput",
    title: "Throughput over time",
    description: `Operations completed per second of simulated time. ${FIRST_REPLICATION}`,
    columns: [
      { field: "operation", title: "operation" },
      { field: "time", title: `time (${unit.symbol})` },
      { field: "perSecond", title: "completed per second" },
    ],
    rows,
    spec: {
      height: 220,
      config: lanes.config,
      transform: [{ calculate: perSecondExpression("datum.perSecond"), as: "text" }],
      layer: [
        ...warmupLayers(result.warmupNanos, unit),
        ...lanes.layers,
        { mark: "line", encoding: { x, y, color } },
        hoverLayer({ x, y, color, tooltip }),
      ],
    },
  };
}

export function latencyOverTime(result: ScenarioResult, variant: VariantResult): Chart | undefined {
  const { intervalNanos } = variant.series;
  const operations = seriesOf(variant);
  const endNanos = intervalNanos * Math.max(0, ...operations.map((each) => each.p50Nanos.length));
  const unit = timeUnit(endNanos);
  const rows: Row[] = operations.flatMap((each) =>
    (["p50", "p99"] as const).flatMap((percentile) =>
      each[`${percentile}Nanos`].map((latencyNanos, index) => ({
        operation: each.operation,
        percentile,
        time: middle(index, intervalNanos, unit.size),
        latencyNanos: latencyNanos === null ? null : compact(latencyNanos),
      })),
    ),
  );
  if (rows.every((row) => row.latencyNanos === null)) return undefined;
  const lanes = lanesOf(variant, unit, endNanos);
  const x = timeEncoding("time", unit, endNanos);
  const y = {
    field: "latencyNanos",
    ...latencyEncoding(
      rows.map((row) => row.latencyNanos as number | null),
      "latency",
      // Headroom for the "warm-up" label.
      1.6,
    ),
  };
  const color = operationColour(result, operations);
  const strokeDash = {
    field: "percentile",
    type: "nominal",
    sort: ["p50", "p99"],
    scale: {
      domain: ["p50", "p99"],
      range: [
        [1, 0],
        [4, 3],
      ],
    },
  };
  const tooltip = [
    { field: "operation", type: "nominal" },
    { field: "percentile", type: "nominal" },
    { field: "time", type: "quantitative", title: `time (${unit.symbol})` },
    { field: "text", type: "nominal", title: "latency" },
  ];
  return {
    name: "latency",
    title: "Latency over time: p50 and p99",
    description: `Percentiles of the operations that completed in each interval. ${FIRST_REPLICATION}`,
    columns: [
      { field: "operation", title: "operation" },
      { field: "percentile", title: "percentile" },
      { field: "time", title: `time (${unit.symbol})` },
      { field: "latencyNanos", title: "latency (ns)" },
    ],
    rows,
    spec: {
      height: 220,
      config: lanes.config,
      transform: [{ calculate: nanosExpression("datum.latencyNanos", 4), as: "text" }],
      layer: [
        ...warmupLayers(result.warmupNanos, unit),
        ...lanes.layers,
        { mark: "line", encoding: { x, y, color, strokeDash } },
        hoverLayer({ x, y, color, tooltip }),
      ],
    },
  };
}

/** Compares the variants' throughput under faults, for the most frequent operation. */
export function compareThroughputOverTime(result: ScenarioResult): Chart | undefined {
  const withFaults = result.variants.find(({ faults }) => faults !== undefined);
  if (withFaults === undefined) return undefined;
  const operation = busiestOf(withFaults);
  if (operation === undefined) return undefined;
  const series = result.variants.flatMap(({ variant, series: { intervalNanos, operations } }) =>
    operations
      .filter((each) => each.operation === operation)
      .map(({ completedPerSecond }) => ({ variant, intervalNanos, completedPerSecond })),
  );
  const endNanos = Math.max(0, ...series.map((each) => each.intervalNanos * each.completedPerSecond.length));
  if (endNanos === 0) return undefined;
  const unit = timeUnit(endNanos);
  const rows: Row[] = series.flatMap(({ variant, intervalNanos, completedPerSecond }) =>
    completedPerSecond.map((perSecond, index) => ({
      variant,
      time: middle(index, intervalNanos, unit.size),
      perSecond: compact(perSecond),
    })),
  );
  const lanes = faultLanes(faultsOfVariants(result.variants), { fromNanos: 0, untilNanos: endNanos }, unit);
  const x = timeEncoding("time", unit, endNanos);
  const y = {
    field: "perSecond",
    ...perSecondEncoding(`${operation} completed per second`, scaleOf(rows)),
  };
  const variants = series.map(({ variant }) => variant);
  const color = colourOf("variant", variantsOf(result), { names: variants, symbol: "stroke" });
  const tooltip = [
    { field: "variant", type: "nominal" },
    { field: "time", type: "quantitative", title: `time (${unit.symbol})` },
    { field: "text", type: "nominal", title: "throughput" },
  ];
  return {
    name: "compare-throughput-over-time",
    title: `Throughput of ${operation} over time, by variant`,
    description: `Operations completed per second of simulated time. ${FIRST_REPLICATION}`,
    columns: [
      { field: "variant", title: "variant" },
      { field: "time", title: `time (${unit.symbol})` },
      { field: "perSecond", title: "completed per second" },
    ],
    rows,
    spec: {
      height: 220,
      config: lanes.config,
      transform: [{ calculate: perSecondExpression("datum.perSecond"), as: "text" }],
      layer: [
        ...warmupLayers(result.warmupNanos, unit),
        ...lanes.layers,
        { mark: "line", encoding: { x, y, color } },
        hoverLayer({ x, y, color, tooltip }),
      ],
    },
  };
}

function busiestOf({ operations }: VariantResult): string | undefined {
  const [busiest] = [...operations].sort((a, b) => b.count - a.count);
  return busiest?.operation;
}

/** Returns the time series, without the duplicate operations that tables omit. */
function seriesOf(variant: VariantResult): VariantResult["series"]["operations"] {
  const shown = distinctOperations(variant).map(({ operation }) => operation);
  const all = variant.operations.map(({ operation }) => operation);
  return variant.series.operations.filter(
    ({ operation }) => shown.includes(operation) || !all.includes(operation),
  );
}

/** Returns the fault lanes of the first replication, which is the one that the charts show. */
const lanesOf = (variant: VariantResult, unit: Unit, endNanos: number) =>
  faultLanes(faultsOfFirst(variant.faults), { fromNanos: 0, untilNanos: endNanos }, unit);

const scaleOf = (rows: readonly Row[]) =>
  scaleWithHeadroom(rows.reduce((most, row) => Math.max(most, Number(row.perSecond)), 0));

function operationColour(result: ScenarioResult, operations: readonly { readonly operation: string }[]) {
  const names = operations.map((each) => each.operation);
  return colourOf("operation", operationsOf(result), { names, symbol: "stroke" });
}
