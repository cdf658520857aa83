/**
 * Adds the system, workload, chart and command of docs/contributing.md to a copy of the repository, and
 * checks that they work.
 */

import { execFileSync, spawnSync } from "node:child_process";
import { cpSync, mkdirSync, mkdtempSync, readFileSync, rmSync, symlinkSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { dirname, join, resolve } from "node:path";
import { afterAll, expect, test } from "vitest";
import { chartSvg } from "../../reports/render/svg.ts";
import { quickstartResult } from "../reports/fixture.ts";

const page = readFileSync("docs/contributing.md", "utf8");
/** The page's new files, and its patches to existing files. */
const CODE = /<!-- (new|in): (\S+) -->\n```\w+\n(.*?)^```\n/gms;
const changes = [...page.matchAll(CODE)].map(([, kind, file, text]) => ({ kind, file: file!, text: text! }));

const copy = mkdtempSync(join(tmpdir(), "bokisim-contributing-"));
afterAll(() => rmSync(copy, { recursive: true }));
for (const name of [
  "sim",
  "histories",
  "models",
  "scenarios",
  "experiments",
  "reports",
  "play",
  "cli",
  "package.json",
  "tsconfig.json",
])
  cpSync(name, join(copy, name), { recursive: true });
symlinkSync(resolve("node_modules"), join(copy, "node_modules"));
for (const { kind, file, text } of changes) {
  const path = join(copy, file);
  mkdirSync(dirname(path), { recursive: true });
  writeFileSync(path, kind === "new" ? text : patched(readFileSync(path, "utf8"), text));
}

/** Hunks are separated by `@@`. Each line begins with a space or a plus sign. */
function patched(text: string, hunks: string): string {
  return hunks.split("@@\n").reduce((before, hunk) => {
    const kept = hunk.replaceAll(/^\+.*\n/gm, "").replaceAll(/^ /gm, "");
    expect(before.split(kept)).toHaveLength(2);
    return before.replace(kept, () => hunk.replaceAll(/^[ +]/gm, ""));
  }, text);
}

const node = (...args: readonly string[]): string =>
  execFileSync(process.execPath, args, { cwd: copy, encoding: "utf8" });

test("the code type-checks", () => {
  const files = changes.map(({ file }) => file).filter((file) => file.endsWith(".ts"));
  writeFileSync(
    join(copy, "added.json"),
    JSON.stringify({ extends: "./tsconfig.json", include: ["sim/*.d.ts"], files }),
  );
  expect(node("node_modules/typescript/bin/tsc", "-p", "added.json")).toBe("");
});

test("the command exists and finds the scenario", () => {
  expect(node("cli/bokisim.ts", "length", "pictures", "--set", "warmup=500ms")).toBe("2.5 s\n");
});

test("the workload runs, and the chart shows it", async () => {
  node("cli/bokisim.ts", "run", "pictures", "--set", "duration=200ms", "--quiet", "--out", "out");
  expect(readFileSync(join(copy, "out/charts/load.svg"), "utf8")).toContain(">request upload<");
  expect(readFileSync(join(copy, "out/report.html"), "utf8")).toContain("Operations by name");
  // Treat anything that a run only warns about as an error.
  const { load } = await import(join(copy, "reports/charts/load.ts"));
  expect(await chartSvg(load(quickstartResult().variants[0]))).toContain(">append<");
});

test("the system can be fuzzed, and its mutation is found", () => {
  const fuzz = (...more: string[]) => {
    const args = ["cli/bokisim.ts", "fuzz", "--system", "tickets", "--runs", "20", "--jobs", "1", "--json"];
    const { status, stdout } = spawnSync(process.execPath, [...args, ...more], {
      cwd: copy,
      encoding: "utf8",
    });
    return [status, JSON.parse(stdout).findings.map(({ name }: { name: string }) => name)];
  };
  expect(fuzz()).toEqual([0, []]);
  expect(fuzz("--mutation", "noIncrement")).toEqual([1, ["unique"]]);
});
