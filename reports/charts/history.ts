/**
 * Draws a history's operations as bars, one lane per client. Those involved in the anomaly are highlighted.
 */

import type { Clock, Operation } from "../../histories/history.ts";
import { firstWhere } from "../../sim/structures/binary-search.ts";
import type { Counterexample } from "../histories/counterexample.ts";
import { callText, timeFormat } from "../histories/text.ts";
import { textWidthPixels } from "../render/font.ts";
import type { Chart, Row } from "./common/chart.ts";
import { laneEncoding } from "./common/parts.ts";
import { FAULT_COLOUR } from "./common/theme.ts";

const LANE_HEIGHT = 42;
const PLOT_PIXELS = 760;
const LABEL_PIXELS = 11;
/**
 * The spacing after an event of a highlighted operation, relative to other events. It leaves room for labels.
 */
const HIGHLIGHT_WEIGHT = 5;
const HIGHLIGHT_COLOUR = "#2f8fd8";
const OTHER_COLOUR = "#8b949e";
const EDGE_COLOUR = "#9a6ee8";

interface Bar {
  readonly operation: Operation;
  /** The index in the counterexample's operations, or -1 for a surrounding operation. */
  readonly place: number;
  readonly lane: number;
  readonly start: number;
  readonly end: number;
}

export function historyChart(counterexample: Counterexample, clock: Clock, name = "check"): Chart {
  const { operations, around, culprit, labels, texts, edges } = counterexample;
  const all = [...operations, ...around];
  const timeOf = timeFormat(all, clock);
  const columns = columnsOf(all, new Set(operations));
  const { lanes, laneOf } = lanesOf(all);
  const bars = all.map(
    (operation, place): Bar => ({
      operation,
      place: place < operations.length ? place : -1,
      lane: laneOf.get(operation)!,
      start: columns.at.get(operation.invoked)!,
      end: Number.isFinite(operation.returned) ? columns.at.get(operation.returned)! : columns.width,
    }),
  );
  const textOf = ({ operation, place }: Bar): string => {
    if (place < 0) return "";
    const label = labels?.[place];
    const text = texts?.[place] ?? callText(operation);
    return label === undefined ? text : `${label}: ${text}`;
  };
  const rows = bars.map((bar): Row => {
    const { operation, place, lane, start, end } = bar;
    const { index, process, invoked, returned } = operation;
    const isOpen = !Number.isFinite(returned);
    return {
      lane,
      start,
      end,
      index,
      process: String(process),
      call: texts?.[place] ?? callText(operation),
      label: fitting(textOf(bar), roomOf(bar, bars, columns.width)),
      invoked: timeOf(invoked),
      returned: isOpen ? "open" : timeOf(returned),
      kind:
        operation === culprit || operation.index === culprit?.index
          ? "wrong"
          : place < 0
            ? "other"
            : "highlighted",
      open: isOpen ? 1 : 0,
    };
  });
  const x = (field: string) => ({
    field,
    type: "quantitative",
    scale: { domain: [0, columns.width], nice: false },
    axis: null,
  });
  const y = (field: string) => laneEncoding(field, lanes, 140);
  const color = {
    condition: [
      { test: "datum.kind === 'wrong'", value: FAULT_COLOUR },
      { test: "datum.kind === 'other'", value: OTHER_COLOUR },
    ],
    value: HIGHLIGHT_COLOUR,
  };
  const tooltip = ["index", "process", "call", "invoked", "returned"].map((field) => ({
    field,
    type: "nominal",
  }));
  return {
    name,
    title: counterexample.message,
    description: `Each client has one lane. Events are in time order from left to right, but not to scale. A triangle marks an operation that never returned.`,
    columns: {
      index: "operation",
      process: "client",
      call: "call",
      invoked: "invoked",
      returned: "returned",
    },
    rows,
    isWide: true,
    spec: {
      height: lanes.length * LANE_HEIGHT,
      layer: [
        {
          mark: { type: "rule", strokeWidth: 9 },
          encoding: {
            x: x("start"),
            x2: { field: "end" },
            y: y("lane"),
            color,
            tooltip,
            opacity: { condition: { test: "datum.kind === 'other'", value: 0.35 }, value: 1 },
          },
        },
        {
          transform: [{ filter: "datum.open === 1" }],
          mark: { type: "point", shape: "triangle-right", filled: true, size: 130, opacity: 1 },
          encoding: { x: x("end"), y: y("lane"), color },
        },
        {
          mark: { type: "text", fontSize: LABEL_PIXELS, align: "left", baseline: "bottom", dy: -7 },
          encoding: { x: x("start"), y: y("lane"), color, text: { field: "label", type: "nominal" } },
        },
        ...edgeLayers(edges, bars, x, y),
      ],
    },
  };
}

/** Assigns an x position to each event, in time order, with wider spacing for highlighted operations. */
function columnsOf(all: readonly Operation[], highlighted: ReadonlySet<Operation>) {
  const weights = new Map<number, number>();
  for (const operation of all) {
    for (const moment of [operation.invoked, operation.returned]) {
      if (!Number.isFinite(moment)) continue;
      weights.set(
        moment,
        Math.max(weights.get(moment) ?? 0, highlighted.has(operation) ? HIGHLIGHT_WEIGHT : 1),
      );
    }
  }
  const at = new Map<number, number>();
  let width = 0;
  for (const moment of [...weights.keys()].sort((a, b) => a - b)) {
    at.set(moment, width);
    width += weights.get(moment)!;
  }
  return { at, width };
}

/** Assigns one lane to each client, and additional lanes where its operations overlap. */
function lanesOf(all: readonly Operation[]) {
  const ends: { readonly process: string | number; free: number }[] = [];
  const found = new Map<Operation, (typeof ends)[number]>();
  for (const operation of [...all].sort((a, b) => a.invoked - b.invoked)) {
    const { process, invoked, returned } = operation;
    let lane = ends.find((each) => each.process === process && each.free <= invoked);
    if (lane === undefined) ends.push((lane = { process, free: 0 }));
    lane.free = returned;
    found.set(operation, lane);
  }
  // Sort clients numerically if possible, otherwise by name.
  const inOrder = ends.toSorted((a, b) =>
    typeof a.process === "number" && typeof b.process === "number"
      ? a.process - b.process
      : String(a.process).localeCompare(String(b.process), "en"),
  );
  return {
    lanes: inOrder.map(({ process }) => (typeof process === "number" ? `client ${process}` : process)),
    laneOf: new Map([...found].map(([operation, lane]) => [operation, inOrder.indexOf(lane)])),
  };
}

/** Returns the pixels from the start of a bar to the next labelled bar in its lane. */
function roomOf(bar: Bar, bars: readonly Bar[], width: number): number {
  const next = bars
    .filter(({ lane, place, start }) => lane === bar.lane && place >= 0 && start > bar.start)
    .map(({ start }) => start);
  return ((Math.min(width, ...next) - bar.start) / width) * PLOT_PIXELS - 6;
}

function fitting(text: string, pixels: number): string {
  if (textWidthPixels(text, LABEL_PIXELS) <= pixels) return text;
  const isTooLong = (kept: number): boolean =>
    textWidthPixels(`${text.slice(0, kept)}…`, LABEL_PIXELS) > pixels;
  const length = firstWhere(1, text.length, isTooLong) - 1;
  return length <= 0 ? "" : `${text.slice(0, length)}…`;
}

type Axis = (field: string) => Readonly<Record<string, unknown>>;

function edgeLayers(edges: Counterexample["edges"], bars: readonly Bar[], x: Axis, y: Axis) {
  if (edges.length === 0) return [];
  const middle = ({ start, end }: Bar): number => (start + end) / 2;
  const values = edges.map(({ from, to, name }, number) => {
    const [a, b] = [bars[from]!, bars[to]!];
    // Offset the arrows, so that two between the same bars do not overlap.
    const shift = (number % 2 === 0 ? 0.12 : -0.12) * Math.max(1, a.end - a.start);
    const [startX, endX] = a.lane === b.lane ? [a.end, b.start] : [middle(a) + shift, middle(b) + shift];
    return {
      name,
      startX,
      endX,
      startY: a.lane,
      endY: b.lane,
      nameX: (startX + endX) / 2,
      nameY: (a.lane + b.lane) / 2,
      head: b.lane > a.lane ? "triangle-down" : b.lane < a.lane ? "triangle-up" : "triangle-right",
    };
  });
  return [
    {
      data: { values },
      mark: { type: "rule", strokeWidth: 1.5, color: EDGE_COLOUR },
      encoding: { x: x("startX"), x2: { field: "endX" }, y: y("startY"), y2: { field: "endY" } },
    },
    {
      data: { values },
      mark: { type: "point", filled: true, size: 60, opacity: 1, color: EDGE_COLOUR },
      encoding: {
        x: x("endX"),
        y: y("endY"),
        shape: { field: "head", type: "nominal", scale: null, legend: null },
      },
    },
    {
      data: { values },
      mark: { type: "text", fontSize: LABEL_PIXELS, align: "left", dx: 5, color: EDGE_COLOUR },
      encoding: { x: x("nameX"), y: y("nameY"), text: { field: "name", type: "nominal" } },
    },
  ];
}
