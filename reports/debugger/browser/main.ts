/** The entry point of the debugger page's script. The files in this directory run in the browser. */

/// <reference lib="dom" />

import { h, render } from "preact";
import type { StepLog } from "../../../scenarios/tracing/step-log.ts";
import { App } from "./app.ts";
import { indexLog } from "./log-index.ts";

const log = JSON.parse(document.getElementById("log")!.textContent) as StepLog;
render(h(App, { index: indexLog(log) }), document.getElementById("debugger")!);
document.body.dataset.state = "ready";
