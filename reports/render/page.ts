/** The frame of every report: one HTML file that opens offline, with the charts' data, tooltips and a table behind each chart. */

import { readFileSync } from "node:fs";
import { type Chart, chartSpec } from "../charts/common/chart.ts";
import { themeConfig } from "../charts/common/theme.ts";
import { fontFace } from "./font.ts";
import { escaped } from "./html-text.ts";

const CHART_PADDING_PIXELS = 2;

/** `body`: HTML, with places for the charts made by `figures` with the same list. */
export function renderPage(title: string, body: string, charts: readonly Chart[]): string {
  const slots: Readonly<Record<string, string>> = {
    title: escaped(`${title} · bokisim`),
    font: fontFace(400),
    style: `${fontFace(600)}\n${STYLE}`,
    body,
    charts: chartsJson(charts),
    fit: FIT.replaceAll(/^export /gm, ""),
    libraries: LIBRARIES.map(libraryScript).join("\n"),
  };
  // One pass: what is filled in is never searched for slots again.
  return TEMPLATE.replaceAll(/\{\{(\w+)\}\}/g, (_, slot: string) => slots[slot]!);
}

/** Places for charts, which are added to the list of the page: a figure names its chart by the index in that list. */
export function figures(shown: readonly Chart[], charts: Chart[]): string {
  if (shown.length === 0) return "";
  const elements = shown.map((chart) => {
    const index = charts.push(chart) - 1;
    const width = chart.isWide === true ? ' class="wide"' : "";
    return `<figure${width} data-chart="${index}" aria-label="${escaped(chart.title)}"><div class="chart"></div>
<figcaption>${escaped(chart.description)}</figcaption>
<details class="data"><summary>Data</summary><div class="rows"></div></details></figure>`;
  });
  return `<div class="pairs">${elements.join("\n")}</div>`;
}

// Read with this module: when pages are written, somebody may have updated the package.
const textOf = (file: URL): string => readFileSync(file, "utf8");
const TEMPLATE = textOf(new URL("../page/template.html", import.meta.url));
const STYLE = textOf(new URL("../page/style.css", import.meta.url));
const FIT = textOf(new URL("../page/fit.js", import.meta.url));
/** What draws the charts in a browser. */
const LIBRARIES = [
  new URL("../../node_modules/vega/build/vega.min.js", import.meta.url),
  new URL("../../node_modules/vega-lite/build/vega-lite.min.js", import.meta.url),
  new URL("../../node_modules/vega-embed/build/vega-embed.min.js", import.meta.url),
].map(textOf);

function libraryScript(source: string): string {
  // In a string or a regular expression of the source `<\/script` means the same and does not end the element.
  return `<script>${source.replaceAll(/<\/(script)/gi, "<\\/$1").replaceAll(/^\/\/# sourceMappingURL=.*$/gm, "")}</script>`;
}

/** Data in a script element: no `<` may stand in it, and JSON has an escape for that. */
function chartsJson(charts: readonly Chart[]): string {
  const data = {
    charts: charts.map((chart) => ({
      name: chart.name,
      columns: chart.columns,
      spec: chartSpec(chart, "container"),
    })),
    themes: {
      light: themeConfig("light", CHART_PADDING_PIXELS),
      dark: themeConfig("dark", CHART_PADDING_PIXELS),
    },
  };
  return JSON.stringify(data).replaceAll("<", "\\u003c");
}
