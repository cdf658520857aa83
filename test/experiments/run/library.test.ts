import { mkdirSync, mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { expect, onTestFinished, test } from "vitest";
import { capacity, compare, load, simulate, states, sweep } from "../../../experiments/library.ts";
import { report } from "../../../reports/documents/report.ts";

const two = { text: "name: two\nduration: 10ms\n", file: "two.yaml" };
const any = (options: object) => options as never;

test.each<[description: string, call: () => Promise<unknown>]>([
  ["a scenario must be a path", () => simulate(any({ text: "name: two" }) as string)],
  ["there is no scenario to compare", () => compare([])],
  ["jobs must be a positive integer", () => simulate(two, { jobs: 0 })],
  ["set must be an array", () => simulate(two, any({ set: "seed=2" }))],
  ["slo must be an array", () => capacity(two, any({ slo: "p99<1ms" }))],
  ["journal is missing", () => sweep(two, any({ over: ["seed=1,2"] }))],
  ["atNanos must be a non-negative number", () => states(two, { node: "storage-1", atNanos: Number.NaN })],
  ["report: unsupported value", () => report(any({ variants: [] }), "nowhere")],
])("an untyped caller gets the error: %s", async (description, call) => {
  await expect(call()).rejects.toThrow(description);
});

test("a directory does not shadow the catalogue scenario of the same name", () => {
  const before = process.cwd();
  const directory = mkdtempSync(join(tmpdir(), "bokisim-names-"));
  onTestFinished(() => {
    process.chdir(before);
    rmSync(directory, { recursive: true });
  });
  mkdirSync(join(directory, "quickstart"));
  process.chdir(directory);
  expect(load("quickstart").name).toBe("quickstart");
});
