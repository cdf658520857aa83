/** Checks studies under faults against the log that the clients keep themselves. Set BOKISIM_CASES for a longer run. */

import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { fileURLToPath } from "node:url";
import fc from "fast-check";
import { afterAll, beforeAll, expect, test } from "vitest";
import { compare, loadSystems, sweep } from "../../../api/index.ts";
import { runReplication } from "../../../experiments/replication/replication.ts";
import { faultCells, worstFirst } from "../../../experiments/sweep/fault-cells.ts";
import { measuredAt } from "../../../experiments/sweep/question.ts";
import { asReported, verdicts } from "../../../reports/documents/studies/comparison.ts";
import { cellLines } from "../../../reports/documents/studies/fault-matrix.ts";

const directory = mkdtempSync(join(tmpdir(), "bokisim-costs-"));
afterAll(() => rmSync(directory, { recursive: true }));
beforeAll(() => loadSystems([fileURLToPath(new URL("../faults/sharded-server.ts", import.meta.url))]));

const between = (min, max) => fc.integer({ min, max });
const property = (name, fields, check) =>
  test(name, { timeout: 3_600_000 }, () =>
    fc.assert(fc.asyncProperty(fc.record({ ...fields, seed: between(1, 10_000) }), check), {
      numRuns: Number(process.env.BOKISIM_CASES ?? 6),
      seed: Number(process.env.BOKISIM_SEED ?? 108),
      endOnFailure: true,
    }),
  );

const ARRIVALS = fc.oneof(
  between(100, 400).map((rate) => ({ poisson: { rate: `${rate}/s` } })),
  between(2, 6).map((clients) => ({ paced: { clients, interval: "15ms" } })),
  between(1, 2).map((clients) => ({ closedLoop: { clients } })),
);
const SHAPES = fc.constantFrom("fixed", "exponential", "bimodal");
const sourceOf = ({ arrival, settings, ...rest }) => ({
  file: "known.yaml",
  text: JSON.stringify({
    name: "known",
    system: "sharded-server",
    warmup: "100ms",
    duration: "2s",
    network: { latency: "10ns", wakeLatency: "1ns" },
    settings: { workers: 20, service: "3ms", ...settings },
    workload: [{ name: "users", arrival }],
    ...rest,
  }),
});

/** Runs tasks here, through JSON as a queue would. The twin follows its run in the log, and starts at time 0 again. */
function logging() {
  const runs = [];
  async function perform(_, spec) {
    const log = [];
    globalThis.requestLog = log;
    const result = runReplication(JSON.parse(JSON.stringify(spec)));
    const split = log.findIndex((each, i) => each.from + 1e9 < log[i - 1]?.from);
    runs.push({ digest: result.digest, twin: split < 0 ? undefined : log.splice(split), log });
    return JSON.parse(JSON.stringify(result));
  }
  return { runs, jobs: 4, workers: { perform } };
}

const completedIn = (log, periods) =>
  log.filter(({ until }) => periods.some(([from, to]) => from <= until && until < to)).length;
const medianOf = (log) => {
  const sorted = log.flatMap(({ from, until }) => (until ? until - from : [])).sort((a, b) => a - b);
  return sorted[Math.ceil(sorted.length / 2) - 1];
};

property(
  "a comparison opens with the ratio of two outages, whatever the length of the run",
  {
    arrival: ARRIVALS,
    shape: SHAPES,
    millis: between(100, 200),
    ratio: between(3, 5),
    seconds: between(2, 4),
  },
  async ({ millis, ratio, seconds, shape, ...rest }) => {
    const variants = [ratio * millis, millis].map((length) => ({
      name: `${length}`,
      set: { faults: [{ at: "400ms", for: `${length}ms`, pause: "shards" }] },
    }));
    const source = sourceOf({
      ...rest,
      duration: `${seconds}s`,
      settings: { shape, deadline: "9s" },
      variants,
    });
    const { runs: _, ...here } = logging();
    const result = await compare(source, { ...here, replicationsMin: 3, replicationsMax: 3 });
    const [, factor] = /^Job outage is ([\d.]+) times shorter/.exec(verdicts(asReported(result))[0]);
    expect(Math.abs(factor / ratio - 1)).toBeLessThan(0.1);
    expect([result.metric.metric, result.variants[0].compared[0].metric]).toEqual(["p99", "p99"]);
  },
);

property(
  "the costs cover the time of all faults together",
  { arrival: ARRIVALS, shape: SHAPES, shards: between(2, 4), second: between(300, 1_200) },
  async ({ shape, shards, second, ...rest }) => {
    const faults = [
      { at: "400ms", for: "400ms", delay: { of: "shard-1", by: "20ms" } },
      { at: `${second}ms`, for: "300ms", partition: "shard-2" },
    ];
    const periods = [
      [400e6, 800e6],
      [second * 1e6, (second + 300) * 1e6],
    ];
    const variants = [{ name: "faulty", set: { faults } }, { name: "healthy" }];
    const { runs, ...here } = logging();
    const source = sourceOf({ ...rest, settings: { shape, shards, deadline: "70ms" }, variants });
    const result = await compare(source, { ...here, replicationsMin: 2, replicationsMax: 2 });
    const [faulty, healthy] = result.variants.map(
      ({ digests }) => runs.find((run) => run.digest === digests[0]).log,
    );
    const of = (metric, which = 0) =>
      result.variants[which].faultCosts.find((each) => each.metric === metric).values[0];
    expect(of("throughputKept")).toBeCloseTo(
      Math.min(1, completedIn(faulty, periods) / completedIn(healthy, periods)),
    );
    expect(of("faultFailures")).toBe(faulty.filter(({ from, until }) => !until && from < 2e9).length);
    const hit = faulty.filter(({ from, until }) =>
      periods.some(([start, end]) => from < end && until >= start),
    );
    expect(of("faultP50") / medianOf(hit)).toBeCloseTo(1);
    expect(of("baselineP50") / medianOf(healthy.filter(({ until }) => until >= 1e8))).toBeCloseTo(1);
    expect([of("throughputKept", 1), of("faultFailures", 1), of("outage", 1)]).toEqual([1, 0, 0]);
  },
);

property(
  "a matrix shares one twin, and ranks faults by what the clients lost",
  {
    arrival: ARRIVALS,
    settings: fc.record({ shape: SHAPES, shards: between(1, 3), deadline: fc.constantFrom("80ms", "300ms") }),
    marked: fc.uniqueArray(fc.nat(13), { minLength: 2, maxLength: 2 }),
  },
  async ({ marked, ...fields }) => {
    const { runs, ...here } = logging();
    const journal = join(mkdtempSync(join(directory, "sweep-")), "journal.jsonl");
    const result = await sweep(sourceOf(fields), {
      ...here,
      journal,
      faults: { roles: ["shard", "bystander"] },
    });
    const twins = runs.flatMap(({ twin }) => (twin ? [twin] : []));
    expect(twins).toHaveLength(1);
    const { atNanos, forNanos } = result.faults;
    const periods = [[atNanos, atNanos + forNanos]];
    const cells = worstFirst(faultCells(result));
    const kept = cells.map(({ point }) => {
      const { log } = runs.find(({ digest }) => digest === point.runs[0].digest);
      return Math.min(1, completedIn(log, periods) / completedIn(twins[0], periods));
    });
    // A random loss may hit no request, or delay too few of them to move the p99.
    const usualMax = Math.max(...twins[0].map(({ from, until = from }) => until - from));
    const isSlight = (point) => {
      const { log } = runs.find(({ digest }) => digest === point.runs[0].digest);
      const own = log.filter(({ from }) => from >= atNanos && from < atNanos + forNanos);
      const slow = own.filter(({ from, until }) => until - from > 2 * usualMax);
      return own.every(({ until }) => until) && slow.length < 0.011 * own.length;
    };
    for (const [i, { point, role, kind, state }] of cells.entries()) {
      expect(measuredAt(point, { operation: "job", metric: "throughputKept" }).mean).toBeCloseTo(kept[i]);
      // A client that waits for its timeout also loses operations after the fault.
      const { log } = runs.find(({ digest }) => digest === point.runs[0].digest);
      const lostInRun = completedIn(twins[0], [[0, Infinity]]) - completedIn(log, [[0, Infinity]]);
      const keptInRun = 1 - lostInRun / completedIn(twins[0], periods);
      expect(Math.min(kept[i], keptInRun) - Math.min(...kept.slice(i))).toBeLessThan(0.15);
      if (role === "bystander")
        expect(state).toBe(/crash|pause/.test(kind) ? "no effect seen" : "touched nothing");
      else if (!/loss/i.test(kind)) expect(state).toBe("affected");
      else if (!isSlight(point)) expect(cellLines(cells[i])[1]).not.toBe("");
    }
    const [violating, stuck] = marked.map((i) => result.points[i]);
    violating.runs[0].violated = ["safety"];
    stuck.runs[0].service[0].notRecovered = "failing";
    expect(
      worstFirst(faultCells(result))
        .slice(0, 2)
        .map(({ point }) => point.values),
    ).toEqual([violating.values, stuck.values]);
  },
);
