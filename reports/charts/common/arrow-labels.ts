/** Where the words of arrows stand in a space-time diagram, so that none lies on another. */

import { textWidthPixels } from "../../render/font.ts";

export const LABEL_PIXELS = 10;
const LINE_PIXELS = 11;
/** Half of what a step of a process and half a line take. */
const STEP_PIXELS = 8;
const GAP_PIXELS = 5;
/** Shares of the way: nearer to the sender fewer arrows meet. */
const PLACES = [0.45, 0.6, 0.3, 0.75, 0.2];

export interface Arrow {
  readonly label: string;
  /** In pixels. */
  readonly from: readonly [x: number, y: number];
  readonly to: readonly [x: number, y: number];
}

export interface Placed {
  /** Share of the way from the beginning of the arrow to its end. */
  readonly share: number;
  readonly align: "left" | "right";
}

interface Box {
  readonly left: number;
  readonly right: number;
  readonly y: number;
}

/** Parallel to `arrows`; undefined where there is no room, or nothing to say. Processes are lines at each `lanePixels`. */
export function placeLabels(
  arrows: readonly Arrow[],
  widthPixels: number,
  lanePixels: number,
): (Placed | undefined)[] {
  const taken: Box[] = [];
  return arrows.map(({ label, from, to }) => {
    if (label === "") return undefined;
    const width = textWidthPixels(label, LABEL_PIXELS);
    for (const share of PLACES) {
      const x = from[0] + share * (to[0] - from[0]);
      const y = from[1] + share * (to[1] - from[1]);
      if (Math.abs(y - lanePixels * Math.round(y / lanePixels)) < STEP_PIXELS) continue;
      for (const align of ["left", "right"] as const) {
        const left = align === "left" ? x + GAP_PIXELS : x - GAP_PIXELS - width;
        const box: Box = { left, right: left + width, y };
        if (box.left < 0 || box.right > widthPixels || taken.some((other) => overlap(box, other))) continue;
        taken.push(box);
        return { share, align };
      }
    }
    return undefined;
  });
}

const overlap = (a: Box, b: Box): boolean =>
  Math.abs(a.y - b.y) < LINE_PIXELS && a.left < b.right + 2 && b.left < a.right + 2;
