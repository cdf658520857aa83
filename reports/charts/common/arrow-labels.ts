/** Greedy placement of labels in a space-time diagram, so that they do not overlap. */

import { textWidthPixels } from "../../render/font.ts";

export const LABEL_PIXELS = 10;
const LINE_PIXELS = 11;
/** Minimum distance from a process line: half the thickness of a step plus half a line of text. */
const STEP_PIXELS = 8;
const GAP_PIXELS = 5;
/** Candidate positions, as fractions of the arrow's length. Fewer arrows cross near the sender. */
const POSITIONS = [0.45, 0.6, 0.3, 0.75, 0.2];

export interface Arrow {
  readonly label: string;
  /** In pixels. */
  readonly from: readonly [x: number, y: number];
  readonly to: readonly [x: number, y: number];
}

export interface Placed {
  /** The position along the arrow, from 0 at the sender to 1 at the receiver. */
  readonly share: number;
  readonly align: "left" | "right";
}

interface Box {
  readonly left: number;
  readonly right: number;
  readonly y: number;
}

/**
 * Returns a position for each arrow's label, or undefined if the label is empty or does not fit. Process
 * lines are `lanePixels` apart.
 */
export function placeLabels(
  arrows: readonly Arrow[],
  widthPixels: number,
  lanePixels: number,
): (Placed | undefined)[] {
  const taken: Box[] = [];
  return arrows.map(({ label, from, to }) => {
    if (label === "") return undefined;
    const width = textWidthPixels(label, LABEL_PIXELS);
    for (const share of POSITIONS) {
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

/** A label with a fixed position, in pixels. */
interface FixedLabel {
  readonly label: string;
  readonly x: number;
  readonly y: number;
  readonly align: "left" | "right";
}

/** Returns the labels to draw. Of two labels that overlap, the earlier one in the list is kept. */
export function withoutOverlaps<Label extends FixedLabel>(labels: readonly Label[]): Label[] {
  const taken: Box[] = [];
  return labels.filter(({ label, x, y, align }) => {
    const width = textWidthPixels(label, LABEL_PIXELS);
    const left = align === "left" ? x : x - width;
    const box: Box = { left, right: left + width, y };
    if (taken.some((other) => overlap(box, other))) return false;
    taken.push(box);
    return true;
  });
}

const overlap = (a: Box, b: Box): boolean =>
  Math.abs(a.y - b.y) < LINE_PIXELS && a.left < b.right + 2 && b.left < a.right + 2;
