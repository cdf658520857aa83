/** The points of curves and bars, which show one value for each configuration. */

import { settingWords } from "../charts/common/setting-words.ts";
import { withShownInterval } from "../render/format.ts";
import type { Cell } from "./arrange.ts";
import type { Figure, FigureAxis, FigurePoint } from "./figure.ts";
import { valueNotes } from "./value-notes.ts";
import { listed, type Variable, wordsOf, wordsOfSetting } from "./variables.ts";

type Place = Pick<FigurePoint, "series" | "group" | "x">;

/** Returns the simulated point and, if the real system was measured, the measured one. */
function pointsOf(cell: Cell, y: Variable, place: Place): FigurePoint[] {
  const operation = y.operationIn(cell);
  const own = {
    ...place,
    ...(place.x && { x: withShownInterval(place.x) }),
    saved: { x: place.x },
    variant: cell.name,
    metric: y.nameIn(cell),
  };
  const [value, measured, caveat] = [
    y.valueIn(cell),
    y.measuredIn(cell),
    cell.configuration.caveat(operation, y.metric),
  ];
  const simulated = {
    ...own,
    ...(value && { y: withShownInterval(value), saved: { x: place.x, y: value } }),
    ...(caveat && { caveat }),
  };
  if (measured === undefined) return [simulated];
  return [simulated, { ...own, y: { mean: measured.value, low: null, high: null }, isMeasured: true }];
}

const axisFor = (title: string, variables: readonly Variable[]): FigureAxis => ({
  title,
  dimension: variables[0]!.dimension,
  symbol: variables.every(({ symbol }) => symbol === variables[0]!.symbol) ? variables[0]!.symbol : undefined,
});

export function curves(cells: readonly Cell[], x: Variable, ys: readonly Variable[]): Figure {
  const { title, labels } = wordsOf(ys);
  const isOneLine = cells.every(({ series, along }) => series === "" && along !== undefined);
  const seriesOf = (cell: Cell): string => (isOneLine ? "" : cell.series || cell.name);
  // With one line for each metric, the metrics get the markers.
  const hasOneSeries = ys.length > 1 && new Set(cells.map(seriesOf)).size === 1;
  const placed = cells.filter((cell) => x.valueIn(cell) !== undefined);
  const ordered = x.metric === undefined ? inOrderOf(placed, x, seriesOf) : placed;
  const points = ys.flatMap((y, i) =>
    ordered.flatMap((cell) =>
      pointsOf(cell, y, {
        ...(hasOneSeries ? { series: labels[i]!, group: "" } : { series: seriesOf(cell), group: labels[i]! }),
        x: x.valueIn(cell)!,
      }),
    ),
  );
  const omitted = cells.filter((cell) => !placed.includes(cell)).map(({ name }) => name);
  const hasMeasured = points.some(({ isMeasured }) => isMeasured);
  return {
    type: "curves",
    points,
    x: {
      ...axisFor(wordsOf([x]).title, [x]),
      ...(x.path !== undefined && { isSetting: true }),
    },
    y: axisFor(title, ys),
    notes: [
      ...(omitted.length > 0
        ? [
            `Left out, because the result has no ${x.name} for them: ${listed(omitted)}.${x.path === undefined ? "" : " If the scenario gives them a value, run the command again to save it."}`,
          ]
        : []),
      ...(hasMeasured && x.metric !== undefined
        ? [`Measured points are drawn at the simulated ${x.name}.`]
        : []),
      ...valueNotes(placed, ys),
    ],
  };
}

/** A line over a setting or the load runs from left to right. A line over a metric may turn back. */
const inOrderOf = (cells: readonly Cell[], x: Variable, seriesOf: (cell: Cell) => string): Cell[] =>
  [...Map.groupBy(cells, seriesOf).values()].flatMap((own) =>
    own.toSorted((a, b) => x.valueIn(a)!.mean - x.valueIn(b)!.mean),
  );

/** `by` says what the groups are. The other of the two makes the series. */
export function bars(cells: readonly Cell[], ys: readonly Variable[], by: "variant" | "metric"): Figure {
  const { title, labels } = wordsOf(ys);
  const isGrid = ys.length === 1 && by === "variant";
  const positions = isGrid ? positionsOf(cells) : withoutLabel(shortNames(cells));
  const points = cells.flatMap((cell, place) =>
    ys.flatMap((y, i) => {
      const own = positions.names[place]!;
      const where =
        by === "metric"
          ? { series: cells.length === 1 ? "" : shortNames(cells)[place]!, group: labels[i]! }
          : { series: isGrid ? cell.series : labels[i]!, group: own };
      return pointsOf(cell, y, where);
    }),
  );
  return {
    type: "bars",
    points,
    x: { title: by === "metric" ? "" : positions.title, dimension: "number" },
    y: axisFor(title, ys),
    notes: valueNotes(cells, ys),
  };
}

/** Names cells without the part that they all share, as after selecting one load of each system. */
export function shortNames(cells: readonly Cell[]): string[] {
  const isShared = (field: "series" | "position"): boolean =>
    cells.length > 1 && cells.every((cell) => cell[field] !== "" && cell[field] === cells[0]![field]);
  return cells.map((cell) =>
    isShared("position") ? cell.series : isShared("series") ? cell.position : cell.name,
  );
}

interface Positions {
  readonly names: readonly string[];
  readonly title: string;
}

/** Names the groups of a grid. If the names do not line up across the series, the varied setting does. */
function positionsOf(cells: readonly Cell[]): Positions {
  const names = cells.map(({ position }) => position);
  const { along } = cells[0]!;
  const hasSeries = new Set(cells.map(({ series }) => series)).size > 1;
  const isAligned = !hasSeries || (!names.includes("") && new Set(names).size < names.length);
  const isKnown =
    along !== undefined && cells.every(({ configuration }) => configuration.settings.has(along));
  if (isAligned || !isKnown) return withoutLabel(cells.map(({ position, series }) => position || series));
  return {
    names: cells.map(({ configuration }) => String(configuration.settings.get(along))),
    title: wordsOfSetting(along, cells),
  };
}

/** Turns `clients=1` and `clients=4` into `1` and `4` under the title `clients`. */
function withoutLabel(names: readonly string[]): Positions {
  const [, label] = /^([^=,]+)=/.exec(names[0]!) ?? [];
  if (label === undefined || !names.every((name) => name.startsWith(`${label}=`) && !name.includes(", ")))
    return { names, title: "" };
  return { names: names.map((name) => name.slice(label.length + 1)), title: settingWords(label) };
}
