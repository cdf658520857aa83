/**
 * Draws the ratios of the first table in docs/results/validation.md, so that each figure stands in one place:
 *
 *     node bench/headline.ts
 */

import { readFileSync } from "node:fs";
import type { Chart } from "../reports/charts/common/chart.ts";
import { chartSvg } from "../reports/render/svg.ts";
import { writeWhole } from "../scenarios/format/files/whole-file.ts";

const KINDS = ["published", "simulated"];
const RATIO = /^([\d.]+)(?: to ([\d.]+))? times$/;

const rows = readFileSync("docs/results/validation.md", "utf8")
  .split("\n")
  .flatMap((line) => {
    const [, claim = "", ...cells] = line.split("|").map((cell) => cell.trim());
    return KINDS.flatMap((kind, column) => {
      const [, low, high = low] = RATIO.exec(cells[column] ?? "") ?? [];
      if (low === undefined) return [];
      return [{ claim, kind, low: Number(low), high: Number(high), label: cells[column]! }];
    });
  });

const y = {
  field: "claim",
  type: "nominal",
  sort: null,
  axis: { title: null, grid: true, ticks: false, domain: false, labelLimit: 340 },
};
const encoding = {
  y,
  yOffset: { field: "kind", type: "nominal", sort: KINDS },
  color: { field: "kind", type: "nominal", sort: KINDS, scale: { domain: KINDS }, legend: { title: null } },
};
const x = {
  type: "quantitative",
  scale: { domain: [1, 4.6], nice: false },
  axis: { title: "times as fast, or as much load", tickCount: 8 },
};

const chart: Chart = {
  name: "headline",
  title: "What each system gains over what it was compared with",
  description:
    "Ratios of medians, or of load. Where there are several, a line goes from the least to the greatest.",
  columns: [
    { field: "claim", title: "comparison" },
    { field: "kind", title: "" },
    { field: "label", title: "ratio" },
  ],
  rows,
  spec: {
    height: 40 * new Set(rows.map(({ claim }) => claim)).size,
    layer: [
      {
        mark: { type: "rule", strokeWidth: 4, strokeCap: "round" },
        encoding: { ...encoding, x: { field: "low", ...x }, x2: { field: "high" } },
      },
      {
        mark: { type: "point", filled: true, size: 60, opacity: 1 },
        encoding: { ...encoding, x: { field: "low", ...x } },
      },
      {
        mark: { type: "point", filled: true, size: 60, opacity: 1 },
        encoding: { ...encoding, x: { field: "high", ...x } },
      },
    ],
  },
};
await writeWhole("docs/images/headline.svg", await chartSvg(chart));
