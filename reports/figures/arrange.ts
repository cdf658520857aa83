/** Arranges the configurations of saved results in series, and finds the setting that varies along each series. */

import { resolve, sep } from "node:path";
import { mainOperations } from "../../experiments/run/operation-order.ts";
import { type GridCell, gridOf, isLoadField } from "../../scenarios/format/variant-grid.ts";
import { readQuantity } from "../charts/common/setting.ts";
import { type Configuration, nameOf, type SavedResult } from "./saved/configuration.ts";

/** A configuration and its place in a figure. `series` is empty if the configurations are just a list. */
export interface Cell extends GridCell {
  readonly name: string;
  readonly configuration: Configuration;
  /** The main operation, which stands in for a metric that names none. */
  readonly main: string | undefined;
  /** The path of the numeric setting that varies along the series, if there is one. */
  readonly along: string | undefined;
}

type Placed = Omit<Cell, "main">;

export const isLoad = (path: string): boolean => path === "load" || isLoadField(path);

/** Returns the paths whose values differ between some of the configurations. */
export function variedPaths(all: readonly Configuration[]): string[] {
  const paths = [...new Set(all.flatMap(({ settings }) => [...settings.keys()]))];
  return paths.filter((path) => new Set(all.map((each) => valueAt(each, path))).size > 1);
}

/** Returns a setting's number if it has one, so that `1k/s` equals `1000/s`. */
const valueAt = (configuration: Configuration, path: string): unknown =>
  numberAt(configuration, path) ?? configuration.settings.get(path);
const numberAt = ({ settings }: Configuration, path: string): number | undefined =>
  readQuantity(settings.get(path))?.value;

/**
 * Returns the cells, with each series in the order in which its line connects them. If `xPath` is given, each series
 * has one cell for each value of that setting.
 */
export function arrange(results: readonly SavedResult[], xPath?: string): Cell[] {
  const labels = labelsOf(results);
  const isOneEach = results.every(({ configurations }) => configurations.length === 1);
  const placed = isOneEach
    ? arrangeVariants(asVariants(results, labels), xPath)
    : combine(
        results.map(({ configurations }) => arrangeVariants(configurations, xPath)),
        labels,
      );
  const mains = mainOperations(placed.map(({ configuration }) => configuration.runs));
  return placed.map((each, i) => ({ ...each, main: mains[i] }));
}

/** Names the results by their scenarios or, if two are the same, by the parts of their paths that differ. */
function labelsOf(results: readonly SavedResult[]): string[] {
  const scenarios = results.map(({ scenario }) => scenario);
  if (areDistinct(scenarios)) return scenarios;
  const paths = results.map(({ file }) =>
    resolve(file)
      .replace(/\.json$/, "")
      .split(sep),
  );
  const own = paths.map((steps) => steps.filter((step) => !paths.every((each) => each.includes(step))));
  const forms = [own.map((steps) => steps[0] ?? ""), own.map((steps) => steps.join("/"))];
  return (
    forms.find((labels) => areDistinct(labels) && !labels.includes("")) ?? results.map(({ file }) => file)
  );
}

const areDistinct = (values: readonly unknown[]): boolean => new Set(values).size === values.length;

/** Treats results of one configuration each, as a shell loop writes them, like the variants of one scenario. */
function asVariants(results: readonly SavedResult[], labels: readonly string[]): Configuration[] {
  const all = results.map(({ configurations }) => configurations[0]!);
  const names = all.map(nameOf);
  if (areDistinct(names) && !names.includes("")) return all;
  return all.map((each, i) => ({ ...each, parts: labels[i]!.split(", ") }));
}

/** Joins the cells of several results. Names that would be ambiguous get the result's label. */
function combine(results: readonly (readonly Placed[])[], labels: readonly string[]): Placed[] {
  if (results.length === 1) return [...results[0]!];
  const labelled = (change: (cell: Placed, label: string) => Partial<Placed>): Placed[] =>
    results.flatMap((cells, i) => cells.map((cell) => ({ ...cell, ...change(cell, labels[i]!) })));
  const joined = (label: string, name: string): string => (name === "" ? label : `${label}: ${name}`);
  const isAmbiguous = !areDistinct(results.flat().map(({ name }) => name));
  const fullName = (cell: Placed, label: string): string =>
    isAmbiguous || cell.name === "" ? joined(label, cell.name) : cell.name;
  if (results.flat().every(({ series, along }) => series === "" && along === undefined)) {
    return labelled((cell, label) => ({
      name: fullName(cell, label),
      ...(isAmbiguous
        ? { series: cell.name || label, position: label }
        : { position: fullName(cell, label) }),
    }));
  }
  const seriesOf = (cell: Placed): string => cell.series || (cell.along === undefined ? cell.name : "");
  const isClear = areDistinct(results.flatMap((cells) => [...new Set(cells.map(seriesOf))]));
  return labelled((cell, label) => ({
    name: fullName(cell, label),
    series: isClear ? seriesOf(cell) || label : joined(label, seriesOf(cell)),
  }));
}

function arrangeVariants(all: readonly Configuration[], xPath: string | undefined): Placed[] {
  const varied = variedPaths(all);
  const list = all.map((each) => ({ series: "", position: nameOf(each) }));
  const grid = gridOf(
    all.map((each) => ({
      name: nameOf(each),
      settings: Object.fromEntries([...each.settings].filter(([path]) => varied.includes(path))),
    })),
  );
  // One line must not connect different systems, even if their loads happen to differ too.
  const isOneLine = varied.every((path) =>
    all.every((each) => !each.settings.has(path) || numberAt(each, path) !== undefined),
  );
  const candidates = [...(grid ? [grid] : []), ...cellsByPart(all), ...(isOneLine ? [list] : [])];
  const lines = candidates.flatMap((cells) => {
    const along = alongOf(all, cells, xPath);
    return along === undefined ? [] : [{ cells, along }];
  });
  const line = lines.find(({ along }) => isLoad(along)) ?? lines[0];
  const cells = line?.cells ?? grid ?? (xPath === undefined ? undefined : cellsBesides(all, xPath)) ?? list;
  const placed = all.map((configuration, i) => ({
    ...cells[i]!,
    name: nameOf(configuration),
    configuration,
    along: line?.along,
  }));
  if (line === undefined) return placed;
  return [...Map.groupBy(placed, ({ series }) => series).values()].flatMap((own) => {
    const numberOf = ({ configuration }: Placed): number | undefined => numberAt(configuration, line.along);
    return own.some((each) => numberOf(each) === undefined)
      ? own
      : own.toSorted((a, b) => numberOf(a)! - numberOf(b)!);
  });
}

/** Returns one arrangement for each part of the names, the last first, in which the other parts name the series. */
function cellsByPart(all: readonly Configuration[]): GridCell[][] {
  const { length } = all[0]!.parts;
  if (length < 2 || all.some(({ parts }) => parts.length !== length)) return [];
  return Array.from({ length }, (_, i) => length - 1 - i)
    .map((place) =>
      all.map(({ parts }) => ({ series: parts.toSpliced(place, 1).join(", "), position: parts[place]! })),
    )
    .filter((cells) => !areDistinct(cells.map(({ series }) => series)));
}

/** The user asked for this setting, so a list is placed by it even if other settings differ too. */
function cellsBesides(all: readonly Configuration[], path: string): GridCell[] | undefined {
  const values = all.map(({ settings }) => settings.get(path));
  if (!areDistinct(values) || values.includes(undefined)) return undefined;
  return values.map((value) => ({ series: "", position: String(value) }));
}

/**
 * Returns the setting that has another value in each cell of a series. If several do, it prefers one whose values
 * the names mention, and then the load. Any other setting qualifies only if every setting that varies within a
 * series changes at each step too.
 */
function alongOf(
  all: readonly Configuration[],
  cells: readonly GridCell[],
  xPath: string | undefined,
): string | undefined {
  const series = [...Map.groupBy([...all.keys()], (i) => cells[i]!.series).values()].map((own) =>
    own.map((i) => all[i]!),
  );
  if (series.every(({ length }) => length === 1)) return undefined;
  const paths = [...new Set(series.flatMap(variedPaths))];
  const stepwise = paths.filter((path) =>
    series.every((own) => areDistinct(own.map((each) => valueAt(each, path)))),
  );
  if (xPath !== undefined) return stepwise.find((path) => path === xPath);
  // A comparison does not save the load of a variant that keeps the scenario's, but its throughput can be drawn.
  const numeric = stepwise.filter((path) =>
    all.every((each) => numberAt(each, path) !== undefined || (isLoad(path) && !each.settings.has(path))),
  );
  const mentioned = numeric.filter((path) =>
    all.every((each, i) => mentions(cells[i]!.position, each, path)),
  );
  const other = stepwise.length === paths.length ? numeric[0] : undefined;
  return mentioned.find(isLoad) ?? mentioned[0] ?? numeric.find(isLoad) ?? other;
}

/** Whether a label such as `3,000/s` contains the value of a setting, such as `3k/s`. */
function mentions(label: string, configuration: Configuration, path: string): boolean {
  const numbers = (label.replaceAll(/(?<=\d),(?=\d{3})/g, "").match(/\d[\d.]*/g) ?? []).map(Number);
  const written = Number.parseFloat(String(configuration.settings.get(path)));
  return label === "" || numbers.some((one) => one === written || one === numberAt(configuration, path));
}
