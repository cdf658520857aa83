/**
 * Draws grouped bars. Vega-Lite has no hatching, so the marker of each series stands at the foot of its bars, which
 * identifies them in greyscale.
 */

import type { Row } from "../../charts/common/chart.ts";
import { barLabels } from "../../charts/common/parts.ts";
import { type Figure, namesIn } from "../figure.ts";
import { axisOf, encodingOf } from "./axis.ts";
import {
  caveatsIn,
  type Drawing,
  hasIntervals,
  hasMeasured,
  INSIDE,
  intervalTransforms,
  keysOf,
  type Layout,
  legendLabels,
  MEASURED,
  numbersOn,
  rowOf,
  SEPARATE_KEY,
  SIMULATED,
  seriesEncodings,
  titleLines,
  tooltipOf,
  Y_AXIS_PIXELS,
} from "./drawing.ts";
import { unitOfLabel } from "./label-unit.ts";
import { BEYOND_SHAPE, keyLayer, legendLayout, legendOf } from "./legends.ts";
import { heightOf, LINE_PIXELS, widthOf, wrapped, wrappedNames } from "./text.ts";

const LOG_RATIO = 50;
/** The least thickness of a bar that leaves room for its marker. */
const BAR_PIXELS = 9;
/** The room for one bar with a label. Groups of such bars grow to `group`, as far as the plot's height allows. */
const LABELLED_PIXELS = { bar: 14, group: 32 };
/** A page shortens the names of labelled bars to this width, or less (page/fit.js). */
const NAME_PIXELS_MAX = 180;
const PALE_OPACITY = 0.4;
/** The grey of a page's other rules is hardly visible on a bar. */
const PAGE_INK = { expr: "luminance(background) > 0.5 ? 'black' : 'white'" };
const GAP_SHARE = 0.25;
const LABEL_LINES_MAX = 3;
/** The fraction of the width that the labels of horizontal bars may take. */
const LABELS_SHARE = 0.4;
const FOOT_PIXELS = 6;
/** The sign that a bar is cut off stands this far from its end, clear of a caveat's mark. */
const CUT_PIXELS = 10;
/** The further width of an axis whose ticks show their unit. */
const TICK_UNIT_PIXELS = 20;

export function drawBars(figure: Figure, layout: Layout): Drawing {
  const { widthPixels, plotPixels, page } = layout;
  const series = legendLabels(figure, "series", layout);
  const names = [...series.values()];
  const texts = figure.points.flatMap(({ label }) => label ?? []);
  const isLabelled = texts.length > 0;
  const { groups, isUpright } = isLabelled
    ? { groups: legendLabels(figure, "group", layout), isUpright: false }
    : groupLabels(figure, layout);
  const labels = [...groups.values()];
  const labelPixels = isLabelled ? NAME_PIXELS_MAX : Math.max(...labels.map((label) => widthOf(label)));
  const lengthPixels = isUpright ? plotPixels : widthPixels - labelPixels - 30;
  const numbers = numbersOn(figure, "y");
  const fitted = axisOf(
    figure.y,
    {
      ...numbers,
      logRatio: LOG_RATIO,
      isOfBars: true,
      lengthPixels: isUpright ? lengthPixels : lengthPixels * 0.6,
    },
    layout.y,
  );
  const axes = { y: fitted };
  const [foot, top] = fitted.domain;
  const rows = figure.points.map((point): Row => {
    const row = rowOf(point, axes, series.get(point.series)!, groups.get(point.group)!);
    const value = row.y as number | null;
    if (point.isMeasured) return { ...row, end: value };
    const end = Math.min(top, Math.max(foot, value ?? foot));
    // A bar that is cut off or missing still shows its caveat.
    const hidden = !row.isInside && { yLow: null, yHigh: null };
    return {
      ...row,
      ...hidden,
      end,
      isCut: Number(value !== null && value > top),
      ...(isLabelled && { opacity: point.isPale ? PALE_OPACITY : 1 }),
      isInside: 1,
      isMissing: Number(point.y === undefined),
    };
  });
  const [across, along] = isUpright ? (["x", "y"] as const) : (["y", "x"] as const);
  const valueTitle = isUpright
    ? titleLines(fitted, "y", layout)
    : wrapped(fitted.title, lengthPixels).split("\n");
  const { rangeMax, text } = barLabels(top, texts);
  const value = (field: string): Record<string, object> => {
    const encoding = encodingOf(fitted, field, valueTitle, isLabelled ? { grid: false } : {});
    return { [along]: isLabelled ? { ...encoding, scale: { ...encoding.scale, rangeMax } } : encoding };
  };
  const slotField = isLabelled ? "metric" : "series";
  const slots = [...new Set(rows.map((row) => row[slotField]))];
  const hasSeries = names.length > 1 && slots.length > 1;
  const bandPixels = Math.max(
    (slots.length * (isLabelled ? LABELLED_PIXELS.bar : BAR_PIXELS)) / (1 - GAP_SHARE),
    ...labels.map((label) => heightOf(label) + 4),
    isLabelled ? Math.min(LABELLED_PIXELS.group, plotPixels / labels.length) : 18,
  );
  const height = isUpright ? plotPixels : Math.ceil(labels.length * bandPixels);
  const title = layout.x.label ?? figure.x.title;
  const place = {
    [across]: {
      field: "group",
      type: "nominal",
      scale: { domain: labels, paddingInner: GAP_SHARE, paddingOuter: GAP_SHARE / 2 },
      axis: {
        title: title === "" ? null : titleLines({ title }, across, { ...layout, plotPixels: height }),
        ticks: false,
        labelAngle: 0,
        labelLineHeight: LINE_PIXELS - 1,
        labelPadding: hasSeries ? 2 * FOOT_PIXELS + 1 : 4,
        ...(isLabelled && { labelLimit: NAME_PIXELS_MAX }),
        // Vega centres only the first line of a label on its group.
        ...(!isUpright && {
          labelOffset: { expr: `${-(LINE_PIXELS - 1) / 2} * (length(split(datum.value, '\\n')) - 1)` },
        }),
      },
    },
    ...(slots.length > 1 && {
      [`${across}Offset`]: {
        field: slotField,
        type: "nominal",
        scale: { domain: slots, paddingInner: 0.1 },
      },
    }),
    ...(page && { tooltip: tooltipOf(axes, layout) }),
  };
  const isNamedByAxis = isLabelled && rows.every(({ series, group }) => series === group);
  const legend = names[0] === "" || isNamedByAxis ? undefined : legendOf(names, "marker", widthPixels);
  const { color, shape } = seriesEncodings(names, legend, layout);
  const beyond = rows.some(({ isCut }) => isCut) ? (["beyond"] as const) : [];
  const key = keyLayer(
    [...keysOf(rows), ...beyond],
    caveatsIn(rows),
    { ...place, ...value("end") },
    widthPixels,
    { size: 50 },
  );
  const when = (isNeeded: boolean, layer: object): object[] => (isNeeded ? [layer] : []);
  // Vega-Lite shifts a narrowed bar by a fraction of its whole group, away from its marker, so groups pad their scale.
  const band = page || slots.length > 1 ? 1 : 0.8;
  const layer = [
    ...when(hasSeries, {
      transform: [SIMULATED],
      mark: {
        type: "point",
        filled: true,
        size: 32,
        opacity: 1,
        [along]: isUpright ? { expr: `height + ${FOOT_PIXELS}` } : -FOOT_PIXELS,
      },
      encoding: { ...place, color, shape },
    }),
    {
      transform: [SIMULATED],
      mark: {
        type: "bar",
        [isUpright ? "width" : "height"]: { band },
        ...(isLabelled && { opacity: { expr: "datum.opacity" } }),
      },
      encoding: {
        ...place,
        [along]: { ...value("end")[along], stack: null },
        [`${along}2`]: { datum: foot },
        color,
      },
    },
    ...when(hasIntervals(rows, "y"), {
      transform: intervalTransforms("y", fitted),
      mark: { type: "rule", strokeWidth: 1, ...(page && { color: PAGE_INK }) },
      encoding: { ...place, ...value("from"), [`${along}2`]: { field: "until" } },
    }),
    ...when(beyond.length > 0, {
      transform: [{ filter: "datum.isCut" }],
      mark: {
        type: "point",
        filled: false,
        shape: BEYOND_SHAPE,
        size: 36,
        stroke: "white",
        strokeWidth: 1.2,
        opacity: 1,
        ...(isUpright ? { angle: 270, yOffset: CUT_PIXELS } : { xOffset: -CUT_PIXELS }),
      },
      encoding: { ...place, ...value("end") },
    }),
    ...when(hasMeasured(rows), {
      transform: [MEASURED, INSIDE],
      mark: { type: "point", size: 26, fill: "white", stroke: "black", strokeWidth: 0.9, opacity: 1 },
      encoding: { ...place, ...value("end") },
    }),
    ...when(isLabelled, {
      transform: [{ calculate: `min(max(datum.end, datum.yHigh), ${top})`, as: "labelAt" }],
      mark: { type: "text", align: "left", baseline: "middle", dx: 8, text },
      encoding: { ...place, ...value("labelAt") },
    }),
    ...when(!isLabelled && figure.points.some(({ y }) => y === undefined), {
      transform: [{ filter: { field: "isMissing", equal: 1 } }],
      mark: {
        type: "text",
        text: "no data",
        align: "left",
        baseline: "middle",
        dx: 8,
        ...(isUpright && { angle: 270 }),
      },
      encoding: { ...place, ...value("end") },
    }),
  ];
  return {
    ...axes,
    rows,
    ...(!isUpright && { plotPixelsMin: height }),
    spec: {
      height,
      layer: [{ layer }, ...key.layers],
      resolve: SEPARATE_KEY,
      config: { legend: legendLayout([legend?.widthPixels ?? 0, key.widthPixels], widthPixels) },
    },
  };
}

/** Returns the wrapped labels of the groups. The bars are upright if they and their labels fit side by side. */
function groupLabels(figure: Figure, { widthPixels, y }: Layout) {
  const names = namesIn(figure, "group");
  const { isAmbiguous } = unitOfLabel(y.label ?? "", figure.y.dimension, figure.y.symbol);
  const bandPixels = (widthPixels - Y_AXIS_PIXELS - (isAmbiguous ? TICK_UNIT_PIXELS : 0)) / names.length;
  const roomPixels = bandPixels - 5;
  const below = wrappedNames(names, (name) => wrapped(name, roomPixels, { breaksWords: false }));
  const isUpright =
    bandPixels * (1 - GAP_SHARE) >= namesIn(figure, "series").length * BAR_PIXELS &&
    [...below.values()].every(
      (label) => widthOf(label) <= roomPixels && heightOf(label) <= LABEL_LINES_MAX * LINE_PIXELS,
    );
  return {
    isUpright,
    groups: isUpright ? below : wrappedNames(names, (name) => wrapped(name, LABELS_SHARE * widthPixels)),
  };
}
