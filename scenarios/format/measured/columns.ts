/**
 * The columns of a `measuredFile`. Other columns are the user's notes, but a condition under an unknown header would
 * apply its row to every run, so this module looks for such columns.
 */

import { guess } from "../problems.ts";
import { parseQuantity, TIME } from "../quantity.ts";

export const COLUMNS = ["metric", "value", "variant", "load", "from", "until"] as const;
export type Column = (typeof COLUMNS)[number];

/** The ending of a plural, or of a header with a unit, such as `load (rps)`. */
const MISSPELT_ENDING = /^(s|[\W_]*([rqt]ps|req\/s|1?\/s|clients|[mu]?s|sec|seconds|min)[)\]]?)$/;

/** Returns the reason to reject a header that can only mean one of `COLUMNS`. It continues the file's name. */
export function misspeltColumn(titles: readonly string[]): string | undefined {
  for (const column of COLUMNS.filter((each) => !titles.includes(each))) {
    const title = titles.find(
      (each) => each.startsWith(column) && MISSPELT_ENDING.test(each.slice(column.length)),
    );
    if (title !== undefined) return `has the column "${title}"; did you mean "${column}"?`;
  }
  return undefined;
}

interface Condition {
  readonly column: Column;
  /** A word that suggests this condition in a header. */
  readonly word: RegExp;
  readonly effect: string;
  /** Whether a cell could hold this condition. `isSuggested` means that its header suggests so. */
  fits(cell: string, isSuggested: boolean): boolean;
}

const isNumber = (cell: string): boolean => /^\d[\d.,' ]*k?$/i.test(cell);
const isRate = (cell: string): boolean =>
  /^\d[\d.,' ]*[km]? *([rqt]ps|rpm|(req|requests|calls|ops)? *\/ *(s|sec|min|h))$/i.test(cell);
const fitsTime = (cell: string, isSuggested: boolean): boolean =>
  isSuggested && (isNumber(cell) || parseQuantity(TIME, cell).ok);

const CONDITIONS: readonly Condition[] = [
  {
    column: "load",
    word: /^((work)?loads?|rates?|[rqt]ps|offered|arrivals?|throughput|clients|users|vus|concurrency|connections|threads)$/,
    effect: "at every load",
    fits: (cell, isSuggested) =>
      isRate(cell) || /^\d+ *(clients|users)$/i.test(cell) || (isSuggested && isNumber(cell)),
  },
  {
    column: "variant",
    word: /^variants?$/,
    effect: "to every variant",
    fits: (_, isSuggested) => isSuggested,
  },
  { column: "from", word: /^(from|start|begin|since)$/, effect: "to the whole run", fits: fitsTime },
  { column: "until", word: /^(until|to|end|stop)$/, effect: "to the whole run", fits: fitsTime },
];

/** Each warning continues the file's name. `body` has the cells of each row. */
export function otherColumnWarnings(
  titles: readonly string[],
  body: readonly (readonly string[])[],
): string[] {
  const filled = (index: number): string[] => body.flatMap((cells) => cells[index] || []);
  const unset = CONDITIONS.filter(({ column }) => filled(titles.indexOf(column)).length === 0);
  return titles.flatMap((title, index) => {
    const cells = filled(index);
    if (cells.length === 0) return [];
    if (COLUMNS.some((column) => column === title))
      return titles.indexOf(title) === index ? [] : [`has a second column "${title}", which is ignored`];
    const words = title.split(/[^\p{L}]+/u);
    const meant = unset.find(({ column, word, fits }) => {
      const isSuggested = words.some((each) => word.test(each)) || guess(title, [column]) !== "";
      return cells.filter((cell) => fits(cell, isSuggested)).length > cells.length / 2;
    });
    if (meant === undefined) return [];
    const name = title === "" ? `a column without a header` : `the column "${title}"`;
    return [
      `has ${name}, which is ignored, so its rows apply ${meant.effect}; if it is a condition, name it "${meant.column}"`,
    ];
  });
}
