import { describe, expect, test } from "vitest";
import { placeLabels, withoutOverlaps } from "../../reports/charts/common/arrow-labels.ts";

const LANE = 46;
const arrow = (label: string, x: number, fromLane = 0, toLane = 1) => ({
  ...({ label, from: [x, fromLane * LANE], to: [x + 20, toLane * LANE] } as const),
});

describe("arrow labels", () => {
  test("are to the right of their arrow, or to the left near the end of the axis", () => {
    const placed = placeLabels([arrow("append", 100), arrow("opResult", 510)], 540, LANE);
    expect(placed.map((each) => each?.align)).toEqual(["left", "right"]);
  });

  test("overlap neither each other nor a process line, and are omitted if they do not fit", () => {
    const crowd = Array.from({ length: 40 }, (_, i) => arrow("metalogReplicate", 200 + i, 0, 3));
    const placed = placeLabels(crowd, 540, LANE);
    const heights = placed.flatMap((each, i) => {
      if (each === undefined) return [];
      const { from, to } = crowd[i]!;
      return [from[1] + each.share * (to[1] - from[1])];
    });
    expect(heights.length).toBeGreaterThan(2);
    expect(heights.length).toBeLessThan(20);
    for (const y of heights) expect(Math.abs(y - LANE * Math.round(y / LANE))).toBeGreaterThanOrEqual(8);
  });

  test("are omitted if empty", () => {
    expect(placeLabels([arrow("", 100)], 540, LANE)).toEqual([undefined]);
  });
});

test("an operation's label is omitted if it overlaps an earlier label on the same line", () => {
  const labels = [
    { label: "append 669.0 us", x: 100, y: 0, align: "left" },
    { label: "append 930.5 us", x: 150, y: 0, align: "left" },
    { label: "append 930.5 us", x: 150, y: LANE, align: "left" },
    { label: "readPrev 1.083 ms", x: 200, y: 0, align: "right" },
    { label: "readPrev 1.083 ms", x: 200, y: 0, align: "left" },
  ] as const;
  expect(withoutOverlaps(labels)).toEqual([labels[0], labels[2], labels[4]]);
});
