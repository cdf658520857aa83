/**
 * The font of pages and images: the Latin subset of Inter (SIL Open Font License 1.1). It is embedded, so
 * that they look the same on every machine.
 */

import { readFileSync } from "node:fs";

/** Read at import time, because the package could be updated before the pages are written. */
const FILES = {
  400: readFileSync(
    new URL("../../node_modules/@fontsource/inter/files/inter-latin-400-normal.woff2", import.meta.url),
  ),
  600: readFileSync(
    new URL("../../node_modules/@fontsource/inter/files/inter-latin-600-normal.woff2", import.meta.url),
  ),
};

/** Returns the WOFF2 data of a weight. */
export const fontData = (weight: keyof typeof FILES): Uint8Array => FILES[weight];

/** Returns CSS that embeds one weight of the font, about 32 KB. */
export function fontFace(weight: keyof typeof FILES): string {
  const data = Buffer.from(fontData(weight)).toString("base64");
  return `@font-face{font-family:Inter;font-weight:${weight};src:url(data:font/woff2;base64,${data}) format("woff2")}`;
}

/**
 * Advance widths of weight 400 in thousandths of an em, from the space to the tilde. They come from a
 * browser's `measureText`, and a test checks them. Images use them for layout without a browser.
 */
const ASCII_ADVANCES = [
  281, 288, 466, 633, 642, 982, 644, 300, 365, 365, 501, 662, 288, 460, 288, 360, 631, 407, 610, 618, 646,
  593, 620, 566, 619, 620, 288, 302, 662, 662, 662, 511, 966, 690, 654, 730, 722, 601, 590, 746, 743, 269,
  571, 672, 565, 903, 753, 765, 639, 765, 644, 642, 646, 744, 690, 985, 682, 679, 629, 365, 360, 365, 471,
  456, 323, 562, 612, 571, 612, 583, 370, 613, 591, 242, 242, 549, 242, 876, 591, 600, 612, 612, 376, 528,
  327, 591, 562, 818, 546, 562, 552, 426, 333, 426, 662,
];

const OTHER_ADVANCES: Readonly<Record<string, number>> = {
  "·": 288,
  "±": 662,
  "–": 500,
  "−": 662,
  "…": 864,
  µ: 586,
};

/** The width assumed for other characters, which is enough for nearly all of them. */
const WIDE_ADVANCE = 750;

/** Returns the width of text in weight 400. It ignores kerning, which would reduce the width by 1% to 2%. */
export function textWidthPixels(text: string, sizePixels: number): number {
  let thousandths = 0;
  for (const letter of text) {
    thousandths += ASCII_ADVANCES[letter.codePointAt(0)! - 32] ?? OTHER_ADVANCES[letter] ?? WIDE_ADVANCE;
  }
  return (thousandths * sizePixels) / 1_000;
}
