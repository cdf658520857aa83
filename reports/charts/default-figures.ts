/** The charts that a run's report shares with `bokisim plot`: curves of a grid, and bars of measured operations. */

import type { ScenarioResult } from "../../experiments/result/result.ts";
import { arrange, type Cell } from "../figures/arrange.ts";
import { defaultBars, defaultCurves, defaultX, measuredParts } from "../figures/defaults.ts";
import { type Figure, SERIES_MAX } from "../figures/figure.ts";
import { savedRun } from "../figures/saved/of-run.ts";
import { bars, curves } from "../figures/summary-points.ts";
import type { Chart } from "./common/chart.ts";
import { barChart, curveChart, type FigureChart } from "./figure-chart.ts";

const cellsOf = (result: ScenarioResult): Cell[] => arrange([savedRun(result, result.file)]);

/** Returns one curve for each series, or undefined if the variants are not a grid along a numeric setting. */
export function gridCurves(result: ScenarioResult): Chart | undefined {
  const cells = cellsOf(result);
  const { size } = new Set(cells.map(({ series }) => series));
  if (cells[0]!.along === undefined || size < 2 || size > SERIES_MAX.curves) return undefined;
  const ys = defaultCurves(cells);
  const x = defaultX(cells, ys);
  const figure = x && curves(cells, x, ys);
  if (figure === undefined || figure.points.every(({ y }) => y === undefined)) return undefined;
  const title = `${figure.y.title.replace(/^(?=latency|throughput)./, (first) => first.toUpperCase())} against ${figure.x.title}`;
  return curveChart(chartOf("compare-curves", title, "Each marker is one variant.", figure), {
    mayTurnBack: true,
  });
}

/** Returns the operations that the application measures as groups of bars, if there are several. */
export function measuredPartsBars(result: ScenarioResult): Chart | undefined {
  const cells = cellsOf(result);
  if (measuredParts(cells).length === 0 || cells.length > SERIES_MAX.bars) return undefined;
  const figure = bars(cells, defaultBars(cells), "metric");
  if (figure.points.every(({ y }) => y === undefined)) return undefined;
  const caption = "The operations that the application's own code measures.";
  return barChart(chartOf("compare-measured-operations", "Median latency by operation", caption, figure));
}

function chartOf(
  name: string,
  title: string,
  caption: string,
  { type, points, x, y, notes }: Figure,
): FigureChart {
  const columns = {
    variant: "variant",
    ...(points.some(({ group }) => group !== "") && { group: "metric" }),
    ...(type === "curves" && { x: x.title }),
    y: y.title,
    ...(points.some(({ caveat, isMeasured }) => caveat ?? isMeasured) && { note: "note" }),
  };
  return { name, title, description: [caption, ...notes].join(" "), points, x, y, columns };
}
