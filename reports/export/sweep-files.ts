/** Writes the data, page and charts of a sweep. */

import { join } from "node:path";
import { effectsOf } from "../../experiments/sweep/effects.ts";
import { costQuestion, type SweepQuestion } from "../../experiments/sweep/question.ts";
import type { SweepResult } from "../../experiments/sweep/result.ts";
import type { Chart } from "../charts/common/chart.ts";
import { loadCharts } from "../charts/load-sweep.ts";
import { sensitivityChart } from "../charts/sensitivity.ts";
import { sweepEffects, sweepHeatMap, sweepLines, sweepThroughput } from "../charts/sweep.ts";
import { cellSections, matrixCharts } from "../documents/studies/fault-matrix-page.ts";
import { shownOperations } from "../documents/studies/load-sweep.ts";
import { sensitivities } from "../documents/studies/sensitivity.ts";
import { isOverLoad, missingRuns, sweepSummaryOf, versionSentences } from "../documents/studies/sweep.ts";
import { sweepBlocks } from "../documents/studies/sweep-columns.ts";
import { pointsOverTime } from "../documents/studies/sweep-costs.ts";
import { csvParts, parquetOf } from "../render/columns.ts";
import { tableCard } from "../render/html-table.ts";
import { conclusion, escaped } from "../render/html-text.ts";
import { answer, figures, renderPage } from "../render/page.ts";
import { type PictureOptions, writeWithPictures } from "../render/pictures.ts";
import { resultJson } from "./result-json.ts";

/** Writes `sweep.json`, `.csv`, `.parquet`, `.html` and `charts/`, and returns the path of the page. */
export async function writeSweep(
  result: SweepResult,
  question: SweepQuestion,
  directory: string,
  pictures: PictureOptions = {},
): Promise<string> {
  const files = {
    "sweep.json": () => resultJson(result),
    "sweep.csv": () => csvParts(sweepBlocks(result)),
    "sweep.parquet": () => parquetOf(sweepBlocks(result)),
    "sweep.html": () => renderSweepPage(result, question),
  };
  await writeWithPictures(directory, files, () => chartsOf(result, question), pictures);
  return join(directory, "sweep.html");
}

function chartsOf(result: SweepResult, question: SweepQuestion): Chart[] {
  if (result.faults) return matrixCharts(result, question.isChosen && question);
  const charts = isOverLoad(result)
    ? shownOperations(result, question).flatMap((shown) => loadCharts(result, shown))
    : result.constants !== undefined
      ? sensitivities(result, question).map((each) => sensitivityChart(result, each))
      : [
          sweepHeatMap(result, question),
          sweepLines(result, question),
          sweepEffects(effectsOf(result, question), question),
        ];
  const cost = costQuestion(result);
  const overTime = cost ? pointsOverTime(result, question.isChosen ? question : cost) : [];
  return [...overTime, ...charts, sweepThroughput(result, question)].filter((chart) => chart !== undefined);
}

export function renderSweepPage(result: SweepResult, question: SweepQuestion): string {
  const { seeds, points, file, bokisimVersion, stopped, notContinued } = result;
  const { title, failures, sentences, caveats, tables } = sweepSummaryOf(result, question);
  const charts: Chart[] = [];
  const facts = [
    `${points.length} points`,
    seeds.length === 1 ? `seed ${seeds[0]}` : `seeds ${seeds[0]} to ${seeds.at(-1)}`,
    ...(stopped ? [notContinued ? missingRuns(result) : "stopped early"] : []),
  ].join(" · ");
  const [lead, ...others] = chartsOf(result, question);
  const body = `<header>
<h1>${escaped(title)}</h1>
<p class="quiet facts">${escaped(facts)}</p>
${versionSentences(result)
  .map((sentence) => `<p class="quiet facts">${escaped(sentence)}</p>`)
  .join("\n")}
</header>
<main>
${answer(conclusion([...failures, ...sentences, ...caveats]), lead, charts)}
${figures(others, charts)}
${result.faults ? cellSections(result, question.isChosen && question, charts) : tables.map(tableCard).join("\n")}
</main>
<footer><p class="quiet facts">${escaped(`${file} · bokisim ${bokisimVersion}`)}</p></footer>`;
  return renderPage(title, body, charts);
}
