/** Checks what docs/guides/two-phase-commit.md claims about its code. test/package/ runs its commands. */

import { spawnSync } from "node:child_process";
import { mkdirSync, mkdtempSync, readFileSync, rmSync, symlinkSync, writeFileSync } from "node:fs";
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

const protocol = readFileSync("examples/protocol/commit.mts", "utf8");
const testFile = readFileSync("examples/protocol/commit.test.mts", "utf8");
const fixed = blocks("edit: commit.mts").reduce((text, diff) => {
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
write("commit.mts", protocol);
write("commit.test.mts", testFile);
write("fixed.mts", fixed);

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
  const tsc = [resolve("node_modules/typescript/bin/tsc"), "-p", "tsconfig.check.json"];
  expect(spawnSync(process.execPath, tsc, { cwd: folder, encoding: "utf8" })).toMatchObject({
    status: 0,
    stdout: "",
  });
});

test("the fixed protocol fails with duplicated messages", async () => {
  const { default: commit } = await import(join(folder, "fixed.mts"));
  expect(() => fuzz(commit, { runs: 500, faults: ["duplicate"], shrink: 1, out: false })).toThrow(
    FuzzFailure,
  );
});
