import { mkdtempSync, readFileSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import fc from "fast-check";
import { describe, expect, onTestFinished, test } from "vitest";
import { figuresOfRun } from "../../../experiments/run/metrics.ts";
import { runScenario } from "../../../experiments/run/run.ts";
import { questionOf } from "../../../experiments/sweep/question.ts";
import type { SweepResult } from "../../../experiments/sweep/result.ts";
import { runSweep } from "../../../experiments/sweep/sweep.ts";
import type { SweepOptions } from "../../../experiments/sweep/sweep-types.ts";
import { loadCharts } from "../../../reports/charts/load-sweep.ts";
import { sweepLines } from "../../../reports/charts/sweep.ts";
import { shownOperations } from "../../../reports/documents/studies/load-sweep.ts";
import { renderSweep } from "../../../reports/documents/studies/sweep.ts";
import { sweepColumns } from "../../../reports/documents/studies/sweep-columns.ts";
import { writeSweep } from "../../../reports/export/sweep-files.ts";
import { loadAny } from "../../../scenarios/systems/load.ts";

const RATE = "workload.w.arrival.poisson.rate";
const LATENCY = "network.latency";
const SYSTEM = "system";

type Fields = Readonly<Record<string, unknown>>;

/** Writes the fields into the scenario itself, so that the oracle does not use the code for overrides. */
const contentOf = (fields: Fields) => ({
  name: "small",
  system: fields[SYSTEM] ?? "raft",
  seed: fields.seed ?? 1,
  duration: "30ms",
  warmup: "10ms",
  network: { latency: fields[LATENCY] ?? "80us" },
  workload: [{ name: "w", arrival: { poisson: { rate: fields[RATE] ?? "2k/s" } }, mix: { append: "100%" } }],
});

const textOf = (variants: Readonly<Record<string, Fields>>): string =>
  JSON.stringify({
    ...contentOf({}),
    variants: Object.entries(variants).map(([name, set]) => ({ name, set })),
  });

function directory(): string {
  const made = mkdtempSync(join(tmpdir(), "bokisim-sweep-variants-"));
  onTestFinished(() => rmSync(made, { recursive: true }));
  return made;
}

const newJournal = (): string => join(directory(), "journal.jsonl");

const sweep = (variants: Readonly<Record<string, Fields>>, options: Partial<SweepOptions> = {}) =>
  runSweep(textOf(variants), "small.yaml", "0", {
    seeds: 1,
    set: [],
    jobs: 1,
    journal: newJournal(),
    ...options,
  });

async function plainRun(fields: Fields) {
  const scenario = loadAny(JSON.stringify(contentOf(fields)), "small.yaml");
  const [variant] = (await runScenario(scenario, { jobs: 1, checked: false })).variants;
  return { digest: variant!.digests[0], operations: figuresOfRun(variant!).operations };
}

const linesOf = ({ over }: SweepResult) => over[0];

const LOGS = { Raft: {}, Boki: { system: "boki" } };
const OVER_LATENCY = [{ path: LATENCY, values: ["50us", "200us"] }];

describe("a sweep of several variants", () => {
  test("gives each point the result of a plain run with its values, also after an interruption", async () => {
    const rates = fc.constantFrom("1k/s", "3k/s", "4k/s");
    const latencies = fc.constantFrom("30us", "120us", "300us");
    const fields = fc.record(
      { [RATE]: rates, [LATENCY]: latencies, seed: fc.constant(77) },
      { requiredKeys: [] },
    );
    const cases = fc.record({
      systems: fc.shuffledSubarray(["raft", "corfu", "scalog", "boki"], { minLength: 2, maxLength: 3 }),
      own: fc.array(fields, { minLength: 2, maxLength: 2 }),
      shared: fc.record({ [RATE]: rates, [LATENCY]: latencies }, { requiredKeys: [] }),
      over: fc.constantFrom(
        undefined,
        [{ path: RATE, values: ["1k/s", "3k/s"] }],
        [{ path: LATENCY, values: ["30us", "300us"] }],
      ),
      seed: fc.integer({ min: 1, max: 50 }),
      stopAfter: fc.integer({ min: 1, max: 3 }),
    });
    await fc.assert(
      fc.asyncProperty(cases, async ({ systems, own, shared, over, seed, stopAfter }) => {
        // The first two variants have the same load, or else a load sweep would have one line. One variant sets no
        // field but the system, because `--set` is rejected if every variant overrides it.
        const sets = [{}, { ...own[0], ...(over === undefined && { [RATE]: undefined }) }, own[1]];
        const variants: Record<string, Fields> = JSON.parse(
          JSON.stringify(
            Object.fromEntries(systems.map((system, i) => [`on ${system}`, { system, ...sets[i] }])),
          ),
        );
        const set = Object.entries(shared).map(([path, value]) => `${path}=${value}`);
        const options = { over, set, seed, seeds: over === undefined ? 1 : 2, journal: newJournal() };
        const controller = new AbortController();
        await sweep(variants, {
          ...options,
          signal: controller.signal,
          onRun: ({ runsDone }) => runsDone === stopAfter && controller.abort(),
        });
        const result = await sweep(variants, options);
        expect(result).toMatchObject({ resumed: stopAfter, stopped: false });
        expect(linesOf(result)).toEqual({ path: "variant", values: Object.keys(variants) });
        expect(result.points.map(({ values }) => values)).toEqual(
          Object.keys(variants).flatMap((name) => result.over[1]!.values.map((value) => [name, value])),
        );
        for (const { values, runs } of result.points) {
          const point = { ...shared, ...variants[values[0]!], [over?.[0]?.path ?? RATE]: values[1] };
          for (const [i, run] of runs.entries())
            expect(run).toMatchObject(await plainRun({ ...point, seed: seed + i }));
        }
      }),
      { seed: 70, numRuns: 8, endOnFailure: true },
    );
  }, 600_000);

  test("has one line for each series of a grid, with its measurements, at the same loads", async () => {
    const result = await sweep({
      "Raft, 2k/s": { measured: { "append.p50": "1ms" } },
      "Raft, 4k/s": { [RATE]: "4k/s", measured: { "append.p50": "2ms" } },
      "Boki, 2k/s": { system: "boki" },
      "Boki, 3k/s": { system: "boki", [RATE]: "3k/s", measured: { "call w.p50": "3ms" } },
      CORFU: { system: "corfu" },
    });
    expect(linesOf(result)).toEqual({ path: "variant", values: ["Raft", "Boki", "CORFU"] });
    expect(result.points).toHaveLength(3 * result.over[1]!.values.length);
    const question = questionOf(result, undefined);
    const [median, tail, ...others] = shownOperations(result, question).flatMap((each) =>
      loadCharts(result, each),
    );
    expect(others).toEqual([]);
    expect(median!.rows.filter(({ what }) => what === "measured")).toMatchObject([
      { variant: "Raft", load: 2_000, latency: 1e6 },
      { variant: "Raft", load: 4_000, latency: 2e6 },
      { variant: "Boki", load: 3_000, latency: 3e6 },
    ]);
    // Boki's `append` omits the wait for a worker, which Raft's includes.
    for (const [i, { values, runs }] of result.points.entries()) {
      const name = values[0] === "Boki" ? "call w" : "append";
      const expected = runs[0]!.operations.find(({ operation }) => operation === name)!.p99Nanos;
      expect(Number(tail!.rows[i]!.latency) / expected).toBeCloseTo(1, 3);
    }
    const page = await writeSweep(result, question, directory());
    expect(readFileSync(page, "utf8")).toContain("Boki: call w by load");
  });

  test("merges the variants that differ only in the swept field, however it is spelled", async () => {
    const variants = {
      "Raft, 1k/s": { [RATE]: "1k/s" },
      "Raft, 4k/s": { [RATE]: "4k/s" },
      "CORFU, 1k/s": { system: "corfu", [RATE]: "1k/s" },
      "CORFU, 4k/s": { system: "corfu", [RATE]: "4k/s" },
    };
    for (const [path, value] of [
      ["workload.0.arrival.poisson.rate", "3k/s"],
      ["workload.w.arrival", "{closedLoop: {clients: 2}}"],
    ] as const) {
      const result = await sweep(variants, { over: [{ path, values: [value] }] });
      expect(result.points.map(({ values }) => values)).toEqual([
        ["Raft", value],
        ["CORFU", value],
      ]);
    }
  });

  test("is rejected if the swept field would make a variant's name false", async () => {
    const over = [{ path: RATE, values: ["1k/s"] }];
    const named = { "3,000/s": { [RATE]: "3k/s", [LATENCY]: "1ms" }, usual: {} };
    await expect(sweep(named, { over })).rejects.toThrow(/replaces .*rate in "3,000\/s"/);
    await expect(sweep({ busy: { [RATE]: "3k/s" }, usual: {} }, { over })).rejects.toThrow(
      /would be the same/,
    );
  });

  test("does not join different systems just because their loads differ", async () => {
    const result = await sweep({ Raft: { [RATE]: "1k/s" }, CORFU: { system: "corfu", [RATE]: "2k/s" } }, {});
    expect(linesOf(result)!.values).toEqual(["Raft", "CORFU"]);
  });

  test("treats names that look like numbers as text", async () => {
    const result = await sweep(
      { "1.10": {}, "1.1": { system: "corfu" }, "2.0": { system: "scalog" } },
      { over: OVER_LATENCY },
    );
    expect(sweepColumns(result)[0]).toMatchObject({ name: "variant", type: "STRING" });
    const chart = sweepLines(result, questionOf(result, undefined))!;
    expect(chart.rows.map(({ line }) => line)).toEqual(["1.10", "1.10", "1.1", "1.1", "2.0", "2.0"]);
  });

  test("runs the selected variants in their order, and reuses their runs", async () => {
    const variants = { ...LOGS, CORFU: { system: "corfu" } };
    const options = { over: OVER_LATENCY, journal: newJournal() };
    const some = await sweep(variants, { ...options, variants: ["CORFU", "Raft"] });
    expect(linesOf(some)!.values).toEqual(["CORFU", "Raft"]);
    expect((await sweep(variants, options)).resumed).toBe(4);
    const one = await sweep(variants, { over: OVER_LATENCY, variants: ["Boki"] });
    expect(one).toEqual(await sweep(variants, { over: OVER_LATENCY, variant: "Boki" }));
    expect(one.over).toEqual(OVER_LATENCY);
  });

  test("accepts a metric that only some variants have, and names the others", async () => {
    const metric = "call w.throughput";
    const result = await sweep(LOGS, { over: OVER_LATENCY, metric });
    const question = questionOf(result, metric);
    expect(renderSweep(result, question, false)).toContain('no operation "call w" in "Raft"');
  });
});
