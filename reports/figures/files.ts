/** Produces a figure in each format. */

import type { Content } from "../../scenarios/format/files/atomic-write.ts";
import { type Column, csvOf } from "../render/columns.ts";
import { sizeOf, specSvg } from "../render/svg.ts";
import { inUnit } from "./draw/drawing.ts";
import type { FigurePoint } from "./figure.ts";
import type { PrintedFigure } from "./print.ts";
import { CAVEATS } from "./saved/configuration.ts";

export type FigureFormat = "pdf" | "svg" | "png" | "json" | "csv";

export interface FigureFiles {
  /** One for each format, in order. */
  readonly contents: readonly Content[];
  readonly heightInches: number;
  /** The characters of the labels that the font of PDF and PNG files lacks. */
  readonly missingCharacters: readonly string[];
}

export async function figureFiles(
  figure: PrintedFigure,
  formats: readonly FigureFormat[],
): Promise<FigureFiles> {
  const { spec, widthInches } = figure;
  const svg = await specSvg(spec, "figure", { strict: false });
  const { width, height } = sizeOf(svg);
  const heightInches = figure.heightInches ?? (widthInches * height) / width;
  // The libraries and the complete font are loaded only for the formats that need them.
  const font = formats.some((each) => each === "pdf" || each === "png")
    ? await import("../render/print-font.ts")
    : undefined;
  const contentOf = async (format: FigureFormat): Promise<Content> => {
    switch (format) {
      case "pdf":
        return (await import("../render/pdf.ts")).pdfOf(svg, widthInches, heightInches);
      case "png":
        return (await import("../render/png.ts")).pngOf(svg, {
          font: font!.PRINT_FONT,
          widthInches,
        });
      case "svg":
        return svg.replace(
          / width="[\d.]+" height="[\d.]+"/,
          ` width="${widthInches}in" height="${Number(heightInches.toFixed(4))}in"`,
        );
      case "json":
        return `${JSON.stringify(spec, null, 2)}\n`;
      case "csv":
        return csvOf(columnsOf(figure));
    }
  };
  const contents: Content[] = [];
  for (const format of formats) contents.push(await contentOf(format));
  const text = [...svg.matchAll(/>([^<]+)<\/(?:text|tspan)>/g)].map(([, each]) => each).join("");
  return { contents, heightInches, missingCharacters: font?.missingCharacters(text) ?? [] };
}

/** Returns one row for each plotted value, in the units of the axes (docs/reference/figures.md, "CSV"). */
function columnsOf({ figure: { points, type }, drawing }: PrintedFigure): Column[] {
  const text = (name: string, of: (point: FigurePoint) => string): Column => ({
    name,
    type: "STRING",
    values: points.map(of),
  });
  const axis = (name: "x" | "y"): Column[] => [
    ...(["mean", "low", "high"] as const).map(
      (part): Column => ({
        name: part === "mean" ? name : `${name}_${part}`,
        type: "DOUBLE",
        values: points.map((point) => inUnit((point.saved?.[name] ?? point[name])?.[part], drawing[name])),
      }),
    ),
    text(`${name}_unit`, () => drawing[name]!.unit.symbol),
  ];
  return [
    text("series", ({ series }) => series),
    text("group", ({ group }) => group),
    text("variant", ({ variant }) => variant),
    text("metric", ({ metric }) => metric),
    ...(type === "bars" || type === "matrix" ? [] : axis("x")),
    ...axis("y"),
    text("source", ({ isMeasured }) => (isMeasured ? "measured" : "simulated")),
    text("caveat", ({ caveat, isMeasured }) => (caveat === undefined || isMeasured ? "" : CAVEATS[caveat])),
  ];
}
