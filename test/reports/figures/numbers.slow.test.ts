/** A figure shows the numbers of the saved result, in the right series and at the right place. */

import { globSync, readFileSync } from "node:fs";
import { join, resolve } from "node:path";
import fc from "fast-check";
import { parse, View } from "vega";
import { compile } from "vega-lite";
import { describe, expect, test } from "vitest";
import { digits, operation, plotted, result, save, scratch, triple, variant } from "./saved.ts";

const point = fc.record({
  perSecond: fc.integer({ min: 1, max: 2_000_000 }),
  p50: fc.integer({ min: 20_000, max: 50_000_000 }),
  tail: fc.integer({ min: 1, max: 300 }),
  trouble: fc.constantFrom(
    "",
    "",
    "",
    "overloaded",
    "over 1% unsuccessful",
    "invariant violated",
    "few failures",
  ),
});

const study = fc.record({
  systems: fc.shuffledSubarray(["Boki", "RPC servers", "raft", "C++ & <Go>", "Größe"], { minLength: 2 }),
  loads: fc.uniqueArray(fc.integer({ min: 1, max: 900 }), { minLength: 2, maxLength: 5 }),
  isRate: fc.boolean(),
  naming: fc.constantFrom("sweep", "comma", "loadFirst", "space", "terse", "directories"),
  /** Whether the first load is the scenario's own, which its variants do not repeat. */
  inherits: fc.boolean(),
  byLoadFirst: fc.boolean(),
  spread: fc.constantFrom(0, 0.05, 0.9),
  points: fc.array(point, { minLength: 25, maxLength: 25 }),
});

const TROUBLES = {
  overloaded: { shortfall: { offeredPerSecond: 2, servedPerSecond: 1 } },
  "invariant violated": { violationCounts: { A1: 1 } },
};

/** Writes a study of systems by loads in one of the ways in which users name it. */
function saveStudy(directory, { systems, loads, isRate, naming, inherits, byLoadFirst, spread, points }) {
  const path = `workload.w.arrival.${isRate ? "poisson.rate" : "closedLoop.clients"}`;
  const written = (load) => (isRate ? `${load}k/s` : load);
  const arrival = isRate ? `poisson: {rate: ${written(loads[0])}}` : `closedLoop: {clients: ${loads[0]}}`;
  const text = `system: s0\nworkload: [{name: w, arrival: {${arrival}}}]`;
  const truth = systems.flatMap((system, i) =>
    loads.map((load, j) => {
      const { perSecond, p50, tail, trouble } = points[5 * i + j];
      const name = {
        sweep: `${system}, load=${written(load)}`,
        comma: `${system}, ${written(load)}`,
        loadFirst: `load=${written(load)}, ${system}`,
        space: `${system} ${load} clients`,
        terse: `${system}-${load}`,
        directories: `${system}-${load}`,
      }[naming];
      const failed = { "over 1% unsuccessful": 500, "few failures": 50 }[trouble] ?? 0;
      const own = operation("request", { perSecond, p50, p99: p50 * tail, spread, failed });
      const settings = {
        ...(i > 0 && { system: `s${i}` }),
        ...((j > 0 || !inherits) && { [path]: written(load) }),
      };
      return { system, load, j, name, own, settings, trouble };
    }),
  );
  const ordered = byLoadFirst ? truth.toSorted((a, b) => a.j - b.j) : truth;
  const paths =
    naming === "directories"
      ? ordered.map(({ name, own, settings, trouble }) => {
          const set = Object.entries(settings).map(([key, value]) => `${key}=${value}`);
          return save(
            directory,
            name,
            "result.json",
            result([variant("base", {}, [own], TROUBLES[trouble])], text, set),
          );
        })
      : [
          save(
            directory,
            "study",
            "result.json",
            result(
              ordered.map(({ name, own, settings, trouble }) =>
                variant(name, settings, [own], TROUBLES[trouble]),
              ),
              text,
            ),
          ),
        ];
  return {
    paths,
    truth: systems.flatMap((system) =>
      truth.filter((each) => each.system === system).sort((a, b) => a.load - b.load),
    ),
  };
}

/** Returns the values at which Vega draws the filled markers or the ends of the bars, read back from their pixels. */
async function drawnValues(file) {
  const view = await new View(parse(compile(JSON.parse(readFileSync(file, "utf8"))).spec), {
    renderer: "none",
  }).runAsync();
  const marks = view.scenegraph().root.items[0].items.filter(({ role }) => role === "mark");
  const [x, y] = [view.scale("x"), view.scale("y")];
  const bars = marks.find(({ marktype }) => marktype === "rect");
  if (bars !== undefined)
    return bars.items.map((item) => [x.type === "band" ? y.invert(item.y) : x.invert(item.x + item.width)]);
  return marks
    .find(({ marktype }) => marktype === "symbol")
    .items.map((item) => [x.invert(item.x), y.invert(item.y)]);
}

const expectClose = (drawn, wanted) => {
  expect(drawn.flat()).toHaveLength(wanted.flat().length);
  for (const [i, value] of wanted.flat().entries()) expect(drawn.flat()[i] / value).toBeCloseTo(1, 6);
};

describe("a study of systems by loads", () => {
  test("becomes one curve for each system, in order of load, with the saved numbers and caveats", async () => {
    await fc.assert(
      fc.asyncProperty(study, async (given) => {
        const directory = scratch();
        const { paths, truth } = saveStudy(directory, given);
        const { rows } = await plotted(directory, [...paths, "--out", "figure.json"]);
        expect(rows.map(({ series, x, y, caveat }) => ({ series, x, y, caveat }))).toEqual(
          truth.map(({ system, own, trouble }) => ({
            series: system,
            x: triple(own.throughputPerSecond),
            y: triple({ ...own.pooled.p99Nanos, mean: own.pooled.p99Nanos.value }),
            caveat: trouble === "few failures" ? "" : trouble,
          })),
        );
        expectClose(
          await drawnValues(join(directory, "figure.json")),
          rows.map(({ shown }) => [Number(shown.x), Number(shown.y)]),
        );
      }),
      { numRuns: 30, endOnFailure: true },
    );
  });

  test("gives each system's values at each load as bars, or as curves over the setting", async () => {
    await fc.assert(
      fc.asyncProperty(study, fc.boolean(), async (given, isBars) => {
        const directory = scratch();
        const { paths, truth } = saveStudy(directory, given);
        const how = isBars ? ["--type", "bars"] : ["--x", given.isRate ? "load" : "clients"];
        const { rows } = await plotted(directory, [
          ...paths,
          ...how,
          "--y",
          "request.mean",
          "--out",
          "figure.json",
        ]);
        const loadOf = ({ group, x }) =>
          isBars ? Number(/\d+/.exec(group)[0]) : x[0] / (given.isRate ? 1e3 : 1);
        expect(rows.map((row) => [row.series, loadOf(row), row.y])).toEqual(
          truth.map(({ system, load, own }) => [system, load, triple(own.meanNanos)]),
        );
        if (!isBars) return;
        // Bars of one load stand together.
        expect(new Set(rows.map(({ group }) => group)).size).toBe(given.loads.length);
        expectClose(
          await drawnValues(join(directory, "figure.json")),
          rows.map(({ shown }) => [Number(shown.y)]),
        );
      }),
      { numRuns: 30, endOnFailure: true },
    );
  });
});

describe("the stored results of every release", () => {
  const stored = (name) =>
    globSync(`test/compatibility/*/*/*/${name}.json`).map((file) => [
      file,
      JSON.parse(readFileSync(file, "utf8")),
    ]);
  const mean = (values) => digits(values.reduce((sum, each) => sum + each, 0) / values.length);
  const ascending = (values) => values.toSorted((a, b) => a - b);
  const simulated = ({ rows }) => rows.filter(({ source }) => source === "simulated");

  test.each(stored("result"))("%s has its means, distribution and time series drawn", async (file, saved) => {
    const directory = scratch();
    const [first] = saved.variants;
    const { operation: name, cdf } = first.operations.find(({ count }) => count > 0);
    const draw = async (...args) => simulated(await plotted(directory, [resolve(file), ...args]));
    expect((await draw()).length).toBeGreaterThan(0);
    expect((await draw("--type", "bars", "--y", `${name}.mean`)).map(({ y }) => y)).toEqual(
      saved.variants.map(({ operations }) =>
        triple(operations.find((each) => each.operation === name).meanNanos),
      ),
    );
    const only = saved.variants.length > 1 ? ["--series", first.variant] : [];
    expect((await draw(...only, "--type", "cdf", "--y", name)).map(({ x, y }) => [x[0], y[0]])).toEqual(
      cdf.map(({ latencyNanos, share }) => [digits(latencyNanos), digits(share)]),
    );
    const series = (first.series.bins ?? first.series).operations.find((each) => each.operation === name);
    expect((await draw(...only, "--x", "time", "--y", `${name}.p99`)).map(({ y }) => y[0])).toEqual(
      series.p99Nanos.map(digits),
    );
  });

  test.each(stored("comparison"))("%s has its estimates drawn", async (file, saved) => {
    for (const [i, { operation: name, metric }] of saved.variants[0].compared.slice(0, 3).entries()) {
      const { rows } = await plotted(scratch(), [
        resolve(file),
        "--type",
        "bars",
        "--y",
        `${name}.${metric}`,
      ]);
      expect(rows.map(({ variant, y }) => [variant, y])).toEqual(
        saved.variants.map(({ variant, compared }) => [variant, triple(compared[i].value)]),
      );
    }
  });

  test.each(stored("sweep"))("%s has the means over its seeds drawn", async (file, saved) => {
    const { operation: name } = saved.points[0].runs[0].operations[0];
    const { rows } = await plotted(scratch(), [resolve(file), "--y", `${name}.p99`]);
    const p99Of = ({ operations }) => operations.find((each) => each.operation === name).p99Nanos;
    expect(ascending(rows.map(({ y }) => y[0]))).toEqual(
      ascending(saved.points.map(({ runs }) => mean(runs.map(p99Of)))),
    );
  });

  test.each(stored("capacity"))("%s has its capacities and curves drawn", async (file, saved) => {
    const directory = scratch();
    const capacities = await plotted(directory, [resolve(file), "--y", "capacity"]);
    expect(capacities.rows.map(({ y }) => y)).toEqual(
      saved.variants.map(({ perSecond }) => triple(perSecond)),
    );
    const points = saved.variants.flatMap(({ curve }) => curve);
    const { operation: name } = points[0].operations[0];
    const { rows } = await plotted(directory, [resolve(file), "--x", "load", "--y", `${name}.p50`]);
    // Every run counts once, so the mean of the plotted points is the mean of the runs.
    expect(rows.length * saved.variants[0].searches.length).toBe(points.length);
    const p50Of = ({ operations }) => operations.find((each) => each.operation === name).p50Nanos;
    expect(mean(rows.map(({ y }) => y[0])) / mean(points.map(p50Of))).toBeCloseTo(1, 8);
    expect(mean(rows.map(({ x }) => x[0])) / mean(points.map((each) => each.offeredPerSecond))).toBeCloseTo(
      1,
      8,
    );
  });
});

test("the unit of a label is the unit of the numbers", async () => {
  const directory = scratch();
  const own = operation("request", { perSecond: 25_000, p50: 400_000, p99: 900_000 });
  save(directory, "one", "result.json", result([variant("base", {}, [own])]));
  for (const [metric, label, number, title = label] of [
    ["p50", "Latency (ms)", 0.4],
    ["p50", "latency [us]", 400],
    ["p50", "Time in seconds", 0.0004],
    ["p50", "Delay of appends", 400, "Delay of appends (µs)"],
    ["throughput", "Throughput (Kops/s)", 25],
    ["throughput", "Throughput (K req/s)", 25],
    ["throughput", "Throughput (kQPS)", 25],
    ["throughput", "Throughput (M ops/s)", 0.025],
    ["throughput", "thousands of requests per second", 25],
    ["throughput", "Messages/s", 25_000],
    ["throughput", "Kafka messages per second", 25_000],
    ["throughput", "Throughput (keys/s)", 25_000],
    ["throughput", "Goodput", 25_000, "Goodput (per second)"],
  ]) {
    const { rows } = await plotted(directory, [
      "one",
      "--y",
      metric,
      "--y-label",
      label,
      "--out",
      "figure.json",
    ]);
    expect(Number(rows[0].shown.y), label).toBe(number);
    const { layer } = JSON.parse(readFileSync(join(directory, "figure.json"), "utf8"));
    expect(layer[0].layer[0].encoding.y.axis.title.join(" ")).toBe(title);
  }
});
