/** Renders a step log as the debugger page: one self-contained HTML file (docs/guides/debugger.md). */

import { readFileSync } from "node:fs";
import type { StepLog } from "../../scenarios/tracing/step-log.ts";
import { fontFace } from "../render/font.ts";
import { escaped } from "../render/html-text.ts";
import { debuggerScript } from "./script.ts";

// Read at import time, because the package could be updated before the pages are written.
const STYLES = [
  new URL("../page/style.css", import.meta.url),
  new URL("../page/debugger.css", import.meta.url),
].map((file) => readFileSync(file, "utf8"));

/** Blocks all network requests. */
const POLICY =
  "default-src 'none'; script-src 'unsafe-inline'; style-src 'unsafe-inline'; img-src data:; font-src data:";

export async function debuggerPage(log: StepLog): Promise<string> {
  const { code } = await debuggerScript();
  // With `<` escaped, the data cannot close its element.
  const data = JSON.stringify(log).replaceAll("<", "\\u003c");
  return `<!doctype html>
<html lang="en">
<head>
<meta charset="utf-8">
<meta name="viewport" content="width=device-width, initial-scale=1">
<meta http-equiv="Content-Security-Policy" content="${POLICY}">
<link rel="icon" href="data:,">
<title>${escaped(`${log.title} · bokisim debugger`)}</title>
<style>
${[fontFace(400), fontFace(600), ...STYLES].join("\n")}
</style>
</head>
<body data-state="loading">
<noscript>This page needs JavaScript. <code>bokisim replay</code> prints the same steps in a terminal.</noscript>
<div id="debugger"></div>
<script type="application/json" id="log">${data}</script>
<script>${code.replaceAll(/<\/(script)/gi, "<\\/$1")}</script>
</body>
</html>
`;
}
