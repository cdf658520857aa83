/** A command's output never overwrites its inputs or its other outputs. */

import {
  existsSync,
  mkdirSync,
  mkdtempSync,
  readdirSync,
  readFileSync,
  rmSync,
  writeFileSync,
} from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterAll, expect, test } from "vitest";
import { openHistory } from "../../cli/commands/check/history-file.ts";
import { command } from "./command.ts";

const directory = mkdtempSync(join(tmpdir(), "bokisim-own-"));
afterAll(() => rmSync(directory, { recursive: true }));
const inside = (name: string): string => join(directory, name);

const TINY = `
name: tiny
warmup: 1ms
duration: 5ms
cluster: { engines: 3, workersPerEngine: 8 }
workload:
  - { name: all, arrival: { poisson: { rate: 1k/s } } }
`;
writeFileSync(inside("tiny.yaml"), TINY);
const run = (...args: string[]) => command(directory, ["run", "--quiet", ...args]);

test("the history file must not be another input or output", async () => {
  expect(await run("tiny.yaml", "--png", "--trace", "perfetto")).toMatchObject({ status: 0, err: "" });
  const report = inside("out/tiny");
  const written = readdirSync(report, { recursive: true, encoding: "utf8" });
  for (const name of written.filter((each) => each !== "charts"))
    await expect(openHistory(join(report, name), { report }), name).rejects.toThrow(
      "is part of the run's report",
    );
  await expect(openHistory(join(report, "seen.jsonl"), { report })).resolves.toBeDefined();
  // Files of another run and of a sweep.
  writeFileSync(inside("journal.jsonl"), '{"format":"bokisim-sweep-journal-1","bokisimVersion":"0.1.0"}\n');
  for (const file of [join(report, "result.json"), inside("journal.jsonl")])
    await expect(openHistory(file)).rejects.toThrow("another bokisim command");
  writeFileSync(
    inside("one.app.yaml"),
    "name: one\nfunctions: { F: { language: cpp, methods: { Do: { steps: [{ log: { operation: append } }] } } } }\nrequests: { do: { call: F.Do } }\nmixes: { all: { do: 100% } }\n",
  );
  const scenario = "name: one\nsystem: nightcore-boki\napplication: one.app.yaml\nduration: 1000s\n";
  writeFileSync(
    inside("one.yaml"),
    `${scenario}workload: [{ name: all, arrival: { poisson: { rate: 1/s } }, mix: all }]\n`,
  );
  const { status, err } = await run("one.yaml", "--history", "one.app.yaml");
  expect({ status, err }).toEqual({ status: 2, err: expect.stringContaining("the scenario loads") });
});

test("a report does not overwrite its own scenario", async () => {
  mkdirSync(inside("mine"));
  for (const [name, data] of [
    ["run", "result.json"],
    ["sweep", "sweep.json"],
    ["capacity", "capacity.json"],
  ] as const) {
    writeFileSync(inside(`mine/${data}`), TINY);
    const { status, err } = await command(directory, [
      name,
      `mine/${data}`,
      "--out",
      "mine",
      "--set",
      "duration=1000s",
      ...(name === "capacity" ? ["--slo", "p99<1s"] : []),
    ]);
    expect({ status, err }).toEqual({
      status: 2,
      err: expect.stringContaining("an input of this command"),
    });
    expect(readFileSync(inside(`mine/${data}`), "utf8")).toBe(TINY);
  }
});

test("a rejected command removes the empty directories that it created, but no others", async () => {
  mkdirSync(inside("there"));
  for (const out of ["new/below", "there"]) {
    const { status } = await command(directory, [
      "sweep",
      "tiny.yaml",
      "--over",
      "boki.globalCut=never",
      "--out",
      out,
    ]);
    expect(status).toBe(2);
  }
  expect([existsSync(inside("new")), existsSync(inside("there"))]).toEqual([false, true]);
});

test("a journal path that is a directory is reported", async () => {
  mkdirSync(inside("taken/journal.jsonl"), { recursive: true });
  const { status, err } = await command(directory, [
    "sweep",
    "tiny.yaml",
    "--over",
    "boki.globalCut=1ms",
    "--out",
    "taken",
  ]);
  expect({ status, err }).toEqual({ status: 2, err: expect.stringContaining("taken/journal.jsonl") });
});

test("recording the history of a scenario with several runs prints a note", async () => {
  const args = ["tiny.yaml", "--history", "first.jsonl"];
  expect(await run(...args)).toMatchObject({ status: 0, err: "" });
  const alone = readFileSync(inside("first.jsonl"), "utf8");
  expect(await run(...args, "--set", "replications=2")).toMatchObject({
    status: 0,
    err: expect.stringContaining("first of 2 runs"),
  });
  expect(readFileSync(inside("first.jsonl"), "utf8")).toBe(alone);
});
