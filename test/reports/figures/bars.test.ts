import { expect, test } from "vitest";
import { drawBars } from "../../../reports/figures/draw/bars.ts";
import { chartSvg } from "../../../reports/render/svg.ts";

test.each([1, 2, 9])(
  "with %i series, each confidence interval is in the middle of its bar",
  async (length) => {
    const points = ["a", "b"].flatMap((group) =>
      Array.from({ length }, (_, i) => ({
        series: `s${i}`,
        group,
        variant: "",
        metric: "",
        y: { mean: 5, low: 4, high: 6 },
      })),
    );
    const axis = { title: "", dimension: "number" };
    const figure = { type: "bars", points, x: axis, y: axis, notes: [] };
    const { rows, spec } = drawBars(figure, { widthPixels: 600, plotPixels: 200, x: {}, y: {} });
    const svg = await chartSvg({ name: "bars", title: "", description: "", columns: {}, rows, spec });
    const marks = (kind) => new RegExp(`class="mark-${kind} role-mark.*?</g>`).exec(svg)[0];
    const middles = [...marks("rect").matchAll(/d="M([\d.]+),[\d.]+h([\d.]+)/g)].map(
      ([, x, width]) => +x + width / 2,
    );
    const intervals = [...marks("rule").matchAll(/translate\(([\d.]+),/g)].map(([, x]) =>
      expect.closeTo(+x, 0),
    );
    expect(middles).toHaveLength(points.length);
    expect(middles).toEqual(intervals);
  },
);
