/** Sweeps that one version of bokisim began and another takes up. */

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
import { runSweep, type SweepResult } from "../../../experiments/sweep/sweep.ts";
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
/** What version 0.1.0 wrote for a sweep of a variant, over these fields. */
const RELEASED = new URL("./journal-0.1.0.jsonl", import.meta.url).pathname;
const RELEASED_OVER = [...OVER, { path: "cluster.storages", values: ["3", "5"] }];

function journalFile(): string {
  const made = mkdtempSync(join(tmpdir(), "bokisim-versions-"));
  onTestFinished(() => rmSync(made, { recursive: true }));
  return join(made, "journal.jsonl");
}

/** With the words that were shown for each run. */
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

/** The lines of a journal as version 0.1.0 would have written them. */
function asReleased(journal: string): void {
  const [head, ...lines] = linesOf(journal);
  const released = lines.map((line) => {
    const { settings, seed, run } = JSON.parse(line);
    const { bokisimVersion: _, ...rest } = run;
    return JSON.stringify({ key: `${settings.sort().join(" ")} seed ${seed}`, run: rest });
  });
  writeFileSync(journal, `${[head, ...released].join("\n")}\n`);
}

/** As if the version had simulated otherwise. */
function changeDigests(journal: string): void {
  writeFileSync(
    journal,
    withoutChecksums(readFileSync(journal, "utf8")).replaceAll(/"digest":"(\w)/g, '"digest":"x$1'),
  );
}

/** Two runs, in the words of version 0.1.0. */
async function begun(): Promise<string> {
  const journal = journalFile();
  await sweepBy("0.1.0", journal);
  asReleased(journal);
  return journal;
}

describe("a sweep that another version has begun", () => {
  test("is reported as it is, and its journal stays as it was, byte for byte", async () => {
    const journal = journalFile();
    copyFileSync(RELEASED, journal);
    // Its last line was not written to its end.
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

  test("goes on once a run of it was made again with the same digest, and each run says who made it", async () => {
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
    // It is known by then; a third version finds out for itself.
    const more = await sweepBy("0.2.0", journal, { seeds: 3 });
    expect(more.made).toHaveLength(2);
    expect(more.repeated).toEqual(second.repeated);
    const third = await sweepBy("0.3.0", journal, { seeds: 4 });
    expect(versionsOf(third)[0]).toEqual(["0.1.0", "0.2.0", "0.2.0", "0.3.0"]);
    expect(third.repeated).toMatchObject([...repeated, { repeatedBy: "0.3.0", same: true }]);
    // And the first may come back.
    expect((await sweepBy("0.1.0", journal, { seeds: 5 })).made).toHaveLength(2);
    expect(linesOf(journal)).toHaveLength(1 + 2 * 5 + 2);
  });

  test("is held against this version even where only other values are asked for", async () => {
    const journal = await begun();
    const over = [{ path: "cluster.storages", values: ["5"] }];
    expect((await sweepBy("0.2.0", journal, { over })).made).toHaveLength(1 + 1);
    changeDigests(journal);
    const result = await sweepBy("0.3.0", journal, { over: [{ path: "cluster.storages", values: ["4"] }] });
    expect(result).toMatchObject({ notContinued: "model", made: [] });
  });

  test("gets no runs of a version that simulates otherwise", async () => {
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

  test("stays as it was if the sweep is stopped while a run is made again", async () => {
    const journal = await begun();
    const bytes = readFileSync(journal);
    const result = await sweepBy("0.2.0", journal, { seeds: 2, signal: AbortSignal.abort() });
    expect(result).toMatchObject({ stopped: true, resumed: 2, made: [] });
    expect(result).not.toHaveProperty("notContinued");
    expect(result).not.toHaveProperty("repeated");
    expect(readFileSync(journal).equals(bytes)).toBe(true);
  });

  test("leaves out what a version made that turned out to differ later", async () => {
    const journal = await begun();
    await sweepBy("0.2.0", journal, { seeds: 2 });
    // Version 0.1.0 does not see those runs and makes them itself.
    const [, , , , , last] = linesOf(journal);
    const { settings, seed, run } = JSON.parse(last!);
    const other = { ...run, digest: "other", bokisimVersion: "0.1.0" };
    appendFileSync(journal, runLine({ settings, seed, run: other }));
    const result = await sweepBy("0.2.0", journal, { seeds: 2 });
    expect(result).toMatchObject({ notContinued: "model", stopped: true, resumed: 3, made: [] });
    expect(versionsOf(result).flat().sort()).toEqual(["0.1.0", "0.1.0", "0.1.0", undefined]);
    expect(result.repeated).toMatchObject([{ repeatedBy: "0.2.0", seed: 2, same: false }]);
  });

  test("goes on if its scenario says the same in other words, and is only reported if it has changed", async () => {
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
    // Whoever made runs of it had the scenario as it was.
    await expect(sweepBy("0.2.0", journal, { text })).rejects.toThrow(/of a scenario that has changed since/);
    await expect(sweepBy("0.3.0", journal, { text, set: ["seed=4"] })).rejects.toThrow(
      /of another scenario, with other settings/,
    );
    await expect(sweepBy("0.3.0", journal, { set: ["seed=4"] })).rejects.toThrow(JournalError);
  });
});

describe("a renewed sweep", () => {
  test("has runs of this version only, and those of others are put aside", async () => {
    const journal = await begun();
    const before = readFileSync(journal);
    const result = await sweepBy("0.2.0", journal, { renew: true });
    expect(result.made).toHaveLength(2);
    expect(versionsOf(result)).toEqual([["0.2.0"], ["0.2.0"]]);
    expect(readFileSync(join(dirname(journal), "journal-0.1.0.jsonl")).equals(before)).toBe(true);
    // The same words go on with what there is by now.
    expect((await sweepBy("0.2.0", journal, { renew: true })).made).toEqual([]);
    expect(readdirSync(dirname(journal)).sort()).toEqual(["journal-0.1.0.jsonl", "journal.jsonl"]);
  });

  test("keeps what this version has made, and writes over nothing that was put aside", async () => {
    const journal = await begun();
    writeFileSync(join(dirname(journal), "journal-0.1.0.jsonl"), "before\n");
    await sweepBy("0.2.0", journal, { seeds: 2 });
    const result = await sweepBy("0.2.0", journal, { seeds: 2, renew: true });
    // Two runs of the second seed, and one that was made again.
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

  test("may be of another scenario, whose runs it does not keep", async () => {
    const journal = await begun();
    const text = TEXT.replace("30ms", "40ms");
    const result = await sweepBy("0.1.0", journal, { text, renew: true });
    expect(result.made).toHaveLength(2);
    expect(linesOf(journal)).toHaveLength(1 + 2);
  });

  test("puts nothing aside if what is asked for is wrong", async () => {
    const journal = await begun();
    const wrong = sweepBy("0.2.0", journal, { renew: true, metric: "apend.p99" });
    await expect(wrong).rejects.toThrow(/there is no operation "apend"/);
    expect(readdirSync(dirname(journal))).toEqual(["journal.jsonl"]);
  });
});
