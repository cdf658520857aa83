/** Warns about measurements, and clock errors, that no variant of a scenario uses. */

import { distance } from "fastest-levenshtein";
import type { FieldFinding } from "../findings.ts";
import { suggestion } from "../problems.ts";
import { RATE, readable } from "../quantity.ts";
import type { MeasuredLoad, MeasuredPart } from "../scenario.ts";
import { isRowOf } from "./entries.ts";

/** `all` has every variant of the scenario, even one that is not run. */
export function unusedClockError(operation: string, all: readonly MeasuredPart[]): FieldFinding | undefined {
  const operations = all.flatMap(({ measurements, measuredAnywhere }) => [
    ...measurements.map((each) => each.operation),
    ...(measuredAnywhere?.operations ?? []),
  ]);
  if (operations.includes(operation)) return undefined;
  const message = `has no effect: \`measured\` has no entry for "${operation}"${suggestion(operation, [...new Set(operations)], "it has")}`;
  return { path: ["clockError", operation], at: "key", message };
}

/** Returns the warnings about the text of the scenario's files of measurements. They hold whatever the overrides are. */
export function measuredFileWarnings(all: readonly MeasuredPart[]): FieldFinding[] {
  const messages = new Set(all.flatMap(({ measuredAnywhere }) => measuredAnywhere?.fileWarnings ?? []));
  return [...messages].map((message) => ({ path: ["measuredFile"], message }));
}

/** `variants` has the names by which the scenario's variants select rows. `base` is the file's content. */
export function unusedMeasurements(
  all: readonly MeasuredPart[],
  variants: readonly string[],
  base: Readonly<Record<string, unknown>>,
): FieldFinding[] {
  const path = ["measuredFile" in base ? "measuredFile" : "measured"];
  const selective = all.flatMap(({ measuredAnywhere }) => measuredAnywhere ?? []);
  const rows = [...new Set(selective.flatMap((each) => each.variants))];
  const messages = [
    ...unusedVariants(rows, variants, "measuredVariant" in base),
    ...unusedLoads(selective.flatMap(({ loads }) => loads)),
  ];
  const isUsed = all.some(({ measurements, measuredValues }) => measurements.length > 0 || measuredValues);
  if (messages.length === 0 && selective.length > 0 && !isUsed) {
    messages.push(
      "has no value for the scenario's own load, which is its total rate or its number of closed-loop clients",
    );
  }
  return messages.map((message) => ({ path, at: "key", message }));
}

const NAMES_SHOWN = 5;

function listOf(names: readonly string[]): string {
  const more = names.length > NAMES_SHOWN ? ` and ${names.length - NAMES_SHOWN} more` : "";
  return `${names.length === 1 ? "" : "s"} ${names.slice(0, NAMES_SHOWN).join(", ")}${more}`;
}

/** `rows` has the names in the file. `isSelected` means that `measuredVariant` chooses among them. */
function unusedVariants(rows: readonly string[], variants: readonly string[], isSelected: boolean): string[] {
  const unknown = rows.filter((row) => !variants.some((variant) => isRowOf(row, variant)));
  if (unknown.length === 0) return [];
  const listed = (names: readonly string[]): string => listOf(names.map((name) => `"${name}"`));
  if (!isSelected) {
    const hint = variants.length === 0 ? "" : suggestion(unknown[0]!, variants, "there are");
    return [`has values for the variant${listed(unknown)}, which the scenario does not have${hint}`];
  }
  // A scenario that selects one name leaves the other rows out on purpose, unless one of the names is misspelt.
  const selecting = variants.flatMap((name) =>
    name.split(", ").map((_, i, parts) => parts.slice(0, i + 1).join(", ")),
  );
  const typos = [...new Set(selecting)].flatMap((name) => {
    const near = unknown.filter((row) => isNearlyEqual(row, name));
    return near.length === 0
      ? []
      : [`has values for the variant${listed(near)}, which are left out; did you mean "${name}"?`];
  });
  if (typos.length > 0 || unknown.length < rows.length) return typos;
  return [`has no values for the variant "${variants[0]}"${suggestion(variants[0]!, rows, "it has")}`];
}

/** Words of fewer letters often differ by one on purpose, as in `zone-a` or `eu` and `us`. */
const TYPO_LENGTH_MIN = 5;

/** Whether two names differ only in case and spacing, or by one typo in a word. Another number is no typo. */
function isNearlyEqual(a: string, b: string): boolean {
  const wordsOf = (name: string): string[] =>
    name
      .normalize("NFKC")
      .toLowerCase()
      .replace(/\.$/, "")
      .match(/\p{L}+|[^\p{L}\s_-]+/gu) ?? [];
  const [ours, theirs] = [wordsOf(a), wordsOf(b)];
  if (ours.join("") === theirs.join("")) return true;
  const [index, ...others] = [...ours.keys()].filter((i) => ours[i] !== theirs[i]);
  if (ours.length !== theirs.length || others.length > 0) return false;
  const [one, other] = [ours[index!]!, theirs[index!]!];
  if (!/^\p{L}/u.test(one) || Math.max(one.length, other.length) < TYPO_LENGTH_MIN) return false;
  const isSwap = [...one].sort().join() === [...other].sort().join();
  return distance(one, other) <= (isSwap ? 2 : 1);
}

/** A load is unused if it is of the wrong kind for every variant that reads its row. */
function unusedLoads(loads: readonly MeasuredLoad[]): string[] {
  const textOf = (load: MeasuredLoad): string =>
    "clients" in load ? String(load.clients) : readable(RATE, load.perSecond);
  const usable = new Set(loads.filter(({ isOfWrongKind }) => !isOfWrongKind).map(textOf));
  const unused = loads.filter((load) => !usable.has(textOf(load)));
  const clients = [...new Set(unused.filter((load) => "clients" in load).map(textOf))];
  const rates = [...new Set(unused.filter((load) => "perSecond" in load).map(textOf))];
  return [
    clients.length > 0 &&
      `has values for the load${listOf(clients)}, which are left out: a number without a unit means that many closed-loop clients, which the scenario does not have; for a rate, write "${clients[0]}/s"`,
    rates.length > 0 &&
      `has values for the load${listOf(rates)}, which are left out: the scenario has no constant open-loop rate; for closed-loop clients, write a number without a unit`,
  ].filter((message) => message !== false);
}
