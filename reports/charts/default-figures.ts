/** The charts that a run's report shares with `bokisim plot`: curves of a grid, and bars of measured operations. */

import type { ScenarioResult } from "../../experiments/result/result.ts";
import { arrange, type Cell } from "../figures/arrange.ts";
import { defaultBars, defaultCurves, defaultX, measuredParts } from "../figures/defaults.ts";
import { drawBars } from "../figures/draw/bars.ts";
import { drawCurves } from "../figures/draw/curves.ts";
import type { Drawing, Layout } from "../figures/draw/drawing.ts";
import { type Figure, SERIES_MAX } from "../figures/figure.ts";
import { savedRun } from "../figures/saved/of-run.ts";
import { bars, curves } from "../figures/summary-points.ts";
import type { Chart } from "./common/chart.ts";

const LAYOUT: Layout = { widthPixels: 680, plotPixels: 280, x: {}, y: {} };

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
  return chartOf("compare-curves", title, "Each marker is one variant.", figure, drawCurves(figure, LAYOUT));
}

/** Returns the operations that the application measures as groups of bars, if there are several. */
export function measuredPartsBars(result: ScenarioResult): Chart | undefined {
  const cells = cellsOf(result);
  if (measuredParts(cells).length === 0 || cells.length > SERIES_MAX.bars) return undefined;
  const figure = bars(cells, defaultBars(cells), "metric");
  if (figure.points.every(({ y }) => y === undefined)) return undefined;
  const caption = "The operations that the application's own code measures.";
  return chartOf(
    "compare-measured-operations",
    "Median latency by operation",
    caption,
    figure,
    drawBars(figure, LAYOUT),
  );
}

function chartOf(
  name: string,
  title: string,
  caption: string,
  { notes }: Figure,
  { x, y, rows, spec }: Drawing,
): Chart {
  return {
    name,
    title,
    description: [caption, ...notes].join(" "),
    columns: [
      { field: "variant", title: "variant" },
      ...(rows.some(({ group }) => group !== "") ? [{ field: "group", title: "metric" }] : []),
      ...(x === undefined ? [] : [{ field: "x", title: x.title }]),
      { field: "y", title: y.title },
      ...(rows.some(({ note }) => note !== null) ? [{ field: "note", title: "note" }] : []),
    ],
    rows,
    spec: { ...spec, config: { ...(spec.config as object), lineBreak: "\n" } },
  };
}
