/** The parts of a fault matrix's page: the heat map, and the timeline and command of each cell. */

import { type ChosenMetric, faultCells, worstFirst } from "../../../experiments/sweep/fault-cells.ts";
import { runsAt } from "../../../experiments/sweep/question.ts";
import type { SweepResult } from "../../../experiments/sweep/result.ts";
import { distinctWarnings } from "../../../experiments/warnings/merge.ts";
import { textsOf } from "../../../models/system/run/warning.ts";
import type { Chart } from "../../charts/common/chart.ts";
import { runOverTime } from "../../charts/over-time.ts";
import { drawMatrix } from "../../figures/draw/matrix.ts";
import { anchorOf, matrixFigure } from "../../figures/matrix-points.ts";
import { escaped } from "../../render/html-text.ts";
import { figures } from "../../render/page.ts";
import { findingSentences } from "../findings.ts";
import { cellLines, cellName, costSentence } from "./fault-matrix.ts";
import { findingsAt } from "./load-sweep.ts";

export function matrixCharts(result: SweepResult, chosen?: ChosenMetric): Chart[] {
  const figure = matrixFigure(result, chosen);
  if (figure.points.length === 0) return [];
  const page = { tooltip: undefined, palette: undefined };
  const { rows, spec } = drawMatrix(figure, { widthPixels: 720, plotPixels: 0, x: {}, y: {}, page });
  return [
    {
      name: "fault-matrix",
      title: `${figure.y.title.replace(/^./, (first) => first.toUpperCase())} under each fault`,
      description: `${figure.notes.join(" ")} Click a cell for its timeline.`,
      columns: { variant: "fault", text: figure.y.title, cost: "cost" },
      isWide: true,
      rows,
      spec,
    },
  ];
}

/** Returns a folded section for each cell, and appends their charts to `charts`. */
export function cellSections(result: SweepResult, chosen: ChosenMetric | undefined, charts: Chart[]): string {
  const sections = worstFirst(faultCells(result, chosen), chosen).map((cell) => {
    const { point, example, operation } = cell;
    const { timeline } = point.runs[example]!;
    const sentences = [
      `Cost: ${costSentence(cell, chosen)}`,
      ...findingSentences(
        [{ findings: findingsAt(point), where: "" }],
        ["notRecovered", "outage", "backlog", "asyncFailures"],
      ),
      ...textsOf(distinctWarnings(runsAt(point))),
    ];
    const lines = cellLines(cell, chosen).filter((each) => each !== "" && each !== "–");
    return `<details class="variant" id="${anchorOf(result, cell)}">
<summary>${escaped(`${cellName(cell)}: ${lines.join(", ")}`)}</summary>
${sentences.map((each) => `<p>${escaped(each)}</p>`).join("\n")}
<p><code>${escaped(point.commands![example]!)}</code></p>
${figures(timeline ? runOverTime(timeline, operation) : [], charts)}
</details>`;
  });
  return `<h2>All faults, worst first</h2>\n${sections.join("\n")}`;
}
