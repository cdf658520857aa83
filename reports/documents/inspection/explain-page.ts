/** Writes the data, page and waterfall chart of an explanation. */

import { join } from "node:path";
import type { Explanation } from "../../../scenarios/tracing/explanation.ts";
import type { Chart } from "../../charts/common/chart.ts";
import { explanationResources, explanationWaterfall } from "../../charts/explanation.ts";
import { tableCard } from "../../render/html-table.ts";
import { escaped } from "../../render/html-text.ts";
import { figures, renderPage } from "../../render/page.ts";
import { type PictureOptions, writeWithPicture } from "../../render/pictures.ts";
import { explainedTable, explanationSentence, explanationTitle, factsOf } from "./explain.ts";

export interface WrittenExplanation {
  readonly json: string;
  readonly html: string;
  readonly svg: string;
}

/** Returns the content of `explanation.json`. */
export const explanationJson = (explanation: Explanation): string =>
  `${JSON.stringify(explanation, undefined, 2)}\n`;

export async function writeExplanation(
  explanation: Explanation,
  directory: string,
  pictures: PictureOptions = {},
): Promise<WrittenExplanation> {
  const name = join(directory, "explanation");
  const files = { json: () => explanationJson(explanation), html: () => explanationHtml(explanation) };
  await writeWithPicture(name, files, () => explanationWaterfall(explanation), pictures);
  return { json: `${name}.json`, html: `${name}.html`, svg: `${name}.svg` };
}

export function explanationHtml(explanation: Explanation): string {
  const charts: Chart[] = [];
  const { scenario, variant, file, bokisimVersion } = explanation;
  const title = explanationTitle(explanation);
  const named = variant === "base" ? scenario : `${scenario}, ${variant}`;
  const body = `<header>
<h1>${escaped(title)}</h1>
<p class="lead">${escaped(explanationSentence(explanation))}</p>
</header>
<main>
${figures([explanationWaterfall(explanation), explanationResources(explanation) ?? []].flat(), charts)}
${tableCard(explainedTable(explanation, "phase"))}
${tableCard(explainedTable(explanation, "resource"))}
${tableCard(explainedTable(explanation, "place"))}
</main>
<footer>
${factsOf(explanation)
  .map((fact) => `<p class="quiet">${escaped(fact)}</p>`)
  .join("\n")}
<p class="quiet facts">${escaped(`${named} · ${file} · bokisim ${bokisimVersion}`)}</p>
</footer>`;
  return renderPage(`${scenario}: ${title}`, body, charts);
}
