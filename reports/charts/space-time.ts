/** A space-time diagram, with one horizontal line per process and one arrow per message. */

import type { SpaceTime } from "../../scenarios/tracing/space-time.ts";
import { formatDuration, formatNanos } from "../render/format.ts";
import { LABEL_PIXELS, placeLabels, withoutOverlaps } from "./common/arrow-labels.ts";
import { type Chart, HOVER_LAYER, type Row } from "./common/chart.ts";
import { compact, laneEncoding, timeUnit, tooltipFor } from "./common/parts.ts";
import { FAULT_COLOUR } from "./common/theme.ts";

const LANE_HEIGHT = 46;
/** The minimum plot width, which is assumed when placing labels. */
const PLOT_PIXELS = 540;
/** More labels would overlap. */
const LABELS_MAX = 25;
/**
 * An operation that starts after this fraction of the time axis is labelled on its left, where there is room.
 */
const LABEL_LEFT_SHARE = 0.85;
const KINDS_MAX = 6;
/** Visible in both the light and the dark theme. */
const OPERATION_COLOUR = "#2f8fd8";
/** Violet, which is not used for any message kind. */
const CHANGE_COLOUR = "#9a6ee8";
const ON_PATH = "on the critical path";
const BESIDES = "other messages";
const OTHER = "other kinds";
/**
 * The length of a lost message's arrow, as fractions of the distance to its receiver and of the time axis.
 */
const LOST_WAY = 0.6;
const LOST_TIME = 0.03;

export function spaceTimeChart(diagram: SpaceTime): Chart {
  const { nodes, messages, fromNanos, untilNanos, operation } = diagram;
  const lengthNanos = untilNanos - fromNanos;
  const unit = timeUnit(lengthNanos);
  const at = (nanos: number): number => compact((nanos - fromNanos) / unit.size);
  const classes = classesOf(diagram);
  const rows: Row[] = messages.map(({ kind, from, to, sentNanos, arrivedNanos, onPath }) => ({
    kind,
    from: nodes[from]!,
    to: nodes[to]!,
    fromNode: from,
    toNode: arrivedNanos === null ? from + LOST_WAY * (to - from) : to,
    sent: at(sentNanos),
    arrived: arrivedNanos === null ? at(sentNanos + LOST_TIME * lengthNanos) : at(arrivedNanos),
    label: messages.length <= LABELS_MAX || onPath ? kind : "",
    head: arrivedNanos === null ? "lost" : to > from ? "down" : to < from ? "up" : "same",
    took: arrivedNanos === null ? "lost" : formatNanos(arrivedNanos - sentNanos),
    class: operation === null ? (classes.includes(kind) ? kind : OTHER) : onPath ? ON_PATH : BESIDES,
  }));
  const x = (field: string) => ({
    field,
    type: "quantitative",
    scale: { domain: [0, at(untilNanos)], nice: false },
    axis: { title: `${unit.symbol} since ${sinceText(diagram)}`, tickCount: 8, grid: false },
  });
  const y = (field: string) => laneEncoding(field, nodes, 200);
  const color = {
    field: "class",
    type: "nominal",
    scale:
      operation === null
        ? { domain: withoutFaultColour(classes) }
        : { domain: [ON_PATH, BESIDES], range: ["#d55e00", "#8b949e"] },
    legend: { title: null, columns: 4, values: classes },
  };
  const messageTooltip = [
    { field: "kind", type: "nominal", title: "message" },
    { field: "from", type: "nominal" },
    { field: "to", type: "nominal" },
    { field: "took", type: "nominal", title: "time in flight" },
  ];
  return {
    name: "space-time",
    title:
      operation === null
        ? `Messages from ${formatDuration(fromNanos)} to ${formatDuration(untilNanos)}`
        : `The p${operation.percentile} ${operation.name}: ${formatNanos(operation.latencyNanos)}`,
    description: `Each process is a line, which is thick while the process is busy. Arrows are messages, and a cross marks a lost one.${diagram.marks.length === 0 ? "" : " Dashed lines mark the labelled events."} Drag to pan and scroll to zoom.`,
    columns: {
      kind: "message",
      from: "from",
      to: "to",
      sent: `sent (${unit.symbol})`,
      arrived: `arrived (${unit.symbol})`,
      took: "time in flight",
      class: operation === null ? "group" : "path",
    },
    rows,
    spec: {
      height: nodes.length * LANE_HEIGHT,
      layer: [
        ...faultLayers(diagram, at, x, y),
        ...markLayers(diagram, at, x),
        {
          // An invisible layer that enables panning and zooming. Image files omit it.
          name: `${HOVER_LAYER}-move`,
          params: [{ name: "move", select: { type: "interval", encodings: ["x"] }, bind: "scales" }],
          data: { values: [{ end: 0 }, { end: at(untilNanos) }] },
          mark: { type: "point", opacity: 0 },
          encoding: { x: x("end") },
        },
        {
          data: { values: nodes.map((_, node) => ({ node })) },
          mark: { type: "rule", color: "#8b949e", opacity: 0.6 },
          encoding: { y: y("node") },
        },
        {
          data: {
            values: diagram.steps.map(({ node, input, fromNanos: from, untilNanos: until, onPath }) => ({
              node,
              input,
              start: at(from),
              end: at(until),
              length: formatNanos(until - from),
              class: operation === null || onPath ? "" : BESIDES,
            })),
          },
          mark: { type: "rule", strokeWidth: 7, color: "#57606a", clip: true },
          encoding: {
            x: x("start"),
            x2: { field: "end" },
            y: y("node"),
            opacity: { condition: { test: `datum.class === '${BESIDES}'`, value: 0.4 }, value: 0.9 },
            tooltip: tooltipFor({ input: "handling", length: "length" }),
          },
        },
        ...operationLayers(diagram, at, x, y),
        {
          mark: { type: "rule", strokeWidth: 1.2, clip: true },
          encoding: {
            x: x("sent"),
            x2: { field: "arrived" },
            y: y("fromNode"),
            y2: { field: "toNode" },
            color,
            tooltip: messageTooltip,
          },
        },
        {
          mark: { type: "point", filled: true, size: 42, opacity: 1, clip: true },
          encoding: {
            x: x("arrived"),
            y: y("toNode"),
            color,
            tooltip: messageTooltip,
            shape: {
              field: "head",
              type: "nominal",
              scale: {
                domain: ["down", "up", "same", "lost"],
                range: ["triangle-down", "triangle-up", "triangle-right", "cross"],
              },
              legend: null,
            },
          },
        },
        ...messageLabels(rows, at(untilNanos)).map(({ align, values }) => ({
          data: { values },
          mark: {
            type: "text",
            fontSize: LABEL_PIXELS,
            align,
            baseline: "middle",
            clip: true,
            dx: align === "left" ? 5 : -5,
          },
          encoding: {
            x: x("at"),
            y: y("node"),
            color,
            text: { field: "label", type: "nominal" },
          },
        })),
      ],
    },
  };
}

/** Returns the arrow labels, grouped by alignment. Arrows whose label does not fit have only a tooltip. */
function messageLabels(rows: readonly Row[], end: number) {
  const pixelsPerUnit = PLOT_PIXELS / end;
  const point = (time: string, node: string) => (row: Row) =>
    [Number(row[time]) * pixelsPerUnit, Number(row[node]) * LANE_HEIGHT] as const;
  const [from, to] = [point("sent", "fromNode"), point("arrived", "toNode")];
  const placed = placeLabels(
    rows.map((row) => ({ label: String(row.label), from: from(row), to: to(row) })),
    PLOT_PIXELS,
    LANE_HEIGHT,
  );
  const between = (row: Row, share: number, first: string, last: string): number =>
    Number(row[first]) + share * (Number(row[last]) - Number(row[first]));
  const values = rows.flatMap((row, i) => {
    const place = placed[i];
    if (place === undefined) return [];
    const { share, align } = place;
    const at = between(row, share, "sent", "arrived");
    const node = between(row, share, "fromNode", "toNode");
    return [{ at, node, align, label: row.label!, class: row.class! }];
  });
  return (["left", "right"] as const)
    .map((align) => ({ align, values: values.filter((each) => each.align === align) }))
    .filter((each) => each.values.length > 0);
}

/** Returns the message classes that get their own colour, most frequent first. */
function classesOf({ messages, operation }: SpaceTime): string[] {
  if (operation !== null) return [ON_PATH, BESIDES];
  const counts = new Map<string, number>();
  for (const { kind } of messages) counts.set(kind, (counts.get(kind) ?? 0) + 1);
  const kinds = [...counts].sort(([a, n], [b, m]) => m - n || (a < b ? -1 : 1)).map(([kind]) => kind);
  return kinds.length <= KINDS_MAX + 1 ? kinds : [...kinds.slice(0, KINDS_MAX), OTHER];
}

/** Skips the theme's sixth colour, which is reserved for faults and violations. */
const withoutFaultColour = (classes: readonly string[]): string[] =>
  classes.length < 6 ? [...classes] : [...classes.slice(0, 5), "", ...classes.slice(5)];

const sinceText = ({ operation, fromNanos }: SpaceTime): string =>
  operation === null ? formatDuration(fromNanos) : "the call";

/** The outcome of an operation that never completed. */
const OPEN = "open";

type At = (nanos: number) => number;
type Axis = (field: string) => Readonly<Record<string, unknown>>;

function operationLayers({ operations, untilNanos: endNanos }: SpaceTime, at: At, x: Axis, y: Axis) {
  const edge = LABEL_LEFT_SHARE * at(endNanos);
  const values = operations.map(({ name, node, fromNanos, untilNanos, outcome, broken }) => {
    const length = outcome === OPEN ? "(no response)" : formatNanos(untilNanos - fromNanos);
    return {
      name,
      node: node - 0.2,
      start: at(fromNanos),
      end: at(untilNanos),
      outcome,
      length,
      broken,
      label: operations.length <= LABELS_MAX || broken ? `${name} ${length}` : "",
      labelAt: Math.max(0, at(fromNanos)),
    };
  });
  const labels = withoutOverlaps(
    values
      .filter(({ label }) => label !== "")
      // The operations of a violation come first, so that their labels win.
      .sort((a, b) => Number(b.broken) - Number(a.broken))
      .map((value) => ({
        ...value,
        x: (value.labelAt / at(endNanos)) * PLOT_PIXELS,
        y: value.node * LANE_HEIGHT,
        align: value.labelAt > edge ? ("right" as const) : ("left" as const),
      })),
  );
  const color = { condition: { test: "datum.broken", value: FAULT_COLOUR }, value: OPERATION_COLOUR };
  return [
    {
      data: { values },
      mark: { type: "rule", opacity: 1, clip: true },
      encoding: {
        x: x("start"),
        x2: { field: "end" },
        y: y("node"),
        color,
        strokeWidth: { condition: { test: "datum.broken", value: 5 }, value: 3 },
        tooltip: ["name", "length", "outcome"].map((field) => ({ field, type: "nominal" })),
      },
    },
    ...(["left", "right"] as const).map((align) => ({
      data: { values: labels.filter((each) => each.align === align) },
      mark: {
        type: "text",
        fontSize: 10,
        align,
        dx: align === "left" ? 0 : -2,
        baseline: "bottom",
        dy: -3,
      },
      encoding: { x: x("labelAt"), y: y("node"), color, text: { field: "label", type: "nominal" } },
    })),
  ];
}

function markLayers({ marks, untilNanos }: SpaceTime, at: At, x: Axis) {
  if (marks.length === 0) return [];
  const values = marks.map(({ name, atNanos, broken }, i) => ({
    name,
    at: at(atNanos),
    broken,
    align: at(atNanos) < (1 - LABEL_LEFT_SHARE) * at(untilNanos) ? ("left" as const) : ("right" as const),
    // Alternate between two lines, so that neighbouring labels do not overlap.
    line: i % 2,
  }));
  const color = { condition: { test: "datum.broken", value: FAULT_COLOUR }, value: CHANGE_COLOUR };
  const positions = [0, 1].flatMap((line) => (["left", "right"] as const).map((align) => ({ line, align })));
  return [
    {
      data: { values },
      mark: { type: "rule", strokeWidth: 2, strokeDash: [5, 3], clip: true },
      encoding: { x: x("at"), color, tooltip: [{ field: "name", type: "nominal" }] },
    },
    ...positions.flatMap(({ line, align }) => {
      const here = values.filter((each) => each.line === line && each.align === align);
      if (here.length === 0) return [];
      const offset = { dx: align === "left" ? 4 : -4, dy: 1 + 11 * line };
      return [
        {
          data: { values: here },
          mark: { type: "text", fontSize: LABEL_PIXELS, align, baseline: "top", ...offset },
          encoding: { x: x("at"), y: { value: 0 }, color, text: { field: "name", type: "nominal" } },
        },
      ];
    }),
  ];
}

function faultLayers({ faults }: SpaceTime, at: At, x: Axis, y: Axis) {
  if (faults.length === 0) return [];
  const values = faults.map(({ fault, node, fromNanos, untilNanos }) => ({
    fault,
    top: node - 0.42,
    bottom: node + 0.42,
    start: at(fromNanos),
    end: at(untilNanos),
  }));
  return [
    {
      data: { values },
      mark: { type: "rect", color: FAULT_COLOUR, opacity: 0.18, clip: true },
      encoding: {
        x: x("start"),
        x2: { field: "end" },
        y: y("top"),
        y2: { field: "bottom" },
        tooltip: [{ field: "fault", type: "nominal" }],
      },
    },
    {
      data: { values },
      mark: {
        type: "text",
        fontSize: 10,
        align: "left",
        baseline: "bottom",
        dx: 3,
        dy: -2,
        color: FAULT_COLOUR,
      },
      encoding: { x: x("start"), y: y("bottom"), text: { field: "fault", type: "nominal" } },
    },
  ];
}
