/** The legends of a figure: one for its series, and a key to intervals, measured points and caveats. */

import { FAILURE_COLOUR, PERIOD_COLOUR } from "../../charts/common/theme.ts";
import { CAVEATS, type Caveat } from "../saved/configuration.ts";
import { widthOf } from "./text.ts";

const COLUMN_GAP_PIXELS = 9;
const LABEL_GAP_PIXELS = 3;
export const SYMBOL_PIXELS = { marker: 10, stroke: 22 } as const;
type SymbolKind = keyof typeof SYMBOL_PIXELS;

/** The width that a legend leaves for one label. */
export const labelRoom = (widthPixels: number): number =>
  widthPixels - SYMBOL_PIXELS.stroke - 2 * LABEL_GAP_PIXELS;

export interface Legend {
  readonly properties: Readonly<Record<string, unknown>>;
  readonly widthPixels: number;
}

/** Returns a legend with as few rows as fit into the width. */
export function legendOf(labels: readonly string[], symbol: SymbolKind, widthPixels: number): Legend {
  const entries = labels.map(
    (label) => SYMBOL_PIXELS[symbol] + LABEL_GAP_PIXELS + Math.ceil(widthOf(label)) + 1,
  );
  const widthWith = (columns: number): number => {
    const widths = Array.from({ length: columns }, (_, column) =>
      Math.max(...entries.filter((_, i) => i % columns === column)),
    );
    return widths.reduce((total, each) => total + each + COLUMN_GAP_PIXELS, -COLUMN_GAP_PIXELS);
  };
  const columns =
    labels
      .map((_, i) => Math.ceil(labels.length / (i + 1)))
      .find((count) => widthWith(count) <= widthPixels) ?? 1;
  const look =
    symbol === "stroke"
      ? { symbolType: "stroke", symbolSize: 400, symbolStrokeWidth: 1.4 }
      : { symbolSize: 50, symbolStrokeWidth: 1 };
  return {
    properties: {
      title: null,
      values: labels,
      columns,
      labelLimit: 0,
      labelOffset: LABEL_GAP_PIXELS,
      columnPadding: COLUMN_GAP_PIXELS,
      symbolOpacity: 1,
      ...look,
      // A stroke's symbol is square, and would otherwise make its row as high as the stroke is long.
      ...(symbol === "stroke" && labels.every((label) => !label.includes("\n")) && { clipHeight: 11 }),
    },
    widthPixels: labels.length === 0 ? 0 : widthWith(columns),
  };
}

export const KEYS = {
  interval: "95% CI",
  measured: "measured",
  beyond: "beyond the axis",
  ...CAVEATS,
} as const;
export type Key = keyof typeof KEYS;

/** Outlines that no series has, and that leave the marker below them visible. */
const CAVEAT_SHAPES: Readonly<Record<Caveat, string>> = {
  overloaded: "M-1,-1L1,1M-1,1L1,-1",
  aboveCapacity: "M-1.3,0L1.3,0M0,-1.3L0,1.3",
  failures: "M-1,-1H1V1H-1Z",
  notRecovered: "M0,-1.35L1.35,0L0,1.35L-1.35,0Z",
  violation: "M-1,-1H1V1H-1ZM-1,-1L1,1M-1,1L1,-1",
  unsettled: "M0,-1.4L1.3,.9H-1.3Z",
};

export const BEYOND_SHAPE = "M-1,-1L0,0L-1,1M0,-1L1,0L0,1";

const SHAPES: Readonly<Record<Key, string>> = {
  ...CAVEAT_SHAPES,
  interval: "M0,-1.2V1.2",
  measured: "circle",
  beyond: BEYOND_SHAPE,
};

/**
 * Returns the layer that draws the key's symbols on the rows whose field `note` is one of `drawn`, and its legend,
 * which lists all of `keys`.
 */
export function keyLayer(
  keys: readonly Key[],
  drawn: readonly Key[],
  encoding: object,
  widthPixels: number,
  mark: object = {},
): { readonly layers: readonly object[]; readonly widthPixels: number } {
  if (keys.length === 0) return { layers: [], widthPixels: 0 };
  const domain = keys.map((key) => KEYS[key]);
  const legend = legendOf(domain, "marker", widthPixels);
  const channel = (range: readonly string[]) => ({
    field: "note",
    type: "nominal",
    scale: { domain, range },
    legend: { ...legend.properties, symbolFillColor: "transparent", symbolStrokeWidth: 1.2 },
  });
  const layer = {
    transform: [
      { filter: { field: "note", oneOf: drawn.map((key) => KEYS[key]) } },
      { filter: "datum.isInside" },
    ],
    mark: { type: "point", filled: false, size: 110, strokeWidth: 1.2, opacity: 1, ...mark },
    encoding: {
      ...encoding,
      stroke: channel(keys.map((key) => (key in CAVEATS ? FAILURE_COLOUR : PERIOD_COLOUR))),
      shape: channel(keys.map((key) => SHAPES[key])),
    },
  };
  return { layers: [layer], widthPixels: legend.widthPixels };
}

const LEGEND_GAP_PIXELS = 12;

/** Returns the configuration that puts the legends side by side if they fit, and otherwise below each other. */
export function legendLayout(widths: readonly number[], widthPixels: number): object {
  const together = widths.reduce((total, each) => total + (each === 0 ? 0 : each + LEGEND_GAP_PIXELS), 0);
  const isInRow = together <= widthPixels;
  const top = {
    anchor: "start",
    frame: "bounds",
    direction: isInRow ? "horizontal" : "vertical",
    margin: isInRow ? LEGEND_GAP_PIXELS : 3,
  };
  return { layout: { top } };
}
