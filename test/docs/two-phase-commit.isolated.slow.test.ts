/** Follows docs/guides/two-phase-commit.md in an empty folder: finds the bug, replays it and fixes it. */

import { spawnSync } from "node:child_process";
import {
  mkdirSync,
  mkdtempSync,
  readdirSync,
  readFileSync,
  rmSync,
  symlinkSync,
  writeFileSync,
} from "node:fs";
import { tmpdir } from "node:os";
import { join, resolve } from "node:path";
import { afterAll, expect, test } from "vitest";
import { FuzzFailure, fuzz } from "../../api/index.ts";

const page = readFileSync("docs/guides/two-phase-commit.md", "utf8");
const blocks = (marker) =>
  page
    .split(`<!-- ${marker} -->\n`)
    .slice(1)
    .map((rest) => /^```\w+\n(.*?)^```/ms.exec(rest)[1]);

const protocol = blocks("code: commit.mts").join("\n");
const [testFile] = blocks("code: commit.test.mts");
const fixed = blocks("fix").reduce((text, diff) => {
  const before = diff.replaceAll(/^\+.*\n/gm, "").replaceAll(/^./gm, "");
  const after = diff.replaceAll(/^-.*\n/gm, "").replaceAll(/^./gm, "");
  if (text.split(before).length !== 2) throw new Error(`this fix does not match exactly one place:\n${diff}`);
  return text.replace(before, after);
}, protocol);

const folder = mkdtempSync(join(tmpdir(), "bokisim-commit-"));
afterAll(() => rmSync(folder, { recursive: true }));
const write = (file, text) => writeFileSync(join(folder, file), text);
mkdirSync(join(folder, "node_modules"));
symlinkSync(resolve("."), join(folder, "node_modules", "bokisim"));
for (const name of ["vitest", "@types"])
  symlinkSync(resolve("node_modules", name), join(folder, "node_modules", name));
// Vitest leaves an installed package to Node, but it would transform the linked sources, which is slow.
write("vitest.config.mjs", "export default { test: { server: { deps: { external: [/\\.ts$/] } } } };\n");
write("commit.mts", protocol);
write("commit.test.mts", testFile);
write("fixed.mts", fixed);

function run(program, ...args) {
  const env = { ...process.env, NO_COLOR: "1" };
  const { status, stdout, stderr } = spawnSync(process.execPath, [resolve(program), ...args], {
    cwd: folder,
    env,
    encoding: "utf8",
  });
  return { status, output: stdout + stderr };
}

const vitest = () => run("node_modules/vitest/vitest.mjs", "run");

/** A line of three dots in an excerpt stands for omitted lines. */
function expectExcerpt(name, output) {
  for (const part of blocks(`excerpt: ${name}`)[0].split("...\n")) expect(output).toContain(part);
}

test("the code has fewer than 150 lines, and no casts or suppressed errors", () => {
  for (const code of [protocol + testFile, fixed + testFile]) {
    expect(code.split("\n").length).toBeLessThan(150);
    expect(Math.max(...code.split("\n").map((line) => line.length))).toBeLessThanOrEqual(110);
    expect(code).not.toContain("@ts-");
    expect(code.replaceAll(/\/\/.*|"[^"\n]*"/g, "")).not.toMatch(/\b(as|any)\b|[\w)\]]!(?!=)|[=(,]\s*<\w/);
  }
});

test("the code type-checks before and after the fix", () => {
  // The linked sources need the repository's compiler options and its declarations for untyped libraries.
  const include = ["*.mts", resolve("sim/**/*.d.ts")];
  write("tsconfig.check.json", JSON.stringify({ extends: resolve("tsconfig.json"), include }));
  expect(run("node_modules/typescript/bin/tsc", "-p", "tsconfig.check.json")).toEqual({
    status: 0,
    output: "",
  });
});

test("Vitest finds the bug, the printed command explains it, and the fix passes", () => {
  const failing = vitest();
  expectExcerpt("vitest", failing.output);
  expect(failing.status).toBe(1);

  const command = /npx bokisim (replay .*)/.exec(failing.output)[1].split(" ");
  expectExcerpt("replay", run("cli/bokisim.ts", ...command).output);
  run("cli/bokisim.ts", ...command, "--out", "out/debug");
  expect(readdirSync(join(folder, "out/debug"))).toEqual([expect.stringMatching(/\.html$/)]);

  write("commit.mts", fixed);
  const passing = vitest();
  expect(passing.status, passing.output).toBe(0);
}, 300_000);

test("the fixed protocol fails with duplicated messages", async () => {
  const { default: commit } = await import(join(folder, "fixed.mts"));
  expect(() => fuzz(commit, { runs: 500, faults: ["duplicate"], shrink: 1, out: false })).toThrow(
    FuzzFailure,
  );
});
