/** Writes the data, page and charts of a comparison. */

import { join } from "node:path";
import type { ComparisonResult } from "../../../experiments/compare/comparison.ts";
import type { Chart } from "../../charts/common/chart.ts";
import { comparedValues } from "../../charts/compared-values.ts";
import { byReplication, differences } from "../../charts/differences.ts";
import { studyOverTime } from "../../charts/over-time.ts";
import { tableCard } from "../../render/html-table.ts";
import { conclusion, escaped } from "../../render/html-text.ts";
import { answer, figures, renderPage } from "../../render/page.ts";
import { type PictureOptions, writeWithPictures } from "../../render/pictures.ts";
import {
  asReported,
  explanation,
  instanceCostsTable,
  metricTable,
  otherTables,
  titleOf,
  verdicts,
} from "./comparison.ts";

/** Writes `comparison.json`, `comparison.html` and `charts/`, and returns the path of the page. */
export async function writeComparison(
  result: ComparisonResult,
  directory: string,
  pictures: PictureOptions = {},
): Promise<string> {
  const files = {
    "comparison.json": () => `${JSON.stringify(result, undefined, 2)}\n`,
    "comparison.html": () => renderComparisonPage(result),
  };
  await writeWithPictures(directory, files, () => chartsOf(result), pictures);
  return join(directory, "comparison.html");
}

function chartsOf(given: ComparisonResult): Chart[] {
  const result = asReported(given);
  const overTime = studyOverTime(
    result.variants.flatMap(({ variant, compared, timeline }) =>
      timeline ? { variant, operation: compared[0]!.operation, timeline } : [],
    ),
  );
  const values = [comparedValues(result), differences(result), byReplication(result)].flatMap(
    (each) => each ?? [],
  );
  return [...overTime, ...values];
}

export function renderComparisonPage(given: ComparisonResult): string {
  const result = asReported(given);
  const { bokisimVersion, variants } = result;
  const charts: Chart[] = [];
  const files = [...new Set(variants.map(({ file }) => file))].join(", ");
  const title = titleOf(result);
  const [lead, ...others] = chartsOf(given);
  const body = `<header>
<h1>${escaped(title)}</h1>
<p class="quiet facts">${escaped(explanation(result))}</p>
</header>
<main>
${answer(conclusion(verdicts(result)), lead, charts)}
${tableCard(metricTable(result))}
${tableCard(instanceCostsTable(result))}
${figures(others, charts)}
${otherTables(given).map(tableCard).join("\n")}
</main>
<footer><p class="quiet facts">${escaped(`${files} · bokisim ${bokisimVersion}`)}</p></footer>`;
  return renderPage(title, body, charts);
}
