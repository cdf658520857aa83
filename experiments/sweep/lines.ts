/**
 * Groups a scenario's variants into the lines of a sweep. Usually each variant is one line. Variants that differ
 * only in the swept field share a line, because a name such as `Raft, clients=4` would be false at other values.
 */

import { overlap, type Path, valueAt } from "../../scenarios/format/findings.ts";
import { abridged } from "../../scenarios/format/problems.ts";
import type { AnyScenario, VariantOf } from "../../scenarios/format/scenario.ts";
import { readSetting } from "../../scenarios/format/settings.ts";
import { affectsRun, gridOf } from "../../scenarios/format/variant-grid.ts";
import { applyOverride } from "../../scenarios/systems/load.ts";
import type { Swept } from "./over.ts";
import { SweepError } from "./sweep-error.ts";

type Variant = VariantOf<AnyScenario>;

/** @internal */
export interface Line {
  readonly name: string;
  readonly variants: readonly Variant[];
}

/** Returns the series that the variants form, such as `Beldi` for `Beldi, 50/s` and `Beldi, 100/s`. @internal */
export function seriesOf(variants: readonly Variant[]): Line[] {
  const cells = gridOf(variants);
  // A single series next to other variants is not a grid, but its names still end in a value.
  const nameOf = (variant: Variant): string =>
    cells?.[variants.indexOf(variant)]?.series ?? variant.name.replace(/, [^,]*\d[^ ]*$/, "");
  return [...Map.groupBy(variants, nameOf)].map(([name, own]) => ({ name, variants: own }));
}

/** @internal */
export const separateLines = (variants: readonly Variant[]): Line[] =>
  variants.map((variant) => ({ name: variant.name, variants: [variant] }));

/**
 * Returns the lines of a sweep over fields, and a warning if the swept values replace those of some variants.
 * Throws if the variants' names would then be false.
 * @internal
 */
export function linesOver(
  variants: readonly Variant[],
  over: readonly Swept[],
): { readonly lines: Line[]; readonly warnings: string[] } {
  const all = variants.map((variant) => ({ variant, ...splitSettings(variant, over) }));
  const affected = all.filter(({ replaced }) => replaced.length > 0);
  if (affected.length === 0) return { lines: separateLines(variants), warnings: [] };
  const fields = [...new Set(affected.flatMap(({ replaced }) => replaced.map(({ dotted }) => dotted)))];
  const replaces = (own: readonly Variant[]): string =>
    `--over replaces ${abridged(fields)} in ${abridged(own.map(({ name }) => JSON.stringify(name)))}`;
  const reject = (own: readonly Variant[], problem: string): never => {
    throw new SweepError(
      `${replaces(own)}, so ${problem}. Choose one variant with --variant, or vary another field`,
    );
  };
  const series = seriesOf(variants);
  const lines = [...Map.groupBy(all, ({ kept }) => identityOf(kept)).values()].flatMap((alike): Line[] => {
    const own = alike.map(({ variant }) => variant);
    if (new Set(alike.map(({ replaced }) => identityOf(replaced))).size === 1) {
      const named = alike.find(({ variant, replaced }) =>
        replaced.some(({ value }) => states(variant.name, value)),
      );
      return named ? reject([named.variant], "that variant's name would be wrong") : separateLines(own);
    }
    const shared = series.find((each) => own.every((variant) => each.variants.includes(variant)));
    if (shared?.variants.length !== own.length) return reject(own, "these variants would be the same");
    return [shared];
  });
  // A shared line has the name of its series, which already shows that the variants' values are gone.
  const alone = affected
    .map(({ variant }) => variant)
    .filter((variant) => lines.some((line) => line.variants.length === 1 && line.variants[0] === variant));
  return { lines, warnings: alone.length === 0 ? [] : [`${replaces(alone)}.`] };
}

/** A single value that a variant sets. */
interface Leaf {
  readonly dotted: string;
  /** The same for all spellings of a field, such as `workload.0` and `workload.users`. */
  readonly path: Path;
  readonly value: unknown;
}

const identityOf = (leaves: readonly Leaf[]): string =>
  JSON.stringify(leaves.map(({ path, value }) => JSON.stringify([path, value])).sort());

/** Divides a variant's settings into those that the swept values replace, and the others. */
function splitSettings(variant: Variant, over: readonly Swept[]): { replaced: Leaf[]; kept: Leaf[] } {
  const { written } = variant.scenario;
  const changed = structuredClone(written) as Record<string, unknown>;
  const swept = over.flatMap(({ path, values }) => {
    const setting = readSetting(`${path}=${values[0]}`);
    const applied = setting.ok ? applyOverride(changed, setting.path, setting.value) : setting;
    return applied.ok ? [applied.path] : [];
  });
  const leaves = Object.entries(variant.settings).flatMap(([dotted, value]) => {
    if (!affectsRun(dotted)) return [];
    const applied = applyOverride(structuredClone(written), dotted, value);
    return leavesOf({ dotted, path: applied.ok ? applied.path : dotted.split("."), value });
  });
  // A field can also displace its alternatives: choosing one kind of distribution removes the other.
  const isReplaced = ({ path }: Leaf): boolean =>
    swept.some((each) => overlap(each, path)) ||
    (valueAt(written, path) !== undefined && valueAt(changed, path) === undefined);
  return { replaced: leaves.filter(isReplaced), kept: leaves.filter((leaf) => !isReplaced(leaf)) };
}

function leavesOf(setting: Leaf): Leaf[] {
  const { dotted, path, value } = setting;
  if (typeof value !== "object" || value === null || Object.keys(value).length === 0) return [setting];
  return Object.entries(value).flatMap(([key, inner]) =>
    leavesOf({
      dotted: `${dotted}.${key}`,
      path: [...path, Array.isArray(value) ? Number(key) : key],
      value: inner,
    }),
  );
}

/** Whether a name contains a value: `3,000/s` contains `3k/s`, and `journal off` contains `off`. */
function states(name: string, value: unknown): boolean {
  const own = tokensOf(name);
  const [first] = tokensOf(String(value));
  return first !== undefined && own.includes(first);
}

/** Returns the words and numbers of a text, with each number in one spelling. */
const tokensOf = (text: string): string[] =>
  [...text.toLowerCase().matchAll(/(\d+(?:,\d{3})*(?:\.\d+)?)(k\b)?|\p{L}[\p{L}\d]*/gu)].map(
    ([word, number, kilo]) =>
      number === undefined ? word : String(Number(`${number.replaceAll(",", "")}e${kilo ? 3 : 0}`)),
  );
