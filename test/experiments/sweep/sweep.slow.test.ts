import { appendFileSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { describe, expect, onTestFinished, test } from "vitest";
import { effectsOf } from "../../../experiments/sweep/effects.ts";
import { JournalError } from "../../../experiments/sweep/journal.ts";
import { measuredAt, questionOf } from "../../../experiments/sweep/question.ts";
import { runSweep } from "../../../experiments/sweep/sweep.ts";
import { SweepError } from "../../../experiments/sweep/sweep-error.ts";
import type { SweepOptions } from "../../../experiments/sweep/sweep-types.ts";

const TEXT = `
name: small
duration: 100ms
warmup: 20ms
cluster: { engines: 3, workersPerEngine: 8 }
workload:
  - name: callers
    arrival: { poisson: { rate: 3k/s } }
`;
const OVER = [
  { path: "boki.globalCut", values: ["200us", "2ms"] },
  { path: "boki.engineCache", values: ["on", "off"] },
];
const QUESTION = { operation: "append", metric: "p50" } as const;

function directory(): string {
  const made = mkdtempSync(join(tmpdir(), "bokisim-sweep-"));
  onTestFinished(() => rmSync(made, { recursive: true }));
  return made;
}

const sweep = (journal: string, options: Partial<SweepOptions> = {}) =>
  runSweep(TEXT, "small.yaml", "0", { over: OVER, seeds: 2, set: [], jobs: 2, journal, ...options });

describe("a sweep", () => {
  test("runs every combination with the same seeds, and ranks the fields by effect", async () => {
    const result = await sweep(join(directory(), "journal.jsonl"));
    expect(result.points.map(({ values }) => values)).toEqual([
      ["200us", "on"],
      ["200us", "off"],
      ["2ms", "on"],
      ["2ms", "off"],
    ]);
    expect(result).toMatchObject({ seeds: [1, 2], resumed: 0, stopped: false });
    const [fast, , slow] = result.points.map((point) => measuredAt(point, QUESTION)!.mean);
    expect(slow).toBeGreaterThan(1.3 * fast!);
    const [first, second] = effectsOf(result, QUESTION);
    expect([first!.path, second!.path]).toEqual(["boki.globalCut", "boki.engineCache"]);
    expect(first!.range).toBeGreaterThan(0.3);
    // Appends do not read, so the cache has no effect on them.
    expect(second!.range).toBeLessThan(0.05);
    expect(questionOf(result, undefined)).toEqual({ operation: "call callers", metric: "p99" });
    expect(() => questionOf(result, "apend.p50")).toThrow(/no operation "apend"; did you mean "append"/);
    expect(() => questionOf(result, "append.p51")).toThrow(/there is no metric "p51"/);
  });

  test("resumes after an interruption without losing or repeating a run", async () => {
    const whole = await sweep(join(directory(), "journal.jsonl"));
    const journal = join(directory(), "journal.jsonl");
    const controller = new AbortController();
    const keys: string[] = [];
    const note = ({ point, seed }: { readonly point: string; readonly seed: number }) =>
      keys.push(`${point} ${seed}`);
    const stopped = await sweep(journal, {
      jobs: 1,
      signal: controller.signal,
      onRun: (run) => {
        note(run);
        if (keys.length === 3) controller.abort();
      },
    });
    expect(stopped.stopped).toBe(true);
    expect(keys).toHaveLength(3);
    // Imitates a power failure in the middle of a line.
    appendFileSync(journal, '{"key":"boki.globalCut=2ms boki.eng');
    const resumed = await sweep(journal, { onRun: note });
    // The serialised results must be identical, including the order of keys.
    expect(JSON.stringify(resumed)).toBe(JSON.stringify({ ...whole, resumed: 3 }));
    expect(new Set(keys).size).toBe(keys.length);
    expect(keys).toHaveLength(8);
    // Repeating the command runs nothing, and adding a seed runs only that seed.
    expect((await sweep(journal)).resumed).toBe(8);
    expect((await sweep(journal, { seeds: 3 })).resumed).toBe(8);
    expect(readFileSync(journal, "utf8").split("\n")).toHaveLength(1 + 12 + 1);
  });

  test("rejects the journal of another scenario or other settings", async () => {
    const journal = join(directory(), "journal.jsonl");
    const over = [{ path: "boki.globalCut", values: ["1ms"] }];
    await sweep(journal, { over, seeds: 1 });
    const other = (text: string, version: string, set: readonly string[]) =>
      runSweep(text, "small.yaml", version, { over, seeds: 1, set, jobs: 1, journal });
    const changed = TEXT.replace("3k/s", "4k/s");
    await expect(other(changed, "0", [])).rejects.toThrow(/scenario has changed/);
    await expect(other(TEXT, "0", ["seed=4"])).rejects.toThrow(/settings differ/);
    writeFileSync(journal, '{"format":"bokisim-sweep-journal-2"}\n');
    await expect(other(TEXT, "0", [])).rejects.toThrow(/format is "bokisim-sweep-journal-2"/);
    writeFileSync(journal, "what?\n");
    await expect(other(TEXT, "0", [])).rejects.toThrow(JournalError);
  });

  test("runs only the variant that --variant names", async () => {
    const text = `${TEXT}variants:
  - { name: slow, set: { boki.globalCut: 2ms } }
  - { name: fast, set: { boki.globalCut: 200us } }
`;
    const journal = join(directory(), "journal.jsonl");
    const over = [{ path: "boki.engineCache", values: ["on", "off"] }];
    const options = { over, seeds: 1, set: [], jobs: 1, journal };
    const ofVariant = await runSweep(text, "small.yaml", "0", { ...options, variant: "slow" });
    const setting = await sweep(join(directory(), "journal.jsonl"), {
      over,
      seeds: 1,
      set: ["boki.globalCut=2ms"],
    });
    expect(ofVariant.points).toEqual(setting.points);
  });

  test("varies the load by default, and reproduces a variant's run at that variant's load", async () => {
    const text = `${TEXT}variants:
  - { name: low, set: { workload.callers.arrival.poisson.rate: 1k/s, boki.engineCache: on } }
  - { name: high }
`;
    const options = { seeds: 1, set: ["duration=20ms"], jobs: 2 };
    const journal = join(directory(), "journal.jsonl");
    const result = await runSweep(text, "small.yaml", "0", { ...options, journal });
    expect(result.over).toEqual([{ path: "load", values: result.points.flatMap(({ values }) => values) }]);
    expect(result.points.map(({ load }) => load!.variant)).toContain("low");
    const over = [{ path: "check", values: ["off"] }];
    const alone = await runSweep(text, "small.yaml", "0", {
      ...options,
      over,
      variant: "low",
      journal: join(directory(), "journal.jsonl"),
    });
    const own = result.points.find(({ load }) => load!.offeredPerSecond === 1_000);
    expect(own!.runs[0]!.digest).toBe(alone.points[0]!.runs[0]!.digest);
    // The journal distinguishes runs that have the same settings but different variants.
    expect(await runSweep(text, "small.yaml", "0", { ...options, journal })).toEqual({
      ...result,
      resumed: result.points.length,
    });
  });

  test("varies the constants that matter, one at a time", async () => {
    const journal = join(directory(), "journal.jsonl");
    const set = ["duration=50ms", "workload.callers.arrival.poisson.rate=20k/s"];
    const options = { over: undefined, constantsBy: 0.2, set };
    const result = await sweep(journal, options);
    expect(result.constants).toMatchObject({ share: 0.2 });
    expect(result.constants!.unused).toEqual(expect.arrayContaining(["costs.databaseRead"]));
    expect(result.over.map(({ path }) => path)).toContain("network.latency");
    expect(result.points).toHaveLength(1 + 2 * result.over.length);
    await expect(sweep(journal, { ...options, seeds: 1 })).rejects.toThrow(/^--seeds 1/);
    await expect(sweep(journal, { ...options, over: OVER })).rejects.toThrow(/--over/);
  });

  test("rejects invalid options before anything runs", async () => {
    const journal = join(directory(), "journal.jsonl");
    await expect(sweep(journal, { metric: "apend.p99" })).rejects.toThrow(
      /--metric "apend\.p99": there is no operation "apend"; did you mean "append"\?/,
    );
    await expect(sweep(journal, { metric: "append.p98" })).rejects.toThrow(/there is no metric "p98"/);
    const wrong = (over: SweepOptions["over"]) => sweep(journal, { over });
    await expect(wrong([{ path: "boki.globalCutt", values: ["1ms"] }])).rejects.toThrow(
      /boki\.globalCutt: unknown field/,
    );
    await expect(wrong([{ path: "boki.globalCut", values: ["1ms", "soon"] }])).rejects.toThrow(
      /^--over boki\.globalCut=soon/,
    );
    await expect(wrong([OVER[0]!, OVER[0]!])).rejects.toThrow(/--over boki\.globalCut is given twice/);
    await expect(
      runSweep(`${TEXT}variants: [{ name: a }, { name: b }]\n`, "small.yaml", "0", {
        over: OVER,
        variants: ["a", "c"],
        seeds: 1,
        set: [],
        jobs: 1,
        journal,
      }),
    ).rejects.toThrow(SweepError);
  });
});
