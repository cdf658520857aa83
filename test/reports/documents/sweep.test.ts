import { mkdtempSync, readdirSync, readFileSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { Ajv } from "ajv";
import { parquetReadObjects } from "hyparquet";
import { describe, expect, onTestFinished, test } from "vitest";
import type { SweepResult } from "../../../experiments/sweep/result.ts";
import type { SweepRun } from "../../../experiments/sweep/sweep-types.ts";
import { sweepHeatMap, sweepLines } from "../../../reports/charts/sweep.ts";
import { renderSweep } from "../../../reports/documents/studies/sweep.ts";
import { sweepColumns } from "../../../reports/documents/studies/sweep-columns.ts";
import { resultSchema } from "../../../reports/export/result-schemas.ts";
import { renderSweepPage, writeSweep } from "../../../reports/export/sweep-files.ts";
import { csvOf, csvParts, parquetOf } from "../../../reports/render/columns.ts";
import { chartSvg } from "../../../reports/render/svg.ts";
import { QUESTION, SWEEP, sweptRun } from "../questions-fixture.ts";
import { expectWellFormed } from "../well-formed.ts";

describe("the report of a sweep", () => {
  test("has a table of points, a ranking and the sweep's progress", () => {
    const text = renderSweep(SWEEP, QUESTION, false);
    expect(text).toMatch(/boki\.globalCut +cluster\.storages +failures +append p99 \(mean of runs\)\n/);
    expect(text).toMatch(/1ms +3 +<0\.1% +2\.100 ms ±1\.271\n/);
    expect(text).toMatch(
      /boki\.globalCut has the largest effect: from 2\.350 ms at 1ms to 4\.400 ms at 2ms, a range of \d+% of the mean/,
    );
    expect(text).toContain("4 points, 2 seeds each; 2 saved runs were reused; stopped early");
  });

  test("ranks fields, marks insignificant effects, and draws the two strongest", async () => {
    const engines = { path: "cluster.engines", values: ["4", "8"] };
    const points = ["1ms", "2ms"].flatMap((cut, i) =>
      ["3", "5"].flatMap((storages, j) =>
        engines.values.map((count, k) => ({
          values: [cut, storages, count],
          // More engines are better with one seed and worse with the other.
          runs: [sweptRun(2 + 2 * i + 0.5 * j + 0.1 * k, "a"), sweptRun(2 + 2 * i + 0.5 * j - 0.08 * k, "b")],
        })),
      ),
    );
    const result = { ...SWEEP, over: [...SWEEP.over, engines], points, stopped: false };
    const text = renderSweep(result, QUESTION, false).replaceAll(/\s+/g, " ");
    expect(text).toMatch(
      /boki\.globalCut has the largest effect: .*, a range of \d+% of the mean\. cluster\.storages: /,
    );
    expect(text).toMatch(/cluster\.engines: [^:]* \(not significant\)\./);
    const svg = await chartSvg(sweepHeatMap(result, QUESTION)!);
    expect(svg).toContain("append p99 by global cut interval and storage nodes");
    expect(svg).toContain(">4.5 ms<");
    expect(await chartSvg(sweepLines(result, QUESTION)!)).toContain(
      ">global cut interval 1ms, storage nodes 3<",
    );
  });

  test("shortens long paths, and keeps their labels distinct", () => {
    const over = ["readers", "writers"].map((name, i) => ({
      ...SWEEP.over[i],
      path: `workload.${name}.arrival.closedLoop.clients`,
    }));
    const text = renderSweep({ ...SWEEP, over }, QUESTION, false);
    expect(text).not.toContain("closedLoop");
    expect(text).toMatch(/clients \(readers\) +clients \(writers\)/);
  });

  test("names the points at which the system is overloaded", () => {
    const shortfall = { offeredPerSecond: 900, servedPerSecond: 500 };
    const points = SWEEP.points.map((point, i) =>
      i === 1 ? { ...point, runs: [{ ...sweptRun(9, "a"), shortfall }, undefined] } : point,
    );
    expect(renderSweep({ ...SWEEP, points }, QUESTION, false).replaceAll(/\s+/g, " ")).toContain(
      `overloaded at boki.globalCut=${points[1]!.values[0]}, cluster.storages=${points[1]!.values[1]}`,
    );
  });

  test("draws the interval of its table, also if the seeds are far apart", () => {
    const chartWith = (...values) => {
      const points = SWEEP.points.map((point) => ({
        ...point,
        runs: values.map((each) => sweptRun(each, "a")),
      }));
      return sweepLines({ ...SWEEP, points }, QUESTION)!;
    };
    const [{ low, high, text }] = chartWith(2, 3).rows;
    expect(text).toContain(`(${(low / 1e6).toFixed(2)} to ${(high / 1e6).toFixed(1)})`);
    const { rows, description } = chartWith(1, 9);
    expect(rows[0]).toMatchObject({ low: null, text: expect.stringContaining("too noisy") });
    expect(description).toContain("too noisy");
  });

  test("names the versions that produced the runs, and whether they agree", async () => {
    const by = (bokisimVersion: string, run: SweepRun): SweepRun => ({ ...run, bokisimVersion });
    const repeated = {
      settings: ["boki.globalCut=1ms", "cluster.storages=3"],
      seed: 7,
      bokisimVersion: "0.1.0",
      repeatedBy: "0.2.0",
      same: true,
    };
    const points = SWEEP.points.map(({ values, runs: [first, second] }) => ({
      values,
      runs: [by("0.1.0", first!), second && by("0.2.0", second)],
    }));
    const both: SweepResult = { ...SWEEP, bokisimVersion: "0.2.0", points, repeated: [repeated] };
    const told = (result: SweepResult) => renderSweep(result, QUESTION, false).replaceAll(/\s+/g, " ");
    const agreed =
      "Runs by bokisim version: 4 by 0.1.0, 3 by 0.2.0. Version 0.2.0 repeated a run of 0.1.0 (boki.globalCut=1ms, cluster.storages=3, seed 7) and got the same digest.";
    expect(told(both)).toContain(agreed);
    expect(renderSweepPage(both, QUESTION).replaceAll('</p>\n<p class="quiet facts">', " ")).toContain(
      agreed,
    );
    const versions = sweepColumns(both).find(({ name }) => name === "bokisimVersion")!.values;
    expect(versions).toEqual(["0.1.0", "0.2.0", "0.1.0", "0.2.0", "0.1.0", "0.2.0", "0.1.0"]);

    const old = {
      ...both,
      points: points.map(({ values, runs }) => ({ values, runs: [runs[0], undefined] })),
    };
    const differs = told({ ...old, repeated: [{ ...repeated, same: false }], notContinued: "model" });
    expect(differs).toContain(
      "4 of 8 runs are missing. The runs were produced by bokisim 0.1.0. Version 0.2.0 repeated a run of 0.1.0 (boki.globalCut=1ms, cluster.storages=3, seed 7) and got a different digest, so it added no runs.",
    );
    expect(differs).not.toContain("the same command goes on");
    expect(told({ ...old, notContinued: "scenario" })).toContain("The scenario has changed since");
    // Versions are not mentioned if there is only one.
    expect(told(SWEEP)).not.toContain("bokisim");
  });

  test("can be read back from its file, including an old one without a version per run", async () => {
    const read = JSON.parse(JSON.stringify(SWEEP)) as SweepResult;
    const accepts = new Ajv({ allowUnionTypes: true }).compile((await resultSchema("sweep")) as object);
    accepts(read);
    expect(accepts.errors ?? []).toEqual([]);
    expect(renderSweep(read, QUESTION, false)).toBe(renderSweep(SWEEP, QUESTION, false));
    expect(sweepColumns(read)).toEqual(sweepColumns(SWEEP));
  });

  test("is written as Parquet, CSV, JSON, a page and charts", async () => {
    const directory = mkdtempSync(join(tmpdir(), "bokisim-sweep-"));
    onTestFinished(() => rmSync(directory, { recursive: true }));
    const page = readFileSync(await writeSweep(SWEEP, QUESTION, directory), "utf8");
    expect(page).toContain("&lt;small&gt;: append p99");
    expect(JSON.parse(readFileSync(join(directory, "sweep.json"), "utf8")).points).toHaveLength(4);

    const bytes = readFileSync(join(directory, "sweep.parquet"));
    const file = bytes.buffer.slice(bytes.byteOffset, bytes.byteOffset + bytes.byteLength) as ArrayBuffer;
    const rows = await parquetReadObjects({ file });
    expect(rows).toHaveLength(7);
    expect(rows[2]).toEqual({
      outageNanos: null,
      recoveryNanos: null,
      availability: null,
      success: null,
      p75Nanos: null,
      p95Nanos: 2_100_000,
      "boki.globalCut": "1ms",
      "boki.globalCutNanos": 1_000_000,
      "cluster.storages": 5,
      seed: 7n,
      operation: "append",
      count: 1_000n,
      failed: 0n,
      unknown: 1n,
      throughputPerSecond: 500.5,
      meanNanos: 1e6,
      p50Nanos: 1e6,
      p90Nanos: 2e6,
      p99Nanos: 2.5e6,
      p999Nanos: 9e6,
      maxNanos: 1e7,
      digest: "c",
      bokisimVersion: "0",
    });
    const pictures = readdirSync(join(directory, "charts")).sort();
    expect(pictures).toEqual([
      "sweep-effects.svg",
      "sweep-heat-map.svg",
      "sweep-lines.svg",
      "sweep-throughput.svg",
    ]);
    for (const name of pictures) {
      const svg = readFileSync(join(directory, "charts", name), "utf8");
      expectWellFormed(svg);
      expect(svg).toContain("storage nodes");
    }
  });

  test("keeps text values, and adds a numeric column with a unit suffix for quantities", () => {
    const over = [
      { path: "boki.engineCache", values: ["on", "off"] },
      { path: "workload.0.recordSize", values: ["1KiB", "512"] },
      { path: "workload.0.arrival.poisson.rate", values: ["2k/s", "500/s"] },
    ];
    const points = [{ values: ["off", "1KiB", "2k/s"], runs: [sweptRun(2, "a")] }];
    const columns = sweepColumns({ ...SWEEP, over, points });
    expect(Object.fromEntries(columns.slice(0, 4).map(({ name, values }) => [name, values]))).toEqual({
      "boki.engineCache": ["off"],
      "workload.0.recordSize": ["1KiB"],
      "workload.0.arrival.poisson.rate": ["2k/s"],
      "workload.0.arrival.poisson.ratePerSecond": [2_000],
    });
  });

  test("escapes text that a spreadsheet would execute as a formula", () => {
    const csv = csvOf([
      { name: "variant", type: "STRING", values: ['=HYPERLINK("x")', "-10%", "a=b", "\uff1d1", " =1"] },
      { name: "value", type: "DOUBLE", values: [-1, 2, null, 3, 4] },
    ]);
    expect(csv.split("\r\n").slice(1, 6)).toEqual([
      `"'=HYPERLINK(""x"")",-1`,
      "'-10%,2",
      "a=b,",
      "'\uff1d1,3",
      "' =1,4",
    ]);
  });

  test("has a byte-order mark only if it is not ASCII", () => {
    const csvWith = (name: string) => csvOf([{ name: "variant", type: "STRING", values: [name] }]);
    expect(csvWith("größer")).toBe("\ufeffvariant\r\ngrößer\r\n");
    expect(csvWith("larger")).toBe("variant\r\nlarger\r\n");
  });

  test("is the same when written in several blocks", async () => {
    const blocks = [[1, 2], [3]].map((values) => () => [{ name: "seed", type: "INT64", values } as const]);
    expect([...csvParts(blocks)].join("")).toBe("seed\r\n1\r\n2\r\n3\r\n");
    const file = new Uint8Array(parquetOf(blocks)).buffer;
    expect(await parquetReadObjects({ file })).toEqual([1n, 2n, 3n].map((seed) => ({ seed })));
  });

  test("has one column for a swept seed", async () => {
    const over = [{ path: "seed", values: ["3"] }];
    const columns = sweepColumns({ ...SWEEP, over, points: [{ values: ["3"], runs: [sweptRun(2, "a")] }] });
    const [row] = await parquetReadObjects({ file: new Uint8Array(parquetOf([() => columns])).buffer });
    expect(row).toMatchObject({ seed: 3, operation: "append" });
  });

  test("quotes values that contain a comma", () => {
    const over = [{ path: "faults", values: ['[{at: 1ms, crash: "a"}]'] }];
    const csv = csvOf(
      sweepColumns({ ...SWEEP, over, points: [{ values: over[0]!.values, runs: [sweptRun(2, "a")] }] }),
    );
    const [titles, row] = csv.split("\r\n");
    expect(titles).toMatch(/^faults,seed,operation,count,failed,unknown,throughputPerSecond,meanNanos,/);
    expect(row).toMatch(/^"\[\{at: 1ms, crash: ""a""\}\]",7,append,1000,0,1,500\.5,/);
  });
});
