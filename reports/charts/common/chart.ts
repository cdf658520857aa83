/** What a chart is: a Vega-Lite specification that holds its own data, and what is needed to show it in a page or file. */

import type { TopLevelSpec } from "vega-lite";
import { showable } from "../../../scenarios/format/characters.ts";

/** One row of the data behind a chart. */
export type Row = Readonly<Record<string, string | number | null>>;

/** How a column of the data is shown in the table behind the chart. */
interface ChartColumn {
  readonly field: string;
  /** With the unit: `latency (us)`. */
  readonly title: string;
}

/** Prefix of the names of layers that only serve the pointer; a picture in a file does without them. */
export const HOVER_LAYER = "hover";

export interface Chart {
  /** File name without ending, and identifier in the page: `latency-cdf`. */
  readonly name: string;
  readonly title: string;
  /** One or two sentences on how to read it. */
  readonly description: string;
  readonly columns: readonly ChartColumn[];
  readonly rows: readonly Row[];
  /** Has no room for its labels beside another chart. */
  readonly isWide?: boolean;
  /** Without title, data, width and theme: those depend on where it is shown. */
  readonly spec: ChartBody;
}

/** A specification of one view or of layers; the rows are its data. */
type ChartBody = Readonly<Record<string, unknown>>;

/** The complete specification of a chart, `width` in pixels or as wide as the element that holds it. */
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

/** Histories and programs of users have any texts, such as binary keys, and an SVG with one of them would not open. */
const shown = (_: string, value: unknown): unknown => (typeof value === "string" ? showable(value) : value);

/**
 * Texts that Vega takes for names in a program where it lists them, as in a legend, and then fails (`legalKeywords` of vega-expression). A space behind
 * them nobody sees.
 */
const MISREAD = new RegExp(`"(if|${Object.getOwnPropertyNames(Object.prototype).join("|")})"(?!:)`, "g");
