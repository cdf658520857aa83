/** Applies the recipes of docs/contributing.md to a copy of the repository, and checks that they work. */

import { execFileSync, spawnSync } from "node:child_process";
import { cpSync, mkdirSync, mkdtempSync, readFileSync, rmSync, symlinkSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { dirname, join, resolve } from "node:path";
import { afterAll, expect, onTestFinished, test } from "vitest";
import { chartSvg } from "../../reports/render/svg.ts";
import { quickstartResult } from "../reports/fixture.ts";

const page = readFileSync("docs/contributing.md", "utf8");
/** The page's new files, and its patches to existing files. */
const CODE = /<!-- (new|in): (\S+) -->\n```\w+\n(.*?)^```\n/gms;
const changes = [...page.matchAll(CODE)].map(([, kind, file, text]) => ({ kind, file: file!, text: text! }));

const copy = mkdtempSync(join(tmpdir(), "bokisim-contributing-"));
afterAll(() => rmSync(copy, { recursive: true }));
for (const name of [
  "api",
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

/** Hunks are separated by `@@`. Each line begins with a space, a plus or a minus sign. */
function patched(text: string, hunks: string): string {
  return hunks.split("@@\n").reduce((before, hunk) => {
    const kept = hunk.replaceAll(/^\+.*\n/gm, "").replaceAll(/^[ -]/gm, "");
    expect(before.split(kept)).toHaveLength(2);
    return before.replace(kept, () => hunk.replaceAll(/^-.*\n/gm, "").replaceAll(/^[ +]/gm, ""));
  }, text);
}

const node = (...args: readonly string[]): string =>
  execFileSync(process.execPath, args, { cwd: copy, encoding: "utf8" });

/** Checks the whole copy, because a new fault kind or metric can break a file that its recipe omits. */
function typeErrors(): string {
  const tsc = ["node_modules/typescript/bin/tsc", "-p", ".", "--incremental"];
  const { stdout, stderr } = spawnSync(process.execPath, tsc, { cwd: copy, encoding: "utf8" });
  return stdout + stderr;
}

test("the code type-checks", () => {
  expect(typeErrors()).toBe("");
});

test("a fault kind without its resolver or its case schema does not compile", () => {
  const omitted = ["scenarios/format/faults/resolve.ts", "scenarios/cases/case-fields.ts"];
  for (const file of omitted) {
    const complete = readFileSync(join(copy, file));
    onTestFinished(() => writeFileSync(join(copy, file), complete));
    cpSync(file, join(copy, file));
  }
  const errors = typeErrors();
  for (const file of omitted) expect(errors).toMatch(new RegExp(`^${file}.*deaf`, "m"));
});

test("the fault drops requests while it lasts, and the metric counts them", () => {
  const scenario = `
name: deaf
system: tickets
warmup: 0s
duration: 2s
workload: [{ name: users, arrival: { constantRate: { rate: 100/s } } }]
faults: [{ at: 1s, for: 100ms, deaf: server-1 }]
expect: [take.unsuccessful = 10]
`;
  writeFileSync(join(copy, "deaf.yaml"), scenario);
  const json = (...args: string[]) =>
    JSON.parse(node("cli/bokisim.ts", ...args, "--jobs", "1", "--json", "--quiet"));
  expect(json("run", "deaf.yaml").variants[0].expectations).toMatchObject([{ measured: 10, held: true }]);

  const variants = "variants: [{ name: short }, { name: long, set: { faults.0.for: 300ms } }]";
  writeFileSync(join(copy, "deaf.yaml"), scenario + variants);
  const comparison = json("compare", "deaf.yaml", "--metric", "take.unsuccessful");
  expect(comparison.variants[1].compared[0].difference.mean).toBe((30 - 10) / 10);
});

test("a case file can contain the fault", () => {
  const faults = { timed: [{ atNanos: 0, fault: { kind: "deaf", of: { names: ["server-1"] } } }] };
  writeFileSync(
    join(copy, "case.yaml"),
    `format: bokisim-case-2\ncase: ${JSON.stringify({ system: "tickets", faults })}`,
  );
  expect(() => node("cli/bokisim.ts", "validate", "case.yaml")).not.toThrow();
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
