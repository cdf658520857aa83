/** "Did you mean" hints for error messages about unknown names. */

import { closest, distance } from "fastest-levenshtein";

/** `; did you mean "x"?` when a name is near enough to be a typo, else the names there are. */
export function suggestion(found: string, names: readonly string[], noun = "allowed here"): string {
  const name = guess(found, names);
  if (name !== "") return name;
  if (names.length === 0) return "";
  const more = names.length > NAMES_MAX ? ` and ${names.length - NAMES_MAX} more` : "";
  return `; ${noun}: ${names.slice(0, NAMES_MAX).map(apart).join(", ")}${more}`;
}

/** More than any mapping has fields; processes and functions may be thousands. */
const NAMES_MAX = 60;

/** `; did you mean "x"?` behind a text that has all the names already, or nothing. */
export function guess(found: string, names: readonly string[]): string {
  const name = nearest(found, names);
  return name === undefined ? "" : `; did you mean "${name}"?`;
}

/** A name that has a comma itself would look like two. */
const apart = (name: string): string => (name.includes(",") ? JSON.stringify(name) : name);

function nearest(found: string, names: readonly string[]): string | undefined {
  if (names.length === 0 || found.length > 60) return undefined;
  const lower = found.toLowerCase();
  const same = names.find((name) => name.toLowerCase() === lower);
  if (same !== undefined) return same;
  // Two letters in the wrong order are one typo, but two steps of the distance. In digits they make another number.
  const swapped = [...found.matchAll(/(?=(\p{L})(\p{L}))/gu)]
    .map(({ index, 1: a, 2: b }) => `${found.slice(0, index)}${b}${a}${found.slice(index + 2)}`)
    .find((each) => names.includes(each));
  if (swapped !== undefined) return swapped;
  const best = closest(found, names);
  // Of a name of two letters one is too much to be a typo: P21 is not P1.
  return distance(found, best) <= Math.min(found.length, best.length) / 3 ? best : undefined;
}
