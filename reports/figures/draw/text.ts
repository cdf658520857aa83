/** Wraps the labels of a figure. A printed figure has no tooltip that could show the rest of a truncated label. */

import { textWidthPixels } from "../../render/font.ts";

/** At 96 pixels per inch, this is 7.5 pt. */
export const TEXT_PIXELS = 10;
export const TITLE_PIXELS = 11;
export const LINE_PIXELS = 12;

export const widthOf = (label: string, sizePixels = TEXT_PIXELS): number =>
  Math.max(...label.split("\n").map((line) => textWidthPixels(line, sizePixels)));

export const heightOf = (label: string): number => label.split("\n").length * LINE_PIXELS;

/**
 * Breaks a text into lines at its comma, or else at spaces. With `breaksWords`, it also breaks a word that is too
 * long for a line.
 */
export function wrapped(
  text: string,
  widthPixels: number,
  { sizePixels = TEXT_PIXELS, breaksWords = true } = {},
): string {
  const fits = (line: string): boolean => widthOf(line, sizePixels) <= widthPixels;
  if (fits(text)) return text;
  const clauses = text.split(/(?<=,) /);
  if (clauses.length === 2 && clauses.every(fits)) return clauses.join("\n");
  const lines = [""];
  for (const word of text.split(/[ \n]/)) {
    const longer = lines.at(-1) === "" ? word : `${lines.at(-1)} ${word}`;
    if (fits(longer)) lines[lines.length - 1] = longer;
    else {
      if (lines.at(-1) !== "") lines.push("");
      for (const letter of word) {
        if (breaksWords && lines.at(-1) !== "" && !fits(lines.at(-1) + letter)) lines.push("");
        lines[lines.length - 1] += letter;
      }
    }
  }
  return lines.join("\n");
}

/** Returns the wrapped form of each name. Vega identifies a series by its label, so they are kept distinct. */
export function wrappedNames(names: readonly string[], wrap: (name: string) => string): Map<string, string> {
  const labels = new Map<string, string>();
  for (const name of names) {
    let label = wrap(name);
    while ([...labels.values()].includes(label)) label += " ";
    labels.set(name, label);
  }
  return labels;
}
