/** Charts of each operation's throughput and latency over simulated time. */

import type { ScenarioResult, TimeBins, VariantResult } from "../../experiments/result/result.ts";
import { assess, healthOf } from "../../experiments/run/health.ts";
import { jointName } from "../../experiments/run/operation-order.ts";
import { ALL_REQUESTS } from "../../models/system/run/operation-names.ts";
import { distinctOperations, mainOperationsOf } from "../documents/run/variant.ts";
import type { Unit } from "../render/format.ts";
import {
  type BinnedOperation,
  binPosition,
  binsOf,
  binWidthText,
  FAILED,
  hasFailures,
  latencyTitle,
  stepLayer,
  throughputParts,
} from "./common/bins.ts";
import { type FittedAxis, fittedAxis } from "./common/bursts.ts";
import type { Chart, Row } from "./common/chart.ts";
import { colourOf, dashesOf, operationsOf, variantsOf } from "./common/colours.ts";
import {
  type FaultLanes,
  faultLanes,
  faultsOfFirst,
  faultsOfVariants,
  outageLanes,
} from "./common/fault-lanes.ts";
import { markedSeries, markerLayers, markerRows } from "./common/marked-series.ts";
import { axisWithOfferedLoad } from "./common/offered-load.ts";
import {
  compact,
  hoverLayer,
  latencyEncoding,
  nanosExpression,
  perSecondEncoding,
  perSecondExpression,
  timeEncoding,
  timeUnit,
  warmupLayers,
} from "./common/parts.ts";

const OUTAGE_LANES_MAX = 3;
const FIRST_REPLICATION = "This is the first replication. The tables exclude the shaded warm-up.";

export function throughputOverTime(result: ScenarioResult, variant: VariantResult): Chart | undefined {
  const bins = shownBins(variant);
  const { operations } = bins;
  const endNanos = bins.edgesNanos.at(-1)!;
  if (endNanos === 0) return undefined;
  const unit = timeUnit(endNanos);
  const { rows, greatest, axisTitle, note, columns, layers } = throughputParts(bins, unit);
  const lanes = lanesOf(variant, unit, endNanos);
  const fitted = fittedAxis([{ bins, periods: faultsOfFirst(variant.faults).periods }], greatest, unit);
  const x = timeEncoding("time", unit, endNanos);
  const y = { field: "perSecond", ...perSecondEncoding(axisTitle, fitted.scale) };
  const color = operationColour(result, operations);
  const tooltip = [
    { field: "operation", type: "nominal" },
    { field: "time", type: "quantitative", title: `time (${unit.symbol})` },
    { field: "text", type: "nominal", title: "throughput" },
  ];
  return {
    name: "throughput",
    title: "Throughput over time",
    description: `Operations completed per second of simulated time, in ${binWidthText(bins)}.${note}${fitted.note} ${FIRST_REPLICATION}`,
    columns: [
      { field: "operation", title: "operation" },
      { field: "time", title: `time (${unit.symbol})` },
      ...columns,
    ],
    rows,
    spec: {
      height: 220,
      config: lanes.config,
      transform: [{ calculate: perSecondExpression("datum.perSecond"), as: "text" }],
      layer: [
        ...warmupLayers(result.warmupNanos, unit),
        ...lanes.layers,
        ...layers(x, y, color),
        ...fitted.layers,
        hoverLayer({ x, y, color, tooltip }),
      ],
    },
  };
}

export function latencyOverTime(result: ScenarioResult, variant: VariantResult): Chart | undefined {
  const bins = shownBins(variant);
  const { operations } = bins;
  const endNanos = bins.edgesNanos.at(-1)!;
  const unit = timeUnit(endNanos);
  const rows: Row[] = operations.flatMap((each) =>
    (["p50", "p99"] as const).flatMap((percentile) =>
      each[`${percentile}Nanos`].map((latencyNanos, index) => ({
        operation: each.operation,
        percentile,
        ...binPosition(bins, index, unit),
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
      latencyTitle(bins),
      // Headroom for the "warm-up" label.
      1.6,
    ),
  };
  const names = operations.map(({ operation }) => operation);
  const { color, shape } = markedSeries("operation", operationsOf(result), names);
  const marked = markerRows(
    rows.filter(({ latencyNanos }) => latencyNanos !== null),
    (row) => `${row.operation} ${row.percentile}`,
  );
  const strokeDash = {
    field: "percentile",
    type: "nominal",
    sort: ["p50", "p99"],
    legend: { symbolType: "stroke" },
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
    description: `Percentiles of the operations that completed, in ${binWidthText(bins)}. In a bin with fewer than 100 operations, p99 is the maximum. ${FIRST_REPLICATION}`,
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
        // Draws points too, because an isolated value between two empty bins has no line.
        {
          mark: { type: "line", point: { size: 9, filled: true, aria: false } },
          encoding: { x, y, color, strokeDash },
        },
        ...markerLayers(names, marked, { x, y, color, shape }),
        hoverLayer({ x, y, color, tooltip }),
      ],
    },
  };
}

/**
 * Compares the variants under faults, timeouts or retries, for the most affected or else the main operation: its
 * throughput and, if it ever failed, its failure rate.
 */
export function compareOverTime(result: ScenarioResult): Chart[] {
  if (result.variants.every(({ faults, calls }) => (faults ?? calls) === undefined)) return [];
  const worst = worstOf(result);
  const mains = mainOperationsOf(result);
  const operations = worst === undefined || mains.includes(worst) ? mains : mains.map(() => worst);
  const operation = jointName(operations);
  const lines = result.variants.flatMap(({ variant, series, faults }, which) => {
    const bins = binsOf(series);
    return bins.operations
      .filter((each) => each.operation === operations[which])
      .map((own) => ({ variant, bins, own, shown: faultsOfFirst(faults) }));
  });
  const endNanos = Math.max(0, ...lines.map(({ bins }) => bins.edgesNanos.at(-1)!));
  if (endNanos === 0) return [];
  const unit = timeUnit(endNanos);
  const rowsOf = (valuesOf: (own: BinnedOperation, bin: number) => Row): Row[] =>
    lines.flatMap(({ variant, bins, own }) =>
      own.completedPerSecond.map((_, bin) => ({
        variant,
        ...binPosition(bins, bin, unit),
        ...valuesOf(own, bin),
      })),
    );
  const outages = lines.flatMap(({ variant, own, shown }) => outageLanes(variant, own.operation, shown));
  const lanes = faultLanes(
    { ...faultsOfVariants(result.variants), outageLanes: outages },
    { fromNanos: 0, untilNanos: endNanos },
    unit,
  );
  const x = timeEncoding("time", unit, endNanos);
  const shown = { names: lines.map(({ variant }) => variant), symbol: "stroke" } as const;
  const color = colourOf("variant", variantsOf(result), shown);
  // Variants often coincide outside the fault, where a solid line would hide the other.
  const strokeDash = dashesOf("variant", variantsOf(result), shown);
  const tooltip = [
    { field: "variant", type: "nominal" },
    { field: "time", type: "quantitative", title: `time (${unit.symbol})` },
    { field: "text", type: "nominal", title: "rate" },
  ];
  const drawn = (
    rows: readonly Row[],
    title: string,
    axis: FittedAxis,
  ): Pick<Chart, "columns" | "rows" | "spec"> => {
    const y = { field: "perSecond", ...perSecondEncoding(title, axis.scale) };
    return {
      columns: [
        { field: "variant", title: "variant" },
        { field: "time", title: `time (${unit.symbol})` },
        { field: "perSecond", title },
      ],
      rows,
      spec: {
        height: 220,
        config: lanes.config,
        transform: [{ calculate: perSecondExpression("datum.perSecond"), as: "text" }],
        layer: [
          ...warmupLayers(result.warmupNanos, unit),
          ...lanes.layers,
          stepLayer({ x, y, color, strokeDash }),
          ...axis.layers,
          hoverLayer({ x, y, color, tooltip }),
        ],
      },
    };
  };
  const method = `in ${binWidthText(...lines.map(({ bins }) => bins))}. ${FIRST_REPLICATION}`;

  const rates = rowsOf((own, bin) => ({ perSecond: compact(own.completedPerSecond[bin]!) }));
  const plotted = lines.map(({ bins, own, shown: { periods } }) => ({
    bins: { ...bins, operations: [own] },
    periods,
  }));
  // The offered load is a total. Under faults, the axis must instead limit the bursts that follow an outage.
  const showsLoad = operation === ALL_REQUESTS && result.variants.every(({ faults }) => faults === undefined);
  const fitted =
    (showsLoad && axisWithOfferedLoad(result.variants, greatestOf(rates), endNanos, unit)) ||
    fittedAxis(plotted, greatestOf(rates), unit);
  const throughput: Chart = {
    name: "compare-throughput-over-time",
    title: `Throughput of ${operation} over time, by variant`,
    description: `Operations completed per second of simulated time, ${method}${fitted.note}`,
    ...drawn(rates, "completed per second", fitted),
  };
  if (!lines.some(({ own }) => hasFailures(own))) return [throughput];

  const failed = rowsOf((own, bin) => ({ perSecond: compact(own.unsuccessfulPerSecond[bin]!) }));
  const failures: Chart = {
    name: "compare-failures-over-time",
    title: `Failures of ${operation} over time, by variant`,
    description: `Operations that failed or were never answered, at the time when they started, ${method}`,
    ...drawn(failed, `${FAILED} per second`, fittedAxis([], greatestOf(failed), unit)),
  };
  return [failures, throughput];
}

/** Returns the operation that the summary names for its outage, if any. */
function worstOf({ variants }: ScenarioResult): string | undefined {
  const [worst] = assess(variants.map(healthOf)).filter((each) => "worst" in each);
  return worst?.worst.operation;
}

/** Returns the time series, without the duplicate operations that tables omit. */
function shownBins(variant: VariantResult): TimeBins {
  const shown = distinctOperations(variant).map(({ operation }) => operation);
  const all = variant.operations.map(({ operation }) => operation);
  const { edgesNanos, operations } = binsOf(variant.series);
  return {
    edgesNanos,
    operations: operations.filter(({ operation }) => shown.includes(operation) || !all.includes(operation)),
  };
}

/** Returns the fault lanes of the first replication, which is the one that the charts show. */
function lanesOf(variant: VariantResult, unit: Unit, endNanos: number): FaultLanes {
  const shown = faultsOfFirst(variant.faults);
  // The most frequent operations show an outage most exactly.
  const outages = distinctOperations(variant)
    .toSorted((a, b) => b.count - a.count)
    .flatMap(({ operation }) => outageLanes(operation, operation, shown))
    .slice(0, OUTAGE_LANES_MAX);
  return faultLanes({ ...shown, outageLanes: outages }, { fromNanos: 0, untilNanos: endNanos }, unit);
}

const greatestOf = (rows: readonly Row[]): number =>
  rows.reduce((most, row) => Math.max(most, Number(row.perSecond)), 0);

function operationColour(result: ScenarioResult, operations: readonly { readonly operation: string }[]) {
  const names = operations.map((each) => each.operation);
  return colourOf("operation", operationsOf(result), { names, symbol: "stroke" });
}
