/**
 * Latency percentiles as points with confidence intervals, together with any measurements of the real system.
 */

import type { Estimate, ScenarioResult, VariantResult } from "../../experiments/result/result.ts";
import { latencyOf, pooledMeasurement } from "../../experiments/run/latency.ts";
import { shownMetric } from "../../scenarios/format/metrics.ts";
import { distinctOperations } from "../documents/run/variant.ts";
import { estimateNanos, formatNanos, onOneLine, positiveInterval } from "../render/format.ts";
import type { Chart, Row } from "./common/chart.ts";
import { markedSeries } from "./common/marked-series.ts";
import {
  compact,
  extentWithIntervals,
  intervalLayers,
  intervalsText,
  latencyEncoding,
  rowEncoding,
  tooltipFor,
} from "./common/parts.ts";

const METRICS = ["p50", "p90", "p99", "p999", "max"] as const;
const ROW_HEIGHT = 26;
const SIMULATED = "simulated";
const MEASURED = "measured";

/** Draws one row per operation of a variant. */
export function percentiles(variant: VariantResult): Chart | undefined {
  const operations = distinctOperations(variant).filter(({ count }) => count > 0);
  if (operations.length === 0) return undefined;
  const measured = variant.measurements ?? [];
  const rows = operations.flatMap((operation) => [
    ...METRICS.flatMap((metric) =>
      simulatedRows(operation.operation, shownMetric(metric), latencyOf(operation, metric)),
    ),
    ...measured
      .filter((each) => each.operation === operation.operation && nameOf(each.metric) !== undefined)
      .map((each) => measuredRow(operation.operation, nameOf(each.metric)!, each.measuredNanos)),
  ]);
  return pointChart("percentiles", "Latency percentiles by operation", "operation", rows);
}

/**
 * Draws one row per variant and operation that has a measurement. Returns undefined for fewer than two rows.
 */
export function measuredByVariant(result: ScenarioResult): Chart | undefined {
  const rows = result.variants.flatMap(({ variant, measurements = [] }) =>
    measurements.flatMap((each) => {
      const { operation, metric, measuredNanos } = each;
      const name = nameOf(metric);
      const row = `${variant} · ${operation}`;
      return name === undefined
        ? []
        : [
            ...simulatedRows(row, name, pooledMeasurement(each)?.simulatedNanos),
            measuredRow(row, name, measuredNanos),
          ];
    }),
  );
  if (new Set(rows.map(({ row }) => row)).size < 2) return undefined;
  return pointChart("measured", "Simulated and measured latency", "variant and operation", rows);
}

const nameOf = (metric: string): string | undefined =>
  METRICS.some((each) => each === metric) ? shownMetric(metric) : undefined;

/** Returns one row, or none if there are too few samples for an estimate. */
function simulatedRows(row: string, percentile: string, estimate: Estimate | undefined): Row[] {
  if (estimate === undefined) return [];
  const interval = positiveInterval(estimate);
  return [
    {
      row,
      percentile,
      what: SIMULATED,
      latencyNanos: compact(estimate.mean),
      lowNanos: interval === undefined ? null : compact(interval.low),
      highNanos: interval === undefined ? null : compact(interval.high),
      text: onOneLine(estimateNanos(estimate)),
    },
  ];
}

const measuredRow = (row: string, percentile: string, nanos: number): Row => ({
  row,
  percentile,
  what: MEASURED,
  latencyNanos: nanos,
  lowNanos: null,
  highNanos: null,
  text: formatNanos(nanos),
});

function pointChart(name: string, title: string, rowTitle: string, rows: readonly Row[]): Chart {
  const shown = METRICS.map(shownMetric).filter((each) => rows.some((row) => row.percentile === each));
  const withMeasured = rows.some(({ what }) => what === MEASURED);
  const points = rows.map(({ latencyNanos }) => Number(latencyNanos));
  const bounds = rows.flatMap((row) => [row.lowNanos, row.highNanos] as (number | null)[]);
  const x = { field: "latencyNanos", ...latencyEncoding(extentWithIntervals(points, bounds), "latency") };
  const y = rowEncoding(rows, "row", 260, { grid: true });
  // The domain is fixed, so that a percentile keeps its colour and marker when another is omitted.
  const { color, shape } = markedSeries("percentile", METRICS.map(shownMetric), shown);
  const tooltip = tooltipFor({ row: rowTitle, percentile: "percentile", what: "source", text: "latency" });
  const markers = (what: string, style: object) => ({
    transform: [{ filter: `datum.what === '${what}'` }],
    mark: { type: "point", opacity: 1, ...style },
    encoding: { x, y, color, shape, tooltip },
  });
  return {
    name,
    title: withMeasured ? `${title} (hollow markers are measured)` : title,
    description: `Latency percentiles on a logarithmic axis.${intervalsText(rows, "lowNanos", " Lines are 95% confidence intervals, cut off at the edge if very wide.")} Percentiles with too few samples are omitted.${withMeasured ? " Hollow markers are measurements of the real system." : ""}`,
    columns: {
      row: rowTitle,
      percentile: "percentile",
      what: "source",
      text: "latency",
      latencyNanos: "latency (ns)",
      lowNanos: "from (ns)",
      highNanos: "to (ns)",
    },
    rows,
    spec: {
      height: y.sort.length * ROW_HEIGHT,
      layer: [
        ...intervalLayers(rows, { strokeWidth: 2 }, { y, color }, ["lowNanos", "highNanos"]),
        markers(SIMULATED, { size: 55 }),
        ...(withMeasured ? [markers(MEASURED, { size: 170, filled: false, strokeWidth: 1.6 })] : []),
      ],
    },
  };
}
