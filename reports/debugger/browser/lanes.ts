/** Draws the lanes of the space-time diagram for the rows that are in view. */

import { type ComponentChildren, h } from "preact";
import type { LoggedStep } from "../../../scenarios/tracing/step-log.ts";
import type { Layout, Line, Row } from "./rows.ts";

export const ROW_PIXELS = 42;
/** Bounds the lines that cross the view without starting or ending in it. */
const PASSING_LINES_MAX = 150;
const BARS: readonly Line["kind"][] = ["fault", "down", "unsynced", "lost"];

export interface LanesProps {
  readonly layout: Layout;
  readonly lanePixels: number;
  /** The rows in view. `last` is exclusive. */
  readonly first: number;
  readonly last: number;
  readonly selected: LoggedStep | undefined;
  readonly select: (number: number) => void;
}

export function Lanes({ layout, lanePixels, first, last, selected, select }: LanesProps): ComponentChildren {
  const { rows, columns, lines } = layout;
  const xs = new Map(columns.map((process, at) => [process, (at + 0.5) * lanePixels]));
  const y = (row: number): number => (row - first + 0.5) * ROW_PIXELS;
  const height = (last - first) * ROW_PIXELS;
  let passing = 0;
  const visible = lines.filter(({ kind, fromRow, toRow }) => {
    if (toRow < first - 1 || fromRow > last) return false;
    return fromRow >= first || toRow < last || BARS.includes(kind) || passing++ < PASSING_LINES_MAX;
  });
  const path = (line: Line): ComponentChildren => {
    const { kind, fromProcess, toProcess, fromRow, toRow, steps } = line;
    const d = pathOf(kind, xs.get(fromProcess)!, y(fromRow), xs.get(toProcess)!, y(toRow), lanePixels);
    if (BARS.includes(kind)) return h("path", { class: `bar ${kind}`, d });
    const isSelected = selected !== undefined && steps.includes(selected);
    return h(
      "g",
      { class: `line ${kind}${isSelected ? " selected" : ""}`, onClick: () => select(steps.at(-1)!.number) },
      h("path", { class: "target", d }),
      h("path", { d }),
    );
  };
  return h(
    "svg",
    { class: "lanes", width: columns.length * lanePixels, height, "aria-hidden": true },
    h("path", { class: "lifeline", d: [...xs.values()].map((x) => `M${x} 0V${height}`).join("") }),
    visible.filter(({ kind }) => BARS.includes(kind)).map(path),
    visible.filter(({ kind }) => !BARS.includes(kind)).map(path),
    rows.slice(first, last).flatMap((row, at) =>
      row.kind === "cycle"
        ? []
        : processesOf(row)
            .filter((process) => xs.has(process))
            .map((process) =>
              marker(row.kind === "step" ? row.step.input.kind : row.kind, xs.get(process)!, y(first + at)),
            ),
    ),
  );
}

function processesOf(row: Exclude<Row, { kind: "cycle" }>): readonly number[] {
  if (row.kind === "step") return [row.step.process];
  return row.kind === "violation" ? row.violation.processes : row.fault.processes;
}

const MARKERS = {
  message: "m-4 0a4 4 0 1 0 8 0a4 4 0 1 0 -8 0",
  timer: "m-4.5 0a4.5 4.5 0 1 0 9 0a4.5 4.5 0 1 0 -9 0m4.5 -3v3h2.5",
  sync: "m-4.5 -4.5h9v9h-9z",
  start: "m-6 -4h12l-6 9z",
  crash: "m-5 -5l10 10m0 -10l-10 10",
  fault: "m2 -8l-7 9h5l-2 7l7 -9h-5z",
  recovery: "m-6 0h12",
  violation: "m0 -7l7 7l-7 7l-7 -7z",
} as const;

export const marker = (kind: keyof typeof MARKERS, x: number, y: number): ComponentChildren =>
  h("path", { class: `marker ${kind}`, d: `M${x} ${y}${MARKERS[kind]}` });

function pathOf(
  kind: Line["kind"],
  x1: number,
  y1: number,
  x2: number,
  y2: number,
  lanePixels: number,
): string {
  if (BARS.includes(kind)) return `M${x1} ${y1}V${y2}`;
  if (kind === "unreceived") {
    const x = x1 + (Math.sign(x2 - x1) || 1) * Math.max(Math.abs(x2 - x1) - lanePixels / 2, lanePixels / 2);
    return `M${x1} ${y1}L${x} ${y2}m-3 -3l6 6m0 -6l-6 6`;
  }
  if (x1 === x2) {
    // Timers bend to the left of the lane. Syncs and messages that a process sends to itself bend to the right.
    const bend = (kind === "timer" ? -1 : 1) * Math.min(14, lanePixels * 0.4);
    return `M${x1} ${y1}q${bend} 0 ${bend} 14V${y2 - 14}q0 14 ${-bend} 14`;
  }
  const angle = Math.atan2(y2 - y1, x2 - x1);
  const back = (x: number, y: number, pixels: number, turn = 0): [number, number] => [
    x - pixels * Math.cos(angle + turn),
    y - pixels * Math.sin(angle + turn),
  ];
  const tip = back(x2, y2, 5);
  return `M${x1} ${y1}L${tip}M${back(...tip, 8, 0.4)}L${tip}L${back(...tip, 8, -0.4)}`;
}
