/**
 * An override can remove the operation, the function or the fault that a measurement or an expectation of the file names.
 * Such an entry is left out with a warning, because the override is valid, and the file was too.
 */

import { type FieldFinding, overlap, type Path } from "../format/findings.ts";
import type { ScenarioFile } from "../format/scenario.ts";

const MEASUREMENTS = ["measured", "measuredFile", "clockError"];

/**
 * Whether an error is in such an entry. The expectations of a user's own file are never left out, because a test in CI
 * would then pass without them.
 */
export function isOutdated(
  { path }: FieldFinding,
  overridden: readonly Path[],
  isBuiltIn: () => boolean,
): boolean {
  const [field] = path;
  if (overridden.length === 0 || overridden.some((each) => overlap(each, path))) return false;
  return field === "expect" ? isBuiltIn() : MEASUREMENTS.includes(field as string);
}

/** Returns those of these fields that an override of `variants` may set, and which are therefore the user's own. */
export const fieldsNamedIn = (dotted: string, value: unknown): Path[] =>
  ["expect", ...MEASUREMENTS].flatMap((field) =>
    `${dotted} ${JSON.stringify(value)}`.includes(field) ? [[field]] : [],
  );

/** Returns a copy of a scenario's content without those entries. The reader of `measuredFile` skips its rows itself. */
export function withoutOutdated(
  content: Readonly<Record<string, unknown>>,
  outdated: readonly FieldFinding[],
): Record<string, unknown> {
  const rest = { ...content };
  for (const field of new Set(outdated.map(({ path }) => String(path[0])))) {
    const isKept = (key: string | number): boolean =>
      !outdated.some(({ path }) => overlap(path, [field, key]));
    const entries = content[field];
    if (Array.isArray(entries)) rest[field] = entries.filter((_, i) => isKept(i));
    else if (typeof entries === "object" && entries !== null)
      rest[field] = Object.fromEntries(Object.entries(entries).filter(([key]) => isKept(key)));
  }
  return rest;
}

/** Returns the fields that have lost entries, with the entries that `loaded` has kept. */
export function keptEntries(
  content: Readonly<Record<string, unknown>>,
  loaded: ScenarioFile,
): Record<string, unknown> {
  const sizeOf = (entries: unknown): number =>
    typeof entries === "object" ? Object.keys(entries ?? {}).length : 0;
  return Object.fromEntries(
    ["expect", ...MEASUREMENTS]
      .filter((field) => sizeOf(loaded.written[field]) < sizeOf(content[field]))
      .map((field) => [field, loaded.written[field]]),
  );
}

/** Returns one warning for each field that has lost entries. */
export function outdatedWarnings(
  outdated: readonly FieldFinding[],
): (FieldFinding & { readonly isOutdated: true })[] {
  const firsts = new Map(outdated.toReversed().map((each) => [each.path[0], each]));
  return [...firsts.values()].map(({ path, message }) => ({
    path: path.slice(0, 1),
    at: "key",
    isOutdated: true,
    message: `has entries that do not apply with the overrides, so they are left out; the first: ${message.split("\n")[0]}`,
  }));
}
