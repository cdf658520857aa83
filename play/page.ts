/** Renders the page of `bokisim play`: one self-contained HTML file. */

import { readdirSync, readFileSync } from "node:fs";
import { inlineCode, inlineJson, interactivePage } from "../reports/render/interactive-page.ts";
import { EXAMPLE_APPLICATION } from "./examples.ts";
import type { PageData } from "./page-data.ts";
import { playScript, workerScript } from "./script.ts";

const STYLE = readFileSync(new URL("play.css", import.meta.url), "utf8");
const APPLICATIONS = new URL("../scenarios/apps/", import.meta.url);

/** Blocks all network requests, and eval. */
const POLICY =
  "default-src 'none'; script-src 'unsafe-inline'; worker-src blob:; style-src 'unsafe-inline'; img-src data: blob:; font-src data:";

/** `programs` is the result of `embedPrograms`. The page has the built-in applications besides `data.files`. */
export async function playPage(data: PageData, programs: string): Promise<string> {
  const [page, worker] = await Promise.all([playScript(), workerScript()]);
  const builtIn = builtInApplications();
  const ofTour = data.hasTour && { [EXAMPLE_APPLICATION]: builtIn[`apps/${EXAMPLE_APPLICATION}`] };
  const files = { ...builtIn, ...ofTour, ...data.files };
  return interactivePage({
    title: data.hasTour ? "bokisim play" : `${data.examples[0]!.title} · bokisim play`,
    policy: POLICY,
    styles: [STYLE],
    body: `<noscript>This page needs JavaScript. <code>bokisim run</code> simulates a scenario in a terminal.</noscript>
<div id="play"></div>
<script type="application/json" id="data">${inlineJson({ ...data, files })}</script>
<script type="text/plain" id="worker">${inlineCode(programs + worker.code)}</script>
<script>${inlineCode(page.code)}</script>`,
  });
}

/** Returns each application's text by the name that the built-in scenarios use for it. */
function builtInApplications(): Record<string, string> {
  const names = readdirSync(APPLICATIONS).filter((name) => name.endsWith(".yaml"));
  return Object.fromEntries(
    names.sort().map((name) => [`apps/${name}`, readFileSync(new URL(name, APPLICATIONS), "utf8")]),
  );
}
