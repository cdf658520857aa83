import { setImmediate, setTimeout } from "node:timers/promises";
import fc from "fast-check";
import { expect, test } from "vitest";
import { driveFuzzing } from "../../../experiments/fuzz/driver.ts";
import { WorkLost } from "../../../experiments/runner/workers.ts";

/** A target whose run `n` fails with the kinds in `failures[n]`. */
function targetOf(failures, beforeBatch = async () => {}) {
  return {
    batchSize: 4,
    async runBatch({ from, count }, _, { signal }) {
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

test("with bail, the search sees what a serial loop sees, however its batches are scheduled", () => {
  const fate = fc.oneof(
    { arbitrary: fc.constant("passes"), weight: 25 },
    fc.constantFrom("fails", "throws", "kills"),
  );
  const searches = fc.record({
    fates: fc.array(fc.array(fate, { minLength: 24, maxLength: 24 }), { minLength: 1, maxLength: 3 }),
    runs: fc.integer({ min: 1, max: 24 }),
    batchSize: fc.integer({ min: 1, max: 5 }),
    jobs: fc.integer({ min: 1, max: 6 }),
    turns: fc.infiniteStream(fc.nat(12)),
  });
  return fc.assert(
    fc.asyncProperty(searches, async ({ fates, runs, batchSize, jobs, turns }) => {
      const serial = [];
      let end: { target: number; run: number; fate: string } | undefined;
      for (let run = 0; run < runs && !end; run++)
        for (let target = 0; target < fates.length && !end; target++) {
          serial.push(`${target}.${run}`);
          if (fates[target][run] !== "passes") end = { target, run, fate: fates[target][run] };
        }

      const counted = [];
      const early = [];
      const targets = fates.map((own, target) => ({
        batchSize,
        async runBatch({ from, count, untilFailure }, _, { signal }) {
          for (let turn = turns.next().value; turn > 0; turn--) await setImmediate(undefined, { signal });
          const batch = { runs: 0, events: 0, simulatedNanos: 0, failed: [], names: [] };
          for (let run = from; run < from + count && !(untilFailure && batch.failed.length > 0); run++) {
            if (own[run] === "throws") throw new Error(`${target}.${run} throws`);
            if (own[run] === "kills") throw new WorkLost("SIGKILL");
            if (own[run] === "fails") batch.failed.push({ run });
            batch.names.push(`${target}.${run}`);
            batch.runs++;
          }
          return batch;
        },
        count: ({ names }) => counted.push(...names),
        kindsOf: () => ["a"],
        unshrunk: ({ first }) => `${target}.${first.run}`,
        shrink: async ({ first }) => `${target}.${first.run}`,
        caseOf: (run) => `${target}.${run}`,
      }));
      const onFirst = (finding) => early.push(finding);
      const search = driveFuzzing(targets, { runs, jobs, shrinkAttempts: 1, bail: true, onFirst });

      const name = end && `${end.target}.${end.run}`;
      if (end?.fate === "throws") return void (await expect(search).rejects.toThrow(`${name} throws`));
      if (end?.fate === "kills") return void (await expect(search).rejects.toMatchObject({ case: name }));
      const { findings, totals, stopped } = await search;
      expect([findings, early]).toEqual(end ? [[name], [name]] : [[], []]);
      expect(counted).toEqual(serial);
      expect(totals.reduce((sum, each) => sum + each.runs, 0)).toBe(serial.length);
      expect(stopped).toBe(serial.length < runs * fates.length);
    }),
    { seed: 112, numRuns: 500 },
  );
});
