/**
 * Close-up charts of latency and throughput around a fault, fine enough to show an outage and the recovery.
 */

import type {
  CloseUpResult,
  ScenarioResult,
  VariantResult,
  ViewChangeResult,
} from "../../experiments/result/result.ts";
import { phaseNamesOf, phasesOf } from "../documents/faults/faults.ts";
import { formatNanos, type Unit } from "../render/format.ts";
import { binPosition, binsOf, binWidthText, latencyTitle, throughputParts } from "./common/bins.ts";
import type { Chart, Row } from "./common/chart.ts";
import { colourOf, operationsOf } from "./common/colours.ts";
import { faultLanes, faultsOfFirst, type Span } from "./common/fault-lanes.ts";
import { markedSeries, markerLayers, markerRows } from "./common/marked-series.ts";
import {
  compact,
  hoverLayer,
  latencyEncoding,
  nanosExpression,
  perSecondEncoding,
  perSecondExpression,
  scaleWithHeadroom,
  timeUnit,
} from "./common/parts.ts";

const HEIGHT = 200;
const MEASURES = ["p50", "max"] as const;

/** Returns a latency and a throughput chart for each of the first few faults of the first replication. */
export function closeUps(result: ScenarioResult, variant: VariantResult): readonly Chart[] {
  return (variant.faults?.closeUps ?? []).flatMap((closeUp, index) => {
    const view = contextOf(result, variant, closeUp);
    const charts = [latencyAround(closeUp, view, index + 1), throughputAround(closeUp, view, index + 1)];
    return charts.filter((chart) => chart !== undefined);
  });
}

interface CloseUpContext {
  readonly span: Span;
  readonly unit: Unit;
  /** The fault markers, drawn behind the lines. */
  readonly lanes: ReturnType<typeof faultLanes>;
  /** The colour domain, which covers all operations of the report. */
  readonly domain: readonly string[];
  /** Caption text on the phases of any view change in this interval. */
  readonly story: string;
}

function contextOf(result: ScenarioResult, variant: VariantResult, closeUp: CloseUpResult): CloseUpContext {
  const { fromNanos, intervalNanos, atNanos } = closeUp;
  const intervals = Math.max(0, ...closeUp.operations.map((each) => each.p50Nanos.length));
  const span = { fromNanos, untilNanos: fromNanos + intervals * intervalNanos };
  const faults = faultsOfFirst(variant.faults);
  const unit = timeUnit(span.untilNanos - span.fromNanos);
  const changes = faults.viewChanges.filter(
    (each) => each.frozenNanos >= span.fromNanos && each.frozenNanos < span.untilNanos,
  );
  return {
    span,
    unit,
    domain: operationsOf(result),
    lanes: faultLanes(faults, span, unit, atNanos),
    story: changes.map(describeViewChange).join(" "),
  };
}

function describeViewChange(change: ViewChangeResult): string {
  const phases = phasesOf(change);
  const words = phaseNamesOf(change).map(
    (phase) => `${phase} ${phases[phase] === undefined ? "never finished" : formatNanos(phases[phase])}`,
  );
  return `Reconfiguration after view ${change.viewId}: ${words.join(", ")}.`;
}

function timeAxis({ span, unit }: CloseUpContext, atNanos: number) {
  const place = (nanos: number): number => (nanos - atNanos) / unit.size;
  return {
    field: "time",
    type: "quantitative",
    scale: { domain: [place(span.fromNanos), place(span.untilNanos)], nice: false },
    axis: { title: `time since the fault began (${unit.symbol})`, grid: false, tickCount: 8 },
  };
}

const operationColour = ({ domain }: CloseUpContext, { operations }: CloseUpResult) =>
  colourOf("operation", domain, {
    names: operations.map(({ operation }) => operation),
    symbol: "stroke",
  });

function latencyAround(closeUp: CloseUpResult, view: CloseUpContext, number: number): Chart | undefined {
  const { unit, lanes } = view;
  const bins = binsOf(closeUp);
  const rows: Row[] = bins.operations.flatMap((each) =>
    MEASURES.flatMap((measure) =>
      each[`${measure}Nanos`].map((latencyNanos, index) => ({
        operation: each.operation,
        measure,
        ...binPosition(bins, index, unit, closeUp.atNanos),
        latencyNanos: latencyNanos === null ? null : compact(latencyNanos),
      })),
    ),
  );
  const values = rows.map((row) => row.latencyNanos as number | null);
  if (values.every((each) => each === null)) return undefined;
  const x = timeAxis(view, closeUp.atNanos);
  const y = { field: "latencyNanos", ...latencyEncoding(values, latencyTitle(bins)) };
  const { scale, legend } = operationColour(view, closeUp);
  const { color, shape } = markedSeries("operation", scale.domain, legend.values);
  const marked = markerRows(
    rows.filter(({ latencyNanos }) => latencyNanos !== null),
    ({ operation, measure }) => `${operation} ${measure}`,
  );
  const strokeDash = {
    field: "measure",
    type: "nominal",
    sort: [...MEASURES],
    legend: { symbolType: "stroke" },
    scale: {
      domain: [...MEASURES],
      range: [
        [1, 0],
        [4, 3],
      ],
    },
  };
  const tooltip = [
    { field: "operation", type: "nominal" },
    { field: "measure", type: "nominal" },
    { field: "time", type: "quantitative", title: `time (${unit.symbol})` },
    { field: "text", type: "nominal", title: "latency" },
  ];
  return {
    name: `fault-${number}-latency`,
    title: `Latency around ${closeUp.fault}`,
    description:
      `Median and maximum latency of the operations that completed in the first replication, in ${binWidthText(bins)}. A gap means that none completed. ${view.story}`.trim(),
    columns: [
      { field: "operation", title: "operation" },
      { field: "measure", title: "measure" },
      { field: "time", title: `time since the fault began (${unit.symbol})` },
      { field: "latencyNanos", title: "latency (ns)" },
    ],
    rows,
    spec: {
      height: HEIGHT,
      config: lanes.config,
      transform: [{ calculate: nanosExpression("datum.latencyNanos", 4), as: "text" }],
      layer: [
        ...lanes.layers,
        // Draws points too, because an isolated value between two empty intervals has no line.
        {
          mark: { type: "line", point: { size: 9, filled: true, aria: false } },
          encoding: { x, y, color, strokeDash },
        },
        ...markerLayers(legend.values, marked, { x, y, color, shape }),
        hoverLayer({ x, y, color, tooltip }),
      ],
    },
  };
}

function throughputAround(closeUp: CloseUpResult, view: CloseUpContext, number: number): Chart | undefined {
  const { unit, lanes } = view;
  const bins = binsOf(closeUp);
  const { rows, greatest, axisTitle, note, columns, layers } = throughputParts(bins, unit, closeUp.atNanos);
  if (rows.length === 0) return undefined;
  const x = timeAxis(view, closeUp.atNanos);
  const y = { field: "perSecond", ...perSecondEncoding(axisTitle, scaleWithHeadroom(greatest)) };
  const color = operationColour(view, closeUp);
  const tooltip = [
    { field: "operation", type: "nominal" },
    { field: "time", type: "quantitative", title: `time (${unit.symbol})` },
    { field: "text", type: "nominal", title: "throughput" },
  ];
  return {
    name: `fault-${number}-throughput`,
    title: `Throughput around ${closeUp.fault}`,
    description:
      `Operations completed per second in the first replication, in ${binWidthText(bins)}.${note} ${view.story}`.trim(),
    columns: [
      { field: "operation", title: "operation" },
      { field: "time", title: `time since the fault began (${unit.symbol})` },
      ...columns,
    ],
    rows,
    spec: {
      height: HEIGHT,
      config: lanes.config,
      transform: [{ calculate: perSecondExpression("datum.perSecond"), as: "text" }],
      layer: [...lanes.layers, ...layers(x, y, color), hoverLayer({ x, y, color, tooltip })],
    },
  };
}
