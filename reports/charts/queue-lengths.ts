/** Chart of the mean queue length over simulated time, for the stations with the longest queues. */

import type { ScenarioResult, VariantResult } from "../../experiments/result/result.ts";
import { mean } from "../../sim/metrics/sum.ts";
import { formatNumber } from "../render/format.ts";
import { binPosition, binsOf, binWidthText } from "./common/bins.ts";
import type { Chart, Row } from "./common/chart.ts";
import { colourOf, dashesOf } from "./common/colours.ts";
import { faultLanes, faultsOfFirst } from "./common/fault-lanes.ts";
import {
  compact,
  hoverLayer,
  scaleWithHeadroom,
  timeEncoding,
  timeUnit,
  warmupLayers,
} from "./common/parts.ts";

/** More lines could not be distinguished. */
const STATIONS_DRAWN_MAX = 6;
/** A station is drawn only if its mean queue length reaches this value in some interval. */
const NOTABLE_LENGTH = 0.05;

export function queueLengths(result: ScenarioResult, variant: VariantResult): Chart | undefined {
  const { intervalNanos, stations } = variant.series;
  const queues = stations.flatMap(({ station, role, queueLength = [] }) => {
    // Skip the warm-up, because clients that all start together cause a brief queue.
    const measured = queueLength.slice(Math.ceil(result.warmupNanos / intervalNanos));
    const longest = Math.max(0, ...measured);
    return longest < NOTABLE_LENGTH ? [] : [{ station, role, queueLength, mean: mean(measured) }];
  });
  if (queues.length === 0) return undefined;
  const drawn = [...queues]
    .sort((a, b) => b.mean - a.mean || (a.station < b.station ? -1 : 1))
    .slice(0, STATIONS_DRAWN_MAX);
  const bins = binsOf(variant.series);
  const edges = bins.edgesNanos.map((nanos) => Math.round(nanos / intervalNanos));
  if (edges.length < 2) return undefined;
  const endNanos = bins.edgesNanos.at(-1)!;
  const unit = timeUnit(endNanos);
  const rows: Row[] = drawn.flatMap(({ station, role, queueLength }) =>
    edges.slice(1).map((until, bin) => {
      const length = mean(queueLength.slice(edges[bin], until));
      return {
        station,
        role,
        ...binPosition(bins, bin, unit),
        length: compact(length),
        text: formatNumber(length),
      };
    }),
  );
  const afterWarmup = rows.filter(({ time }) => Number(time) * unit.size >= result.warmupNanos);
  const names = drawn.map(({ station }) => station);
  const lanes = faultLanes(faultsOfFirst(variant.faults), { fromNanos: 0, untilNanos: endNanos }, unit);
  const x = timeEncoding("time", unit, endNanos);
  const y = {
    field: "length",
    type: "quantitative",
    scale: scaleWithHeadroom(Math.max(0, ...afterWarmup.map(({ length }) => Number(length)))),
    axis: { title: "mean queue length", tickCount: 5 },
  };
  // The legend is shown even for a single station, because the title does not name it.
  const shown = { names, symbol: "stroke" } as const;
  const color = colourOf("station", names, shown);
  const strokeDash = dashesOf("station", names, shown);
  const omitted = queues.length - drawn.length;
  return {
    name: "queue-lengths",
    title: "Queue lengths over time",
    description: `Mean number of waiting jobs (excluding those in service) in the first replication, in ${binWidthText(bins)}, for the stations with the longest queues.${omitted === 0 ? "" : ` ${omitted} more with shorter queues are not drawn.`}`,
    columns: [
      { field: "station", title: "station" },
      { field: "role", title: "role" },
      { field: "time", title: `time (${unit.symbol})` },
      { field: "length", title: "mean queue length" },
    ],
    rows,
    spec: {
      height: 220,
      config: lanes.config,
      layer: [
        ...warmupLayers(result.warmupNanos, unit),
        ...lanes.layers,
        { mark: { type: "line", clip: true }, encoding: { x, y, color, strokeDash } },
        hoverLayer({
          x,
          y,
          color,
          tooltip: [
            { field: "station", type: "nominal" },
            { field: "time", type: "quantitative", title: `time (${unit.symbol})` },
            { field: "text", type: "nominal", title: "waiting" },
          ],
        }),
      ],
    },
  };
}
