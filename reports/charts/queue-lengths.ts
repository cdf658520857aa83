/** Where work waits: the mean number of waiting jobs over virtual time, at the stations where most wait. */

import type { ScenarioResult, VariantResult } from "../../experiments/run/result.ts";
import { formatNumber } from "../render/format.ts";
import type { Chart, Row } from "./common/chart.ts";
import { colourOf, dashesOf } from "./common/colours.ts";
import { faultLanes, faultsOfFirst } from "./common/fault-lanes.ts";
import { belowWords, compact, hoverLayer, timeEncoding, timeUnit, warmupLayers } from "./common/parts.ts";

/** More lines cannot be told apart. */
const STATIONS_DRAWN_MAX = 6;
/** Where never as many wait, on average over an interval, there is no queue to look at. */
const NOTABLE_LENGTH = 0.05;

export function queueLengths(result: ScenarioResult, variant: VariantResult): Chart | undefined {
  const { intervalNanos, stations } = variant.series;
  const queues = stations.flatMap(({ station, role, queueLength = [] }) => {
    // Clients that all begin at one moment make a queue that is gone before anything is measured.
    const measured = queueLength.slice(Math.ceil(result.warmupNanos / intervalNanos));
    const longest = Math.max(0, ...measured);
    return longest < NOTABLE_LENGTH ? [] : [{ station, role, queueLength, longest, mean: meanOf(measured) }];
  });
  if (queues.length === 0) return undefined;
  const drawn = [...queues]
    .sort((a, b) => b.mean - a.mean || (a.station < b.station ? -1 : 1))
    .slice(0, STATIONS_DRAWN_MAX);
  const endNanos = intervalNanos * Math.max(...drawn.map(({ queueLength }) => queueLength.length));
  const unit = timeUnit(endNanos);
  const rows: Row[] = drawn.flatMap(({ station, role, queueLength }) =>
    queueLength.map((length, index) => ({
      station,
      role,
      time: compact(((index + 0.5) * intervalNanos) / unit.size),
      length: compact(length),
      text: formatNumber(length),
    })),
  );
  const names = drawn.map(({ station }) => station);
  const lanes = faultLanes(faultsOfFirst(variant.faults), { fromNanos: 0, untilNanos: endNanos }, unit);
  const x = timeEncoding("time", unit, endNanos);
  const y = {
    field: "length",
    type: "quantitative",
    scale: belowWords(Math.max(...drawn.map(({ longest }) => longest))),
    axis: { title: "mean number waiting", tickCount: 5 },
  };
  // Named even when it is the only one: the title does not say where the queue is.
  const shown = { names, symbol: "stroke" } as const;
  const color = colourOf("station", names, shown);
  const strokeDash = dashesOf("station", names, shown);
  const omitted = queues.length - drawn.length;
  return {
    name: "queue-lengths",
    title: "Queues over time",
    description: `Jobs that wait at a station, not in service, averaged over each interval of the first replication: the stations where most wait.${omitted === 0 ? "" : ` ${omitted} more with shorter queues are not drawn.`}`,
    columns: [
      { field: "station", title: "station" },
      { field: "role", title: "role" },
      { field: "time", title: `time (${unit.symbol})` },
      { field: "length", title: "mean number waiting" },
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

const meanOf = (values: readonly number[]): number =>
  values.reduce((sum, value) => sum + value, 0) / values.length;
