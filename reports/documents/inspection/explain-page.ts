/** Writes the data, page and waterfall chart of an explanation. */

import { join } from "node:path";
import { type Content, makeDirectory, writeTogether } from "../../../scenarios/format/files/atomic-write.ts";
import type { Explanation } from "../../../scenarios/tracing/explanation.ts";
import type { Chart } from "../../charts/common/chart.ts";
import { explanationResources, explanationWaterfall } from "../../charts/explanation.ts";
import { tableCard } from "../../render/html-table.ts";
import { escaped } from "../../render/html-text.ts";
import { figures, renderPage } from "../../render/page.ts";
import { type PictureOptions, picture } from "../../render/pictures.ts";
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
  await makeDirectory(directory);
  const name = join(directory, "explanation");
  const written = { json: `${name}.json`, html: `${name}.html`, svg: `${name}.svg` };
  async function* files(): AsyncGenerator<[path: string, Content]> {
    yield [written.json, explanationJson(explanation)];
    yield [written.html, explanationHtml(explanation)];
    yield* picture(explanationWaterfall(explanation), name, pictures);
  }
  await writeTogether(files());
  return written;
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
${figures([explanationWaterfall(explanation), explanationResources(explanation)], charts)}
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
