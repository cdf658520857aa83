import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { expect, onTestFinished, test } from "vitest";
import { questionOf } from "../../../experiments/sweep/question.ts";
import { runSweep } from "../../../experiments/sweep/sweep.ts";

const TEXT = "name: s\nduration: 30ms\nworkload: [{ name: w, arrival: { poisson: { rate: 2k/s } } }]\n";

test("a sweep that is interrupted during validation stops validating, and still has a default metric", async () => {
  const directory = mkdtempSync(join(tmpdir(), "bokisim-stopped-"));
  onTestFinished(() => rmSync(directory, { recursive: true }));
  const values = [...Array.from({ length: 100 }, (_, i) => `${100 + i}us`), "wrong"];
  const stop = new AbortController();
  const result = await runSweep(TEXT, "s.yaml", "1.0.0", {
    over: [{ path: "boki.localCut", values }],
    seeds: 1,
    set: [],
    jobs: 1,
    journal: join(directory, "journal.jsonl"),
    signal: stop.signal,
    // Like a real signal, the abort is delivered only when the event loop runs.
    onChecked: () => setImmediate(() => stop.abort()),
  });
  expect([result.stopped, result.points.length]).toEqual([true, values.length]);
  expect(questionOf(result, undefined).operation).toBe("call w");
});
