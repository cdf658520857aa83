/** Chart of the mean queue length over simulated time, for the stations with the longest queues. */

import type { ScenarioResult, VariantResult } from "../../experiments/result/result.ts";
import { mean } from "../../sim/metrics/sum.ts";
import { binPosition, binsOf, binWidthText } from "./common/bins.ts";
import type { Chart, Row } from "./common/chart.ts";
import { faultsOfFirst } from "./common/fault-lanes.ts";
import { compact, scaleWithHeadroom } from "./common/parts.ts";
import { timeChart, wholeRun } from "./common/time-chart.ts";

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
  const frame = wholeRun(result.warmupNanos, bins.edgesNanos.at(-1)!, faultsOfFirst(variant.faults));
  const { unit } = frame;
  const rows: Row[] = drawn.flatMap(({ station, role, queueLength }) =>
    edges.slice(1).map((until, bin) => {
      const length = compact(mean(queueLength.slice(edges[bin], until)));
      return { station, role, ...binPosition(bins, bin, unit), length };
    }),
  );
  const afterWarmup = rows.filter(({ time }) => Number(time) * unit.size >= result.warmupNanos);
  const y = {
    field: "length",
    type: "quantitative",
    scale: scaleWithHeadroom(Math.max(0, ...afterWarmup.map(({ length }) => Number(length)))),
    axis: { title: "mean queue length", tickCount: 5 },
  };
  const omitted = queues.length - drawn.length;
  return {
    name: "queue-lengths",
    title: "Queue lengths over time",
    description: `Mean number of waiting jobs (excluding those in service) in the first replication, in ${binWidthText(bins)}, for the stations with the longest queues.${omitted === 0 ? "" : ` ${omitted} more with shorter queues are not drawn.`}`,
    ...timeChart(frame, {
      rows,
      keys: ["station", "role"],
      y,
      values: { length: "mean queue length" },
      text: { title: "waiting", expression: "format(datum.length, ',.3~r')" },
      layers: (encoding) => [{ mark: { type: "line", clip: true }, encoding }],
    }),
  };
}
