import {
  chmodSync,
  lstatSync,
  mkdirSync,
  mkdtempSync,
  readdirSync,
  readFileSync,
  rmSync,
  statSync,
  symlinkSync,
  writeFileSync,
} from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterEach, beforeEach, describe, expect, test } from "vitest";
import { openHistory } from "../../../../cli/commands/check/history-file.ts";

let folder = "";
let file = "";
beforeEach(() => {
  folder = mkdtempSync(join(tmpdir(), "bokisim-"));
  file = join(folder, "seen.jsonl");
});
afterEach(() => rmSync(folder, { recursive: true }));

describe("the --history file", () => {
  test("keeps an earlier run's content until the new history is written", async () => {
    writeFileSync(file, "earlier\n");
    const history = await openHistory(file);
    expect(readFileSync(file, "utf8")).toBe("earlier\n");
    history.take(["a", "b"]);
    expect(readFileSync(file, "utf8")).toBe("earlier\n");
    await history.close();
    expect(readFileSync(file, "utf8")).toBe("a\nb\n");
    expect(readdirSync(folder)).toEqual(["seen.jsonl"]);
  });

  test("cannot be the scenario file, under any path", async () => {
    const scenario = join(folder, "mine.yaml");
    writeFileSync(scenario, "name: mine\n");
    symlinkSync(scenario, file);
    for (const name of [scenario, file])
      await expect(openHistory(name, { scenario })).rejects.toThrow("is the scenario itself");
    await expect(openHistory(join(folder, "other.jsonl"), { scenario })).resolves.toBeDefined();
  });

  test("is neither created nor changed by a run that did not finish", async () => {
    await (await openHistory(file)).close();
    expect(readdirSync(folder)).toEqual([]);
    writeFileSync(file, "earlier\n");
    await (await openHistory(file)).close();
    expect(readFileSync(file, "utf8")).toBe("earlier\n");
  });

  test("is written completely, however many lines it has", async () => {
    const lines = Array.from({ length: 25_000 }, (_, i) => String(i));
    const history = await openHistory(file);
    history.take(lines);
    await history.close();
    expect(readFileSync(file, "utf8")).toBe(`${lines.join("\n")}\n`);
  });

  test("preserves a symbolic link and the file's permissions", async () => {
    const linked = join(folder, "linked.jsonl");
    writeFileSync(linked, "earlier\n");
    chmodSync(linked, 0o600);
    symlinkSync("linked.jsonl", file);
    const history = await openHistory(file);
    history.take(["a"]);
    await history.close();
    expect(lstatSync(file).isSymbolicLink()).toBe(true);
    expect(readFileSync(linked, "utf8")).toBe("a\n");
    expect(statSync(linked).mode & 0o777).toBe(0o600);
  });

  test("may have a name of the maximum length", async () => {
    const long = join(folder, "x".repeat(255));
    const history = await openHistory(long);
    history.take(["a"]);
    await history.close();
    expect(readFileSync(long, "utf8")).toBe("a\n");
  });

  test("may be a device", async () => {
    const history = await openHistory("/dev/null");
    history.take(["a"]);
    await history.close();
    expect(statSync("/dev/null").isFile()).toBe(false);
  });

  test("is rejected before the run if it cannot be written", async () => {
    mkdirSync(file);
    await expect(openHistory(file)).rejects.toThrow(`--history: cannot write ${file}: it is a directory`);
    for (const nowhere of [join(folder, "nowhere/seen.jsonl"), ""])
      await expect(openHistory(nowhere)).rejects.toThrow("there is no such directory");
  });
});
