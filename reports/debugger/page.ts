/** Renders a step log as the debugger page: one self-contained HTML file (docs/guides/debugger.md). */

import type { StepLog } from "../../scenarios/tracing/step-log.ts";
import { inlineCode, inlineJson, interactivePage } from "../render/interactive-page.ts";
import { debuggerScript } from "./script.ts";

/** Blocks all network requests. */
const POLICY =
  "default-src 'none'; script-src 'unsafe-inline'; style-src 'unsafe-inline'; img-src data:; font-src data:";

export async function debuggerPage(log: StepLog): Promise<string> {
  const { code } = await debuggerScript();
  return interactivePage({
    title: `${log.title} · bokisim debugger`,
    policy: POLICY,
    body: `<noscript>This page needs JavaScript. <code>bokisim replay</code> prints the same steps in a terminal.</noscript>
<div id="debugger"></div>
<script type="application/json" id="log">${inlineJson(log)}</script>
<script>${inlineCode(code)}</script>`,
  });
}
