/** The options, files and error messages of `bokisim plot`. test/reports/figures/ checks the figures themselves. */

import { readdirSync, readFileSync, writeFileSync } from "node:fs";
import { join, resolve } from "node:path";
import { expect, test } from "vitest";
import { comparisonCharts } from "../../../reports/charts/all.ts";
import { chartSvg } from "../../../reports/render/svg.ts";
import { operation, plotted, result, save, scratch, variant } from "../../reports/figures/saved.ts";
import { command } from "../command.ts";

const CLIENTS = "workload.w.arrival.closedLoop.clients";
const SCENARIO = "workload: [{name: w, arrival: {closedLoop: {clients: 1}}}]";
const request = (clients, factor = 1) =>
  operation("request", { perSecond: 100 * clients, p50: 1e6 * factor, p99: 2e6 * clients * factor });

const grid = (more = () => ({})) =>
  result(
    ["A", "B"].flatMap((system, i) =>
      [1, 2, 4].map((clients) =>
        variant(
          `${system}, clients=${clients}`,
          { system, [CLIENTS]: clients },
          [request(clients, i + 1)],
          more(clients),
        ),
      ),
    ),
    SCENARIO,
  );

const parts = () =>
  result(
    ["Beldi", "BokiFlow"].map((name, i) =>
      variant(
        name,
        { library: name },
        ["request", "Read", "Write", "append"].map((each, j) =>
          operation(each, { perSecond: 50, p50: 1e6 * (i + j + 1), p99: 2e7 }),
        ),
      ),
    ),
  );

function withGrid(saved = grid()) {
  const directory = scratch();
  save(directory, "grid", "result.json", saved);
  return directory;
}

test("a directory gets all five formats, and the PNG states its resolution", async () => {
  const directory = withGrid();
  const { status, out } = await command(directory, ["plot", "grid"]);
  expect([status, out.split("\n")[0]]).toEqual([0, "Curves of p99 latency against throughput: A; B."]);
  const place = join(directory, "out/plot-study");
  expect(readdirSync(place).sort()).toEqual(
    ["csv", "pdf", "png", "svg", "vl.json"].map((each) => `figure.${each}`),
  );
  const png = readFileSync(join(place, "figure.png"));
  const dotsPerInch = png.readUInt32BE(png.indexOf("pHYs") + 4) * 0.0254;
  expect(png.readUInt32BE(16) / dotsPerInch).toBeCloseTo(3.33, 2);
  expect(readFileSync(join(place, "figure.svg"), "utf8")).toMatch(/^<svg [^>]* width="3.33in"/);
});

test("--series selects and orders, and --rename relabels", async () => {
  const directory = withGrid();
  const { rows } = await plotted(directory, ["grid", "--series", "B", "--series", "A", "--rename", "A=x=1"]);
  expect(rows.map(({ series }) => series)).toEqual(["B", "B", "B", "x=1", "x=1", "x=1"]);
  const one = await plotted(directory, ["grid", "--series", "clients=4", "--type", "cdf"]);
  expect(new Set(one.rows.map(({ series, variant }) => `${series}: ${variant}`))).toEqual(
    new Set(["A: A, clients=4", "B: B, clients=4"]),
  );
});

test("--x with a setting that is not a number groups the bars by it", async () => {
  const { rows } = await plotted(withGrid(), ["grid", "--x", "system", "--y", "throughput"]);
  expect(rows.map(({ series, group, y }) => [series, group, y[0]]).slice(0, 3)).toEqual([
    ["clients=1", "A", 100],
    ["clients=1", "B", 100],
    ["clients=2", "A", 200],
  ]);
});

test("measured points are drawn, over the setting", async () => {
  const measurement = (clients) => ({
    measurements: [
      {
        operation: "request",
        metric: "p99",
        measuredNanos: 7e6 + clients,
        simulatedNanos: request(1).p99Nanos,
        difference: 0,
      },
    ],
  });
  const { rows } = await plotted(withGrid(grid(measurement)), ["grid", "--series", "A"]);
  expect(rows.filter(({ source }) => source === "measured").map(({ x, y }) => [x[0], y[0]])).toEqual([
    [1, 7_000_001],
    [2, 7_000_002],
    [4, 7_000_004],
  ]);
});

test("the output names the values that a range hides and the characters that the font lacks", async () => {
  const { out } = await plotted(withGrid(), [
    "grid",
    "--y-range",
    "..5ms",
    "--rename",
    "A=日本",
    "--out",
    "figure.pdf",
  ]);
  expect(out).toContain("3 values lie outside the axes.");
  expect(out).toContain("lacks 日 本");
});

test("results with the same variants become groups of bars", async () => {
  const directory = scratch();
  for (const name of ["before", "after"]) save(directory, name, "result.json", parts());
  const { rows } = await plotted(directory, ["before", "after", "--y", "Read.p50"]);
  expect(rows.map(({ series, group }) => `${group} ${series}`)).toEqual([
    "before Beldi",
    "before BokiFlow",
    "after Beldi",
    "after BokiFlow",
  ]);
});

test("cpu draws the kinds of work that took time, and internalCalls their fraction", async () => {
  const usage = (nanos) => ({
    busyCores: { mean: nanos / 1e6, low: null, high: null },
    nanosPerRequest: { mean: nanos, low: null, high: null },
  });
  const message = (kind, count) => ({ kind, count, bytes: 0, countPerSecond: 0, bytesPerSecond: 0 });
  const of = (name, tcp) =>
    variant(name, {}, [request(1)], {
      cpuTime: [
        {
          hosts: "worker nodes",
          requests: 1,
          total: usage(tcp + 5e5),
          kinds: [
            ["TCP", tcp],
            ["runtime", 5e5],
            ["other", 0],
          ].map(([kind, nanos]) => ({ kind, ...usage(nanos) })),
        },
      ],
      messages: [message("invoke", 3), message("externalCall", 1)],
    });
  const directory = withGrid(result([of("A", 0), of("B", 2e5)]));
  const { rows } = await plotted(directory, ["grid", "--y", "cpu"]);
  expect(rows.map(({ series, group, y }) => [series, group, y[0]])).toEqual([
    ["A", "TCP", 0],
    ["A", "runtime", 5e5],
    ["B", "TCP", 2e5],
    ["B", "runtime", 5e5],
  ]);
  expect((await plotted(directory, ["grid", "--y", "internalCalls"])).rows[0].y[0]).toBe(0.75);
});

test("the output says if an operation is the whole request in only some systems", async () => {
  const of = (name) => operation(name, { perSecond: 50, p50: 1e6, p99: 2e6 });
  const directory = withGrid(
    result([variant("Raft", {}, [of("append")]), variant("Boki", {}, [of("append"), of("call w")])]),
  );
  expect((await plotted(directory, ["grid", "--y", "append.p50"])).out).toContain(
    'a step of the client\'s wait in "Boki"',
  );
  const { rows, out } = await plotted(directory, ["grid", "--y", "p50"]);
  expect(rows.map(({ metric }) => metric)).toEqual(["append.p50", "call w.p50"]);
  expect(out).not.toContain("a step");
});

test("the output says if a sweep's runs had too few samples for a percentile", async () => {
  const file = resolve("test/compatibility/0.1.0/sweeps/finished/sweep.json");
  expect((await plotted(scratch(), [file, "--y", "p99.9"])).out).toContain("fewer than 5000 samples");
  expect((await plotted(scratch(), [file, "--y", "p50"])).out).not.toContain("unreliable");
});

test("different systems are not joined by a line, even along a chosen setting", async () => {
  const systems = ["raft", "corfu", "scalog"];
  const all = systems.map((system, i) => variant(system, { system, [CLIENTS]: i + 1 }, [request(i + 1)]));
  const { rows } = await plotted(withGrid(result(all, SCENARIO)), ["grid", "--x", "clients", "--y", "p99"]);
  expect(rows.map(({ series }) => series)).toEqual(systems);
});

test("a label that looks like a formula stays text in the CSV file", async () => {
  const { rows } = await plotted(withGrid(), ["grid", "--rename", "A==1+1"]);
  expect(rows[0].series).toBe("'=1+1");
});

test("the report of a run has curves for a grid, and bars for the operations that its code measures", async () => {
  const [curves] = comparisonCharts(grid());
  expect(curves.rows.map(({ series, x, y }) => [series, x, y]).slice(2, 4)).toEqual([
    ["A", 400, 8],
    ["B", 100, 4],
  ]);
  const [bars] = comparisonCharts(parts());
  expect(bars.rows.map(({ series, group, y }) => [series, group, y])).toEqual([
    ["Beldi", "Read", 2],
    ["Beldi", "Write", 3],
    ["BokiFlow", "Read", 3],
    ["BokiFlow", "Write", 4],
  ]);
  for (const chart of [curves, bars]) expect(await chartSvg(chart)).toContain("latency (ms)");
});

test.each([
  [["missing"], "does not exist"],
  [["."], "has no saved result"],
  [["study.yaml"], "Run the scenario first"],
  [["other.json"], "is not a result"],
  [["damaged"], "variants.0.operations is missing"],
  [["grid", "grid/result.json"], "given twice"],
  [["grid", "--y", "reqest.p99"], /did you mean "request.p99".*operations: request.*metrics: p50/s],
  [["grid", "--y", "p99.9"], "too few samples"],
  [["grid", "--y", "p99,throughput"], "different units"],
  [["grid", "--x", "nodes"], CLIENTS],
  [["grid", "--series", "C"], "names: A, B, clients=1"],
  [["grid", "--rename", "C=D"], "labels: A, B"],
  [["grid", "--rename", "A=B"], "two labels"],
  [["grid", "--type", "cdf", "--y", "request.p99"], "operations: request"],
  [["grid", "--type", "timeline", "--y", "mean"], "throughput, p50, p99, max"],
  [["grid", "--type", "bars", "--x", "throughput"], "needs --type curves"],
  [["grid", "--type", "bars", "--x-range", "0..1"], "--y-range"],
  [["grid", "--y-range", "5..1"], "is empty"],
  [["grid", "--y-range", "0..5k/s"], "not measured in the unit"],
  [["grid", "--y-range", "0..5", "--y-scale", "log"], "above 0"],
  [["grid", "--width", "3"], "with its unit"],
  [["grid", "--height", "1in", "--type", "cdf"], /needs [\d.]+in/],
  [["grid", "--out", "figure.eps"], "pdf, svg, png, json, csv"],
  [["grid", "--out", "grid/result.json"], "reserved"],
])("plot %j is rejected and writes nothing", async (args, message) => {
  const directory = withGrid();
  writeFileSync(join(directory, "study.yaml"), SCENARIO);
  writeFileSync(join(directory, "other.json"), "[]");
  save(directory, "damaged", "result.json", result([{ ...grid().variants[0], operations: undefined }]));
  const before = readdirSync(directory);
  const { status, err } = await command(directory, ["plot", ...args]);
  expect(status).toBe(2);
  expect(err).toMatch(message);
  expect(readdirSync(directory)).toEqual(before);
});
