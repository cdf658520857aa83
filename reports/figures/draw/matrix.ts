/** Draws a fault matrix as a heat map. The panels are stacked, so that each kind of fault has one column. */

import type { Row } from "../../charts/common/chart.ts";
import { tooltipFor } from "../../charts/common/parts.ts";
import { type Figure, namesIn } from "../figure.ts";
import { axisOf } from "./axis.ts";
import { type Drawing, type Layout, numbersOn } from "./drawing.ts";

const ROW_PIXELS = 30;
const SHADES = ["#f3f1ee", "#fdc98d", "#f0803c", "#a82a10"];
const BROKEN_COLOUR = "#5b1f78";

export function drawMatrix(figure: Figure, { page }: Layout): Drawing {
  const labels: string[] = [];
  const headings: Row[] = [];
  const rows = [...Map.groupBy(figure.points, ({ series }) => series)].flatMap(([series, points]) => {
    if (series !== "") headings.push({ line: labels.push("") - 1, series });
    const roles = namesIn({ points }, "group");
    const first = labels.push(...roles) - roles.length;
    return points.map(({ group, variant, caveat, cell }): Row => {
      const {
        lines: [text, remark],
        ...rest
      } = cell!;
      return {
        ...rest,
        variant,
        text,
        remark,
        line: first + roles.indexOf(group),
        isBroken: Number(caveat !== undefined),
      };
    });
  });
  const columns = [
    ...new Set(rows.toSorted((a, b) => Number(a.place) - Number(b.place)).map(({ column }) => column)),
  ];
  // Text shrinks with the columns, so that it stays inside its cell on a phone or in a narrow figure.
  const sized = (pixels: number): object => ({ expr: `${pixels} * min(1, width / ${66 * columns.length})` });
  const bare = { title: null, ticks: false, domain: false, grid: false, labelPadding: 6 };
  const x = {
    field: "column",
    type: "ordinal",
    scale: { domain: columns, paddingInner: 0.03 },
    axis: {
      ...bare,
      orient: "top",
      labelAngle: 0,
      labelFontSize: sized(10),
      labelPadding: 16,
      labelLineHeight: 12,
      labelExpr: "split(replace(datum.value, / (?=\\S+$)/, '|'), '|')",
    },
  };
  const y = {
    field: "line",
    type: "ordinal",
    scale: { domain: [...labels.keys()], paddingInner: 0.06 },
    axis: { ...bare, labelExpr: `${JSON.stringify(labels)}[datum.value]` },
  };
  const place = {
    x,
    y,
    ...(page && { href: { field: "link" }, tooltip: tooltipFor({ variant: "fault", cost: "cost" }) }),
  };
  const shade = {
    field: "harm",
    type: "quantitative",
    scale: { domain: [0, 0.2, 0.6, 1], range: SHADES },
    legend: null,
  };
  const ink = {
    condition: { test: "datum.isBroken || datum.harm > 0.75", value: "#ffffff" },
    value: "#111111",
  };
  const text = (field: string, mark: object): object => ({
    mark: { type: "text", ...mark },
    encoding: { ...place, text: { field }, color: ink },
  });
  const layer = [
    {
      mark: "rect",
      encoding: {
        ...place,
        color: { ...shade, condition: { test: "datum.isBroken", value: BROKEN_COLOUR } },
      },
    },
    text("text", { fontSize: sized(11), dy: { expr: "datum.remark ? -5 : 0" } }),
    text("remark", { fontSize: sized(9), dy: 7 }),
    {
      data: { values: headings },
      mark: { type: "text", align: "left", fontSize: 13, x: 0, dy: 4 },
      encoding: { y, text: { field: "series" } },
    },
  ];
  const height = labels.length * ROW_PIXELS;
  // No axis shows the values, but the CSV file takes their unit from one.
  const { values } = numbersOn(figure, "y");
  const data = {
    name: "y",
    values: [1, ...values],
    bounds: [],
    logRatio: Infinity,
    lengthPixels: height,
  } as const;
  return {
    y: axisOf(figure.y, data, {}),
    rows,
    plotPixelsMin: 0.8 * height,
    spec: { height, layer, config: {} },
  };
}
