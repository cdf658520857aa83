/** Station utilisation, as bars for the whole run and as a heat map over time. */

import type { ScenarioResult, VariantResult } from "../../experiments/result/result.ts";
import { chooseStations } from "../documents/run/station-choice.ts";
import { estimateShare, formatNumber, onOneLine } from "../render/format.ts";
import { groupMeans } from "./common/bins.ts";
import type { Chart, Row } from "./common/chart.ts";
import { compact, rowEncoding, timeEncoding, timeUnit } from "./common/parts.ts";
import { barChart, type ChartPoint, rounded, withIntervals } from "./figure-chart.ts";

const STATIONS_SHOWN_MAX = 30;
const COLUMNS_MAX = 60;
const ROW_HEIGHT = 17;

export function utilisationBars(variant: VariantResult): Chart | undefined {
  const { shown, omittedCount } = chooseStations(variant.stations, STATIONS_SHOWN_MAX);
  if (shown.length === 0) return undefined;
  const points = shown.map(
    ({ role, station, servers, utilisation, queueLength }): ChartPoint => ({
      series: role,
      group: station,
      y: rounded(utilisation),
      label: estimateShare(utilisation).mean,
      row: {
        role,
        station,
        servers,
        utilisation: compact(utilisation.mean),
        low: rounded(utilisation).low,
        high: rounded(utilisation).high,
        utilisationText: onOneLine(estimateShare(utilisation)),
        queueLength: formatNumber(queueLength.mean),
      },
    }),
  );
  const names = { role: "role", station: "station", servers: "servers" };
  const queueLength = "mean queue length";
  return barChart({
    name: "utilisation",
    title: "Utilisation by station",
    description: `Fraction of the measured period in which each station's servers were busy, grouped by role with the busiest first${withIntervals(points)}.${omittedText(omittedCount)}`,
    columns: { ...names, utilisation: "utilisation (0 to 1)", low: "low", high: "high", queueLength },
    tooltip: { ...names, utilisationText: "utilisation", queueLength },
    points,
    y: { title: "utilisation", dimension: "share", scale: "linear", extent: [0, 1] },
  });
}

export function utilisationOverTime(result: ScenarioResult, variant: VariantResult): Chart | undefined {
  const { intervalNanos } = variant.series;
  const series = new Map(variant.series.stations.map((station) => [station.station, station]));
  const known = variant.stations.filter((station) => series.has(station.station));
  const { shown, omittedCount } = chooseStations(known, STATIONS_SHOWN_MAX);
  const intervals = Math.max(0, ...shown.map((each) => series.get(each.station)!.utilisation.length));
  if (intervals === 0) return undefined;
  // Merge adjacent intervals, so that there are at most `COLUMNS_MAX` columns.
  const perColumn = Math.ceil(intervals / COLUMNS_MAX);
  const endNanos = intervals * intervalNanos;
  const unit = timeUnit(endNanos);
  const rows: Row[] = shown.flatMap((station) =>
    groupMeans(series.get(station.station)!.utilisation, perColumn).map((utilisation, column) => ({
      role: station.role,
      station: station.station,
      start: compact((column * perColumn * intervalNanos) / unit.size),
      end: compact((Math.min((column + 1) * perColumn, intervals) * intervalNanos) / unit.size),
      utilisation: Number(utilisation.toFixed(4)),
    })),
  );
  const warmup = result.warmupNanos / unit.size;
  return {
    name: "utilisation-over-time",
    title: "Utilisation of each station over time",
    description: `One row per station and one column per interval of the first replication. The dashed line marks the end of the warm-up.${omittedText(omittedCount)}`,
    columns: {
      station: "station",
      start: `from (${unit.symbol})`,
      end: `to (${unit.symbol})`,
      utilisation: "utilisation (0 to 1)",
    },
    rows,
    spec: {
      height: shown.length * ROW_HEIGHT,
      layer: [
        {
          // Each cell extends slightly under the next one, because exact edges would render as thin lines.
          transform: [{ calculate: `datum.end + ${compact(endNanos / unit.size / 1_000)}`, as: "under" }],
          mark: { type: "rect", clip: true },
          encoding: {
            x: timeEncoding("start", unit, endNanos),
            x2: { field: "under" },
            y: rowEncoding(rows, "station", 160),
            color: {
              field: "utilisation",
              type: "quantitative",
              scale: { domain: [0, 1], scheme: "viridis" },
              legend: { title: "utilisation", format: ".0%", gradientLength: 160, tickCount: 3 },
            },
            tooltip: [
              { field: "station", type: "nominal" },
              { field: "start", type: "quantitative", title: `from (${unit.symbol})` },
              { field: "utilisation", type: "quantitative", format: ".1%" },
            ],
          },
        },
        ...(warmup > 0
          ? [
              {
                data: { values: [{ end: warmup }] },
                mark: { type: "rule", color: "#ffffff", strokeDash: [4, 3], strokeWidth: 1.2 },
                encoding: { x: { field: "end", type: "quantitative" } },
              },
            ]
          : []),
      ],
    },
  };
}

const omittedText = (omittedCount: number): string =>
  omittedCount === 0 ? "" : ` ${omittedCount} less busy stations are not drawn.`;
