/**
 * The font of figures for print: Inter (SIL Open Font License 1.1) with Greek, Cyrillic and mathematical signs.
 * Its widths are those of font.ts. PDF files need this TrueType file, because PDFKit cannot subset WOFF2.
 */

import { readFileSync } from "node:fs";
import { brotliDecompressSync } from "node:zlib";
import { create } from "fontkit";

/** An installed package has this file compressed. */
const FILE = new URL(
  "../../node_modules/@expo-google-fonts/inter/400Regular/Inter_400Regular.ttf",
  import.meta.url,
);

export const PRINT_FONT: Buffer = FILE.pathname.endsWith(".br")
  ? brotliDecompressSync(readFileSync(FILE))
  : readFileSync(FILE);

/** Returns the distinct characters of a text that the font cannot draw. */
export function missingCharacters(text: string): string[] {
  const font = create(PRINT_FONT);
  return [...new Set(text)].filter(
    (each) =>
      /\S/.test(each) && "hasGlyphForCodePoint" in font && !font.hasGlyphForCodePoint(each.codePointAt(0)!),
  );
}
