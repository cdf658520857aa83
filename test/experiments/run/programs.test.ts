import { mkdirSync, mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { expect, onTestFinished, test } from "vitest";
import { capacity, compare, load, simulate, states, sweep } from "../../../experiments/run/programs.ts";
import { report } from "../../../reports/documents/report.ts";

const two = { text: "name: two\nduration: 10ms\n", file: "two.yaml" };
const any = (options: object) => options as never;

test.each<[description: string, call: () => Promise<unknown>]>([
  ["a scenario is a path", () => simulate(any({ text: "name: two" }) as string)],
  ["there is no scenario to compare", () => compare([])],
  ["jobs is 0; a whole number from 1 on is wanted", () => simulate(two, { jobs: 0 })],
  ['set is "seed=2"; a list is wanted', () => simulate(two, any({ set: "seed=2" }))],
  ['slo is "p99<1ms"; a list is wanted', () => capacity(two, any({ slo: "p99<1ms" }))],
  ["journal is missing", () => sweep(two, any({ over: ["seed=1,2"] }))],
  ["atNanos is NaN; a number from 0 on", () => states(two, { node: "storage-1", atNanos: Number.NaN })],
  ["this is nothing that there is a report of", () => report(any({ variants: [] }), "nowhere")],
])("a program that was not checked for its types is told that %s", async (description, call) => {
  await expect(call()).rejects.toThrow(description);
});

test("a scenario of the catalogue is found beside a directory of its name", () => {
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
