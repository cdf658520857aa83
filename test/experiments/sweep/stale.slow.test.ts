/**
 * Sweeps under changing conditions: edited applications, new code, damaged journals, crashes and concurrent
 * sweeps.
 */

import { cpSync, mkdtempSync, readdirSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterAll, describe, expect, test } from "vitest";
import { findCapacity } from "../../../experiments/capacity/capacity.ts";
import { compareScenarios } from "../../../experiments/compare/comparison.ts";
import { codeVersion } from "../../../experiments/runner/code-version.ts";
import { emptyJournal, JournalError, openJournal, readJournal } from "../../../experiments/sweep/journal.ts";
import type { SweepResult } from "../../../experiments/sweep/result.ts";
import { runSweep } from "../../../experiments/sweep/sweep.ts";
import type { SweepOptions } from "../../../experiments/sweep/sweep-types.ts";
import { BOKISIM_VERSION } from "../../../scenarios/version.ts";
import { withoutChecksums } from "./edited-journal.ts";

const directory = mkdtempSync(join(tmpdir(), "bokisim-stale-"));
afterAll(() => rmSync(directory, { recursive: true }));

const applicationOf = (handler: number): string => `
name: one
functions:
  F: { language: cpp, methods: { Do: { steps: [{ work: { handler: ${handler} } }] } } }
requests: { do: { call: F.Do } }
mixes: { all: { do: 100% } }
`;
const SCENARIO = `
name: one
system: nightcore
application: one.app.yaml
duration: 20ms
warmup: 5ms
workload:
  - { name: callers, arrival: { poisson: { rate: 1k/s } }, mix: all }
`;
const application = join(directory, "one.app.yaml");

let journals = 0;
const newJournal = (): string => join(directory, `${++journals}.jsonl`);

const sweep = (
  journal: string,
  version = "1.0.0",
  options: Partial<SweepOptions> = {},
): Promise<SweepResult> =>
  runSweep(SCENARIO, join(directory, "one.yaml"), version, {
    over: [{ path: "cluster.nodes", values: ["1", "2"] }],
    seeds: 1,
    set: [],
    jobs: 2,
    journal,
    ...options,
  });

const digestsOf = ({ points }: SweepResult): (string | undefined)[] =>
  points.flatMap(({ runs }) => runs.map((run) => run?.digest));

describe("a finished sweep", () => {
  test("is repeated if its application changes, but not if only comments change", async () => {
    writeFileSync(application, applicationOf(1));
    const journal = join(directory, "made with it", "journal.jsonl");
    const before = await sweep(journal);
    writeFileSync(application, `# quick\n${applicationOf(1)}`);
    expect(await sweep(journal)).toEqual({ ...before, resumed: 2 });
    writeFileSync(application, applicationOf(30));
    const after = await sweep(journal);
    expect(after.resumed).toBe(0);
    expect(digestsOf(after)).not.toEqual(digestsOf(before));
    // The journal keeps both, so restoring the old application restores its runs.
    writeFileSync(application, applicationOf(1));
    expect(digestsOf(await sweep(journal))).toEqual(digestsOf(before));
  });

  test("is reused if only comments, expectations, measurements or replications change", async () => {
    writeFileSync(application, applicationOf(1));
    const file = join(directory, "one.yaml");
    const by = (text: string, journal: string) =>
      runSweep(text, file, "1.0.0", {
        over: [{ path: "cluster.nodes", values: ["1", "2"] }],
        seeds: 1,
        set: [],
        jobs: 2,
        journal,
      });
    const journal = newJournal();
    // This field causes a warning, whose line number shifts when the text is edited.
    const text = `${SCENARIO}log: { storages: 4 }\n`;
    await by(text, journal);
    const more = "expect: [request.p99 < 1us]\nmeasured: { request.p50: 1ms }\nreplications: 3\n";
    expect(await by(`# Seen\n${text}${more}`, journal)).toMatchObject({ resumed: 2 });
    await expect(by(text.replace("20ms", "21ms"), journal)).rejects.toThrow("another sweep");
    // Handler latencies are recorded only if the scenario names them.
    const handlers = "expect: [handler F.p50 < 1ms]\n";
    await expect(by(`${text}${handlers}`, journal)).rejects.toThrow("another sweep");
  });

  test("is continued by another version if its application has changed", async () => {
    writeFileSync(application, applicationOf(1));
    const journal = newJournal();
    await sweep(journal, "1.0.0");
    writeFileSync(application, applicationOf(30));
    const after = await sweep(journal, "1.1.0");
    expect(after).toMatchObject({ stopped: false, resumed: 0 });
    expect(await sweep(journal, "1.1.0")).toMatchObject({ stopped: false, resumed: 2 });
  });

  // Older packages recorded the version without a hash.
  test.each(["1.0.0+aaaa", "1.0.0"])(
    "of %s is checked against different code with the same version number",
    async (version) => {
      writeFileSync(application, applicationOf(1));
      const journal = newJournal();
      await sweep(journal, version);
      const same = await sweep(journal, "1.0.0+bbbb");
      expect(same).toMatchObject({ resumed: 2, repeated: [{ repeatedBy: "1.0.0+bbbb", same: true }] });
      writeFileSync(
        journal,
        withoutChecksums(readFileSync(journal, "utf8")).replaceAll('"digest":"', '"digest":"x'),
      );
      const other = await sweep(journal, "1.0.0+cccc");
      expect(other).toMatchObject({ notContinued: "model", resumed: 2 });
    },
  );

  test("repeats a run whose line is damaged", async () => {
    writeFileSync(application, applicationOf(1));
    const journal = newJournal();
    const whole = await sweep(journal, "1.0.0", { jobs: 1 });
    const [head, first, second] = readFileSync(journal, "utf8").split("\n");
    for (const damaged of [
      '{"settings":["clu',
      "null",
      JSON.stringify({ ...JSON.parse(first!), run: null }),
      JSON.stringify({ ...JSON.parse(first!), run: { digest: "", operations: [null] } }),
      // Invalid bytes, as a bad sector would leave them.
      "\0".repeat(512),
      Buffer.from(first!.replace("cluster", "cl\xfcster"), "latin1"),
    ]) {
      writeFileSync(
        journal,
        Buffer.concat([`${head}\n`, damaged, `\n${second}\n`].map((each) => Buffer.from(each))),
      );
      const told: (readonly number[])[] = [];
      const mended = await sweep(journal, "1.0.0", { onDamaged: (lines) => told.push(lines) });
      expect(told).toEqual([[2]]);
      expect(mended).toEqual({ ...whole, resumed: 1 });
      // The journal has been repaired.
      expect(await sweep(journal, "1.0.0", { onDamaged: (lines) => told.push(lines) })).toMatchObject({
        resumed: 2,
      });
      expect(told).toHaveLength(1);
    }
  });

  test("is rejected if its header is invalid, and archived with --renew", async () => {
    writeFileSync(application, applicationOf(1));
    const journal = newJournal();
    const damaged = '{"format":"bokisim-sweep-journal-1","bokisimVersion":"1.0.0","text":null}\n';
    writeFileSync(journal, damaged);
    await expect(sweep(journal)).rejects.toThrow(`${journal} has an invalid header on line 1`);
    expect(await sweep(journal, "1.0.0", { renew: true })).toMatchObject({ stopped: false, resumed: 0 });
    expect(readFileSync(journal.replace(".jsonl", "-unreadable.jsonl"), "utf8")).toBe(damaged);
  });
});

describe("editing an application during an experiment", () => {
  const begin = () => writeFileSync(application, applicationOf(1));
  const change = () => writeFileSync(application, applicationOf(30));
  const file = join(directory, "one.yaml");

  test("does not affect a sweep", async () => {
    begin();
    const whole = await sweep(newJournal());
    const changed = await sweep(newJournal(), "1.0.0", { jobs: 1, onRun: change });
    expect(changed).toEqual(whole);
  });

  test("does not affect a comparison", async () => {
    const text = `${SCENARIO}variants: [{ name: a }, { name: b, set: { cluster.nodes: 2 } }]\n`;
    const options = {
      metric: undefined,
      precision: 0.5,
      replicationsMin: 2,
      replicationsMax: 2,
      jobs: 1,
      set: [],
    };
    begin();
    const whole = await compareScenarios([{ text, file }], "1.0.0", options);
    expect(await compareScenarios([{ text, file }], "1.0.0", { ...options, onRun: change })).toEqual(whole);
  });

  test("does not affect a capacity search", async () => {
    const options = { slo: ["p99<5ms"], precision: 0.5, seeds: 1, jobs: 1, set: [] };
    begin();
    const whole = await findCapacity(SCENARIO, file, "1.0.0", options);
    expect(await findCapacity(SCENARIO, file, "1.0.0", { ...options, onProbe: change })).toEqual(whole);
    begin();
    const remove = () => rmSync(application, { force: true });
    expect(await findCapacity(SCENARIO, file, "1.0.0", { ...options, onProbe: remove })).toEqual(whole);
  });
});

describe("a sweep that was killed", () => {
  /** Copies a sweep's folder as it is after the first of two runs, and returns the copy's journal. */
  async function killed() {
    writeFileSync(application, applicationOf(1));
    const [running, copy] = [mkdtempSync(join(directory, "running-")), mkdtempSync(join(directory, "copy-"))];
    const whole = await sweep(join(running, "journal.jsonl"), "1.0.0", {
      jobs: 1,
      onRun: ({ runsDone }) => runsDone === 1 && cpSync(running, copy, { recursive: true }),
    });
    return { whole, copy, journal: join(copy, "journal.jsonl") };
  }

  test("resumes with its finished run, and leaves only the journal", async () => {
    const { whole, copy, journal } = await killed();
    expect(await sweep(journal)).toEqual({ ...whole, resumed: 1 });
    expect(readdirSync(copy)).toEqual(["journal.jsonl"]);
  });

  test("is resumed by another version", async () => {
    const { journal } = await killed();
    expect(await sweep(journal, "1.1.0")).toMatchObject({ resumed: 1, repeated: [{ same: true }] });
  });

  test("repeats a run whose file is damaged", async () => {
    const { whole, journal } = await killed();
    const [entry] = readdirSync(`${journal}.pending`);
    writeFileSync(join(`${journal}.pending`, entry), "H4sIAAAA");
    expect(await sweep(journal)).toEqual(whole);
  });

  test("gives no run to a journal of another scenario", async () => {
    const { journal } = await killed();
    const head = JSON.parse(readFileSync(journal, "utf8"));
    writeFileSync(journal, `${JSON.stringify({ ...head, set: ["duration=10ms"] })}\n`);
    expect(await sweep(journal, "1.0.0", { set: ["duration=10ms"] })).toMatchObject({ resumed: 0 });
  });
});

describe("concurrent sweeps of one journal", () => {
  test("both keep their runs", async () => {
    writeFileSync(application, applicationOf(1));
    const journal = newJournal();
    await Promise.all([sweep(journal, "1.0.0", { seed: 1 }), sweep(journal, "1.0.0", { seed: 2 })]);
    expect(await sweep(journal, "1.0.0", { seed: 1, seeds: 2 })).toMatchObject({ resumed: 4 });
  });

  test("keep their runs when they end at the same moment", async () => {
    writeFileSync(application, applicationOf(1));
    const [source, journal] = [newJournal(), newJournal()];
    await sweep(source, "1.0.0", { seeds: 2 });
    const { head, runs } = await readJournal(source);
    const writers = await Promise.all(
      [...runs.values()].map(async (run) => {
        const writer = await openJournal(journal, emptyJournal(head));
        await writer.append(run);
        return writer;
      }),
    );
    await Promise.all(writers.map((writer) => writer.close()));
    expect((await readJournal(journal)).runs.size).toBe(4);
  });

  test("never mix scenarios", async () => {
    writeFileSync(application, applicationOf(1));
    const [journal, other] = [newJournal(), newJournal()];
    await sweep(other, "1.0.0", { set: ["duration=10ms"] });
    const replaced = sweep(journal, "1.0.0", { onRun: () => cpSync(other, journal) });
    await expect(replaced).rejects.toThrow(JournalError);
    expect(readFileSync(journal, "utf8")).toBe(readFileSync(other, "utf8"));
  });
});

test("the version of a checkout names its code", () => {
  expect(codeVersion()).toMatch(new RegExp(`^${BOKISIM_VERSION}\\+[0-9a-f]{8}$`));
  expect(codeVersion()).toBe(codeVersion());
});
