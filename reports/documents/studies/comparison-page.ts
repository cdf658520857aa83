/** Writes the data, page and charts of a comparison. */

import { join } from "node:path";
import type { ComparisonResult } from "../../../experiments/compare/comparison.ts";
import type { Chart } from "../../charts/common/chart.ts";
import { comparedValues } from "../../charts/compared-values.ts";
import { byReplication, differences } from "../../charts/differences.ts";
import { tableCard } from "../../render/html-table.ts";
import { escaped } from "../../render/html-text.ts";
import { figures, renderPage } from "../../render/page.ts";
import { type PictureOptions, writeWithPictures } from "../../render/pictures.ts";
import { meanLabel } from "../metrics.ts";
import {
  explanation,
  instanceCostsTable,
  metricTable,
  otherMetricsTable,
  primaryMetric,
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

const chartsOf = (result: ComparisonResult): Chart[] =>
  [comparedValues(result), differences(result), byReplication(result)].filter((chart) => chart !== undefined);

export function renderComparisonPage(result: ComparisonResult): string {
  const { scenario, bokisimVersion, variants } = result;
  const charts: Chart[] = [];
  const files = [...new Set(variants.map(({ file }) => file))].join(", ");
  const title = `${scenario}: ${meanLabel(primaryMetric(result), result.seeds.length)}`;
  const body = `<header>
<h1>${escaped(title)}</h1>
${verdicts(result)
  .map((sentence) => `<p class="lead">${escaped(sentence)}</p>`)
  .join("\n")}
<p class="quiet facts">${escaped(explanation(result))}</p>
</header>
<main>
${figures(chartsOf(result), charts)}
${tableCard(metricTable(result))}
${tableCard(instanceCostsTable(result))}
${tableCard(otherMetricsTable(result))}
</main>
<footer><p class="quiet facts">${escaped(`${files} · bokisim ${bokisimVersion}`)}</p></footer>`;
  return renderPage(title, body, charts);
}
