/** Writes the data, page and charts of a capacity search. */

import { join } from "node:path";
import type { CapacityResult } from "../../../experiments/capacity/capacity.ts";
import { capacityBars } from "../../charts/capacity.ts";
import { missedTargets } from "../../charts/capacity-probes.ts";
import type { Chart } from "../../charts/common/chart.ts";
import { throughputLatency } from "../../charts/throughput-latency.ts";
import { tableCard } from "../../render/html-table.ts";
import { conclusion, escaped } from "../../render/html-text.ts";
import { answer, figures, renderPage } from "../../render/page.ts";
import { type PictureOptions, writeWithPictures } from "../../render/pictures.ts";
import { capacityConclusion, capacityFacts, capacityTable, capacityTitle } from "./capacity.ts";

/** Writes `capacity.json`, `capacity.html` and `charts/`, and returns the path of the page. */
export async function writeCapacity(
  result: CapacityResult,
  directory: string,
  pictures: PictureOptions = {},
): Promise<string> {
  const files = {
    "capacity.json": () => `${JSON.stringify(result, undefined, 2)}\n`,
    "capacity.html": () => renderCapacityPage(result),
  };
  await writeWithPictures(directory, files, () => chartsOf(result), pictures);
  return join(directory, "capacity.html");
}

const chartsOf = (result: CapacityResult): Chart[] => {
  const bars = capacityBars(result);
  return [...missedTargets(result), ...throughputLatency(result), ...(bars === undefined ? [] : [bars])];
};

export function renderCapacityPage(result: CapacityResult): string {
  const { scenario, variants, file, bokisimVersion, load, precision } = result;
  const charts: Chart[] = [];
  const all = chartsOf(result);
  // A single bar would only repeat the sentence.
  const lead = all.find(({ name }) => name === "capacity" && variants.length > 1) ?? all[0];
  const varied = load.map(({ path }) => path).join(", ");
  const body = `<header>
<h1>${escaped(scenario)}</h1>
<p class="lead">${escaped(capacityTitle(result))}</p>
<p class="quiet facts">${escaped(`varied: ${varied} · precision ${precision * 100}% · ${capacityFacts(result)}`)}</p>
</header>
<main>
${answer(conclusion(capacityConclusion(result)), lead, charts)}
${tableCard(capacityTable(result))}
${figures(
  all.filter((each) => each !== lead),
  charts,
)}
</main>
<footer><p class="quiet facts">${escaped(`${file} · bokisim ${bokisimVersion}`)}</p></footer>`;
  return renderPage(scenario, body, charts);
}
