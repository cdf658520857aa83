/** The entry point of the play page's script. The files in this directory run in the browser's main thread. */

/// <reference lib="dom" />

import { h, render } from "preact";
import type { PageData } from "../page-data.ts";
import { App } from "./app.ts";
import { Player } from "./player.ts";
import { Simulator } from "./simulator.ts";

const data = JSON.parse(document.getElementById("data")!.textContent) as PageData;
const player = new Player(new Simulator(data.files));
render(h(App, { data, player }), document.getElementById("play")!);
player.enqueue(async () => {
  document.body.dataset.state = "ready";
});
void player.loop();
