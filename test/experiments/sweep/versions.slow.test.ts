/** Sweeps that one version of bokisim began and another resumes. */

import {
  appendFileSync,
  copyFileSync,
  mkdtempSync,
  readdirSync,
  readFileSync,
  rmSync,
  writeFileSync,
} from "node:fs";
import { tmpdir } from "node:os";
import { dirname, join } from "node:path";
import { describe, expect, onTestFinished, test } from "vitest";
import { JournalError } from "../../../experiments/sweep/journal.ts";
import { runLine } from "../../../experiments/sweep/journal-lines.ts";
import type { SweepResult } from "../../../experiments/sweep/result.ts";
import { runSweep } from "../../../experiments/sweep/sweep.ts";
import type { SweepOptions } from "../../../experiments/sweep/sweep-types.ts";
import { withoutChecksums } from "./edited-journal.ts";

const TEXT = `
name: tiny
warmup: 10ms
duration: 30ms
cluster: { engines: 3, workersPerEngine: 8 }
workload:
  - { name: callers, arrival: { poisson: { rate: 1k/s } } }
`;
const ARRIVALS = ["{ poisson: { rate: 1k/s } }", "{ poisson: { rate: 2k/s } }"];
const OVER = [{ path: "workload.callers.arrival", values: ARRIVALS }];
/** A journal written by version 0.1.0 for one variant, swept over `RELEASED_OVER`. */
const RELEASED = new URL("./journal-0.1.0.jsonl", import.meta.url).pathname;
const RELEASED_OVER = [...OVER, { path: "cluster.storages", values: ["3", "5"] }];

function journalFile(): string {
  const made = mkdtempSync(join(tmpdir(), "bokisim-versions-"));
  onTestFinished(() => rmSync(made, { recursive: true }));
  return join(made, "journal.jsonl");
}

/** Runs a sweep as the given version. `made` lists the runs that it executed. */
async function sweepBy(
  version: string,
  journal: string,
  { text = TEXT, ...options }: Partial<SweepOptions> & { readonly text?: string } = {},
): Promise<SweepResult & { readonly made: string[] }> {
  const made: string[] = [];
  const result = await runSweep(text, "tiny.yaml", version, {
    over: OVER,
    seeds: 1,
    set: [],
    jobs: 2,
    journal,
    onRun: ({ point, seed, repeats }) =>
      made.push(`${point} ${seed}${repeats === undefined ? "" : ` as ${repeats}`}`),
    ...options,
  });
  return { ...result, made };
}

const versionsOf = ({ points }: SweepResult): (string | undefined)[][] =>
  points.map(({ runs }) => runs.map((run) => run?.bokisimVersion));

const linesOf = (journal: string): string[] => readFileSync(journal, "utf8").split("\n").slice(0, -1);

/** Rewrites a journal in the format of version 0.1.0. */
function asReleased(journal: string): void {
  const [head, ...lines] = linesOf(journal);
  const released = lines.map((line) => {
    const { settings, seed, run } = JSON.parse(line);
    const { bokisimVersion: _, ...rest } = run;
    return JSON.stringify({ key: `${settings.sort().join(" ")} seed ${seed}`, run: rest });
  });
  writeFileSync(journal, `${[head, ...released].join("\n")}\n`);
}

/** Changes all digests, as if the version had simulated differently. */
function changeDigests(journal: string): void {
  writeFileSync(
    journal,
    withoutChecksums(readFileSync(journal, "utf8")).replaceAll(/"digest":"(\w)/g, '"digest":"x$1'),
  );
}

/** Returns a journal with two runs in the format of version 0.1.0. */
async function begun(): Promise<string> {
  const journal = journalFile();
  await sweepBy("0.1.0", journal);
  asReleased(journal);
  return journal;
}

describe("a sweep that another version has begun", () => {
  test("is reported without changing its journal", async () => {
    const journal = journalFile();
    copyFileSync(RELEASED, journal);
    // The last line is truncated.
    appendFileSync(journal, '{"key":"cluster.sto');
    const bytes = readFileSync(journal);
    const { text } = JSON.parse(linesOf(RELEASED)[0]!);
    const result = await sweepBy("9", journal, {
      text,
      variant: "slow",
      set: ["boki.localCut=200us"],
      over: RELEASED_OVER,
    });
    expect(result).toMatchObject({ bokisimVersion: "9", resumed: 4, stopped: false, made: [] });
    expect(result).not.toHaveProperty("notContinued");
    expect(versionsOf(result)).toEqual([["0.1.0"], ["0.1.0"], ["0.1.0"], ["0.1.0"]]);
    const digests = result.points.map(({ runs }) => runs[0]!.digest);
    expect(digests).toEqual(["a3f04e324fb9042a", "ce1d8881c4a99eeb", "dcc1950c378c7bb6", "54f20a54306c1ba8"]);
    expect(readFileSync(journal).equals(bytes)).toBe(true);
  });

  test("continues once a repeated run has the same digest, and each run records its version", async () => {
    const journal = await begun();
    const second = await sweepBy("0.2.0", journal, { seeds: 2 });
    expect(versionsOf(second)).toEqual([
      ["0.1.0", "0.2.0"],
      ["0.1.0", "0.2.0"],
    ]);
    expect(second.stopped).toBe(false);
    expect(second.made[0]).toMatch(
      /^workload\.callers\.arrival=\{ poisson: \{ rate: [12]k\/s \} \} 1 as 0\.1\.0$/,
    );
    expect(second.made).toHaveLength(1 + 2);
    const repeated = [{ bokisimVersion: "0.1.0", repeatedBy: "0.2.0", seed: 1, same: true }];
    expect(second.repeated).toMatchObject(repeated);
    // The same version does not repeat the check, but a third version does its own.
    const more = await sweepBy("0.2.0", journal, { seeds: 3 });
    expect(more.made).toHaveLength(2);
    expect(more.repeated).toEqual(second.repeated);
    const third = await sweepBy("0.3.0", journal, { seeds: 4 });
    expect(versionsOf(third)[0]).toEqual(["0.1.0", "0.2.0", "0.2.0", "0.3.0"]);
    expect(third.repeated).toMatchObject([...repeated, { repeatedBy: "0.3.0", same: true }]);
    // The first version can still add runs.
    expect((await sweepBy("0.1.0", journal, { seeds: 5 })).made).toHaveLength(2);
    expect(linesOf(journal)).toHaveLength(1 + 2 * 5 + 2);
  });

  test("is checked against this version even if only new values are requested", async () => {
    const journal = await begun();
    const over = [{ path: "cluster.storages", values: ["5"] }];
    expect((await sweepBy("0.2.0", journal, { over })).made).toHaveLength(1 + 1);
    changeDigests(journal);
    const result = await sweepBy("0.3.0", journal, { over: [{ path: "cluster.storages", values: ["4"] }] });
    expect(result).toMatchObject({ notContinued: "model", made: [] });
  });

  test("gets no runs from a version that simulates differently", async () => {
    const journal = await begun();
    changeDigests(journal);
    const bytes = readFileSync(journal);
    const result = await sweepBy("0.2.0", journal, { seeds: 2 });
    expect(result).toMatchObject({ notContinued: "model", stopped: true, resumed: 2, made: [] });
    expect(result.repeated).toMatchObject([{ bokisimVersion: "0.1.0", repeatedBy: "0.2.0", same: false }]);
    expect(versionsOf(result)).toEqual([
      ["0.1.0", undefined],
      ["0.1.0", undefined],
    ]);
    expect(readFileSync(journal).equals(bytes)).toBe(true);
  });

  test("is unchanged if the sweep is interrupted during the repeated run", async () => {
    const journal = await begun();
    const bytes = readFileSync(journal);
    const result = await sweepBy("0.2.0", journal, { seeds: 2, signal: AbortSignal.abort() });
    expect(result).toMatchObject({ stopped: true, resumed: 2, made: [] });
    expect(result).not.toHaveProperty("notContinued");
    expect(result).not.toHaveProperty("repeated");
    expect(readFileSync(journal).equals(bytes)).toBe(true);
  });

  test("excludes the runs of a version that later turns out to differ", async () => {
    const journal = await begun();
    await sweepBy("0.2.0", journal, { seeds: 2 });
    // Version 0.1.0 cannot read those runs, so it repeats them.
    const [, , , , , last] = linesOf(journal);
    const { settings, seed, run } = JSON.parse(last!);
    const other = { ...run, digest: "other", bokisimVersion: "0.1.0" };
    appendFileSync(journal, runLine({ settings, seed, run: other }));
    const result = await sweepBy("0.2.0", journal, { seeds: 2 });
    expect(result).toMatchObject({ notContinued: "model", stopped: true, resumed: 3, made: [] });
    expect(versionsOf(result).flat().sort()).toEqual(["0.1.0", "0.1.0", "0.1.0", undefined]);
    expect(result.repeated).toMatchObject([{ repeatedBy: "0.2.0", seed: 2, same: false }]);
  });

  test("continues if its scenario is only reformatted, and is only reported if the scenario has changed", async () => {
    const journal = await begun();
    const reworded = `# What it is for.\n${TEXT.replace("30ms", "0.03s")}`;
    const same = await sweepBy("0.2.0", journal, { seeds: 2, text: reworded });
    expect(same).toMatchObject({ resumed: 2, stopped: false });
    const text = TEXT.replace("name: tiny", "name: small").replace("30ms", "40ms");
    const changed = await sweepBy("0.3.0", journal, { seeds: 3, text });
    expect(changed).toMatchObject({
      scenario: "tiny",
      notContinued: "scenario",
      resumed: 4,
      stopped: true,
      made: [],
    });
    // This version has already run the old scenario, so the user must have made the change.
    await expect(sweepBy("0.2.0", journal, { text })).rejects.toThrow(/scenario has changed/);
    await expect(sweepBy("0.3.0", journal, { text, set: ["seed=4"] })).rejects.toThrow(
      /scenario and the settings differ/,
    );
    await expect(sweepBy("0.3.0", journal, { set: ["seed=4"] })).rejects.toThrow(JournalError);
  });
});

describe("a renewed sweep", () => {
  test("has only this version's runs, and archives the old journal", async () => {
    const journal = await begun();
    const before = readFileSync(journal);
    const result = await sweepBy("0.2.0", journal, { renew: true });
    expect(result.made).toHaveLength(2);
    expect(versionsOf(result)).toEqual([["0.2.0"], ["0.2.0"]]);
    expect(readFileSync(join(dirname(journal), "journal-0.1.0.jsonl")).equals(before)).toBe(true);
    // Repeating the same command reuses the new journal.
    expect((await sweepBy("0.2.0", journal, { renew: true })).made).toEqual([]);
    expect(readdirSync(dirname(journal)).sort()).toEqual(["journal-0.1.0.jsonl", "journal.jsonl"]);
  });

  test("keeps this version's runs, and overwrites no archive", async () => {
    const journal = await begun();
    writeFileSync(join(dirname(journal), "journal-0.1.0.jsonl"), "before\n");
    await sweepBy("0.2.0", journal, { seeds: 2 });
    const result = await sweepBy("0.2.0", journal, { seeds: 2, renew: true });
    // Two runs of the second seed, plus the repeated run.
    expect(result).toMatchObject({ resumed: 3, stopped: false });
    expect(result).not.toHaveProperty("repeated");
    expect(result.made).toHaveLength(1);
    expect(readdirSync(dirname(journal)).sort()).toEqual([
      "journal-0.1.0-2.jsonl",
      "journal-0.1.0.jsonl",
      "journal.jsonl",
    ]);
    expect(readFileSync(join(dirname(journal), "journal-0.1.0.jsonl"), "utf8")).toBe("before\n");
  });

  test("discards the runs of another scenario", async () => {
    const journal = await begun();
    const text = TEXT.replace("30ms", "40ms");
    const result = await sweepBy("0.1.0", journal, { text, renew: true });
    expect(result.made).toHaveLength(2);
    expect(linesOf(journal)).toHaveLength(1 + 2);
  });

  test("archives nothing if the options are invalid", async () => {
    const journal = await begun();
    const wrong = sweepBy("0.2.0", journal, { renew: true, metric: "apend.p99" });
    await expect(wrong).rejects.toThrow(/there is no operation "apend"/);
    expect(readdirSync(dirname(journal))).toEqual(["journal.jsonl"]);
  });
});
