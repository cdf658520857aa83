/** Evaluates a system's state picture on a simulation. The result is plain data of bounded size. */

import type { LiveProcess } from "../../models/system/invariant-forms.ts";
import type { Picture, PictureCell, PictureRow } from "../../models/system/picture.ts";
import { suggestion } from "../../models/system/user-code/suggestion.ts";
import { oneLine } from "../../models/system/user-code/user-code-error.ts";
import type { Simulation } from "../../sim/simulation.ts";

export interface DrawnCell {
  readonly label: string;
  readonly style: NonNullable<PictureCell["style"]>;
  readonly colour: number | undefined;
  readonly id: string | undefined;
  readonly related: readonly string[] | undefined;
  readonly description: string | undefined;
}

export interface DrawnRow {
  readonly heading: string | undefined;
  readonly caption: string | undefined;
  readonly label: string;
  /** Null is a gap. */
  readonly cells: readonly (DrawnCell | null)[];
  /** At most one for each value of `after`, which lies between 0 and the number of cells. */
  readonly markers: readonly { readonly after: number; readonly label: string }[];
  readonly note: string | undefined;
}

/** The rows of a picture, or the reason why there are none. */
export type DrawnPicture = { readonly rows: readonly DrawnRow[] } | { readonly problem: string };

const ROWS_MAX = 80;
const CELLS_MAX = 64;
const LABEL_LENGTH_MAX = 60;
const TEXT_LENGTH_MAX = 400;

/** Never throws, and does not change the simulation. A lazy process that has not started is in neither list. */
export function drawPicture(picture: Picture, simulation: Simulation): DrawnPicture {
  try {
    const roles = Object.keys(picture.roles);
    // Settings may remove some of the roles, but a picture without any has a wrong name.
    if (roles.length > 0 && !simulation.processes.some(({ role }) => roles.includes(role))) {
      const known = [...new Set(simulation.processes.map(({ role }) => role))];
      return {
        problem: `no process has the role "${roles[0]}"${suggestion(roles[0]!, known, "the roles are")}`,
      };
    }
    const up = new Map(roles.map((role) => [role, [] as LiveProcess<unknown>[]]));
    const down = new Map(roles.map((role) => [role, [] as Omit<LiveProcess<never>, "state">[]]));
    for (const { role, name, address, isLazy } of simulation.processes) {
      if (isLazy || !up.has(role)) continue;
      const state = simulation.stateOf(address);
      if (!simulation.isUp(address)) down.get(role)!.push({ name, address });
      // Processes that start together are all up before the first of them has a state.
      else if (state !== undefined) up.get(role)!.push({ name, address, state });
    }
    const rows = picture.rows(Object.fromEntries(up), Object.fromEntries(down));
    const omitted = { label: "", cells: [], note: `${rows.length - ROWS_MAX} more rows are not shown` };
    return { rows: (rows.length > ROWS_MAX ? [...rows.slice(0, ROWS_MAX), omitted] : rows).map(drawnRow) };
  } catch (error) {
    return { problem: shortened(oneLine(error instanceof Error ? error.message : error), TEXT_LENGTH_MAX) };
  }
}

/** A long row keeps its last cells, because those are the newest in a log. Its first cell counts the others. */
function drawnRow({ heading, caption, label, cells, markers = [], note }: PictureRow): DrawnRow {
  const omitted = cells.length > CELLS_MAX ? cells.length - CELLS_MAX + 1 : 0;
  const count: PictureCell = { label: `${omitted} more`, style: "text" };
  const shown = omitted === 0 ? cells : [count, ...cells.slice(omitted)];
  const labels = new Map<number, string[]>();
  for (const marker of markers) {
    const after = Math.max(0, Math.min(cells.length, marker.after) - (cells.length - shown.length));
    labels.set(after, [...(labels.get(after) ?? []), ...(marker.label ? [marker.label] : [])]);
  }
  return {
    heading: textOf(heading),
    caption: textOf(caption),
    label: shortened(label, LABEL_LENGTH_MAX),
    cells: Array.from(shown, drawnCell),
    markers: Array.from(labels, ([after, all]) => ({
      after,
      label: shortened(all.join(", "), LABEL_LENGTH_MAX),
    })),
    note: textOf(note),
  };
}

function drawnCell(cell: PictureRow["cells"][number]): DrawnCell | null {
  if (cell === null || cell === undefined) return null;
  const full: PictureCell = typeof cell === "object" ? cell : { label: String(cell) };
  return {
    label: shortened(full.label, LABEL_LENGTH_MAX),
    style: full.style ?? "filled",
    colour: full.colour,
    id: full.id === undefined ? undefined : String(full.id),
    related: full.related?.map(String),
    description: textOf(full.description),
  };
}

const textOf = (text: string | undefined): string | undefined =>
  text === undefined ? undefined : shortened(text, TEXT_LENGTH_MAX);

function shortened(value: string | number, lengthMax: number): string {
  const text = String(value);
  return text.length > lengthMax ? `${text.slice(0, lengthMax - 1)}…` : text;
}
