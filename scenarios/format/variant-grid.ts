/** Detects whether a scenario's variants form a grid, such as systems by loads, so that charts can draw series. */

export interface GridVariant {
  readonly name: string;
  /** The fields that the variant overrides, with paths and values as written. */
  readonly settings: Readonly<Record<string, unknown>>;
}

/** A variant's place in the grid. */
export interface GridCell {
  /** The series that the variant belongs to, such as `Nightcore`. */
  readonly series: string;
  /** The variant's label within its series, such as `clients=4`. It is empty for a series outside the grid. */
  readonly position: string;
}

/** Fields that describe what is expected of a run. They do not change the run. */
const NOT_SETTINGS = /^(?:measured(?:File|Variant)?|expect|summary|clockError)\b/;
const LOAD_FIELD = /^workload\.[^.]+\.arrival\b/;

/** A name ends in a position after a comma, as in `Beldi, 50/s`, or in a number, as in `Pulsar 1:4` or `Raft 64 clients`. */
const NAME_FORMS = [/^(.+), (.+)$/s, /^(\D+?) (\d.*)$/s];

/**
 * Returns the cell of each variant, or undefined if the variants are not a grid. A grid has at least two series
 * with several variants each. The names decide if they can, because a load often comes with other settings, such as
 * pool sizes. Otherwise variants are in one series if they differ only in load, or else only in numbers.
 */
export function gridOf(variants: readonly GridVariant[]): GridCell[] | undefined {
  const candidates = [
    ...NAME_FORMS.map((form) => variants.map(({ name }) => cellByName(name, form))),
    cellsBySettings(variants, isLoadField),
    cellsBySettings(variants, (path, value) => isLoadField(path) || isNumeric(value)),
  ];
  return candidates.find((cells) => {
    const series = [...Map.groupBy(cells, (cell) => cell.series).values()];
    return series.filter((each) => each.length > 1).length > 1;
  });
}

export const affectsRun = (path: string): boolean => !NOT_SETTINGS.test(path);
export const isLoadField = (path: string): boolean => LOAD_FIELD.test(path);

const isNumeric = (value: unknown): boolean =>
  typeof value === "number" || (typeof value === "string" && /^\d/.test(value));

function cellByName(name: string, form: RegExp): GridCell {
  const [, series = name, position = ""] = form.exec(name) ?? [];
  return { series, position };
}

function cellsBySettings(
  variants: readonly GridVariant[],
  variesInSeries: (path: string, value: unknown) => boolean,
): GridCell[] {
  const fixedOf = (variant: GridVariant) =>
    Object.entries(variant.settings)
      .filter(([path, value]) => affectsRun(path) && !variesInSeries(path, value))
      .sort(([a], [b]) => (a < b ? -1 : 1));
  const groups = [...Map.groupBy(variants, (variant) => JSON.stringify(fixedOf(variant))).values()];
  const prefixes = groups.map((group) => (group.length === 1 ? group[0]!.name : commonPrefix(group)));
  const areNames = !prefixes.includes("") && new Set(prefixes).size === groups.length;
  return variants.map((variant) => {
    const group = groups.findIndex((each) => each.includes(variant));
    const fixed = fixedOf(variant).map(([path, value]) => `${path.split(".").at(-1)}=${shown(value)}`);
    return { series: areNames ? prefixes[group]! : fixed.join(", ") || "base", position: variant.name };
  });
}

const shown = (value: unknown): string => (typeof value === "object" ? JSON.stringify(value) : String(value));

/** Returns what the names begin with, without a trailing number or separator: `rpc` for `rpc-10` and `rpc-100`. */
function commonPrefix(group: readonly GridVariant[]): string {
  let prefix = group[0]!.name;
  while (!group.every(({ name }) => name.startsWith(prefix))) prefix = prefix.slice(0, -1);
  return prefix.replace(/[\s,;:@=_(-]*[\d.]*$/, "");
}
