/** The live charts of throughput and latency. A chart is compiled once, and then only its data changes. */

import { type ComponentChildren, h } from "preact";
import { useEffect, useRef, useState } from "preact/hooks";
import { parse, View } from "vega";
import { expressionInterpreter } from "vega-interpreter";
import { compile, type TopLevelSpec } from "vega-lite";
import {
  FAILURE_COLOUR,
  FAULT_COLOUR,
  FAULT_OPACITY,
  PERIOD_COLOUR,
  themeConfig,
} from "../../reports/charts/common/theme.ts";
import { formatCount } from "../../reports/render/format.ts";
import { SECOND } from "../../sim/units.ts";
import type { Point } from "../protocol.ts";
import { linearAxis, logAxis } from "./axes.ts";
import type { Shown } from "./player.ts";
import { useSize } from "./use-size.ts";

const DARK = matchMedia("(prefers-color-scheme: dark)");
const UPDATE_MILLIS = 200;
const PADDING = { left: 44, right: 12, top: 6, bottom: 22 };

interface Line {
  readonly field: keyof Point;
  readonly label: string;
  /** Light and dark. */
  readonly colours: readonly [string, string];
}

const BLUE = ["#0072b2", "#4ba3e3"] as const;
const CHARTS = {
  throughput: {
    unit: "per second",
    lines: [
      { field: "perSecond", label: "completed", colours: BLUE },
      { field: "failedPerSecond", label: "failed", colours: [FAILURE_COLOUR, "#ff7b72"] },
    ],
  },
  latency: {
    unit: "latency in ms",
    lines: [
      { field: "p50Millis", label: "p50", colours: BLUE },
      { field: "p99Millis", label: "p99", colours: ["#e69f00", "#f0ae2a"] },
    ],
  },
} as const satisfies Record<string, { unit: string; lines: readonly Line[] }>;

type Kind = keyof typeof CHARTS;

function specOf(kind: Kind, isDark: boolean): TopLevelSpec {
  const x = (field: string) => ({
    field,
    type: "quantitative",
    scale: { domain: { expr: "[0, end]" }, nice: false },
    axis: { title: null, grid: false, tickCount: 6, labelExpr: "datum.label + ' s'" },
  });
  const y = {
    field: "value",
    type: "quantitative",
    scale: { type: kind === "latency" ? "log" : "linear", domain: { expr: "extent" }, nice: false },
    axis: {
      title: null,
      values: { expr: "ticks" },
      labelExpr: "format(datum.value, datum.value < 1000 ? '~g' : '~s')",
    },
  };
  const { lines } = CHARTS[kind];
  const color = {
    field: "line",
    type: "nominal",
    legend: null,
    scale: { domain: lines.map(({ label }) => label), range: lines.map(({ colours }) => colours[+isDark]) },
  };
  const line = { type: "line", clip: true, invalid: "break-paths-show-domains" };
  const marker = (name: string, colour: string) => [
    { data: { name }, mark: { type: "rule", color: colour, strokeDash: [3, 3] }, encoding: { x: x("from") } },
    {
      data: { name },
      mark: {
        type: "text",
        color: colour,
        align: "left",
        baseline: "top",
        dx: 4,
        fontSize: 10,
        limit: 120,
        clip: true,
      },
      encoding: {
        x: x("from"),
        y: { field: "top", type: "quantitative", scale: null },
        text: { field: "label" },
      },
    },
  ];
  return {
    width: 100,
    height: 100,
    autosize: { type: "none" },
    config: { ...themeConfig(isDark ? "dark" : "light", 0), background: "transparent" },
    padding: PADDING,
    params: [
      { name: "end", value: 1 },
      { name: "extent", value: [1, 10] },
      { name: "ticks", value: [1] },
    ],
    layer: [
      {
        data: { name: "faults" },
        mark: { type: "rect", color: FAULT_COLOUR, opacity: FAULT_OPACITY },
        encoding: { x: x("from"), x2: { field: "until" } },
      },
      {
        data: { name: "previous" },
        mark: { ...line, color: PERIOD_COLOUR, strokeWidth: 1.2, opacity: 0.7 },
        encoding: { x: x("seconds"), y, detail: { field: "line" } },
      },
      {
        data: { name: "current" },
        mark: { ...line, strokeWidth: 1.6 },
        encoding: { x: x("seconds"), y, color },
      },
      ...marker("faults", FAULT_COLOUR),
      ...marker("views", isDark ? "#22b88c" : "#00795a"),
    ],
  } as unknown as TopLevelSpec;
}

function rowsOf(points: readonly Point[], kind: Kind) {
  const lines = CHARTS[kind].lines.filter(
    ({ field }) => field !== "failedPerSecond" || points.some((point) => point.failedPerSecond > 0),
  );
  return lines.flatMap(({ field, label }) =>
    points.map((point) => ({
      seconds: point.seconds,
      line: label,
      // A logarithmic axis has no zero.
      value: kind === "latency" ? point[field] || null : point[field],
    })),
  );
}

interface Props {
  readonly kind: Kind;
  readonly operation: string;
  readonly shown: Shown;
  readonly previous: readonly Point[] | undefined;
}

/** Returns the highest value if the axis is too short for it. */
function update(
  view: View,
  { kind, operation, shown: { info, frame }, previous = [] }: Props,
): number | undefined {
  const current = rowsOf(frame.series[operation] ?? [], kind);
  // All lines of the previous run are grey, so its failure rate would look like its throughput.
  const before = rowsOf(previous, kind).filter(({ line }) => line !== "failed");
  const values = [...current, ...before].flatMap(({ value }) => value ?? []);
  const { extent, ticks } = kind === "latency" ? logAxis(values) : linearAxis(values);
  const hasLabels = frame.faults.length <= 6;
  view
    .signal("end", info.endNanos / SECOND)
    .signal("extent", extent)
    .signal("ticks", ticks)
    .data("current", current)
    .data("previous", before)
    .data(
      "faults",
      frame.faults.map(({ label, fromNanos, untilNanos = frame.nowNanos }, i) => ({
        label: hasLabels ? label : "",
        from: fromNanos / SECOND,
        until: untilNanos / SECOND,
        top: 3 + 12 * (i % 3),
      })),
    )
    .data(
      "views",
      frame.viewChangesNanos.map((nanos, i) => ({
        label: "new view",
        from: nanos / SECOND,
        top: 15 + 12 * (i % 3),
      })),
    );
  const peak = Math.max(...values);
  return peak > extent[1] ? peak : undefined;
}

export function Chart(props: Props): ComponentChildren {
  const { kind, operation, shown, previous } = props;
  const [ref, width, height] = useSize();
  const [isDark, setDark] = useState(DARK.matches);
  const [peak, setPeak] = useState<number | undefined>(undefined);
  const latest = useRef({ props, width, height });
  latest.current = { props, width, height };
  useEffect(() => {
    const onChange = (): void => setDark(DARK.matches);
    DARK.addEventListener("change", onChange);
    return () => DARK.removeEventListener("change", onChange);
  }, []);
  useEffect(() => {
    const runtime = parse(compile(specOf(kind, isDark)).spec, {}, { ast: true });
    const view = new View(runtime, { expr: expressionInterpreter, renderer: "svg", container: ref.current! });
    let drawn: readonly unknown[] = [];
    const draw = (): void => {
      const { props, width, height } = latest.current;
      const inputs = [props.shown.frame, props.previous, props.operation, width, height];
      if (inputs.every((each, i) => each === drawn[i])) return;
      drawn = inputs;
      setPeak(update(view, props));
      view.width(Math.max(1, width - PADDING.left - PADDING.right));
      view.height(Math.max(1, height - PADDING.top - PADDING.bottom));
      void view.runAsync();
    };
    draw();
    const timer = setInterval(draw, UPDATE_MILLIS);
    return () => {
      clearInterval(timer);
      view.finalize();
    };
  }, [isDark]);
  const { unit, lines } = CHARTS[kind];
  const hasFailures = shown.frame.series[operation]?.some(({ failedPerSecond }) => failedPerSecond > 0);
  const key = (label: string, colour: string) =>
    h("span", { class: "key-line", style: { "--colour": colour } }, label);
  return h(
    "figure",
    { class: "chart" },
    h(
      "figcaption",
      null,
      h("strong", null, `${operation} ${unit}`),
      peak !== undefined && h("span", { class: "quiet" }, `peak ${formatCount(Math.round(peak))}`),
      lines.map(
        ({ field, label, colours }) =>
          (field !== "failedPerSecond" || hasFailures) && key(label, colours[+isDark]!),
      ),
      previous !== undefined && key("previous run", PERIOD_COLOUR),
    ),
    h("div", { class: "plot", ref }),
  );
}
