import { mkdirSync, mkdtempSync, rmSync, symlinkSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { dirname, join } from "node:path";
import { afterAll, expect, test } from "vitest";
import { hashModules } from "../../../scenarios/programs/program-hash.ts";

const directory = mkdtempSync(join(tmpdir(), "bokisim-program-"));
afterAll(() => rmSync(directory, { recursive: true }));

function write(name, text) {
  const file = join(directory, name);
  mkdirSync(dirname(file), { recursive: true });
  writeFileSync(file, text);
  return file;
}

/** Whether editing the file `name` changes the hash of `program`. */
function dependsOn(program, name) {
  write(name, '"1"');
  const before = hashModules([program]);
  expect(hashModules([program])).toBe(before);
  write(name, '"2"');
  return hashModules([program]) !== before;
}

const program = (text) => write("program.mts", text);

test.each([
  ["a static import", 'import { fare } from "./lib/fares.mts"', "lib/fares.mts"],
  ["a dynamic import", 'await import(\n  "./lib/late.mts"\n)', "lib/late.mts"],
  ["a JSON module", 'import fares from "./fares.json" with { type: "json" }', "fares.json"],
  ["a require without an extension", 'require("./tide")', "tide.js"],
  ["a required folder", 'require("./tides")', "tides/index.js"],
  ["an installed package", 'import "@ferry/fares/adults"', "node_modules/@ferry/fares/package.json"],
])("the hash covers %s", (_, text, name) => {
  expect(dependsOn(program(text), name)).toBe(true);
});

test("the hash follows imports transitively, also through a cycle", () => {
  write("a.mts", 'import "./program.mts"; export * from "./b.mts";');
  expect(dependsOn(program('import "./a.mts"'), "b.mts")).toBe(true);
});

test("the hash covers a linked workspace package", () => {
  write("packages/rates/package.json", '{ "exports": { ".": "./high.ts" } }');
  mkdirSync(join(directory, "node_modules"), { recursive: true });
  symlinkSync(join(directory, "packages/rates"), join(directory, "node_modules/rates"));
  expect(dependsOn(program('import "rates"'), "packages/rates/high.ts")).toBe(true);
});

test("the hash covers subpath imports", () => {
  write("own/package.json", '{ "imports": { "#wind/*": "./winds/*.ts" } }');
  const file = write("own/program.mts", 'import "#wind/north"; import "#unknown";');
  expect(dependsOn(file, "own/winds/north.ts")).toBe(true);
});

test("imports of a linked program are resolved from its real location", () => {
  const link = join(directory, "link.mts");
  symlinkSync(write("harbour/program.mts", 'import "./quay.mts"'), link);
  expect(dependsOn(link, "harbour/quay.mts")).toBe(true);
});

test("the hash ignores files that a program reads or writes", () => {
  expect(dependsOn(program('appendFileSync("./trips.csv", line)'), "trips.csv")).toBe(false);
});
