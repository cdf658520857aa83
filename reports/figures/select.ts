/** Applies `--series` and `--rename`. */

import { InputError } from "../../scenarios/format/input-error.ts";
import { guess } from "../../scenarios/format/problems.ts";
import type { Cell } from "./arrange.ts";
import { type Figure, namesIn } from "./figure.ts";
import { listed } from "./variables.ts";

const distinct = (names: readonly string[]): string[] => [...new Set(names)].filter((name) => name !== "");

/** Keeps the cells that have one of the names as their series, their position or their full name, in that order. */
export function selected(cells: readonly Cell[], names: readonly string[]): readonly Cell[] {
  if (names.length === 0) return cells;
  const matches = names.flatMap((name) => {
    const own = cells.filter((cell) => [cell.series, cell.position, cell.name].includes(name));
    if (own.length > 0 && name !== "") return own;
    const valid = distinct([...cells.map(({ series }) => series), ...cells.map(({ position }) => position)]);
    throw new InputError(
      `--series ${JSON.stringify(name)}: the results have no series or variant with this name${guess(name, valid)}\n  names: ${listed(valid)}`,
    );
  });
  // A line must still connect its points in order.
  const seriesOrder = distinct(matches.map(({ series }) => series));
  const kept = [...new Set(matches)];
  if (kept.some(({ along }) => along === undefined)) return kept;
  const rank = (cell: Cell): number => seriesOrder.indexOf(cell.series);
  return kept.toSorted((a, b) => rank(a) - rank(b) || cells.indexOf(a) - cells.indexOf(b));
}

/** Renames series and groups. Each text is `OLD=NEW`, and both names may contain `=`. */
export function renamed(figure: Figure, texts: readonly string[]): Figure {
  const known = distinct([...namesIn(figure, "series"), ...namesIn(figure, "group")]);
  const changes = new Map(
    texts.map((text) => {
      const [old] = known.filter((name) => text.startsWith(`${name}=`)).sort((a, b) => b.length - a.length);
      if (old !== undefined && text.slice(old.length + 1).trim() !== "")
        return [old, text.slice(old.length + 1)];
      const reason =
        old !== undefined || !text.includes("=")
          ? "expected OLD=NEW"
          : `the figure has no such label${guess(text.slice(0, text.lastIndexOf("=")), known)}`;
      throw new InputError(
        `--rename ${JSON.stringify(text)}: ${reason}\n  labels: ${listed(known) || "none"}`,
      );
    }),
  );
  const rename = (name: string): string => changes.get(name) ?? name;
  for (const field of ["series", "group"] as const) {
    const names = namesIn(figure, field).map(rename);
    const twice = names.find((name, i) => names.indexOf(name) !== i);
    if (twice !== undefined)
      throw new InputError(`--rename gives two labels the name ${JSON.stringify(twice)}`);
  }
  const points = figure.points.map((each) => ({
    ...each,
    series: rename(each.series),
    group: rename(each.group),
  }));
  return { ...figure, points };
}
