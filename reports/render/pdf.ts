/** Converts an SVG into a vector PDF, in which text stays text and the font is embedded. */

import { buffer } from "node:stream/consumers";
import { SVGtoPDF } from "@pdfmake/svg-to-pdfkit";
import PdfDocument from "pdfkit";
import { PRINT_FONT } from "./print-font.ts";

const POINTS_PER_INCH = 72;
const FONT_NAME = "Inter";

/** Returns one page of the given size, which the image fills. */
export async function pdfOf(svg: string, widthInches: number, heightInches: number): Promise<Uint8Array> {
  const [width, height] = [widthInches * POINTS_PER_INCH, heightInches * POINTS_PER_INCH];
  const document = new PdfDocument({
    size: [width, height],
    margin: 0,
    // Transparency needs 1.4, and pdfLaTeX includes up to 1.5 without a warning.
    pdfVersion: "1.4",
    // The default is Helvetica, which would be loaded from a file and is never embedded.
    font: "",
    // With a fixed date, the same figure gives the same bytes, and so no change in version control.
    info: { Creator: "bokisim", CreationDate: new Date(0) },
  });
  document.registerFont(FONT_NAME, PRINT_FONT);
  // Without its own size, the image is scaled to the page.
  const scalable = svg.replace(/ width="[\d.]+" height="[\d.]+"/, "").replace(/<style>.*?<\/style>/, "");
  SVGtoPDF(document, scalable, 0, 0, { width, height, assumePt: true, fontCallback: () => FONT_NAME });
  document.end();
  return buffer(document);
}
