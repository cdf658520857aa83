/**
 * Programs and files of version 0.29.0 still work. Never edit or regenerate the files in 0.29.0/. Its result.json
 * files are large, so they are stored together in results.json.br.
 */

import { mkdirSync, readFileSync, writeFileSync } from "node:fs";
import { dirname, join } from "node:path";
import { brotliDecompressSync } from "node:zlib";
import Papa from "papaparse";
import { expect, test } from "vitest";
import { CLONED, resultStore } from "../../experiments/runner/result-store.ts";
import { command, commandIn } from "../cli/command.ts";
import { node } from "../cli/launch.ts";
import { folderWith } from "../package/folder.ts";
import { optionLines } from "./options.ts";
import { projectWithFilesOf } from "./project.ts";
import { broken } from "./schemas.ts";

const cwd = projectWithFilesOf("0.29.0");
const bokisim = commandIn(cwd);
const DESIGNS = "--load programs/designs.mts";
const read = (file: string) => readFileSync(join(cwd, file), "utf8");

const results = JSON.parse(brotliDecompressSync(readFileSync(join(cwd, "results.json.br"))).toString());
for (const [file, text] of Object.entries<string>(results)) {
  mkdirSync(dirname(join(cwd, file)), { recursive: true });
  writeFileSync(join(cwd, file), text);
}

async function jsonOf(line: string, expectedStatus = 0) {
  const { status, out, err } = await bokisim(...line.split(/\s+/), "--json", "--quiet");
  expect(status, err).toBe(expectedStatus);
  return JSON.parse(out);
}

async function outputOf(...args: string[]) {
  const { status, out, err } = await node(args, { cwd });
  expect(status, err).toBe(0);
  return JSON.parse(out);
}

test("every command still has its options", () => {
  const current = new Set(optionLines());
  const released = read("options.txt").trim().split("\n");
  expect(released.filter((line) => !current.has(line))).toEqual([]);
});

test("tests with external services, steps and garbage collection pass, with the same data", async () => {
  expect(await outputOf("programs/testing.mts")).toEqual({
    services: { outcomes: ["paid", "no-funds"], keepsErrorClass: true, sent: ["ada: 42"], total: 700 },
    defaults: { isComplete: true, triedAll: true },
    strict: { isComplete: true, triedAll: true },
    runs: { isComplete: true, isWithinRuns: true },
    newFaults: { isComplete: true, isWithinRuns: true },
    collect: { isTrimmed: true, customer: { points: 11 }, hasReceipt: true },
  });
});

test("each replay string reproduces its failure", async () => {
  const names = Object.keys(JSON.parse(read("replays.json")));
  expect(names).toHaveLength(16);
  expect(await outputOf("programs/failing.mts", "replays.json")).toEqual(
    Object.fromEntries(names.map((name) => [name, "violated"])),
  );
});

test.each([
  ["workflow once", "cases/nightcore-boki-workflow-once-seed1-run10.yaml"],
  ["workflow unlocked", "cases/nightcore-boki-workflow-unlocked-seed1-run15.yaml"],
  ["objects S1", "cases/nightcore-boki-objects-S1-seed1-run3.yaml"],
  ["queue byLog", "cases/nightcore-boki-queue-byLog-seed1-run0.yaml"],
  ["O1", `cases/Boki-O1-seed1-run0.yaml ${DESIGNS}`],
])("a case still violates %s", async (invariant, line) => {
  const { failures } = await jsonOf(`run ${line}`, 1);
  expect(failures.map(({ name }) => name)).toContain(invariant);
});

test("a design that does not wait for the ticks makes appends faster", async () => {
  const { variants } = await jsonOf(`run scenarios/design.yaml ${DESIGNS} --jobs 1`);
  const [boki, eager] = variants.map(
    ({ operations }) => operations.find(({ operation }) => operation === "append").pooled.p50Nanos.value,
  );
  expect(eager).toBeLessThan(boki / 2);
});

test("garbage collection shrinks the log of an application that has a design", async () => {
  const result = await jsonOf(`run scenarios/shop.yaml --load programs/shop.mts ${DESIGNS} --jobs 1`);
  expect(broken("0.29.0", "result", result)).toEqual([]);
  const shrinks = ({ series }) => series.logSize.bytes.some((bytes, i, all) => bytes < all[i - 1]);
  expect(result.variants.map(shrinks)).toEqual([false, true]);
});

test("each variant gets the same rows of a measurement file", async () => {
  const measuredOf = ({ variants }) =>
    variants.map(({ measurements, measuredValues }) => [
      measurements.map(({ operation, metric, measuredNanos }) => ({ operation, metric, measuredNanos })),
      measuredValues.map(({ operation, metric, value, period }) => ({ operation, metric, value, period })),
    ]);
  const result = await jsonOf("run scenarios/measured.yaml --jobs 1");
  expect(broken("0.29.0", "result", result)).toEqual([]);
  expect(measuredOf(result)).toEqual(measuredOf(JSON.parse(read("results/measured/result.json"))));
});

test("a history of --history is valid, with all its operations", async () => {
  const { status, out, err } = await bokisim("check", "history.jsonl", "--model", "logbook", "--json");
  expect(status, err).toBe(0);
  expect(JSON.parse(out)).toMatchObject({ verdict: "valid", operations: 47, ignored: [] });
});

test.each([
  ["log-size", "results/shop --type timeline --y logSize"],
  ["timeline", "results/pause --y throughput"],
  ["measured", "results/measured --type bars --y append.p50,append.mean"],
  ["curves", "sweeps/finished --x storages --y append.p50"],
  ["comparison", "results/comparison"],
  ["capacity", "results/capacity --y capacity"],
])("plot draws the numbers of figures/%s.csv", async (name, line) => {
  const { status, err } = await bokisim("plot", ...line.split(" "), "--out", `${name}.csv`);
  expect(status, err).toBe(0);
  const rowsOf = (file) => Papa.parse(read(file), { header: true, skipEmptyLines: true }).data;
  // A caveat is a sentence, whose wording may change.
  const before = rowsOf(`figures/${name}.csv`).map(({ caveat, ...numbers }) => numbers);
  expect(rowsOf(`${name}.csv`)).toMatchObject(before);
});

test("compare pairs the replications of a saved result", async () => {
  const valuesOf = ({ variants }) => variants.map(({ compared }) => compared[0].values);
  const comparison = await jsonOf("compare results/cuts --metric append.p50");
  expect(broken("0.29.0", "comparison", comparison)).toEqual([]);
  expect(valuesOf(comparison)).toEqual(valuesOf(JSON.parse(read("results/comparison/comparison.json"))));
});

test("init still copies design", async () => {
  const { status, out, err } = await command(folderWith({}), ["init", "design"]);
  expect(status, err).toBe(0);
  expect(out).toMatch(/\.mts\b/);
});

test.each([
  ["result", "run scenarios/pause.yaml --jobs 1"],
  ["explanation", "explain results/pause --op append"],
  ["space-time", "spacetime results/pause --window 240ms..244ms"],
  ["states", "replay results/pause --at 200ms --node storage-1"],
])("the %s has every field of the released schema: bokisim %s", async (kind, line) => {
  expect(broken("0.29.0", kind, await jsonOf(line))).toEqual([]);
});

test("the entries of the run cache can be read", async () => {
  const store = resultStore(join(cwd, "results/cuts/.bokisim-cache"), CLONED);
  const entries = await Promise.all((await store.keys()).map((key) => store.get(key)));
  expect(entries).toEqual(Array(2).fill(expect.any(Object)));
});

// These tests replace the stored results, so they come last.

test("run replaces its result, and the folder's cache does not change the result", async () => {
  const uncached = await jsonOf("run scenarios/cuts.yaml --jobs 1 --no-cache");
  const result = await jsonOf("run scenarios/cuts.yaml --jobs 1 --out results/cuts");
  expect(result.variants).toEqual(uncached.variants);
  expect(JSON.parse(read("results/cuts/result.json"))).toEqual(result);
  expect(broken("0.29.0", "result", result)).toEqual([]);
});

test.each([
  ["comparison", "compare scenarios/cuts.yaml --metric append.p50 --min-replications 2 --max-replications 2"],
  ["capacity", "capacity scenarios/cuts.yaml --variant fast --slo p50<3ms --precision 50% --seeds 1"],
])("the %s replaces the one in its folder", async (kind, line) => {
  const small = "--set duration=50ms --set cluster.workersPerEngine=2";
  const result = await jsonOf(`${line} ${small} --jobs 1 --out results/${kind}`);
  expect(broken("0.29.0", kind, result)).toEqual([]);
  expect(JSON.parse(read(`results/${kind}/${kind}.json`))).toEqual(result);
});

test("a finished sweep is reported with its stored runs", async () => {
  const runsOf = ({ points }) => points.flatMap(({ runs }) => runs);
  const before = JSON.parse(read("sweeps/finished/sweep.json"));
  const sweep = await jsonOf(
    "sweep scenarios/cuts.yaml --over cluster.storages=3,5 --seeds 1 --jobs 1 --out sweeps/finished",
  );
  expect(broken("0.29.0", "sweep", sweep)).toEqual([]);
  expect(sweep.resumed).toBe(4);
  expect(runsOf(sweep)).toMatchObject(runsOf(before));
});
