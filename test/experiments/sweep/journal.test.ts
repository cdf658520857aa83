import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterAll, expect, test } from "vitest";
import { emptyJournal, findRun, openJournal, readJournal } from "../../../experiments/sweep/journal.ts";
import { headLine, runLine } from "../../../experiments/sweep/journal-lines.ts";
import { withoutChecksums } from "./edited-journal.ts";

const directory = mkdtempSync(join(tmpdir(), "bokisim-journal-"));
afterAll(() => rmSync(directory, { recursive: true }));

test("a journal that is removed while a sweep runs is complete again when the sweep ends", async () => {
  const file = join(directory, "out/journal.jsonl");
  const made = (seed: number) => ({
    settings: ["boki.globalCut=1ms"],
    seed,
    run: { bokisimVersion: "0.3.0", digest: `${seed}`, operations: [] },
  });
  const head = { format: "bokisim-sweep-journal-1", bokisimVersion: "0.3.0", text: "", set: [] } as const;
  const append = async (before: Parameters<typeof openJournal>[1], ...seeds: readonly number[]) => {
    const journal = await openJournal(file, before);
    for (const seed of seeds) {
      await journal.append(made(seed));
      if (seed === 2) rmSync(join(directory, "out"), { recursive: true });
    }
    await journal.close();
  };
  mkdirSync(join(directory, "out"));
  await append(emptyJournal(head), 1);
  await append((await readJournal(file))!, 2, 3, 4);
  const { runs } = (await readJournal(file))!;
  expect([1, 2, 3, 4].map((seed) => findRun(runs, made(seed))?.run.digest)).toEqual(["1", "2", "3", "4"]);
});

test("concatenated journals are merged if they have the same scenario, and rejected otherwise", async () => {
  const file = join(directory, "joined.jsonl");
  const head = { format: "bokisim-sweep-journal-1", bokisimVersion: "0.3.0", text: "name: a", set: [] };
  const made = (seed: number) => ({
    settings: ["boki.globalCut=1ms"],
    seed,
    run: { bokisimVersion: "0.3.0", digest: `${seed}`, operations: [] },
  });
  const read = (...lines: readonly unknown[]) => {
    writeFileSync(file, lines.map((line) => `${JSON.stringify(line)}\n`).join(""));
    return readJournal(file);
  };
  const { runs, damaged } = (await read(head, made(1), head, made(2)))!;
  expect([runs.size, damaged]).toEqual([2, []]);
  for (const other of [{ text: "name: b" }, { set: ["boki.localCut=1ms"] }]) {
    await expect(read(head, made(1), { ...head, ...other }, made(2))).rejects.toThrow("joined.jsonl:3: ");
  }
  // The first journal ends in the middle of a line.
  const cut = (text: string) => {
    writeFileSync(file, `${JSON.stringify(head)}\n{"settings":["b${JSON.stringify({ ...head, text })}\n`);
    return readJournal(file);
  };
  await expect(cut("name: b")).rejects.toThrow("joined.jsonl:2: ");
  expect(await cut(head.text)).toMatchObject({ damaged: [2] });
});

test("a line is damaged if its checksum is wrong, or missing although its version writes checksums", async () => {
  const file = join(directory, "checked.jsonl");
  const head = headLine({ format: "bokisim-sweep-journal-1", bokisimVersion: "0.3.0", text: "", set: [] });
  const line = (seed: number, bokisimVersion = "0.5.0") =>
    runLine({ settings: [], seed, run: { bokisimVersion, digest: "1234", operations: [] } });
  const damagedOf = async (...lines: readonly string[]) => {
    writeFileSync(file, [head, ...lines].join(""));
    return (await readJournal(file))!.damaged;
  };
  expect(await damagedOf(line(1), line(2).replace("1234", "1235"), line(3).replaceAll(",", ", "))).toEqual([
    3,
  ]);
  expect(await damagedOf(withoutChecksums(line(1)), line(2))).toEqual([2]);
  expect(await damagedOf(withoutChecksums(line(1, "0.3.0") + line(2, "0.3.0")), line(1))).toEqual([]);
});
