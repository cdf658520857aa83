/**
 * The `Chart` type: a Vega-Lite specification with its data, and the metadata for showing it in a page or
 * file.
 */

import type { TopLevelSpec } from "vega-lite";
import { showable } from "../../../scenarios/format/characters.ts";

/** One row of a chart's data. */
export type Row = Readonly<Record<string, string | number | null>>;

/** The title of each field of a row, in order. A title includes the unit, as in `latency (us)`. */
export type Fields = Readonly<Record<string, string>>;

/** Name prefix of layers that exist only for mouse interaction. Image files omit them. */
export const HOVER_LAYER = "hover";

export interface Chart {
  /** The file name without its extension, and the identifier in the page, such as `latency-cdf`. */
  readonly name: string;
  readonly title: string;
  /** The caption, which explains how to read the chart. */
  readonly description: string;
  /** The data table that a page shows below the chart. */
  readonly columns: Fields;
  readonly rows: readonly Row[];
  /** Whether the chart needs the full width of the page. */
  readonly isWide?: boolean;
  /** The specification without title, data, width and theme, which depend on where the chart is shown. */
  readonly spec: ChartBody;
}

/** A chart without its name, title and caption. */
export type ChartContent = Pick<Chart, "columns" | "rows" | "spec">;

/** A single-view or layered Vega-Lite specification, whose data is the chart's `rows`. */
type ChartBody = Readonly<Record<string, unknown>>;

/** Returns the complete specification of a chart. `width` is in pixels, or "container" to fill the parent. */
export function chartSpec(chart: Chart, width: number | "container"): TopLevelSpec {
  const spec = {
    $schema: "https://vega.github.io/schema/vega-lite/v6.json",
    title: chart.title,
    description: chart.description,
    width,
    autosize: { type: "fit-x", contains: "padding" },
    data: { values: chart.rows },
    ...chart.spec,
  } as unknown as TopLevelSpec;
  const text = JSON.stringify(spec);
  const readable = text.replaceAll(MISREAD, '"$1 "');
  if (text.includes("\\u") || showable(text) !== text) return JSON.parse(readable, shown);
  return readable === text ? spec : JSON.parse(readable);
}

/**
 * Escapes control characters. Histories and user code can contain any text, such as binary keys, which would
 * make the SVG invalid.
 */
const shown = (_: string, value: unknown): unknown => (typeof value === "string" ? showable(value) : value);

/**
 * Strings that Vega mistakes for JavaScript identifiers when it lists them, as in a legend, and then fails on
 * (`legalKeywords` in vega-expression). Appending a space avoids that and is invisible.
 */
const MISREAD = new RegExp(`"(if|${Object.getOwnPropertyNames(Object.prototype).join("|")})"(?!:)`, "g");
