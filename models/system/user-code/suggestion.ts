/** "Did you mean" hints for error messages about unknown names. */

import { closest, distance } from "fastest-levenshtein";

/**
 * Returns `; did you mean "x"?` if a name is close enough to be a typo, and otherwise a list of the valid
 * names.
 */
export function suggestion(found: string, names: readonly string[], noun = "allowed here"): string {
  const name = guess(found, names);
  if (name !== "") return name;
  if (names.length === 0) return "";
  const more = names.length > NAMES_MAX ? ` and ${names.length - NAMES_MAX} more` : "";
  return `; ${noun}: ${names.slice(0, NAMES_MAX).map(String).map(apart).join(", ")}${more}`;
}

/**
 * Large enough to list the fields of any mapping. A deployment can have thousands of processes or functions.
 */
const NAMES_MAX = 60;

/** Returns `; did you mean "x"?` or an empty string, for a message that already lists the valid names. */
export function guess(found: string, names: readonly string[]): string {
  // A JavaScript program may declare a choice between numbers.
  const name = nearest(found, names.map(String));
  return name === undefined ? "" : `; did you mean "${name}"?`;
}

/** Quotes a name that contains a comma, which would otherwise look like two names. */
const apart = (name: string): string => (name.includes(",") ? JSON.stringify(name) : name);

/** Makes `minReplications` equal to `replicationsMin`. */
const sortedWords = (name: string): string =>
  name
    .split(/(?=[A-Z])/)
    .map((word) => word.toLowerCase())
    .sort()
    .join(" ");

/** Returns the name that `found` is probably a typo of. */
export function nearest(found: string, names: readonly string[]): string | undefined {
  if (names.length === 0 || found.length > 60) return undefined;
  const lower = found.toLowerCase();
  const same = names.find((name) => name.toLowerCase() === lower);
  if (same !== undefined) return same;
  const reordered = names.find((name) => sortedWords(name) === sortedWords(found));
  if (reordered !== undefined) return reordered;
  // Swapped letters are one typo but have an edit distance of 2. Swapped digits are a different number, not a
  // typo.
  const swapped = [...found.matchAll(/(?=(\p{L})(\p{L}))/gu)]
    .map(({ index, 1: a, 2: b }) => `${found.slice(0, index)}${b}${a}${found.slice(index + 2)}`)
    .find((each) => names.includes(each));
  if (swapped !== undefined) return swapped;
  const best = closest(found, names);
  // Allow one edit per three characters, so that P21 does not suggest P1.
  return distance(found, best) <= Math.min(found.length, best.length) / 3 ? best : undefined;
}
