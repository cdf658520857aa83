/** Shared parts of charts whose series have markers, and so are distinguishable without colour. */

import type { Row } from "./chart.ts";
import { colourOf, markersOf } from "./colours.ts";

const MARKERS_PER_LINE = 6;

/** Returns the colour and marker of each series, which share one legend. `names` are those that the chart draws. */
export function markedSeries(field: string, domain: readonly string[], names: readonly string[] = domain) {
  const legend = { values: names, symbolOpacity: 1 };
  return {
    color: { ...colourOf(field, domain, { names }), legend },
    shape: { ...markersOf(field, domain, { names }), legend },
  };
}

/** Two notes overlap if their points are closer than this fraction of the axis. */
const NOTE_DISTANCE_MIN = 0.05;

/**
 * Returns the rows whose `note` can be printed without covering another at the same position. `heightOf` returns a
 * row's place on the vertical axis, in any linear unit.
 */
export function legibleNotes(rows: readonly Row[], position: string, heightOf: (row: Row) => number): Row[] {
  const heights = rows.map(heightOf);
  const distance = NOTE_DISTANCE_MIN * (Math.max(...heights) - Math.min(...heights));
  const kept: Row[] = [];
  for (const row of rows.filter(({ note }) => note)) {
    const covers = (other: Row): boolean =>
      other[position] === row[position] && Math.abs(heightOf(other) - heightOf(row)) <= distance;
    if (!kept.some(covers)) kept.push(row);
  }
  return kept;
}

/**
 * Chooses a few rows of each line to carry its markers, for lines with too many points to mark them all. Each line's
 * rows must be in order. Successive lines are staggered, so that their markers do not hide each other.
 */
export function markerRows<One extends Row>(rows: readonly One[], lineOf: (row: One) => string): One[] {
  const lines = [...Map.groupBy(rows, lineOf).values()];
  return lines.flatMap((line, i) => {
    const step = Math.max(1, line.length / MARKERS_PER_LINE);
    const offset = (i + 0.5) / lines.length;
    return Array.from(
      { length: Math.min(MARKERS_PER_LINE, line.length) },
      (_, j) => line[Math.floor((j + offset) * step)]!,
    );
  });
}
