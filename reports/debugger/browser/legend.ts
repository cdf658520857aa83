/** The key to the diagram's symbols. */

import { type ComponentChildren, h } from "preact";
import { marker } from "./lanes.ts";

const stroke = (name: string, d = "M1 8H19"): ComponentChildren => h("g", { class: name }, h("path", { d }));
const bar = (name: string): ComponentChildren => h("path", { class: `bar ${name}`, d: "M10 1V15" });

export function Legend(): ComponentChildren {
  const entries: [string, ComponentChildren][] = [
    ["message", stroke("line message", "M1 8H19m-6 -3l6 3l-6 3")],
    ["not received", stroke("line unreceived", "M1 8H16m-3 -3l6 6m0 -6l-6 6")],
    ["timer", marker("timer", 10, 8)],
    ["sync", marker("sync", 10, 8)],
    ["unsynced write", bar("unsynced")],
    ["write later lost", bar("lost")],
    ["start", marker("start", 10, 8)],
    ["crash", marker("crash", 10, 8)],
    ["down", bar("down")],
    ["fault", marker("fault", 10, 8)],
  ];
  return h(
    "div",
    { class: "legend quiet" },
    entries.map(([text, symbol]) => h("span", null, h("svg", { width: 20, height: 16 }, symbol), text)),
    h("span", null, "Keys: ← → step · Shift+← → same process · C cause · V violation · F filter"),
  );
}
