/**
 * The light and dark themes of all charts. The first eight colours are based on Okabe and Ito's palette,
 * which is safe for colour-blind readers, and the dark theme lightens them at equal hue. Four more colours
 * cover the many operations of functions that use the log. Heat maps use viridis, which is also colour-blind
 * safe.
 */

import type { Config } from "vega-lite";

/** Charts use one weight of one font, which is embedded in pages and images (see font.ts). */
const FONT = "Inter, sans-serif";

interface Theme {
  readonly background: string;
  readonly text: string;
  readonly quietText: string;
  readonly line: string;
  readonly categories: readonly string[];
}

const LIGHT: Theme = {
  background: "#ffffff",
  text: "#1f2328",
  quietText: "#57606a",
  line: "#e3e6ea",
  categories: [
    "#0072b2",
    "#e69f00",
    "#009e73",
    "#cc79a7",
    "#56b4e9",
    "#d55e00",
    "#8c6d1f",
    "#6b7280",
    "#1f2328",
    "#6a3dc8",
    "#882255",
    "#a3b800",
  ],
};

const DARK: Theme = {
  background: "#14171c",
  text: "#e6e8eb",
  quietText: "#9aa4b0",
  line: "#2b3038",
  categories: [
    "#4ba3e3",
    "#f0ae2a",
    "#22b88c",
    "#e093bf",
    "#9bd3f5",
    "#f2793f",
    "#c9a85a",
    "#9aa4b0",
    "#ffffff",
    "#9d7bf0",
    "#d1457f",
    "#d4e84a",
  ],
};

/** The number of colours in the palette. Colours repeat beyond it. */
export const COLOURS_COUNT = LIGHT.categories.length;

/**
 * Returns the theme as a Vega-Lite configuration. It sets an opaque background, so that a chart saved from a
 * page stays readable.
 */
export function themeConfig(theme: "light" | "dark", paddingPixels: number): Config {
  const colours = theme === "light" ? LIGHT : DARK;
  return {
    background: colours.background,
    font: FONT,
    padding: paddingPixels,
    view: { stroke: null },
    title: { color: colours.text, fontSize: 15, fontWeight: 400, anchor: "start", offset: 12 },
    axis: {
      labelColor: colours.quietText,
      titleColor: colours.quietText,
      titleFontWeight: 400,
      labelFontSize: 11,
      titleFontSize: 11,
      titlePadding: 8,
      gridColor: colours.line,
      domainColor: colours.line,
      tickColor: colours.line,
      tickSize: 4,
      labelPadding: 4,
      labelSeparation: 6,
    },
    // Aligns the labels of the outermost ticks with the ends of the axis.
    axisXQuantitative: { labelFlush: 24 },
    legend: {
      orient: "top",
      title: null,
      labelColor: colours.text,
      labelFontSize: 11,
      labelLimit: 220,
      titleColor: colours.quietText,
      titleFontSize: 11,
      titleFontWeight: 400,
      symbolStrokeWidth: 2,
      columnPadding: 16,
      offset: 8,
    },
    range: { category: [...colours.categories], heatmap: { scheme: "viridis" }, ramp: { scheme: "viridis" } },
    line: { strokeWidth: 1.8, strokeCap: "round", strokeJoin: "round" },
    bar: { color: colours.categories[0]! },
    rule: { color: colours.quietText },
    point: { filled: true, size: 45 },
    text: { color: colours.quietText, fontSize: 11 },
  };
}

/** Shading for periods such as the warm-up. It is visible in both themes and does not hide the data. */
export const PERIOD_COLOUR = "#8b949e";
export const PERIOD_OPACITY = 0.14;

/** Faults are vermilion, so that they cannot be confused with the warm-up. */
export const FAULT_COLOUR = "#d55e00";
export const FAULT_OPACITY = 0.1;
/** The colour of operations that failed. It is not in the palette, so no line has it. */
export const FAILURE_COLOUR = "#d1242f";
/** The colour of view changes. */
export const VIEW_COLOUR = "#6b7280";
