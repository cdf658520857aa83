import { expect, test } from "vitest";
import { barChart, curveChart, wholeIntervals } from "../../reports/charts/figure-chart.ts";
import { sweepLines } from "../../reports/charts/sweep.ts";
import { exactly } from "../../reports/figures/saved/configuration.ts";
import { chartSvg } from "../../reports/render/svg.ts";
import { QUESTION, SWEEP, sweptRun } from "./questions-fixture.ts";

const CHART = {
  name: "chart",
  title: "Chart",
  description: "",
  columns: {},
  x: { title: "nodes", dimension: "number" },
  y: { title: "latency", dimension: "nanos" },
};
const at = (x, y, more = {}) => ({ x: exactly(x), y: exactly(y), ...more });
const lineOf = (svg) => /mark-line role-mark[^>]*><path[^>]*>/.exec(svg)[0];

test("a line runs from left to right, and omits a point that has only a marker", async () => {
  const points = [at(3, 5), at(1, 5), at(4, 9, { only: "marker" }), at(2, 5)];
  const line = lineOf(await chartSvg(curveChart({ ...CHART, points })));
  const xs = [...line.matchAll(/[ML]([\d.]+),/g)].map(([, x]) => Number(x));
  expect(xs).toHaveLength(3);
  expect(xs).toEqual(xs.toSorted((a, b) => a - b));
});

test("a series keeps its colour in a chart that lacks the other series", async () => {
  const chart = curveChart({ ...CHART, palette: ["A", "B"], points: [at(1, 5, { series: "B" })] });
  expect(lineOf(await chartSvg(chart))).toContain("#e69f00");
});

test("a value of 0 is visible even if the chart prefers a logarithmic axis", () => {
  const { rows } = curveChart({ ...CHART, y: { ...CHART.y, scale: "log" }, points: [at(1, 0), at(2, 5)] });
  expect(rows.map(({ isInside }) => isInside)).toEqual([1, 1]);
});

test("the interval of a fraction does not extend the axis beyond 100%", async () => {
  const points = [{ group: "A", label: "90%", y: { mean: 0.9, low: 0, high: 3 } }];
  const y = { title: "success", dimension: "share", extent: wholeIntervals(points) };
  expect(await chartSvg(barChart({ ...CHART, points, y }))).toContain("values from 0 to 100");
});

test("each label is level with its bar, even in a large group", async () => {
  const points = [..."abcdefghij"].map((metric) => ({ group: "A", metric, label: metric, y: exactly(5) }));
  const svg = await chartSvg(barChart({ ...CHART, points }));
  const [, top, height] = /mark-rect role-mark[^>]*><path d="M0,([\d.]+)h[\d.]+v([\d.]+)/
    .exec(svg)
    .map(Number);
  const baseline = Number(/,([\d.]+)\)"[^>]*>a</.exec(svg)[1]);
  // Vega puts the baseline of centred text 3 pixels below its middle.
  expect(baseline - 3).toBeCloseTo(top + height / 2, 0);
});

test.each([[["raft", "corfu"]], [["-1", "1"]], [["off", "1ms"]], [["3"]]])(
  "a sweep over %j names each value",
  async (values) => {
    const points = values.map((value) => ({ values: [value], runs: [sweptRun(2, "a")] }));
    const svg = await chartSvg(sweepLines({ ...SWEEP, over: [{ path: "field", values }], points }, QUESTION));
    for (const value of values) expect(svg).toContain(`>${value}<`);
    expect(svg.match(/>2.000 ms</g)).toHaveLength(values.length);
  },
);

test.each([
  [2.01, 1],
  [4, 2],
])("points at 2 ms and %s ms get %s notes, which do not overlap", (millis, notes) => {
  const over = [
    { path: "line", values: ["a", "b"] },
    { path: "field", values: ["1", "2"] },
  ];
  const failure = {
    total: 100,
    failed: 50,
    aborted: 0,
    unknown: 0,
    unanswered: 0,
    backlog: 0,
    httpStatuses: [],
    faults: [],
  };
  const points = Object.entries({ a: 2, b: millis }).map(([line, value]) => ({
    values: [line, "1"],
    runs: [{ ...sweptRun(value, line), failures: [{ ...failure, operation: QUESTION.operation }] }],
  }));
  const { layer } = sweepLines({ ...SWEEP, over, points }, QUESTION).spec;
  expect(layer.find(({ encoding }) => encoding?.text?.field === "note").data.values).toHaveLength(notes);
});
