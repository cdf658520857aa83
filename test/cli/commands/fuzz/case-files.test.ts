/** A campaign never overwrites a different case that another campaign saved under the same name. */

import { mkdtempSync, readdirSync, readFileSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterAll, beforeEach, expect, test } from "vitest";
import { caseFileWriter } from "../../../../cli/commands/fuzz/case-files.ts";

const directory = mkdtempSync(join(tmpdir(), "bokisim-found-"));
afterAll(() => rmSync(directory, { recursive: true }));
beforeEach(() => rmSync(directory, { recursive: true }));

const there = (): Record<string, string> =>
  Object.fromEntries(
    readdirSync(directory)
      .sort()
      .map((name) => [name, readFileSync(join(directory, name), "utf8")]),
  );

test("a campaign replaces its own case with the shrunk one, but not another campaign's", async () => {
  const first = caseFileWriter(directory);
  await first.write("R1-run7", "drawn");
  expect(await first.write("R1-run7", "small")).toBe(join(directory, "R1-run7.yaml"));
  const second = caseFileWriter(directory);
  await second.write("R1-run7", "drawn otherwise");
  expect(await second.write("R1-run7", "small otherwise")).toBe(join(directory, "R1-run7-2.yaml"));
  expect(there()).toEqual({ "R1-run7.yaml": "small", "R1-run7-2.yaml": "small otherwise" });
});

test("repeating a campaign neither adds nor removes files", async () => {
  await caseFileWriter(directory).write("R1-run7", "small");
  const again = caseFileWriter(directory);
  await again.write("R1-run7", "drawn");
  await again.remove(await again.write("R1-run7", "small"));
  expect(there()).toEqual({ "R1-run7.yaml": "small" });
});

test("a case left by an interrupted campaign is replaced by the shrunk one", async () => {
  await caseFileWriter(directory).write("R1-run7", "drawn");
  const again = caseFileWriter(directory);
  await again.write("R1-run7", "drawn");
  await again.write("R1-run7", "small");
  expect(there()).toEqual({ "R1-run7.yaml": "small" });
});

test("two concurrent campaigns use different file names", async () => {
  const campaigns = ["a", "b", "c"].map((text) => caseFileWriter(directory).write("R1-run7", text));
  expect(new Set(await Promise.all(campaigns)).size).toBe(3);
  expect(Object.values(there()).sort()).toEqual(["a", "b", "c"]);
});
