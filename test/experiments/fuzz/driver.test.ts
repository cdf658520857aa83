import { setTimeout } from "node:timers/promises";
import { expect, test } from "vitest";
import { driveFuzzing } from "../../../experiments/fuzz/driver.ts";
import { WorkLost } from "../../../experiments/runner/workers.ts";

/** A target whose run `n` fails with the kinds in `failures[n]`. */
function targetOf(failures, beforeBatch = async () => {}) {
  return {
    batchSize: 4,
    async runBatch(from, count, _, { signal }) {
      await beforeBatch(from, count, signal);
      const runs = Array.from({ length: count }, (_, i) => from + i);
      const failed = runs.filter((run) => run in failures).map((run) => ({ run }));
      return { runs: count, events: 10 * count, simulatedNanos: count, failed };
    },
    kindsOf: ({ run }) => failures[run],
    unshrunk: ({ kind, first, runs }) => `${kind} in run ${first.run} x${runs}`,
    shrink: async ({ kind, first, runs }) => `shrunk ${kind} in run ${first.run} x${runs}`,
    caseOf: (run) => `case ${run}`,
  };
}

const OPTIONS = { runs: 10, jobs: 3, shrinkAttempts: 5 };

test("each kind is shrunk from its lowest run, whichever batch ends first", async () => {
  const early = [];
  const slowFirstBatch = (from) => setTimeout(from === 0 ? 200 : 0);
  const target = targetOf({ 2: ["a"], 5: ["a", "b"], 9: ["b"] }, slowFirstBatch);
  const result = await driveFuzzing([target], { ...OPTIONS, onFirst: (finding) => early.push(finding) });
  expect(result.findings).toEqual(["shrunk a in run 2 x2", "shrunk b in run 5 x2"]);
  expect(result.totals).toMatchObject([
    { runs: 10, events: 100, failed: [{ run: 2 }, { run: 5 }, { run: 9 }] },
  ]);
  expect(early.map((finding) => finding[0])).toEqual(["a", "b"]);
  expect(result.stopped).toBe(false);
});

test("targets are grouped separately, and at most eight findings are shrunk", async () => {
  const failures = { 1: ["a", "b", "c", "d", "e"] };
  const early = [];
  const { findings } = await driveFuzzing([targetOf(failures), targetOf(failures)], {
    ...OPTIONS,
    onFirst: (finding) => early.push(finding),
  });
  expect(findings.map((finding) => finding.split(" ")[1]).join("")).toBe("abcdeabc");
  expect(early).toHaveLength(10);
});

test("after the signal, a running batch finishes and nothing is shrunk", async () => {
  const controller = new AbortController();
  const target = targetOf({ 1: ["a"] }, async (_, __, signal) => {
    controller.abort();
    await setTimeout(10, undefined, { signal });
  });
  const result = await driveFuzzing([target], { ...OPTIONS, jobs: 1, signal: controller.signal });
  expect(result).toMatchObject({ totals: [{ runs: 4 }], findings: ["a in run 1 x1"], stopped: true });
});

test("an error cancels the other batches", async () => {
  const target = targetOf({}, async (from, _, signal) => {
    if (from === 4) throw new Error("broken");
    await setTimeout(3_600_000, undefined, { signal });
  });
  await expect(driveFuzzing([target], OPTIONS)).rejects.toThrow("broken");
});

test("a batch that kills its worker is narrowed down to one case", async () => {
  const target = targetOf({}, async (from, count) => {
    if (from <= 6 && 6 < from + count) throw new WorkLost("SIGKILL");
  });
  await expect(driveFuzzing([target], OPTIONS)).rejects.toMatchObject({ run: 6, case: "case 6" });
});
