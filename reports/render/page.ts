/** The HTML shell of every report: one self-contained file with the chart data, libraries and font. */

import { readFileSync } from "node:fs";
import { type Chart, chartSpec } from "../charts/common/chart.ts";
import { themeConfig } from "../charts/common/theme.ts";
import { fontFace } from "./font.ts";
import { escaped } from "./html-text.ts";

const CHART_PADDING_PIXELS = 2;

/**
 * Renders a page. `body` is HTML whose chart placeholders come from calling `figures` with the same `charts`.
 */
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
  // A single pass, so that inserted content is never scanned for slots.
  return TEMPLATE.replaceAll(/\{\{(\w+)\}\}/g, (_, slot: string) => slots[slot]!);
}

/**
 * Returns placeholders for the `shown` charts and appends them to `charts`. Each refers to its chart by
 * index.
 */
export function figures(shown: readonly Chart[], charts: Chart[]): string {
  if (shown.length === 0) return "";
  return `<div class="pairs">${shown.map((chart) => figure(chart, charts)).join("\n")}</div>`;
}

function figure(chart: Chart, charts: Chart[]): string {
  const index = charts.push(chart) - 1;
  const width = chart.isWide === true ? ' class="wide"' : "";
  return `<figure${width} data-chart="${index}" aria-label="${escaped(chart.title)}"><div class="chart"></div>
<figcaption>${escaped(chart.description)}</figcaption>
<details class="data"><summary>Data</summary><div class="rows"></div></details></figure>`;
}

/**
 * Returns the top of a page: the conclusion, which is HTML, and the chart that supports it. They stand side by side,
 * so that a long conclusion cannot push the chart off the first screen.
 */
export function answer(conclusion: string, chart: Chart | undefined, charts: Chart[]): string {
  return `<section class="answer">${conclusion}${chart === undefined ? "" : figure(chart, charts)}</section>`;
}

// Read at import time, because the package could be updated before the pages are written.
const textOf = (file: URL): string => readFileSync(file, "utf8");
const TEMPLATE = textOf(new URL("../page/template.html", import.meta.url));
const STYLE = textOf(new URL("../page/style.css", import.meta.url));
const FIT = textOf(new URL("../page/fit.js", import.meta.url));
/** The libraries that draw the charts in the browser. */
const LIBRARIES = [
  new URL("../../node_modules/vega/build/vega.min.js", import.meta.url),
  new URL("../../node_modules/vega-lite/build/vega-lite.min.js", import.meta.url),
  new URL("../../node_modules/vega-embed/build/vega-embed.min.js", import.meta.url),
].map(textOf);

function libraryScript(source: string): string {
  // In a string or regular expression, `<\/script` is equivalent and does not close the element.
  return `<script>${source.replaceAll(/<\/(script)/gi, "<\\/$1").replaceAll(/^\/\/# sourceMappingURL=.*$/gm, "")}</script>`;
}

/** Serialises the charts for a script element. `<` is escaped, so that the data cannot close the element. */
function chartsJson(charts: readonly Chart[]): string {
  const data = {
    charts: charts.map((chart) => ({
      name: chart.name,
      columns: Object.entries(chart.columns).map(([field, title]) => ({ field, title })),
      spec: chartSpec(chart, "container"),
    })),
    themes: {
      light: themeConfig("light", CHART_PADDING_PIXELS),
      dark: themeConfig("dark", CHART_PADDING_PIXELS),
    },
  };
  return JSON.stringify(data).replaceAll("<", "\\u003c");
}
